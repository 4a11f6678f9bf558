# Runs the replica core against the controller's real decisions, so it spans folders. The parts are not linked to the
# core, because the mutants use a modified copy of it.
add_library(replica_sim_parts OBJECT
    ${CMAKE_SOURCE_DIR}/broker/replicas/assignments.cc ${CMAKE_SOURCE_DIR}/replication/log_rules.cc
    sim/cluster.cc sim/ghost.cc sim/log.cc sim/metadata.cc
    sim/simulation.cc sim/simulation_damage.cc sim/simulation_faults.cc sim/simulation_links.cc
    sim/simulation_slow.cc)
moldau_together(replica_sim_parts)
moldau_use_headers(replica_sim_parts moldau_headers)
target_link_libraries(replica_sim_parts PUBLIC moldau_options moldau_sim moldau_decisions moldau_storage)

add_executable(replica_sim replica_sim.cc)
target_link_libraries(replica_sim PRIVATE replica_sim_parts moldau_replica)
set(seeds ${MOLDAU_SEEDS})
# Seeds that have found a bug.
foreach(seed 10653 11693 20933 31779 32912 40965 48622 155370 158745 824 2360 6296
             7183 89581 98504 33370 82751 92347 20673 1965341630529622 9008052 3575629663568010)
    list(APPEND seeds --seeds ${seed})
endforeach()
moldau_run(replica_sim sim ${seeds})

moldau_test(replica_stories_test
    SOURCES stories_test.cc
    DEPS replica replica_sim_parts
    LABELS sim)

# A copy of the core with faults that can be switched on; see mutants/mutants.txt.
moldau_plant_faults(mutated ${CMAKE_SOURCE_DIR}/replication/replica replica
    follower.cc in_sync.cc leader.cc pace.cc replica.cc report.cc)
moldau_test(replica_mutants_test
    SOURCES mutants/mutants_test.cc ${mutated}
    DEPS replica_sim_parts sim_tests
    LABELS sim)
target_include_directories(replica_mutants_test PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mutated)
target_compile_definitions(replica_mutants_test PRIVATE MUTATED=replica)

add_subdirectory(elections)
