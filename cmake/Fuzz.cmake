# Fuzz targets need clang's libFuzzer; ./dev fuzz builds and runs them. Every test run replays their corpus, with any
# compiler.

# moldau_fuzz(fuzz_segment SOURCES FILE... DEPS storage ...)
function(moldau_fuzz name)
    if(NOT MOLDAU_SANITIZE STREQUAL "fuzzer")
        return()
    endif()
    cmake_parse_arguments(arg "" "" "SOURCES;DEPS" ${ARGN})
    add_executable(${name} ${arg_SOURCES})
    moldau_link(${name} PRIVATE options ${arg_DEPS})
    # Optimizing the driver of fuzz_frame, which instantiates every message, takes minutes.
    target_compile_options(${name} PRIVATE -O0)
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
endfunction()
