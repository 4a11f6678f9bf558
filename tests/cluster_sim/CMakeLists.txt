# Whole nodes on fake time, disks and network.
add_library(cluster_sim_parts OBJECT
    broker.cc bucket.cc checks.cc clock.cc cluster.cc disk.cc fiber.cc machine.cc network.cc process.cc producer.cc
    readers.cc scenario.cc streams.cc)
moldau_together(cluster_sim_parts APART checks.cc scenario.cc)
moldau_use_headers(cluster_sim_parts moldau_headers)
target_link_libraries(cluster_sim_parts PUBLIC moldau_options moldau_sim moldau_broker)

add_executable(cluster_sim cluster_sim.cc)
target_link_libraries(cluster_sim PRIVATE cluster_sim_parts)
set(seeds --seeds 1..300)
if(MOLDAU_SANITIZE)
    set(seeds --seeds 1..20)
endif()
moldau_run(cluster_sim sim ${seeds})

moldau_test(cluster_stories_test
    SOURCES stories_test.cc
    DEPS cluster_sim_parts
    LABELS sim)

# Copies with faults that can be switched on; see mutants/mutants.txt. Raft's library is one unit, so all of it is here.
moldau_plant_faults(mutated ${CMAKE_SOURCE_DIR}/controller cluster_sim
    decisions/judge.cc decisions/liveness.cc raft/election.cc raft/raft.cc raft/requests.cc)
set(raft configuration.cc follower.cc leader.cc log.cc membership.cc message.cc pending.cc)
list(TRANSFORM raft PREPEND ${CMAKE_SOURCE_DIR}/controller/raft/)
moldau_test(cluster_mutants_test
    SOURCES mutants/mutants_test.cc ${mutated} ${raft}
    DEPS cluster_sim_parts sim_tests
    LABELS sim)
target_include_directories(cluster_mutants_test PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mutated)
