# Fuzz targets that span layers; the others are beside the code they test. They need clang's libFuzzer; ./dev fuzz
# builds and runs them.
option(MOLDAU_FUZZ "Build the fuzz targets, with clang" OFF)
if(MOLDAU_FUZZ)
    # The code under test is compiled again, with coverage instrumentation.
    function(fuzz_target name)
        cmake_parse_arguments(arg "" "" "SOURCES;DEPS" ${ARGN})
        list(TRANSFORM arg_SOURCES PREPEND ${CMAKE_SOURCE_DIR}/)
        add_executable(fuzz_${name} fuzz_${name}.cc ${arg_SOURCES})
        target_link_libraries(fuzz_${name} PRIVATE ${arg_DEPS} moldau_options)
        target_compile_options(fuzz_${name} PRIVATE -g -O1 -fsanitize=fuzzer,address,undefined
                               -fno-sanitize-recover=undefined)
        target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer,address,undefined)
    endfunction()
    fuzz_target(broker_request
        SOURCES broker/rpc/asks.cc broker/peers/fields.cc broker/rpc/replies.cc
        DEPS moldau_proto moldau_records moldau_kafka moldau_io moldau_base
             absl::random_random absl::flat_hash_map)
    fuzz_target(metadata_rows
        SOURCES controller/quorum/log_store.cc controller/quorum/log_write.cc
                controller/quorum/rows.cc controller/quorum/sealed.cc controller/quorum/upgrade.cc
                storage/store/memory_store.cc
        DEPS moldau_quorum)
    fuzz_target(metadata_records
        SOURCES metadata/delta.cc metadata/delta_security.cc metadata/features.cc metadata/image.cc
                metadata/records.cc metadata/snapshot.cc
        DEPS moldau_metadata)
    file(GLOB config_sources RELATIVE ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/config/*.cc)
    list(FILTER config_sources EXCLUDE REGEX "_test")
    fuzz_target(properties SOURCES ${config_sources} DEPS moldau_base moldau_identity moldau_rights)
    fuzz_target(identity
        SOURCES security/identity/bearer.cc security/identity/crypto.cc security/identity/jaas.cc
                security/identity/jks.cc security/identity/jwt.cc security/identity/key_formats.cc
                security/identity/keys.cc security/identity/pem.cc security/identity/pkcs12.cc
                security/identity/plain.cc security/identity/principal_rules.cc
                security/identity/scram.cc security/identity/scram_text.cc
        DEPS moldau_base OpenSSL::Crypto PkgConfig::pc_re2 nlohmann_json::nlohmann_json)
    fuzz_target(group_records SOURCES groups/records.cc DEPS moldau_kafka moldau_base)
    fuzz_target(meta_properties
        SOURCES broker/membership/directories.cc io/disk.cc io/memory_disk.cc io/memory_tree.cc
                io/volatile_bytes.cc
        DEPS moldau_metadata moldau_base spdlog::spdlog)
    fuzz_target(raft_message
        SOURCES controller/quorum/wire.cc controller/raft/configuration.cc
                controller/raft/message.cc
        DEPS moldau_proto moldau_base)
    fuzz_target(replication_message SOURCES replication/streams/wire.cc
        DEPS moldau_proto moldau_base)
endif()

# Every test run replays the corpus, with any compiler.
foreach(pair broker_request=broker metadata_rows=quorum group_records=groups identity=identity
             metadata_records=metadata properties=config
             meta_properties=broker raft_message=quorum replication_message=replication_streams)
    string(REGEX MATCH "(.*)=(.*)" _ ${pair})
    set(name ${CMAKE_MATCH_1})
    moldau_test(fuzz_${name}_test
        SOURCES fuzz_${name}.cc ${CMAKE_SOURCE_DIR}/kafka/records/fuzz/replay_test.cc
        DEPS ${CMAKE_MATCH_2})
    target_compile_definitions(fuzz_${name}_test PRIVATE
                               MOLDAU_CORPUS="tests/fuzz/corpus/${name}")
endforeach()
