# One library a folder, which links only what its layer may include, and one test program beside it.

add_library(moldau_options INTERFACE)
target_include_directories(moldau_options INTERFACE ${CMAKE_SOURCE_DIR})
# What is off for GNU alone: g++ 12 warns wrongly about "text" + std::to_string(i).
# -Wno-missing-field-initializers: it also fires on designated initializers, which leave out what has
# a default on purpose.
target_compile_options(moldau_options INTERFACE -Wall -Wextra -Werror
                       $<$<CXX_COMPILER_ID:GNU>:-Wno-restrict;-Wno-array-bounds;-Wno-stringop-overflow;-Wno-stringop-overread>
                       -Wno-missing-field-initializers
                       -fno-omit-frame-pointer -pthread)
# As whoever links fmt has it: g++ wants the same for all that share precompiled headers.
target_compile_definitions(moldau_options INTERFACE FMT_SHARED)
target_link_options(moldau_options INTERFACE -fuse-ld=mold)

set(MOLDAU_SANITIZE "" CACHE STRING "address or thread: build everything with that sanitizer")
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
endif()

# Headers that most files include are parsed once, which saves a third of the time that a file takes to
# compile. The debug preset does without, and so finds a file that does not include what it uses.
option(MOLDAU_PRECOMPILE "Parse common headers once" ON)

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # Without the header's own path, which ccache would take for a part of what is compiled.
    set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE>)
endif()

# moldau_headers(NAME [OPTIONS ...] [DEPS ...] [HEADERS ...])
# For moldau_use_headers(TARGET NAME), where TARGET is compiled with the same options.
function(moldau_headers name)
    if(MOLDAU_PRECOMPILE)
        cmake_parse_arguments(arg "" "" "OPTIONS;DEPS;HEADERS" ${ARGN})
        file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/${name}.cc CONTENT "")
        add_library(${name} OBJECT ${CMAKE_BINARY_DIR}/${name}.cc)
        target_compile_options(${name} PRIVATE ${arg_OPTIONS})
        target_link_libraries(${name} PRIVATE moldau_options absl::any_invocable absl::statusor ${arg_DEPS})
        target_precompile_headers(${name} PRIVATE
            <algorithm> <chrono> <functional> <map> <memory> <optional> <set> <string> <vector>
            <absl/functional/any_invocable.h> <absl/status/statusor.h> <base/compiled_elsewhere.h>
            ${arg_HEADERS})
        # No two compilations give the same bytes. ccache goes by this file instead, so that one checkout can use
        # what another one has compiled.
        set(made cmake_pch.hxx.gch)
        set(compiler g++-12)
        if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
            set(made cmake_pch.hxx.pch)
            set(compiler clang-16)
        endif()
        execute_process(COMMAND dpkg-query --show ${compiler} libc6-dev libstdc++-12-dev libabsl-dev libfmt-dev libgmock-dev
                        OUTPUT_VARIABLE versions ERROR_QUIET)
        if(versions)
            file(SHA256 ${CMAKE_SOURCE_DIR}/base/compiled_elsewhere.h own)
            set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS
                         ${CMAKE_SOURCE_DIR}/base/compiled_elsewhere.h)
            file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/CMakeFiles/${name}.dir/${made}.sum
                 CONTENT "${name} ${arg_OPTIONS} ${arg_HEADERS} ${CMAKE_CXX_FLAGS} ${MOLDAU_SANITIZE}\n${versions}${own}" @ONLY)
        endif()
    endif()
endfunction()
function(moldau_use_headers target name)
    if(MOLDAU_PRECOMPILE)
        target_precompile_headers(${target} REUSE_FROM ${name})
    endif()
endfunction()

# What a unit test itself does need not be fast, and compiles in half the time. The same is true with a sanitizer
# of libraries that no simulation runs.
moldau_headers(moldau_headers)
moldau_headers(moldau_unit_headers OPTIONS -O0 DEPS GTest::gmock HEADERS <gmock/gmock.h> <gtest/gtest.h>)
set(MOLDAU_UNOPTIMIZED "")
if(MOLDAU_SANITIZE)
    moldau_headers(moldau_unoptimized_headers OPTIONS -O0)
    set(MOLDAU_UNOPTIMIZED broker cli cli_survey coordination controller_rpc controller_wire http identity kafka
        lab_load lab_run proto proto_services quorum replication_streams rights transport)
endif()

# Several files of a target are compiled as one, which takes less than half the time: most of it goes
# into what they include. The debug preset compiles each by itself, for work on a few of them, and finds
# those that do not include what they use.
option(MOLDAU_TOGETHER "Compile several files at once" ON)
# With a sanitizer more of them: nobody waits for one changed file there, but for all.
set(batch 20)
if(MOLDAU_SANITIZE)
    set(batch 40)
endif()
set(MOLDAU_BATCH ${batch} CACHE STRING "Max files that are compiled as one")

