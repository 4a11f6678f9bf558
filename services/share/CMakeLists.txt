moldau_library(share
    SOURCES
        types.cc leader/sessions.cc partition/acquire.cc partition/in_flight.cc partition/share_partition.cc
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
        leader/batch_reader.cc leader/dead_letters.cc leader/leaders.cc leader/served_partition.cc
    DEPS share io records storage replication absl::flat_hash_map spdlog::spdlog)

moldau_test(share_partition_test
    SOURCES
        leader/leaders_test.cc leader/sessions_test.cc
        partition/known_bugs_test.cc partition/share_partition_test.cc
    DEPS share_leader store)

# Shared by the simulation and the mutants. Not linked to the cores, as the mutants have their own copy.
add_library(share_sim_parts OBJECT
    sim/consumers.cc sim/ghost.cc sim/leader.cc sim/simulation.cc sim/state_store.cc sim/turns.cc)
moldau_use_headers(share_sim_parts moldau_headers)
moldau_together(share_sim_parts)
target_link_libraries(share_sim_parts PUBLIC moldau_options moldau_sim moldau_config moldau_kafka)

add_executable(share_sim sim/share_sim.cc)
target_link_libraries(share_sim PRIVATE share_sim_parts moldau_share_state)
moldau_run(share_sim sim ${MOLDAU_SEEDS})

# A copy of the cores with faults that can be switched on; see mutants/mutants.txt.
moldau_plant_faults(mutated ${CMAKE_CURRENT_SOURCE_DIR} share
    leader/sessions.cc partition/acquire.cc partition/in_flight.cc partition/share_partition.cc
    state/batches.cc state/table.cc)
moldau_test(share_mutants_test
    SOURCES mutants/mutants_test.cc types.cc ${mutated}
    DEPS share_sim_parts sim_tests
    LABELS sim)
target_include_directories(share_mutants_test PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mutated)
