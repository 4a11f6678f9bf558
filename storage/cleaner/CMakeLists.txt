moldau_test(cleaner_test
    SOURCES
        empty_batches_test.cc
        filter_test.cc find_record_test.cc gap_test.cc key_map_test.cc pass_deletes_test.cc pass_test.cc
        pass_transactions_test.cc plan_test.cc reconcile_test.cc settled_test.cc
    DEPS storage)

# Shared by the simulation and the mutants test.
add_library(cleaner_sim_parts OBJECT
    sim.cc sim_checks.cc sim_journal.cc sim_replica.cc sim_rows.cc sim_set.cc sim_set_events.cc
    sim_workload.cc table_reader.cc)
moldau_together(cleaner_sim_parts)
moldau_use_headers(cleaner_sim_parts moldau_headers)
target_link_libraries(cleaner_sim_parts PUBLIC moldau_storage)

moldau_test(cleaner_sim
    SOURCES sim_test.cc
    DEPS cleaner_sim_parts sim_tests
    LABELS sim)

# A copy of the core with faults that can be switched on; see mutants/mutants.txt. The list must match
# the separate object in ../CMakeLists.txt.
moldau_plant_faults(mutated ${CMAKE_CURRENT_SOURCE_DIR} storage::cleaner
    filter.cc gap.cc key_map.cc pass.cc plan.cc reconcile.cc settled.cc)
moldau_test(cleaner_mutants_test
    SOURCES mutants/mutants_test.cc ${mutated}
    DEPS cleaner_sim_parts sim_tests
    LABELS sim)
target_include_directories(cleaner_mutants_test PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mutated)
