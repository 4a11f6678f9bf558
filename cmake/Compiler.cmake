# The compiler is GCC 16 or later. The sanitizers and clang-tidy use clang, with the standard library of that GCC.
set(gcc ${CMAKE_CXX_COMPILER})
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    set(gcc g++)
endif()
execute_process(COMMAND ${gcc} -dumpfullversion OUTPUT_VARIABLE MOLDAU_GCC_VERSION OUTPUT_STRIP_TRAILING_WHITESPACE)
# The arm64 release is cross-compiled by Debian's g++.
if(NOT MOLDAU_GCC_VERSION VERSION_GREATER_EQUAL 16 AND NOT CMAKE_CROSSCOMPILING)
    message(FATAL_ERROR "Moldau needs GCC 16 or later, but ${gcc} has version '${MOLDAU_GCC_VERSION}'.\n"
                        "docs/building.md shows how to get it.")
endif()

# moldau_gcc_file(VARIABLE NAME): the path of one of GCC's own files.
function(moldau_gcc_file variable name)
    execute_process(COMMAND ${gcc} -print-file-name=${name} OUTPUT_VARIABLE path OUTPUT_STRIP_TRAILING_WHITESPACE)
    file(REAL_PATH ${path} path)
    set(${variable} ${path} PARENT_SCOPE)
endfunction()
moldau_gcc_file(MOLDAU_STANDARD_LIBRARY libstdc++.so.6)
# Releases use the system's libgcc_s, which lacks the newer helpers for arithmetic, such as those of std::format. This
# archive has them, but no second unwinder.
moldau_gcc_file(compiler_helpers libgcc.a)
string(APPEND CMAKE_CXX_STANDARD_LIBRARIES " ${compiler_helpers}")

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # By itself, clang would take the GCC of the distribution.
    moldau_gcc_file(start_file crtbegin.o)
    cmake_path(GET start_file PARENT_PATH gcc_folder)
    add_compile_options(--gcc-install-dir=${gcc_folder})
    add_link_options(--gcc-install-dir=${gcc_folder})
    cmake_path(GET MOLDAU_STANDARD_LIBRARY PARENT_PATH CMAKE_BUILD_RPATH)
endif()
