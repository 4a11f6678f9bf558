# One library a folder, which links only what its layer may include, and one test program beside it.

add_library(moldau_options INTERFACE)
if(MOLDAU_DEVELOPMENT AND MOLDAU_GCC_VERSION VERSION_GREATER_EQUAL 17)
    # A warning that CI's compiler lacks must not stop ./dev run.
    set(MOLDAU_WARNINGS -Wall -Wextra)
elseif(MOLDAU_DEVELOPMENT)
    set(MOLDAU_WARNINGS -Wall -Wextra -Werror)
else()
    # The sources also compile with Debian 12's libraries, which lack the replacements of deprecated functions.
    set(MOLDAU_WARNINGS -Wno-deprecated-declarations)
endif()
target_include_directories(moldau_options INTERFACE ${CMAKE_SOURCE_DIR})
# What is off for GNU alone: after inlining, g++ warns wrongly about the inline storage of abseil's containers.
# Debian 12's abseil includes <ciso646>, which prints a #warning.
# -Wno-missing-field-initializers: it also fires on designated initializers, which leave out what has
# a default on purpose.
target_compile_options(moldau_options INTERFACE ${MOLDAU_WARNINGS}
                       $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized;-Wno-array-bounds;-Wno-stringop-overflow;-Wno-stringop-overread>
                       -Wno-cpp -Wno-missing-field-initializers
                       -fno-omit-frame-pointer -pthread)
# g++ otherwise collects its garbage whenever the heap has doubled from 128 MiB, which large units do many times.
target_compile_options(moldau_options INTERFACE $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1048576>)
# Linking fmt defines this, and g++ requires the same definitions in all files that share a precompiled header.
target_compile_definitions(moldau_options INTERFACE FMT_SHARED)
if(fmt_VERSION_MAJOR GREATER_EQUAL 11)
    # Otherwise fmt/core.h no longer declares fmt::format.
    target_compile_definitions(moldau_options INTERFACE FMT_DEPRECATED_HEAVY_CORE)
endif()
if(MOLDAU_DEVELOPMENT)
    target_link_options(moldau_options INTERFACE -fuse-ld=mold)
endif()

# Compiling a large unit takes up to 4 GiB. More jobs than processors only compete for their caches.
cmake_host_system_information(RESULT memory_mib QUERY TOTAL_PHYSICAL_MEMORY)
cmake_host_system_information(RESULT jobs QUERY NUMBER_OF_LOGICAL_CORES)
math(EXPR jobs_by_memory "(${memory_mib} + 1024) / 4096")
if(jobs_by_memory LESS 1)
    set(jobs 1)
elseif(jobs_by_memory LESS jobs)
    set(jobs ${jobs_by_memory})
endif()
set_property(GLOBAL PROPERTY JOB_POOLS compile=${jobs})
set(CMAKE_JOB_POOL_COMPILE compile)

# char is unsigned on ARM. Hashes and orderings must be the same on all nodes of a cluster.
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    add_compile_options(-fsigned-char)
endif()

set(MOLDAU_SANITIZE "" CACHE STRING "address, thread or fuzzer: build everything with that sanitizer")
if(MOLDAU_SANITIZE STREQUAL "address")
    # Of what is undefined, that which the address sanitizer doesn't find by itself: the checks of each
    # pointer would double the time to compile.
    set(undefined shift integer-divide-by-zero signed-integer-overflow array-bounds bool enum return unreachable builtin)
    list(JOIN undefined "," undefined)
    add_compile_options(-fsanitize=address,${undefined} -fno-sanitize-recover=${undefined} -g1)
    add_compile_definitions(MOLDAU_SANITIZE_ADDRESS)
    add_link_options(-fsanitize=address,${undefined})
elseif(MOLDAU_SANITIZE STREQUAL "thread")
    add_compile_options(-fsanitize=thread -g1)
    add_compile_definitions(MOLDAU_SANITIZE_THREAD)
    add_link_options(-fsanitize=thread)
