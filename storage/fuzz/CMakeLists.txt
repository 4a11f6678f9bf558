foreach(name segment index producer_snapshot checkpoint)
    moldau_fuzz(fuzz_${name} SOURCES fuzz_${name}.cc storage_fuzz.cc DEPS storage)
endforeach()

# The corpus is replayed in every test run, with any compiler.
moldau_test(storage_corpus_test
    SOURCES corpus_test.cc storage_fuzz.cc
    DEPS storage)
