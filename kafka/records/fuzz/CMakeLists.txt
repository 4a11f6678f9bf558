# Fuzz targets need clang's libFuzzer; ./dev fuzz builds and runs them.
option(MOLDAU_FUZZ "Build the fuzz targets, with clang" OFF)
if(MOLDAU_FUZZ)
    # Recompiles the library's sources with coverage instrumentation.
    get_target_property(sources moldau_records SOURCES)
    list(TRANSFORM sources PREPEND ${CMAKE_SOURCE_DIR}/kafka/records/)
    get_target_property(libraries moldau_records LINK_LIBRARIES)
    foreach(name batch decompress)
        add_executable(fuzz_${name} fuzz_${name}.cc ${sources})
        target_link_libraries(fuzz_${name} PRIVATE ${libraries})
        target_compile_options(fuzz_${name} PRIVATE -g -O1 -fsanitize=fuzzer,address,undefined
                               -fno-sanitize-recover=undefined)
        target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer,address,undefined)
    endforeach()
endif()

foreach(name batch decompress)
    moldau_test(fuzz_${name}_test SOURCES fuzz_${name}.cc replay_test.cc DEPS records)
    target_compile_definitions(fuzz_${name}_test PRIVATE
        MOLDAU_CORPUS="tests/fuzz/corpus/${name}")
endforeach()
