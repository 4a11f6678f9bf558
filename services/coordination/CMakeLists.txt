moldau_library(coordination
    SOURCES coordinator_log.cc key_scans.cc partition_coordinator.cc partition_of.cc replay_buffer.cc writes.cc
    DEPS base io kafka records storage replication absl::flat_hash_map absl::strings spdlog::spdlog)

moldau_test(coordination_test
    SOURCES partition_of_test.cc replay_buffer_test.cc
    DEPS coordination)
