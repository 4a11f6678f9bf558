moldau_library(records
    SOURCES
        batch.cc batch_bytes.cc builder.cc codec_gzip.cc codec_lz4.cc codec_snappy.cc codec_zstd.cc compression.cc
        markers.cc partitioner.cc records.cc validate.cc
    DEPS base absl::strings ZLIB::ZLIB PkgConfig::pc_lz4 PkgConfig::pc_zstd ${SNAPPY_LIBRARY})

moldau_test(records_test
    SOURCES
        batch_test.cc compression_test.cc golden_test.cc markers_test.cc partitioner_test.cc records_test.cc
        validate_test.cc
    DEPS records
    THREADS)

add_executable(records_bench records_bench.cc)
target_link_libraries(records_bench PRIVATE moldau_records benchmark::benchmark)

add_subdirectory(fuzz)
