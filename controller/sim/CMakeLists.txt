moldau_test(controller_sim
    SOURCES service_sim.cc service_sim_test.cc
    DEPS controller sim_tests
    LABELS sim)

moldau_test(controller_decisions_sim
    SOURCES decisions_sim.cc decisions_sim_checks.cc decisions_sim_logs.cc decisions_sim_test.cc
    DEPS decisions sim_tests
    LABELS sim)

add_subdirectory(links)
