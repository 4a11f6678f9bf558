set(classic classic/describe.cc classic/group.cc classic/join.cc classic/rebalance.cc classic/sync.cc)
set(consumer
    consumer/classic_members.cc consumer/classic_protocol.cc consumer/describe.cc consumer/epochs.cc
    consumer/heartbeat.cc consumer/migration.cc consumer/offset_rules.cc consumer/pattern_search.cc
    consumer/reconcile.cc consumer/state.cc consumer/subscriptions.cc consumer/timers.cc
    classic_requests.cc cluster.cc consumer_records.cc consumer_requests.cc journal.cc
    share/group.cc share_records.cc share/state_calls.cc share_requests.cc
    streams/describe.cc streams/group.cc streams/heartbeat.cc streams/layout.cc streams_records.cc streams_requests.cc)

moldau_library(group_assignment
    SOURCES assignment/pools.cc assignment/range.cc assignment/simple.cc assignment/sticky.cc assignment/uniform.cc
    DEPS base)
moldau_test(group_assignment_test SOURCES assignment/assignor_test.cc assignment/sticky_test.cc DEPS group_assignment)

moldau_library(groups
    SOURCES commits.cc coordinator.cc coordinator_requests.cc coordinators.cc effects.cc groups.cc offsets.cc
            parked_offsets.cc pending_offsets.cc records.cc ${classic} ${consumer}
    DEPS base io kafka records coordination group_assignment regex spdlog::spdlog)

moldau_test(groups_test
    SOURCES commits_test.cc coordinator_test.cc coordinator_transactions_test.cc following_test.cc
            classic/group_test.cc many_groups_test.cc parked_offsets_test.cc pending_offsets_test.cc records_test.cc
            consumer/membership_test.cc consumer/migration_test.cc consumer/offset_rules_test.cc journal_test.cc
            consumer/known_bugs_test.cc
    DEPS groups
    THREADS)
moldau_test(share_group_test SOURCES share/group_test.cc DEPS groups)
moldau_test(streams_group_test SOURCES streams/group_test.cc streams/layout_test.cc DEPS groups)

# Shared by the simulation and the mutants. Not linked to the core, as the mutants have their own copy.
add_library(group_sim_parts OBJECT
    sim/claims.cc sim/client.cc sim/consumer_checks.cc sim/consumer_end.cc sim/consumer_simulation.cc sim/ghost.cc
    sim/harness.cc sim/invariants.cc sim/member.cc sim/membership_checks.cc sim/membership_harness.cc
    sim/offset_commits.cc sim/removals.cc sim/share_simulation.cc sim/simulation.cc sim/stored_group.cc
    sim/streams_simulation.cc sim/transactions.cc)
moldau_together(group_sim_parts)
moldau_use_headers(group_sim_parts moldau_headers)
target_link_libraries(group_sim_parts PUBLIC moldau_options moldau_sim moldau_kafka)

set(consumer_group_sim_regressions --seeds 1591031044375929)
foreach(name group_sim consumer_group_sim share_group_sim streams_group_sim)
    add_executable(${name} sim/${name}.cc)
    moldau_use_headers(${name} moldau_headers)
    target_link_libraries(${name} PRIVATE group_sim_parts moldau_groups)
    moldau_run(${name} sim ${MOLDAU_SEEDS} ${${name}_regressions})
endforeach()

# A copy of the core with faults that can be switched on; see mutants/mutants.txt.
set(with_faults
    commits.cc groups.cc offsets.cc pending_offsets.cc consumer/epochs.cc consumer/heartbeat.cc consumer/migration.cc
    consumer/offset_rules.cc consumer/reconcile.cc consumer/subscriptions.cc consumer/timers.cc consumer_requests.cc
    journal.cc share/group.cc share/state_calls.cc streams/group.cc streams/heartbeat.cc)
set(without_faults effects.cc parked_offsets.cc records.cc ${classic} ${consumer})
list(REMOVE_ITEM without_faults ${with_faults})
moldau_plant_faults(mutated ${CMAKE_CURRENT_SOURCE_DIR} groups ${with_faults})
moldau_test(group_mutants_test
    SOURCES mutants/mutants_test.cc ${without_faults} ${mutated}
    DEPS group_sim_parts sim_tests kafka group_assignment regex spdlog::spdlog
    LABELS sim)
target_include_directories(group_mutants_test PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mutated)
# A mutant may cause warnings. The real core is compiled with all of them on.
target_compile_options(group_mutants_test PRIVATE -w)
