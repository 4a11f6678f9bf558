# Fuzz targets that span layers; the others are beside the code they test.

# fuzz_target(NAME LIBRARY [SOURCES FILE... DEPS ...]): SOURCES and DEPS replace a library that is slow to instrument.
function(fuzz_target name library)
    cmake_parse_arguments(arg "" "" "SOURCES;DEPS" ${ARGN})
    list(TRANSFORM arg_SOURCES PREPEND ${CMAKE_SOURCE_DIR}/)
    if(NOT arg_DEPS)
        set(arg_DEPS ${library})
    endif()
    moldau_fuzz(fuzz_${name} SOURCES fuzz_${name}.cc ${arg_SOURCES} DEPS ${arg_DEPS})
    # Every test run replays the corpus, with any compiler.
    moldau_test(fuzz_${name}_test
        SOURCES fuzz_${name}.cc ${CMAKE_SOURCE_DIR}/common/kafka/records/fuzz/replay_test.cc
        DEPS ${library})
    target_compile_definitions(fuzz_${name}_test PRIVATE MOLDAU_CORPUS="tests/fuzz/corpus/${name}")
endfunction()

fuzz_target(broker_request broker
    SOURCES broker/rpc/asks.cc broker/rpc/replies.cc
    DEPS proto records kafka io absl::random_random absl::flat_hash_map spdlog::spdlog)
fuzz_target(meta_properties broker
    SOURCES broker/membership/directories.cc
    DEPS metadata io absl::random_random spdlog::spdlog)
fuzz_target(group_records groups)
fuzz_target(http2_session transport)
fuzz_target(identity identity)
fuzz_target(metadata_records metadata)
fuzz_target(metadata_rows quorum)
fuzz_target(properties config)
fuzz_target(raft_message quorum)
fuzz_target(registry registry_api)
fuzz_target(replication_message replication_streams)
fuzz_target(schema schema_formats)
