# The same simulation, with faults in the controller's elections and their inputs. The mutated copies replace the
# library's, which are separate object files.
moldau_plant_faults(mutated ${CMAKE_SOURCE_DIR}/controller/decisions controller
    brokers.cc log_election.cc shared_defaults.cc)
moldau_test(election_mutants_test
    SOURCES ../mutants/mutants_test.cc ${mutated}
    DEPS replica replica_sim_parts sim_tests
    LABELS sim)
target_include_directories(election_mutants_test PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mutated)
target_compile_definitions(election_mutants_test PRIVATE MUTATED=controller)
