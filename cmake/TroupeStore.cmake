# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The engines of the store: libtroupe-sqlite and libtroupe-postgres. libtroupe loads them by their sonames
# (src/layers/store/load.c). They do not link libtroupe, but have hidden copies of what they use of src/base.

set(troupe_engines "")
set(engine_base address assert clock file_path fork hash memory random text thread)
list(TRANSFORM engine_base REPLACE ".+" "${PROJECT_SOURCE_DIR}/src/base/\\0.c")

function(troupe_add_engine name)
    string(TOUPPER TRP_${name} prefix)
    file(GLOB sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/src/layers/store/${name}/*.c")
    add_library(troupe_${name}_objects OBJECT ${sources} "${PROJECT_SOURCE_DIR}/src/layers/store/engine.c")
    add_library(troupe_${name} SHARED ${engine_base})
    foreach(target troupe_${name}_objects troupe_${name})
        target_include_directories(${target} PRIVATE ${troupe_private_includes} "${PROJECT_SOURCE_DIR}/include")
    endforeach()
    target_link_libraries(troupe_${name}_objects PRIVATE troupe_flags PUBLIC PkgConfig::${prefix})
    target_link_libraries(troupe_${name} PRIVATE troupe_flags troupe_${name}_objects)
    target_include_directories(troupe_${name} INTERFACE "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>"
                                                        "$<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>")
    target_link_options(troupe_${name} PRIVATE "-Wl,--version-script=${PROJECT_BINARY_DIR}/troupe.map")
    if(NOT TROUPE_SANITIZE)
        target_link_options(troupe_${name} PRIVATE -Wl,--no-undefined)
    endif()
    set_target_properties(troupe_${name} PROPERTIES OUTPUT_NAME troupe-${name} EXPORT_NAME ${name}
                                                    VERSION ${PROJECT_VERSION} SOVERSION ${troupe_soversion})
    foreach(type IN LISTS CMAKE_BUILD_TYPE CMAKE_CONFIGURATION_TYPES)
        string(TOUPPER "${type}" type)
        set_property(TARGET troupe_${name} PROPERTY ${type}_POSTFIX "")
    endforeach()
    add_library(troupe::${name} ALIAS troupe_${name})
    # Whoever links libtroupe may load the engine.
    foreach(target troupe_shared troupe_static troupe_testing)
        if(TARGET ${target})
            add_dependencies(${target} troupe_${name})
        endif()
    endforeach()
    set(troupe_engines ${troupe_engines} troupe_${name} PARENT_SCOPE)
endfunction()

if(TROUPE_SQLITE)
    troupe_add_engine(sqlite)
endif()
if(TROUPE_POSTGRES)
    troupe_add_engine(postgres)
endif()