# moldau_together(TARGET [FILE...] [THEN FILE...]): but for these files, which have private names that others
# have, too, or properties of their own. Those after THEN can be compiled with each other.
function(moldau_together target)
    if(MOLDAU_TOGETHER)
        cmake_parse_arguments(arg "" "" "THEN" ${ARGN})
        set(alone ${arg_UNPARSED_ARGUMENTS})
        # CMake's own UNITY_BUILD names files by their absolute paths, so that no checkout could use what
        # another one has compiled.
        get_target_property(sources ${target} SOURCES)
        list(REMOVE_ITEM sources ${alone} ${arg_THEN})
        set(together ${alone})
        set(batch 0)
        while(sources OR arg_THEN)
            if(NOT sources)
                set(sources ${arg_THEN})
                set(arg_THEN "")
            endif()
            list(SUBLIST sources 0 ${MOLDAU_BATCH} files)
            list(REMOVE_ITEM sources ${files})
            set(file ${CMAKE_CURRENT_BINARY_DIR}/${target}_${batch}.cc)
            set(includes "")
            set(paths "")
            foreach(source ${files})
                get_filename_component(source ${source} ABSOLUTE)
                file(RELATIVE_PATH name ${CMAKE_SOURCE_DIR} ${source})
                string(APPEND includes "#include \"${name}\"\n")
                list(APPEND paths ${source})
            endforeach()
            file(CONFIGURE OUTPUT ${file} CONTENT "${includes}" @ONLY)
            # Some of them are generated first.
            set_source_files_properties(${file} PROPERTIES OBJECT_DEPENDS "${paths}")
            list(APPEND together ${file})
            math(EXPR batch "${batch} + 1")
        endwhile()
        set_target_properties(${target} PROPERTIES SOURCES "${together}")
        # It takes types of one file for those of a header.
        target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
    endif()
endfunction()

# moldau_library(storage SOURCES log.cc ... [THEN dump.cc ...] [APART index.cc ...] DEPS base io ...)
# THEN and APART: as moldau_together has them.
function(moldau_library name)
    cmake_parse_arguments(arg "" "" "SOURCES;THEN;APART;DEPS" ${ARGN})
    add_library(moldau_${name} STATIC ${arg_SOURCES} ${arg_THEN} ${arg_APART})
    moldau_together(moldau_${name} ${arg_APART} THEN ${arg_THEN})
    if(name IN_LIST MOLDAU_UNOPTIMIZED)
        target_compile_options(moldau_${name} PRIVATE -O0)
        moldau_use_headers(moldau_${name} moldau_unoptimized_headers)
    else()
        moldau_use_headers(moldau_${name} moldau_headers)
    endif()
    target_link_libraries(moldau_${name} PUBLIC moldau_options)
    foreach(dep ${arg_DEPS})
        if(TARGET moldau_${dep})
            target_link_libraries(moldau_${name} PUBLIC moldau_${dep})
        else()
            target_link_libraries(moldau_${name} PUBLIC ${dep})
        endif()
    endforeach()
endfunction()

# moldau_embed(OUT NAMESPACE FILE...): a .cc, for SOURCES, that has the text of each file as a std::string_view:
# look.css is NAMESPACE::look_css. Whoever uses it declares it: extern const std::string_view look_css;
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
# They begin first, so that no processor is left with one of them alone at the end.
set(MOLDAU_LONGEST raft_sim controller_decisions_sim checker_sim node_test)

# moldau_run(group_sim sim [THREADS] [ARG...]): a program that ctest runs as one test, with its label.
# Only one with THREADS may start any, and only those are run by the thread sanitizer.
function(moldau_run name label)
    cmake_parse_arguments(arg "THREADS" "" "" ${ARGN})
    if(MOLDAU_SANITIZE STREQUAL "thread" AND NOT arg_THREADS)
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
    if(name IN_LIST MOLDAU_LONGEST)
        set_tests_properties(${name} PROPERTIES COST 100)
    endif()
    add_dependencies(moldau_${label}_programs ${name})
endfunction()

# What simulations run that take their seeds as arguments; with a sanitizer fewer, for the reasons that
# share_of() in base/sim/seed_tests.h gives.
set(MOLDAU_SEEDS --seeds 1..300 --fresh 200)
if(MOLDAU_SANITIZE STREQUAL "address")
    set(MOLDAU_SEEDS --seeds 1..60 --fresh 40)
endif()

# moldau_test(storage_test SOURCES log_test.cc ... [THEN ...] [APART ...] DEPS storage [LABELS unit|sim] [THREADS])
# A GoogleTest program, run as one ctest test.
function(moldau_test name)
    cmake_parse_arguments(arg "THREADS" "LABELS" "SOURCES;THEN;APART;DEPS" ${ARGN})
    if(NOT arg_LABELS)
        set(arg_LABELS unit)
    endif()
    add_executable(${name} ${arg_SOURCES} ${arg_THEN} ${arg_APART})
    moldau_together(${name} ${arg_APART} THEN ${arg_THEN})
    foreach(dep ${arg_DEPS})
        if(TARGET moldau_${dep})
            target_link_libraries(${name} PRIVATE moldau_${dep})
        else()
            target_link_libraries(${name} PRIVATE ${dep})
        endif()
    endforeach()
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
        COMMAND /usr/bin/python3 ${mutate} mutants/mutants.txt ${core} ${mutated} ${namespace}
        DEPENDS ${mutate} mutants/mutants.txt ${originals}
        WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
        COMMENT "Planting faults in a copy of ${core}")
    set(${out} ${copies} PARENT_SCOPE)
endfunction()
