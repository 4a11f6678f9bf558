# Fuzz targets need clang's libFuzzer; ./dev fuzz builds and runs them.
option(MOLDAU_FUZZ "Build the fuzz targets, with clang" OFF)
if(MOLDAU_FUZZ)
    # Recompile the library's sources with coverage instrumentation.
    get_target_property(sources moldau_storage SOURCES)
    list(TRANSFORM sources PREPEND ${CMAKE_SOURCE_DIR}/storage/)
    # Only the in-memory disk from io/: clang 14 can't build the rest with libstdc++ 12's ranges.
    foreach(name disk memory_disk memory_tree volatile_bytes)
        list(APPEND sources ${CMAKE_SOURCE_DIR}/io/${name}.cc)
    endforeach()
    list(APPEND sources ${CMAKE_SOURCE_DIR}/storage/store/memory_store.cc)
    foreach(name segment index producer_snapshot checkpoint)
        add_executable(fuzz_${name} fuzz_${name}.cc storage_fuzz.cc ${sources})
        target_link_libraries(fuzz_${name} PRIVATE moldau_records absl::flat_hash_map
                              spdlog::spdlog)
        target_compile_options(fuzz_${name} PRIVATE -g -O1 -fsanitize=fuzzer,address,undefined
                               -fno-sanitize-recover=undefined)
        target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer,address,undefined)
    endforeach()
endif()

# The corpus is replayed in every test run, with any compiler.
moldau_test(storage_corpus_test
    SOURCES corpus_test.cc storage_fuzz.cc
    DEPS storage)
