# lab_checker and lab_load handle every record of a run; the speed of the other libraries does not matter.
moldau_library(lab_checker
    SOURCES
        checker/anomaly.cc checker/checker.cc checker/finals.cc checker/group_checks.cc checker/history.cc
        checker/history_files.cc checker/imitation.cc checker/key_checks.cc checker/outcome.cc checker/payload.cc
        checker/reads.cc checker/replica_checks.cc checker/replica_hash.cc checker/sends.cc checker/trace.cc
        checker/client_waits.cc checker/output_checks.cc checker/queue_checks.cc checker/transaction_checks.cc
    DEPS base io storage absl::flat_hash_map)

moldau_library(lab_load
    SOURCES
        load/churn.cc load/consume.cc load/consume_in_group.cc load/line_process.cc load/load.cc load/membership.cc
        load/native.cc load/produce.cc load/python.cc load/rd_sender.cc load/sender.cc load/shared.cc load/tally.cc
        load/transact.cc load/transactor.cc load/transform.cc
        load/client_threads.cc load/heartbeat_member.cc load/program_records.cc load/queue.cc load/record_match.cc
    DEPS lab_checker cli client_parts identity kafka records transport nlohmann_json::nlohmann_json)

moldau_embed(lab_texts lab
    ../../common/base/theme/theme.css report/page.html report/report.css report/report.js
    scenario/ready/controller-killed.lab scenario/ready/disk-full.lab scenario/ready/leader-killed.lab
    scenario/ready/network-cut.lab scenario/ready/power-loss.lab scenario/ready/rolling-restart.lab
    scenario/ready/power-loss-one-stays-dark.lab scenario/ready/slow-disk.lab scenario/ready/zone-outage.lab
    scenario/ready/broker-gone-for-good.lab scenario/ready/scale-down.lab scenario/ready/scale-up.lab
    scenario/ready/cluster-lost.lab scenario/ready/follower-disk-hangs.lab scenario/ready/leader-disk-hangs.lab
    scenario/ready/controller-disk-hangs.lab scenario/ready/leader-cut-from-followers.lab
    scenario/ready/planned-moves.lab scenario/ready/process-frozen.lab scenario/ready/machine-frozen.lab
    scenario/ready/overloaded.lab scenario/ready/slow-dns.lab scenario/ready/bucket-down.lab
    scenario/ready/all-disks-lost.lab scenario/program.lab scenario/registry.lab)
moldau_library(lab
    COLD
        cluster/cleanup.cc cluster/controllers.cc cluster/leaders.cc cluster/reassignment.cc cluster/risks.cc
        cluster/placement.cc cluster/watch.cc cluster/offsets.cc cluster/timeouts.cc
        commands/compare.cc commands/lab.cc commands/load.cc commands/run.cc commands/steady.cc
        commands/outcome.cc commands/program.cc faults/aimed_rules.cc faults/program.cc
        faults/bulk.cc faults/damage.cc faults/external_cluster.cc faults/fault_table.cc faults/large_requests.cc
        faults/local_cluster.cc faults/local_damage.cc faults/local_outage.cc faults/manual_step.cc faults/packets.cc
        faults/platform.cc faults/shim_time.cc faults/silence.cc faults/target.cc faults/linked_clusters.cc
        faults/local_mistakes.cc faults/local_bucket.cc faults/fault_log.cc
        live/live_view.cc live/picture.cc
        report/compare.cc report/html.cc report/json.cc report/junit.cc report/numbers.cc report/outages.cc
        report/page.cc report/scale.cc report/sections.cc report/summary.cc report/timeline.cc report/verdict.cc
        report/write.cc report/avoidable_outage.cc report/program_text.cc
        run/conductor.cc run/healing.cc run/judge.cc run/machine_monitor.cc run/recorder.cc run/replicas.cc
        run/resizing.cc run/results.cc run/runner.cc run/setup.cc run/target_selection.cc run/temporary_folder.cc
        run/bucket_steps.cc run/status_audit.cc run/status_watch.cc
        run/client_steps.cc run/likely_mistakes.cc run/program_results.cc
        scenario/compound_faults.cc scenario/expectations.cc scenario/parse.cc scenario/random_scenario.cc
        scenario/drawing.cc scenario/mistakes.cc scenario/ready.cc scenario/vocabulary.cc scenario/words.cc
    APART ${lab_texts}
    DEPS
        base identity io kafka metadata replication lab_load cli absl::time nlohmann_json::nlohmann_json)

# Generated histories, and corruptions of them that the checker must detect.
moldau_library(lab_sim
    SOURCES
        sim/corruptions.cc sim/edits.cc sim/fake_run.cc sim/fake_transactions.cc sim/transaction_corruptions.cc
        sim/fake_queue.cc sim/queue_corruptions.cc
    DEPS lab_checker)

moldau_test(lab_test
    SOURCES
        checker/checker_test.cc checker/history_test.cc checker/imitation_test.cc checker/replica_hash_test.cc
        checker/failover_test.cc checker/group_checks_test.cc checker/transaction_checks_test.cc
        checker/client_waits_test.cc checker/output_checks_test.cc checker/queue_checks_test.cc
    DEPS lab_checker lab_sim)

moldau_test(lab_report_test
    SOURCES
        report/avoidable_outage_test.cc report/outages_test.cc report/report_test.cc scenario/scenario_test.cc
    DEPS lab)

moldau_test(lab_run_test
    SOURCES
        cluster/leaders_test.cc cluster/reassignment_test.cc cluster/risks_test.cc faults/damage_test.cc
        faults/manual_step_test.cc faults/platform_test.cc faults/silence_test.cc live/picture_test.cc
        load/tally_test.cc run/judge_test.cc run/machine_monitor_test.cc run/results_test.cc run/setup_test.cc
        cluster/placement_test.cc faults/fault_log_test.cc scenario/random_scenario_test.cc run/status_audit_test.cc
    DEPS lab)

# Not linked to lab_load, for which the thread sanitizer would have to compile all of the CLI.
moldau_test(lab_threads_test
    SOURCES load/client_threads.cc load/client_threads_test.cc
    DEPS base
    THREADS)

# Tests with a fake broker in the process. The thread sanitizer skips them: it would have to compile all of the CLI,
# although the only threads are those of the fake broker and of librdkafka.
if(NOT MOLDAU_SANITIZE STREQUAL "thread")
    moldau_test(lab_broker_test
        SOURCES cluster/cleanup_test.cc cluster/controllers_test.cc load/load_test.cc
        DEPS lab
        THREADS)
endif()

moldau_test(checker_sim
    SOURCES checker/checker_sim_test.cc
    DEPS lab_sim sim_tests
    LABELS sim)

# Preloaded into brokers to inject faults. They run before a sanitizer is initialized, so they use none.
foreach(shim disk_shim clock_shim dns_shim)
    add_library(moldau_${shim} SHARED shims/${shim}.cc)
    set_target_properties(moldau_${shim} PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
    target_include_directories(moldau_${shim} PRIVATE ${CMAKE_SOURCE_DIR})
    target_compile_options(moldau_${shim} PRIVATE ${MOLDAU_WARNINGS} -fno-sanitize=all)
    target_link_options(moldau_${shim} PRIVATE -fno-sanitize=all)
    target_link_libraries(moldau_${shim} PRIVATE dl)
endforeach()
