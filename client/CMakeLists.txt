# The client, as a shared library that shows nothing but the headers in include/moldau, and as a part of the program.

# What it has in common with the broker, once more: a shared library may lie anywhere in memory.
set(common
    base/check.cc base/crc32c.cc base/file.cc base/pieces.cc base/text_file.cc base/unicode.cc base/varint.cc
    io/transport/connection.cc
    kafka/errors.cc
    kafka/records/batch.cc kafka/records/codec_gzip.cc kafka/records/codec_lz4.cc kafka/records/codec_snappy.cc
    kafka/records/codec_zstd.cc kafka/records/compression.cc kafka/records/partitioner.cc kafka/records/records.cc
    security/identity/crypto.cc security/identity/jks.cc security/identity/key_formats.cc security/identity/keys.cc
    security/identity/pem.cc security/identity/pkcs12.cc)
list(TRANSFORM common PREPEND ${CMAKE_SOURCE_DIR}/)

add_library(moldau_client_parts OBJECT
    cluster/addresses.cc cluster/request.cc cluster/notifier.cc cluster/buffers.cc cluster/clock.cc cluster/cluster.cc
    cluster/errors.cc cluster/fork.cc cluster/freed_memory.cc cluster/links.cc cluster/liveness.cc
    cluster/loop.cc cluster/watchdog.cc
    consumer/consumer.cc consumer/fetched.cc consumer/membership.cc consumer/reader.cc consumer/reader_positions.cc
    consumer/reader_start.cc consumer/record_cursor.cc consumer/released_abi.cc consumer/reply_stream.cc consumer/topics.cc
    producer/batch.cc producer/coordinator.cc producer/send_queue.cc producer/outbox.cc producer/produce_stream.cc
    producer/producer.cc producer/record_buffer.cc producer/sender.cc producer/transaction.cc
    wire/fields.cc wire/messages.cc)
moldau_together(moldau_client_parts)
add_library(moldau_client_common OBJECT ${common})
moldau_together(moldau_client_common ${CMAKE_SOURCE_DIR}/kafka/records/codec_lz4.cc)
set(libraries
    moldau_options gRPC::grpc++ absl::any_invocable absl::flat_hash_set absl::status absl::statusor absl::strings
    OpenSSL::Crypto ZLIB::ZLIB PkgConfig::pc_lz4 PkgConfig::pc_zstd ${SNAPPY_LIBRARY} ${ISAL_LIBRARY})
foreach(objects moldau_client_parts moldau_client_common)
    set_target_properties(${objects} PROPERTIES POSITION_INDEPENDENT_CODE ON)
    target_link_libraries(${objects} PUBLIC ${libraries})
    # Nothing is measured there, and it compiles in half the time.
    if(MOLDAU_SANITIZE)
        target_compile_options(${objects} PRIVATE -O0)
    endif()
endforeach()
target_include_directories(moldau_client_parts PUBLIC include)

add_library(moldau_client SHARED $<TARGET_OBJECTS:moldau_client_parts> $<TARGET_OBJECTS:moldau_client_common>)
set_target_properties(moldau_client PROPERTIES
    OUTPUT_NAME moldau VERSION ${PROJECT_VERSION}
    SOVERSION 0.1  # changes only when programs that are linked already would break
    LINKER_LANGUAGE CXX LINK_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
target_include_directories(moldau_client INTERFACE include)
target_link_libraries(moldau_client PRIVATE ${libraries})
target_link_options(moldau_client PRIVATE LINKER:--version-script=${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
# A file that is missing above fails here, not in a user's program. A sanitizer's runtime is linked only there.
if(NOT MOLDAU_SANITIZE)
    target_link_options(moldau_client PRIVATE LINKER:--no-undefined)
endif()

# With brokers in this process, which check sequences by the broker's own rules.
moldau_test(client_test
    SOURCES
        cluster/addresses_test.cc cluster/errors_test.cc cluster/liveness_test.cc cluster/topic_id_test.cc
        consumer/fetched_test.cc producer/batch_test.cc producer/send_queue_test.cc wire/messages_test.cc
    THEN
        cluster/cluster_test.cc consumer/consumer_test.cc producer/producer_test.cc producer/transaction_test.cc
        failover_test.cc
        cluster/fake_broker.cc cluster/fake_cluster.cc cluster/fake_groups.cc cluster/fake_partition.cc
        ${CMAKE_SOURCE_DIR}/security/identity/key_fixture.cc ${CMAKE_SOURCE_DIR}/storage/producer_states.cc ${CMAKE_SOURCE_DIR}/storage/producers.cc
    DEPS client_parts client_common proto_services absl::flat_hash_map
    THREADS)
