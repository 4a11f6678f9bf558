moldau_library(lab
    SOURCES anomaly.cc checker.cc finals.cc group_checks.cc history.cc history_files.cc imitation.cc
            key_checks.cc outcome.cc payload.cc reads.cc replica_checks.cc replica_hash.cc sends.cc shims/power_loss.cc
            trace.cc transaction_checks.cc
    DEPS base io storage absl::flat_hash_map)

# What people write for a run of the lab, and what they read of it.
moldau_embed(lab_texts lab
    ../base/look/look.css report/page.html report/report.css report/report.js
    scenario/ready/controller-killed.lab scenario/ready/disk-full.lab scenario/ready/leader-killed.lab
    scenario/ready/network-cut.lab scenario/ready/power-loss.lab scenario/ready/rolling-restart.lab
    scenario/ready/power-loss-one-stays-dark.lab scenario/ready/slow-disk.lab scenario/ready/zone-outage.lab)
moldau_library(lab_report
    SOURCES report/compare.cc report/figures.cc report/html.cc report/json.cc report/junit.cc report/outages.cc
            report/page.cc report/scale.cc report/sections.cc report/summary.cc report/timeline.cc report/verdict.cc report/write.cc
            scenario/judge.cc scenario/parse.cc scenario/ready.cc scenario/words.cc ${lab_texts}
    DEPS base identity io kafka metadata nlohmann_json::nlohmann_json)

# Runs that were never run, and ways in which they go wrong.
moldau_library(lab_sim
    SOURCES sim/corruptions.cc sim/edits.cc sim/fake_run.cc sim/fake_transactions.cc
            sim/transaction_corruptions.cc
    DEPS lab)

moldau_test(lab_test
    SOURCES checker_test.cc history_test.cc imitation_test.cc replica_hash_test.cc transaction_checks_test.cc
    DEPS lab lab_sim)

moldau_test(lab_report_test
    SOURCES report/outages_test.cc report/report_test.cc scenario/scenario_test.cc
    DEPS lab_report)

moldau_test(checker_sim
    SOURCES checker_sim_test.cc
    DEPS lab_sim sim_tests
    LABELS sim)

# Preloaded into brokers: faults of disks and clocks. No sanitizer: it runs before theirs are set up.
foreach(shim disk_shim clock_shim)
    add_library(moldau_${shim} SHARED shims/${shim}.cc)
    set_target_properties(moldau_${shim} PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
    target_compile_options(moldau_${shim} PRIVATE -Wall -Wextra -Werror -fno-sanitize=all)
    target_link_options(moldau_${shim} PRIVATE -fno-sanitize=all)
    target_link_libraries(moldau_${shim} PRIVATE dl)
endforeach()
