moldau_library(share
    SOURCES
        types.cc partition/acquire.cc partition/in_flight.cc partition/share_partition.cc
    DEPS base config kafka)

moldau_library(share_state
    SOURCES state/batches.cc state/records.cc state/table.cc
    DEPS share)

moldau_library(share_coordinator
    SOURCES state/coordinator.cc state/coordinators.cc
    DEPS share_state io records coordination spdlog::spdlog)

moldau_test(share_state_test
    SOURCES state/batches_test.cc state/coordinator_test.cc state/records_test.cc state/table_test.cc
    DEPS share_coordinator)

moldau_library(share_leader
    SOURCES
        leader/batch_reader.cc leader/dead_letters.cc leader/leaders.cc leader/served_partition.cc leader/sessions.cc
    DEPS share io records storage replication absl::flat_hash_map spdlog::spdlog)

moldau_test(share_partition_test
    SOURCES
        leader/leaders_test.cc leader/sessions_test.cc
        partition/known_bugs_test.cc partition/share_partition_test.cc
    DEPS share_leader store)
