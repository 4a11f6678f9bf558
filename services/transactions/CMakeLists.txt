moldau_library(transactions
    SOURCES coordinator.cc coordinators.cc decisions.cc progress.cc records.cc requests.cc transactions.cc
    DEPS base io kafka records coordination spdlog::spdlog)

moldau_test(transactions_test
    SOURCES coordinator_test.cc decisions_test.cc many_ids_test.cc progress_test.cc records_test.cc transactions_test.cc
    DEPS transactions)

# Shared by the simulation and the mutants. Not linked to the core, as the mutants have their own copy.
add_library(transaction_sim_parts OBJECT
    sim/client.cc sim/ghost.cc sim/network.cc sim/partition.cc sim/simulation.cc)
moldau_use_headers(transaction_sim_parts moldau_headers)
moldau_together(transaction_sim_parts)
target_link_libraries(transaction_sim_parts PUBLIC moldau_options moldau_sim moldau_kafka)

add_executable(transaction_sim sim/transaction_sim.cc)
target_link_libraries(transaction_sim PRIVATE transaction_sim_parts moldau_transactions)
moldau_run(transaction_sim sim ${MOLDAU_SEEDS})

# A copy of the core with faults that can be switched on; see mutants/mutants.txt.
moldau_plant_faults(mutated ${CMAKE_CURRENT_SOURCE_DIR} transactions decisions.cc progress.cc transactions.cc)
moldau_test(transaction_mutants_test
    SOURCES mutants/mutants_test.cc records.cc ${mutated}
    DEPS transaction_sim_parts sim_tests kafka
    LABELS sim)
target_include_directories(transaction_mutants_test PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mutated)