elseif(MOLDAU_SANITIZE STREQUAL "fuzzer")
    add_compile_options(-fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=undefined -g1)
    add_compile_definitions(MOLDAU_SANITIZE_ADDRESS)
    add_link_options(-fsanitize=fuzzer-no-link,address,undefined)
endif()

# Headers that most files include are parsed once, which saves a third of the time that a file takes to
# compile. The debug preset does without, and so finds a file that does not include what it uses.
option(MOLDAU_PRECOMPILE "Parse common headers once" ON)

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # Without the header's own path, which ccache would take for a part of what is compiled.
    set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE>)
endif()

# This header declares an internal function of fmt 9.
if(fmt_VERSION_MAJOR EQUAL 9)
    set(fmt_header <common/base/compiled_elsewhere.h>)
endif()

# moldau_headers(NAME [OPTIONS ...] [DEPS ...] [HEADERS ...])
# For moldau_use_headers(TARGET NAME), where TARGET is compiled with the same options.
function(moldau_headers name)
    if(MOLDAU_PRECOMPILE)
        cmake_parse_arguments(arg "" "" "OPTIONS;DEPS;HEADERS" ${ARGN})
        file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/${name}.cc CONTENT "")
        add_library(${name} OBJECT EXCLUDE_FROM_ALL ${CMAKE_BINARY_DIR}/${name}.cc)
        target_compile_options(${name} PRIVATE ${arg_OPTIONS})
        target_link_libraries(${name} PRIVATE moldau_options absl::any_invocable absl::statusor ${arg_DEPS})
        set(headers
            <algorithm> <chrono> <deque> <functional> <map> <memory> <optional> <set> <span> <string> <variant> <vector>
            <absl/container/flat_hash_map.h> <absl/functional/any_invocable.h> <absl/status/statusor.h>
            ${fmt_header} ${arg_HEADERS})
        target_precompile_headers(${name} PRIVATE ${headers})
        # No two compilations give the same bytes. ccache goes by this file instead, so that one checkout can use
        # what another one has compiled.
        set(made cmake_pch.hxx.gch)
        if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
            set(made cmake_pch.hxx.pch)
        endif()
        execute_process(COMMAND dpkg-query --show libc6-dev libabsl-dev libfmt-dev libgmock-dev
                        OUTPUT_VARIABLE versions ERROR_QUIET)
        if(versions)
            string(APPEND versions "${CMAKE_CXX_COMPILER_VERSION} ${MOLDAU_GCC_VERSION}\n")
            file(SHA256 ${CMAKE_SOURCE_DIR}/common/base/compiled_elsewhere.h own)
            set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS
                         ${CMAKE_SOURCE_DIR}/common/base/compiled_elsewhere.h)
            file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/CMakeFiles/${name}.dir/${made}.sum
                 CONTENT "${name} ${arg_OPTIONS} ${headers} ${CMAKE_CXX_FLAGS} ${MOLDAU_SANITIZE}\n${versions}${own}" @ONLY)
        endif()
    endif()
endfunction()
function(moldau_use_headers target name)
    if(MOLDAU_PRECOMPILE)
        target_precompile_headers(${target} REUSE_FROM ${name})
    endif()
endfunction()

# Unit tests need not be fast, and compile in half the time without optimization.
moldau_headers(moldau_unit_headers OPTIONS -O0 DEPS GTest::gmock HEADERS <gmock/gmock.h> <gtest/gtest.h>)
moldau_headers(moldau_headers)

# Cold code runs per command or administrative request, never per record, and gets less optimization (decision 34).
# Under a sanitizer, so does every library that no simulation runs.
set(MOLDAU_COLD_OPTIONS "")
set(MOLDAU_ALL_COLD "")
if(MOLDAU_SANITIZE)
    set(MOLDAU_COLD_OPTIONS -O0)
    set(MOLDAU_ALL_COLD broker cli controller_wire coordination kafka lab_load
        replication_streams rights transport)
