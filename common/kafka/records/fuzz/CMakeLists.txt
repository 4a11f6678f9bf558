foreach(name batch decompress)
    moldau_fuzz(fuzz_${name} SOURCES fuzz_${name}.cc DEPS records)
    moldau_test(fuzz_${name}_test SOURCES fuzz_${name}.cc replay_test.cc DEPS records)
    target_compile_definitions(fuzz_${name}_test PRIVATE
        MOLDAU_CORPUS="tests/fuzz/corpus/${name}")
endforeach()
