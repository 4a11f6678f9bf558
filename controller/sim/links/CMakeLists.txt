# Has its own copy of the decisions, with faults that are off unless a test switches one on.
moldau_plant_faults(mutated ${CMAKE_SOURCE_DIR}/controller/decisions controller copies.cc link_sync.cc links.cc)
moldau_test(links_sim
    SOURCES checks.cc links_sim_test.cc simulation.cc ${mutated}
    DEPS decisions sim_tests
    LABELS sim)
target_include_directories(links_sim PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mutated)
# A mutant may cause warnings. The real decisions are compiled with all of them on.
target_compile_options(links_sim PRIVATE -w)