elseif(CMAKE_BUILD_TYPE STREQUAL "Release")
    set(MOLDAU_COLD_OPTIONS -Og)
endif()
moldau_headers(moldau_cold_headers OPTIONS ${MOLDAU_COLD_OPTIONS})

# The files of a target are compiled as one unit, so that headers are parsed and templates instantiated once. The debug
# preset compiles each file separately: it rebuilds faster, and finds files that do not include what they use.
option(MOLDAU_TOGETHER "Compile the files of a target as one unit" ON)

# moldau_unit(OUT NAME FILE...): writes a compilation unit that includes these files, and appends it to the list OUT.
function(moldau_unit out name)
    # CMake's UNITY_BUILD includes files by absolute paths, so checkouts could not share a ccache.
    set(includes "")
    set(paths "")
    foreach(source ${ARGN})
        get_filename_component(source ${source} ABSOLUTE)
        file(RELATIVE_PATH included ${CMAKE_SOURCE_DIR} ${source})
        string(APPEND includes "#include \"${included}\"\n")
        list(APPEND paths ${source})
    endforeach()
    set(unit ${CMAKE_CURRENT_BINARY_DIR}/${name}_unit.cc)
    file(CONFIGURE OUTPUT ${unit} CONTENT "${includes}" @ONLY)
    # Some of the sources are generated first.
    set_source_files_properties(${unit} PROPERTIES OBJECT_DEPENDS "${paths}")
    set(${out} ${${out}} ${unit} PARENT_SCOPE)
endfunction()

# moldau_together(TARGET [APART FILE...] [UNITS FOLDER[+FOLDER...]...]): compiles the sources of TARGET as one unit,
# except for the files of APART. Each entry of UNITS makes a separate unit of the sources in its folders.
function(moldau_together target)
    cmake_parse_arguments(arg "" "" "APART;UNITS" ${ARGN})
    get_target_property(sources ${target} SOURCES)
    list(REMOVE_ITEM sources ${arg_APART})
    if(NOT MOLDAU_TOGETHER OR NOT sources)
        return()
    endif()
    set(units "")
    foreach(folders ${arg_UNITS})
        string(REPLACE "+" "|" pattern ${folders})
        set(inside ${sources})
        list(FILTER inside INCLUDE REGEX "^(${pattern})/")
        if(NOT inside)
            message(FATAL_ERROR "${target} has no source in ${folders}: correct its list of units")
        endif()
        list(REMOVE_ITEM sources ${inside})
        string(MAKE_C_IDENTIFIER ${target}_${folders} name)
        moldau_unit(units ${name} ${inside})
    endforeach()
    moldau_unit(units ${target} ${sources})
    set_target_properties(${target} PROPERTIES SOURCES "${units};${arg_APART}")
    # g++ treats an included source file as a header.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
endfunction()

# moldau_link(TARGET PUBLIC|PRIVATE DEP...): `storage` is short for moldau_storage.
function(moldau_link target scope)
    foreach(dep ${ARGN})
        if(TARGET moldau_${dep})
            set(dep moldau_${dep})
        endif()
        target_link_libraries(${target} ${scope} ${dep})
    endforeach()
endfunction()

function(moldau_archive target)
    cmake_parse_arguments(arg "" "COLD" "SOURCES;APART;UNITS;DEPS" ${ARGN})
    add_library(${target} STATIC ${arg_SOURCES} ${arg_APART})
    moldau_together(${target} APART ${arg_APART} UNITS ${arg_UNITS})
    moldau_link(${target} PUBLIC options ${arg_DEPS})
    if(arg_COLD)
        target_compile_options(${target} PRIVATE ${MOLDAU_COLD_OPTIONS})
        moldau_use_headers(${target} moldau_cold_headers)
    else()
        set_target_properties(${target} PROPERTIES MOLDAU_OPTIMIZED TRUE)
        moldau_use_headers(${target} moldau_headers)
    endif()
endfunction()

