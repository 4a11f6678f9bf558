# Fuzz targets that span layers; the others are beside the code they test.
function(fuzz_target name)
    cmake_parse_arguments(arg "" "" "SOURCES;INSTRUMENT;DEPS" ${ARGN})
    list(TRANSFORM arg_SOURCES PREPEND ${CMAKE_SOURCE_DIR}/)
    moldau_fuzz(fuzz_${name} SOURCES fuzz_${name}.cc ${arg_SOURCES} INSTRUMENT ${arg_INSTRUMENT} DEPS ${arg_DEPS})
endfunction()
fuzz_target(broker_request
    SOURCES base/protobuf.cc broker/rpc/asks.cc broker/rpc/replies.cc
    DEPS proto records kafka io absl::random_random absl::flat_hash_map spdlog::spdlog)
fuzz_target(metadata_rows
    SOURCES controller/quorum/log_store.cc controller/quorum/log_write.cc controller/quorum/rows.cc
            controller/quorum/sealed.cc controller/quorum/upgrade.cc storage/store/memory_store.cc
    DEPS quorum)
fuzz_target(metadata_records INSTRUMENT metadata)
fuzz_target(properties INSTRUMENT config)
fuzz_target(identity INSTRUMENT identity)
fuzz_target(schema INSTRUMENT schema schema_avro schema_formats schema_json schema_protobuf)
fuzz_target(registry INSTRUMENT http_routes registry_api registry_core)
fuzz_target(group_records SOURCES groups/records.cc DEPS groups)
fuzz_target(meta_properties
    SOURCES broker/membership/directories.cc io/disk.cc io/memory_disk.cc io/memory_tree.cc io/volatile_bytes.cc
    DEPS metadata io absl::random_random spdlog::spdlog)
fuzz_target(raft_message
    SOURCES base/protobuf.cc controller/quorum/wire.cc controller/raft/configuration.cc controller/raft/message.cc
    DEPS quorum)
fuzz_target(http2_session
    SOURCES io/transport/direct/message_buffer.cc io/transport/direct/session.cc io/transport/direct/status_message.cc
    DEPS io PkgConfig::nghttp2 spdlog::spdlog)
fuzz_target(replication_message SOURCES base/protobuf.cc replication/streams/wire.cc DEPS replication_streams)

# Every test run replays the corpus, with any compiler.
foreach(pair broker_request=broker metadata_rows=quorum group_records=groups identity=identity
             metadata_records=metadata properties=config registry=registry_api schema=schema_formats
             meta_properties=broker raft_message=quorum replication_message=replication_streams
             http2_session=transport)
    string(REGEX MATCH "(.*)=(.*)" _ ${pair})
    set(name ${CMAKE_MATCH_1})
    moldau_test(fuzz_${name}_test
        SOURCES fuzz_${name}.cc ${CMAKE_SOURCE_DIR}/kafka/records/fuzz/replay_test.cc
        DEPS ${CMAKE_MATCH_2})
    target_compile_definitions(fuzz_${name}_test PRIVATE
                               MOLDAU_CORPUS="tests/fuzz/corpus/${name}")
endforeach()
