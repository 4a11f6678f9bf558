add_subdirectory(raft)
add_subdirectory(wire)
add_subdirectory(quorum)
add_subdirectory(rpc)

# What is decided: pure.
moldau_library(decisions
    SOURCES
        acls.cc brokers.cc controller.cc elections.cc features.cc liveness.cc
        log_reports.cc mutation_quotas.cc names.cc partitions.cc placement.cc rebalance.cc scram_users.cc security.cc tokens.cc topics.cc
    APART client_quotas.cc configs.cc elections_request.cc log_election.cc reassignments.cc
    DEPS base identity proto kafka metadata rights)

moldau_test(controller_test
    SOURCES
        brokers_test.cc configs_test.cc drains_test.cc elections_test.cc features_test.cc liveness_test.cc
        log_election_test.cc log_reports_test.cc
        mutation_quotas_test.cc partitions_test.cc placement_test.cc reassignments_test.cc rebalance_test.cc security_test.cc
        tokens_test.cc topics_test.cc
    DEPS decisions)

# Deciding on the quorum.
moldau_library(controller
    SOURCES
        access_events.cc any_request.cc authorization.cc denial.cc events.cc service.cc service_core.cc
        service_decide.cc service_quorum.cc voters.cc
    DEPS base proto io kafka metadata store decisions quorum absl::random_random spdlog::spdlog)

moldau_test(controller_service_test
    SOURCES access_events_test.cc denial_test.cc events_test.cc service_test.cc voters_test.cc
    DEPS controller
    THREADS)

moldau_test(controller_sim
    SOURCES service_sim.cc service_sim_test.cc
    DEPS controller sim_tests
    LABELS sim)

moldau_test(controller_decisions_sim
    SOURCES decisions_sim.cc decisions_sim_checks.cc decisions_sim_test.cc
    DEPS decisions sim_tests
    LABELS sim)

add_executable(decisions_bench decisions_bench.cc)
target_link_libraries(decisions_bench PRIVATE moldau_decisions benchmark::benchmark)
set_target_properties(decisions_bench PROPERTIES EXCLUDE_FROM_ALL TRUE)
