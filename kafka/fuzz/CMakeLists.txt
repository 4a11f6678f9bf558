# Fuzz targets need clang's libFuzzer; ./dev fuzz builds and runs them.
option(MOLDAU_FUZZ "Build the fuzz targets, with clang" OFF)
if(MOLDAU_FUZZ)
    # Recompiles the library's sources with coverage instrumentation.
    get_target_property(sources moldau_kafka SOURCES)
    list(TRANSFORM sources PREPEND ${CMAKE_SOURCE_DIR}/kafka/)
    add_executable(fuzz_frame frame.cc driver.cc ../testing/any_message.cc ${sources})
    target_link_libraries(fuzz_frame PRIVATE moldau_base absl::strings)
    target_compile_options(fuzz_frame PRIVATE -g -O1 -fsanitize=fuzzer,address,undefined
                           -fno-sanitize-recover=undefined)
    target_link_options(fuzz_frame PRIVATE -fsanitize=fuzzer,address,undefined)
endif()

# Inputs found by fuzzing are replayed in every test run, with any compiler.
moldau_test(frame_corpus_test
    SOURCES frame.cc corpus_test.cc
    DEPS kafka kafka_any_message)