# moldau_library(storage [SOURCES log.cc ...] [COLD dump.cc ...] [APART FILE...] [UNITS ...] [COLD_UNITS ...]
#                DEPS base io ...)
# APART is for files that must be objects of their own. UNITS splits SOURCES by folder, as moldau_together describes,
# and COLD_UNITS splits COLD. Split a unit that takes over 50 s to compile, but no further: each unit adds several
# seconds to the first build.
function(moldau_library name)
    cmake_parse_arguments(arg "" "" "SOURCES;COLD;APART;UNITS;COLD_UNITS;DEPS" ${ARGN})
    set(rest APART ${arg_APART} DEPS ${arg_DEPS})
    if(NOT arg_SOURCES OR name IN_LIST MOLDAU_ALL_COLD)
        moldau_archive(moldau_${name} COLD TRUE SOURCES ${arg_SOURCES} ${arg_COLD} UNITS ${arg_COLD_UNITS} ${rest})
        return()
    endif()
    moldau_archive(moldau_${name} SOURCES ${arg_SOURCES} UNITS ${arg_UNITS} ${rest})
    if(arg_COLD)
        moldau_archive(moldau_${name}_cold COLD TRUE SOURCES ${arg_COLD} UNITS ${arg_COLD_UNITS} DEPS ${name})
        target_link_libraries(moldau_${name} PUBLIC moldau_${name}_cold)
    endif()
endfunction()

# moldau_link_optimized_first(PROGRAM): of the copies of an inline function or a template, the linker keeps the first.
# That must not be the copy of a cold library, which the data path would then call.
function(moldau_link_optimized_first program)
    get_target_property(direct ${program} LINK_LIBRARIES)
    set(pending ${direct})
    set(seen "")
    set(optimized "")
    while(pending)
        list(POP_FRONT pending library)
        if(NOT TARGET ${library} OR library IN_LIST seen)
            continue()
        endif()
        list(APPEND seen ${library})
        get_property(is_optimized TARGET ${library} PROPERTY MOLDAU_OPTIMIZED)
        if(is_optimized)
            list(APPEND optimized ${library})
        endif()
        get_property(deps TARGET ${library} PROPERTY INTERFACE_LINK_LIBRARIES)
        list(APPEND pending ${deps})
    endwhile()
    if(NOT MOLDAU_DEVELOPMENT)
        # Unlike mold, GNU ld orders the members of archives by when they are first needed.
        list(TRANSFORM optimized REPLACE ".+" "$<TARGET_OBJECTS:\\0>")
    endif()
    set_target_properties(${program} PROPERTIES LINK_LIBRARIES "${optimized};${direct}")
endfunction()

# moldau_generates(HEADER): adds a generated header to moldau_generated, which is all that clang-tidy needs built.
add_custom_target(moldau_generated)
function(moldau_generates header)
    file(RELATIVE_PATH name ${CMAKE_BINARY_DIR} ${header})
    string(MAKE_C_IDENTIFIER ${name} name)
    add_custom_target(${name} DEPENDS ${header})
    add_dependencies(moldau_generated ${name})
endfunction()

