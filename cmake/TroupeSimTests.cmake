# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The tests of tests/simulator, which are linked with troupe::sim instead of the test build of the library.

set(folder "${PROJECT_SOURCE_DIR}/tests/simulator")


add_library(troupe_sim_counts OBJECT "${folder}/final_counts.c")
target_include_directories(troupe_sim_counts PRIVATE ${troupe_private_includes})
target_link_libraries(troupe_sim_counts PRIVATE troupe_flags)

function(troupe_add_sim_program target)
    add_executable(${target} ${ARGN})
    target_link_libraries(${target} PRIVATE troupe_flags troupe_sim_counts troupe_sim)
    target_include_directories(${target} PRIVATE ${troupe_private_includes} "${PROJECT_SOURCE_DIR}/tests")
    set_target_properties(${target} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")
endfunction()

add_library(troupe_sim_checks OBJECT "${PROJECT_SOURCE_DIR}/tests/support/check.c")
target_include_directories(troupe_sim_checks PRIVATE ${troupe_private_includes} "${PROJECT_SOURCE_DIR}/tests")
target_include_directories(troupe_sim_checks SYSTEM PRIVATE "${TRP_CUNIT_INCLUDE_DIR}")
target_link_libraries(troupe_sim_checks PUBLIC troupe_flags troupe_sim "${TRP_CUNIT_LIBRARY}" m)

file(GLOB sources CONFIGURE_DEPENDS "${folder}/test_*.c")
foreach(source IN LISTS sources)
    string(REGEX REPLACE ".*/test_(.*)\\.c$" "\\1" name "${source}")
    troupe_add_sim_program(test_simulator_${name} "${source}")
    target_link_libraries(test_simulator_${name} PRIVATE troupe_sim_checks)
    target_compile_options(test_simulator_${name} PRIVATE ${troupe_test_level})
    add_test(NAME simulator.${name} COMMAND test_simulator_${name})
    troupe_describe_test(simulator.${name} simulator)
endforeach()

troupe_contract(test_simulator_backlogs "${folder}/archive.troupe")
troupe_contract(test_simulator_blocking "${folder}/archive.troupe")
troupe_contract(test_simulator_cycles "${folder}/load.troupe")
troupe_contract(test_simulator_relays "${folder}/load.troupe")
troupe_contract(test_simulator_return "${folder}/load.troupe")
troupe_contract(test_simulator_failover "${folder}/load.troupe")
troupe_contract(test_simulator_handlers "${folder}/load.troupe")
troupe_contract(test_simulator_interference "${folder}/archive.troupe")
troupe_contract(test_simulator_last_values "${folder}/archive.troupe" "${folder}/load.troupe")
troupe_contract(test_simulator_named_types "${PROJECT_SOURCE_DIR}/tests/contracts/kinds.troupe")
troupe_contract(test_simulator_typed "${PROJECT_SOURCE_DIR}/tests/contracts/kinds.troupe")

# It looks into the link's outboxes.
target_include_directories(test_simulator_memory SYSTEM PRIVATE "${TRP_UTHASH_INCLUDE_DIR}" ${TRP_ZMQ_INCLUDE_DIRS})

target_link_options(test_simulator_reconnect_memory PRIVATE
                    LINKER:--wrap=malloc,--wrap=calloc,--wrap=posix_memalign,--wrap=realloc,--wrap=free)

# It calls the replacements of ZeroMQ.
target_include_directories(test_simulator_network SYSTEM PRIVATE ${TRP_ZMQ_INCLUDE_DIRS})

# The program of scripts/sim.
file(GLOB sources CONFIGURE_DEPENDS "${folder}/random/*.c" "${folder}/random/program/*.c")
troupe_add_sim_program(troupe-sim ${sources})
target_include_directories(troupe-sim SYSTEM PRIVATE "${TRP_UTHASH_INCLUDE_DIR}")
troupe_contract(troupe-sim "${folder}/load.troupe")

# The delivery table.
file(GLOB sources CONFIGURE_DEPENDS "${folder}/delivery/*.c")
troupe_add_sim_program(troupe-delivery ${sources})
troupe_contract(troupe-delivery "${folder}/delivery/desk.troupe")
target_link_libraries(troupe-delivery PRIVATE troupe_sim_checks)
target_link_options(troupe-delivery PRIVATE LINKER:--wrap=sigtimedwait,--wrap=sigaction,--wrap=pthread_kill)
add_test(NAME simulator.delivery COMMAND troupe-delivery)
troupe_describe_test(simulator.delivery simulator)

# The program of scripts/lib/judge.py.
file(GLOB sources CONFIGURE_DEPENDS "${folder}/judge/*.c")
troupe_add_sim_program(troupe-judge ${sources})
troupe_contract(troupe-judge "${folder}/judge/journal.troupe")

# The program of `scripts/bench instructions`.
troupe_add_sim_program(troupe-bench-paths "${PROJECT_SOURCE_DIR}/bench/instructions/paths.c")
troupe_contract(troupe-bench-paths "${PROJECT_SOURCE_DIR}/bench/load.troupe")

# The program of `scripts/bench system-calls`. Its nodes are real.
add_executable(troupe-bench-system-calls EXCLUDE_FROM_ALL "${PROJECT_SOURCE_DIR}/bench/instructions/system_calls.c")
set_target_properties(troupe-bench-system-calls PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")
target_link_libraries(troupe-bench-system-calls PRIVATE troupe_flags troupe_static ${troupe_dependencies})

# The programs of `scripts/bench growth`.
set(growth "${PROJECT_SOURCE_DIR}/bench/instructions/growth")
foreach(kind nodes edges)
    add_executable(troupe-growth-${kind} EXCLUDE_FROM_ALL "${growth}.c" "${growth}_${kind}.c")
    set_target_properties(troupe-growth-${kind} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")
    troupe_contract(troupe-growth-${kind} "${folder}/load.troupe")
endforeach()
target_link_libraries(troupe-growth-nodes PRIVATE troupe_flags troupe_sim)
target_link_libraries(troupe-growth-edges PRIVATE troupe_flags troupe_static ${troupe_dependencies})
target_include_directories(troupe-growth-edges PRIVATE ${troupe_private_includes})

file(GLOB scripts CONFIGURE_DEPENDS "${folder}/test_*.sh")
foreach(script IN LISTS scripts)
    if(NOT CMAKE_CROSSCOMPILING OR script MATCHES "symbols")
        troupe_add_script_test(simulator simulator "${script}" test)
    endif()
endforeach()
