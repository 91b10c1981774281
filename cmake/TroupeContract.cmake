# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Contracts in a build, in this tree and in projects that find an installed Troupe:
#
#     troupe_contract(TARGET CONTRACT... [CPP] [IMPORT FOLDER...])
#
# generates C for each contract (a path from the current folder), builds it into the target, and lets the
# target and those that link it include the headers: "bank.troupe.h" for bank.troupe,
# "api/bank.troupe.h" for api/bank.troupe. IMPORT names folders in which imports are looked for, besides
# that of the contract. An imported contract is listed, too, here or for a target that this one links.
# Changes of imported files are noticed.
# CPP also generates "bank.troupe.hpp", and asks for C++20.

function(troupe_contract target)
    cmake_parse_arguments(PARSE_ARGV 1 arg "CPP" "" "IMPORT")
    if(NOT CMAKE_C_COMPILER)
        message(FATAL_ERROR "troupe_contract generates C: add it to the LANGUAGES of the project")
    endif()
    if(NOT TARGET troupe::troupec)
        message(FATAL_ERROR "troupe_contract needs troupec, which needs flex 2.6 and bison 3.7 to build")
    endif()
    set(flags "")
    if(arg_CPP)
        set(flags --cpp)
        target_compile_features(${target} PUBLIC cxx_std_20)
    endif()
    foreach(folder IN LISTS arg_IMPORT)
        get_filename_component(folder "${folder}" ABSOLUTE)
        list(APPEND flags --import "${folder}")
    endforeach()
    # A folder for each target: two may have contracts of one name.
    set(top "${CMAKE_CURRENT_BINARY_DIR}/contracts/${target}")
    foreach(contract IN LISTS arg_UNPARSED_ARGUMENTS)
        get_filename_component(path "${contract}" ABSOLUTE)
        get_filename_component(name "${contract}" NAME)
        get_filename_component(below "${contract}" DIRECTORY)
        if(IS_ABSOLUTE "${contract}" OR below MATCHES "^\\.\\.")
            set(below "")
        endif()
        set(out "${top}/${below}")
        file(MAKE_DIRECTORY "${out}")
        set(outputs "${out}/${name}.h" "${out}/${name}.c")
        if(arg_CPP)
            list(APPEND outputs "${out}/${name}.hpp")
        endif()
        add_custom_command(
            OUTPUT ${outputs}
            COMMAND troupe::troupec c --out "${out}" --depfile "${out}/${name}.d" ${flags} "${path}"
            DEPENDS "${path}" troupe::troupec
            DEPFILE "${out}/${name}.d"
            COMMENT "Compiling contract ${contract}"
            VERBATIM)
        target_sources(${target} PRIVATE ${outputs})
    endforeach()
    target_include_directories(${target} PUBLIC "$<BUILD_INTERFACE:${top}>")
endfunction()

# TypeScript for the clients of a hub:
#
#     troupe_typescript(NAME CONTRACT [OUT FOLDER] [PAGE FOLDER] [IMPORT FOLDER...] [EXPOSE FLAG...])
#
# adds the target NAME, which is built by default and writes "shop.troupe.d.ts" for shop.troupe. The file goes into OUT,
# by default the folder NAME of the build. EXPOSE takes the flags of `troupec ts` that name services and topics.
# PAGE is the folder of a troupe_page. OUT then also gets a tsconfig.json, with which `tsc -p OUT` checks that page.

function(troupe_typescript name contract)
    cmake_parse_arguments(PARSE_ARGV 2 arg "" "OUT;PAGE" "IMPORT;EXPOSE")
    if(arg_UNPARSED_ARGUMENTS)
        message(FATAL_ERROR "troupe_typescript: unknown arguments: ${arg_UNPARSED_ARGUMENTS}")
    endif()
    if(NOT TARGET troupe::troupec)
        message(FATAL_ERROR "troupe_typescript needs troupec, which needs flex 2.6 and bison 3.7 to build")
    endif()
    if(NOT arg_OUT)
        set(arg_OUT "${name}")
    endif()
    get_filename_component(out "${arg_OUT}" ABSOLUTE BASE_DIR "${CMAKE_CURRENT_BINARY_DIR}")
    get_filename_component(path "${contract}" ABSOLUTE)
    get_filename_component(file "${contract}" NAME)
    file(MAKE_DIRECTORY "${out}")
    set(flags "")
    foreach(folder IN LISTS arg_IMPORT)
        get_filename_component(folder "${folder}" ABSOLUTE)
        list(APPEND flags --import "${folder}")
    endforeach()
    set(dependencies "${CMAKE_CURRENT_BINARY_DIR}/${name}.d")
    add_custom_command(
        OUTPUT "${out}/${file}.d.ts"
        COMMAND troupe::troupec ts --out "${out}" --depfile "${dependencies}" ${flags} "${path}" ${arg_EXPOSE}
        DEPENDS "${path}" troupe::troupec
        DEPFILE "${dependencies}"
        COMMENT "Compiling contract ${contract} to TypeScript"
        VERBATIM)
    add_custom_target(${name} ALL DEPENDS "${out}/${file}.d.ts")
    if(arg_PAGE)
        get_filename_component(page "${arg_PAGE}" ABSOLUTE)
        configure_file("${troupe_JS_DIR}/index.d.ts" "${out}/troupe/index.d.ts" COPYONLY)
        # With rootDirs, the page finds "./troupe/index.js" and the contract's types as if they lay beside it.
        file(WRITE "${out}/tsconfig.json" "{
    \"compilerOptions\": {
        \"allowJs\": true, \"checkJs\": true, \"strict\": true, \"noEmit\": true, \"skipDefaultLibCheck\": true,
        \"target\": \"es2022\", \"module\": \"es2022\", \"types\": [], \"rootDirs\": [\"${page}\", \".\"]
    },
    \"include\": [\"${page}\"]
}
")
    endif()
endfunction()
