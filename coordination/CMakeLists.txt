moldau_library(coordination
    SOURCES excerpt.cc journal.cc partition_coordinator.cc partition_of.cc steps.cc writing.cc
    DEPS base io kafka records storage replication absl::flat_hash_map absl::strings spdlog::spdlog)

moldau_test(coordination_test
    SOURCES excerpt_test.cc partition_of_test.cc
    DEPS coordination)