# moldau_embed(OUT NAMESPACE FILE...): a .cc, for SOURCES, that has the text of each file as a std::string_view:
# theme.css is NAMESPACE::theme_css. Its user declares it: extern const std::string_view theme_css;
function(moldau_embed out namespace)
    set(texts "")
    foreach(file ${ARGN})
        get_filename_component(path ${file} ABSOLUTE)
        get_filename_component(name ${path} NAME)
        string(REGEX REPLACE "[^A-Za-z0-9]" "_" name ${name})
        set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
        file(READ ${path} text)
        string(APPEND texts "extern const std::string_view ${name};
const std::string_view ${name} = R\"embedded(${text})embedded\"sv;
")
    endforeach()
    set(source ${CMAKE_CURRENT_BINARY_DIR}/${out}.cc)
    file(CONFIGURE OUTPUT ${source} @ONLY CONTENT "#include <string_view>
namespace @namespace@ {
using namespace std::string_view_literals;
@texts@}  // namespace @namespace@
")
    set(${out} ${source} PARENT_SCOPE)
endfunction()

# What ctest runs, by label: a sanitizer's preset builds no more.
add_custom_target(moldau_unit_programs)
add_custom_target(moldau_sim_programs)

# moldau_run(group_sim sim [THREADS] [ARG...]): a program that ctest runs as one test, with its label.
# Only one with THREADS may start any, and only those are run by the thread sanitizer.
function(moldau_run name label)
    cmake_parse_arguments(arg "THREADS" "" "" ${ARGN})
    if(MOLDAU_SANITIZE STREQUAL "thread" AND NOT arg_THREADS)
        return()
    endif()
    # Mutants test the simulations, not the product, so a sanitizer would find nothing new in them.
    if(MOLDAU_SANITIZE AND name MATCHES "_mutants_test$")
        return()
    endif()
    if(NOT arg_THREADS)
        target_sources(${name} PRIVATE $<TARGET_OBJECTS:moldau_one_thread>)
    endif()
    set(seconds 300)
    if(label STREQUAL sim)
        set(seconds 900)
    endif()
    add_test(NAME ${name} COMMAND ${name} ${arg_UNPARSED_ARGUMENTS})
    set_tests_properties(${name} PROPERTIES LABELS ${label} TIMEOUT ${seconds})
    add_dependencies(moldau_${label}_programs ${name})
endfunction()

# What simulations run that take their seeds as arguments; with a sanitizer fewer, for the reasons that
# share_of() in common/base/sim/seed_tests.h gives.
set(MOLDAU_SEEDS --seeds 1..500)
if(MOLDAU_SANITIZE STREQUAL "address")
    set(MOLDAU_SEEDS --seeds 1..100)
endif()

# moldau_test(storage_test SOURCES log_test.cc ... [APART ...] DEPS storage [LABELS unit|sim] [THREADS])
# A GoogleTest program, run as one ctest test.
function(moldau_test name)
    cmake_parse_arguments(arg "THREADS" "LABELS" "SOURCES;APART;DEPS" ${ARGN})
    if(NOT arg_LABELS)
        set(arg_LABELS unit)
    endif()
    add_executable(${name} ${arg_SOURCES} ${arg_APART})
    moldau_together(${name} APART ${arg_APART})
    moldau_link(${name} PRIVATE ${arg_DEPS})
    target_link_libraries(${name} PRIVATE moldau_options moldau_source_tree GTest::gmock GTest::gtest_main)
    if(arg_LABELS STREQUAL unit)
        target_compile_options(${name} PRIVATE -O0)
        moldau_use_headers(${name} moldau_unit_headers)
    else()
        moldau_use_headers(${name} moldau_headers)
    endif()
    set(threads "")
    if(arg_THREADS)
        set(threads THREADS)
    endif()
    moldau_run(${name} ${arg_LABELS} ${threads})
endfunction()

# moldau_plant_faults(OUT CORE NAMESPACE FILE...): copies of these files of the folder CORE, with the faults of
# mutants/mutants.txt, each off. Their folder, `mutated`, has mutants.inc for the test.
function(moldau_plant_faults out core namespace)
    set(mutate ${CMAKE_SOURCE_DIR}/controller/raft/mutants/mutate.py)
    set(mutated ${CMAKE_CURRENT_BINARY_DIR}/mutated)
    list(TRANSFORM ARGN PREPEND ${core}/ OUTPUT_VARIABLE originals)
    list(TRANSFORM ARGN PREPEND ${mutated}/ OUTPUT_VARIABLE copies)
    add_custom_command(
        OUTPUT ${copies} ${mutated}/mutants.inc
        COMMAND python3 ${mutate} mutants/mutants.txt ${core} ${mutated} ${namespace}
        DEPENDS ${mutate} mutants/mutants.txt ${originals}
        WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
        COMMENT "Planting faults in a copy of ${core}")
    moldau_generates(${mutated}/mutants.inc)
    set(${out} ${copies} PARENT_SCOPE)
endfunction()
