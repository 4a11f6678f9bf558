set(sources
    configuration.cc election.cc follower.cc leader.cc log.cc membership.cc message.cc pending.cc
    raft.cc requests.cc)
moldau_library(raft SOURCES ${sources} DEPS base)

moldau_test(raft_test
    SOURCES configuration_test.cc log_test.cc raft_test.cc
    DEPS raft)

# Shared by the simulation, scripts and mutants. Not linked to the core, as the mutants have their own copy.
add_library(raft_sim_parts OBJECT
    sim/cluster.cc sim/disk.cc sim/ghost.cc sim/script.cc sim/simulation.cc)
moldau_together(raft_sim_parts)
moldau_use_headers(raft_sim_parts moldau_headers)
target_link_libraries(raft_sim_parts PUBLIC moldau_options moldau_sim)

add_executable(raft_sim sim/raft_sim.cc)
target_link_libraries(raft_sim PRIVATE raft_sim_parts moldau_raft)
# The extra seeds have found bugs before.
moldau_run(raft_sim sim ${MOLDAU_SEEDS} --seeds 524288..524437 --seeds 1048576..1048675
           --seeds 10159 --seeds 17404 --seeds 55424 --seeds 421820)

moldau_test(raft_script_test
    SOURCES sim/script_test.cc
    DEPS raft raft_sim_parts)

# A copy of the core with faults that can be switched on; see mutants/mutants.txt.
set(mutated configuration.cc election.cc follower.cc leader.cc membership.cc pending.cc raft.cc requests.cc)
set(whole ${sources})
list(REMOVE_ITEM whole ${mutated})
moldau_plant_faults(mutated_sources ${CMAKE_CURRENT_SOURCE_DIR} raft ${mutated})
moldau_test(raft_mutants_test
    SOURCES mutants/mutants_test.cc ${mutated_sources} ${whole}
    DEPS raft_sim_parts sim_tests
    LABELS sim)
target_include_directories(raft_mutants_test PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mutated)
