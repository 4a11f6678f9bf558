# The same simulation, with faults in the controller's election by logs. The mutated copy replaces the library's, which
# is a separate object file.
moldau_plant_faults(mutated ${CMAKE_SOURCE_DIR}/controller/decisions controller log_election.cc)
moldau_test(election_mutants_test
    SOURCES ../mutants/mutants_test.cc ${mutated}
    DEPS replica replica_sim_parts sim_tests
    LABELS sim)
target_include_directories(election_mutants_test PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mutated)
target_compile_definitions(election_mutants_test PRIVATE MUTATED=controller)
