# The client: a shared library that exports only include/moldau, and object files for the program.

# Sources shared with the broker, compiled again as position-independent code.
set(common
    common/base/check.cc common/base/crc32c.cc common/base/file.cc common/base/pieces.cc common/base/protobuf.cc
    common/base/text_file.cc common/base/unicode.cc common/base/utf8.cc common/base/varint.cc
    common/io/transport/connection.cc
    common/kafka/errors.cc
    common/kafka/records/batch.cc common/kafka/records/codec_gzip.cc common/kafka/records/codec_lz4.cc
    common/kafka/records/codec_snappy.cc common/kafka/records/codec_zstd.cc common/kafka/records/compression.cc
    common/kafka/records/partitioner.cc common/kafka/records/records.cc
    common/security/identity/crypto.cc common/security/identity/jks.cc common/security/identity/key_formats.cc
    common/security/identity/keys.cc common/security/identity/pem.cc common/security/identity/pkcs12.cc)
list(TRANSFORM common PREPEND ${CMAKE_SOURCE_DIR}/)

add_library(moldau_client_parts OBJECT
    cluster/addresses.cc cluster/buffers.cc cluster/clock.cc cluster/cluster.cc cluster/errors.cc cluster/fork.cc
    cluster/links.cc cluster/liveness.cc cluster/loop.cc cluster/notifier.cc
    cluster/request.cc cluster/watchdog.cc
    consumer/consumer.cc consumer/fetched.cc consumer/membership.cc consumer/reader.cc consumer/reader_positions.cc
    consumer/reader_start.cc consumer/record_cursor.cc consumer/released_abi.cc consumer/reply_stream.cc
    consumer/share_consumer.cc consumer/share_reader.cc consumer/topics.cc
    producer/batch.cc producer/coordinator.cc producer/outbox.cc producer/produce_stream.cc producer/producer.cc
    producer/record_buffer.cc producer/send_queue.cc producer/sender.cc producer/transaction.cc
    wire/messages.cc wire/share_messages.cc)
moldau_together(moldau_client_parts)
add_library(moldau_client_common OBJECT ${common})
moldau_together(moldau_client_common)
set(libraries
    moldau_options gRPC::grpc++ absl::any_invocable absl::flat_hash_set absl::status absl::statusor absl::strings
    OpenSSL::Crypto ZLIB::ZLIB PkgConfig::pc_lz4 PkgConfig::pc_zstd ${SNAPPY_LIBRARY} ${ISAL_LIBRARY})
foreach(objects moldau_client_parts moldau_client_common)
    set_target_properties(${objects} PROPERTIES POSITION_INDEPENDENT_CODE ON)
    target_link_libraries(${objects} PUBLIC ${libraries})
    # Sanitizer builds are not benchmarked, and -O0 halves their compile time.
    if(MOLDAU_SANITIZE)
        target_compile_options(${objects} PRIVATE -O0)
    endif()
endforeach()
target_include_directories(moldau_client_parts PUBLIC include)

add_library(moldau_client SHARED $<TARGET_OBJECTS:moldau_client_parts> $<TARGET_OBJECTS:moldau_client_common>)
set_target_properties(moldau_client PROPERTIES
    OUTPUT_NAME moldau VERSION ${PROJECT_VERSION}
    SOVERSION 0.1  # changes only when programs that are already linked would break
    LINKER_LANGUAGE CXX LINK_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
target_include_directories(moldau_client INTERFACE include)
target_link_libraries(moldau_client PRIVATE ${libraries})
target_link_options(moldau_client PRIVATE LINKER:--version-script=${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
# Catches a source missing from the lists above here, not in a user's program. Sanitizer runtimes are linked only into
# programs, so those builds have undefined symbols.
if(NOT MOLDAU_SANITIZE)
    target_link_options(moldau_client PRIVATE LINKER:--no-undefined)
endif()

# The fake brokers run in the test's process and check sequences with the real broker's code.
moldau_test(client_test
    SOURCES
        cluster/addresses_test.cc cluster/cluster_test.cc cluster/errors_test.cc cluster/fake_broker.cc
        cluster/fake_cluster.cc cluster/fake_groups.cc cluster/fake_partition.cc cluster/fake_queue.cc
        cluster/liveness_test.cc
        cluster/topic_id_test.cc consumer/consumer_test.cc consumer/fetched_test.cc
        consumer/share_consumer_test.cc failover_test.cc
        producer/batch_test.cc producer/producer_test.cc producer/send_queue_test.cc producer/transaction_test.cc
        wire/messages_test.cc
        ${CMAKE_SOURCE_DIR}/common/security/identity/key_fixture.cc
        ${CMAKE_SOURCE_DIR}/storage/producer_budget.cc
        ${CMAKE_SOURCE_DIR}/storage/producer_states.cc ${CMAKE_SOURCE_DIR}/storage/producers.cc
    DEPS client_parts client_common proto_services absl::flat_hash_map
    THREADS)
