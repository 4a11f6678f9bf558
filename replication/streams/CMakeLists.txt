moldau_library(replication_streams
    SOURCES
        buffers.cc chunks.cc entrance.cc feed.cc feed_catch_up.cc follower_call.cc followers.cc leader_link.cc
        leaders.cc outage_log.cc quotas.cc relayed_message.cc streams.cc wire.cc
    DEPS
        base io proto proto_services records storage replica replication transport absl::flat_hash_map
        absl::flat_hash_set spdlog::spdlog)

moldau_test(replication_streams_test
    SOURCES
        feed_test.cc leader_link_test.cc parts_test.cc quotas_test.cc refusals_test.cc relay_test.cc streams_test.cc
        wire_test.cc
    DEPS replication_streams store
    THREADS)

add_executable(streams_bench streams_bench.cc)
target_link_libraries(streams_bench PRIVATE moldau_replication_streams moldau_store GTest::gtest)
set_target_properties(streams_bench PROPERTIES EXCLUDE_FROM_ALL TRUE)
