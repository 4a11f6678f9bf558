set(planner cancellations.cc disks_and_racks.cc leader_counts.cc load_swaps.cc model.cc planner.cc repairs.cc
    replica_counts.cc schedule.cc)
set(others actions.cc settings.cc status.cc)

moldau_library(balancer
    SOURCES ${planner} ${others} guards.cc
    DEPS base config kafka metadata decisions absl::flat_hash_map absl::inlined_vector)

moldau_test(balancer_test
    SOURCES guards_test.cc planner_test.cc
    DEPS balancer)

# Shared by the simulation and the mutants. Not linked to the planner, as the mutants have their own copy.
add_library(balancer_sim_parts OBJECT sim/checks.cc sim/faults.cc sim/simulation.cc)
moldau_together(balancer_sim_parts)
moldau_use_headers(balancer_sim_parts moldau_headers)
target_link_libraries(balancer_sim_parts PUBLIC moldau_options moldau_sim moldau_decisions)

add_executable(balancer_sim sim/balancer_sim.cc)
target_link_libraries(balancer_sim PRIVATE balancer_sim_parts moldau_balancer)
moldau_run(balancer_sim sim ${MOLDAU_SEEDS})

# A copy of the planner with faults that can be switched on; see mutants/mutants.txt.
moldau_plant_faults(mutated ${CMAKE_CURRENT_SOURCE_DIR} balancer ${planner})
moldau_test(balancer_mutants_test
    SOURCES mutants/mutants_test.cc ${others} ${mutated}
    DEPS balancer_sim_parts sim_tests decisions absl::flat_hash_map
    LABELS sim)
target_include_directories(balancer_mutants_test PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mutated)
# A mutant may cause warnings. The real planner is compiled with all of them on.
target_compile_options(balancer_mutants_test PRIVATE -w)

add_executable(balancer_bench balancer_bench.cc)
target_link_libraries(balancer_bench PRIVATE moldau_balancer benchmark::benchmark)
set_target_properties(balancer_bench PROPERTIES EXCLUDE_FROM_ALL TRUE)
