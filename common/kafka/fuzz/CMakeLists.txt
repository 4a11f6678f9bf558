moldau_fuzz(fuzz_frame SOURCES frame.cc driver.cc ../testing/any_message.cc ../testing/json.cc DEPS kafka)

# Inputs found by fuzzing are replayed in every test run, with any compiler.
moldau_test(frame_corpus_test
    SOURCES frame.cc corpus_test.cc
    DEPS kafka kafka_any_message)
