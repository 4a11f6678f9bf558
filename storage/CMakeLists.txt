if(NOT TARGET moldau_store)
    add_subdirectory(store)
endif()

moldau_library(storage
    SOURCES
        aborted.cc checkpoint.cc cleaner/aborts.cc cleaner/stream.cc cleaner/swap.cc cleaner/writer.cc destroy.cc
        empty_batches.cc index.cc journal/frame.cc journal/journal.cc journal/journal_async.cc journal/last_frame.cc journal/replay.cc
        journal/journaled_files.cc journal/space.cc journal/write_out.cc large_snapshots.cc lineage.cc log_compaction.cc log_repair.cc
        lost_records.cc partition_log.cc partition_log_cut.cc partition_log_journal.cc
        partition_log_start.cc partition_log_read.cc
        partition_log_rows.cc producer_budget.cc producer_states.cc producers.cc recovery.cc recovery_state.cc retention.cc
        future_log.cc log_copy.cc log_copy_cutover.cc log_move.cc read_ahead.cc segment_read_ahead.cc
        scan.cc scrub.cc segment.cc segment_walk.cc shared_sync.cc torn.cc transactions.cc
        journal/journal_file.cc journal/journal_growth.cc journal/marker.cc journal/restore.cc journal/side_reader.cc
        journal/journal_wipe.cc open_files.cc segment_file.cc segment_index.cc segment_summaries.cc
        partition_log_roll.cc segment_list.cc snapshot_offsets.cc
    DEPS base io store records absl::btree absl::flat_hash_map spdlog::spdlog)

# A separate library, so that cleaner_mutants_test can link its mutated copies instead.
moldau_library(cleaner_core
    SOURCES
        cleaner/filter.cc cleaner/gap.cc cleaner/key_map.cc cleaner/pass.cc cleaner/plan.cc
        cleaner/reconcile.cc cleaner/settled.cc
    DEPS storage)
target_link_libraries(moldau_storage PUBLIC moldau_cleaner_core)

moldau_test(storage_test
    SOURCES
        aborted_test.cc checkpoint_test.cc descriptors_test.cc index_test.cc journal/compaction_test.cc
        journal/damage_test.cc journal/frame_test.cc journal/growth_test.cc journal/journal_test.cc journal/loss_test.cc
        journal/space_test.cc large_snapshots_test.cc lineage_test.cc log_pieces_test.cc log_test.cc
        log_transactions_test.cc lost_records_test.cc producer_states_test.cc producers_test.cc recovery_test.cc
        log_copy_test.cc log_move_test.cc retention_test.cc scrub_test.cc shared_sync_test.cc transactions_test.cc
        journal/journaled_files_test.cc journal/write_out_test.cc invariants_test.cc read_ahead_test.cc
        journal/wipe_test.cc many_segments_test.cc packed_rows_test.cc segment_list_test.cc
        producer_budget_test.cc snapshot_offsets_test.cc
    DEPS storage)

moldau_test(log_sim
    SOURCES
        sim/checks.cc sim/faults.cc sim/journal.cc sim/journal_sim_test.cc sim/log_sim.cc sim/log_sim_test.cc
        sim/model.cc sim/transactions.cc
    DEPS storage sim_tests
    LABELS sim)

add_executable(log_bench log_bench.cc)
target_link_libraries(log_bench PRIVATE moldau_storage benchmark::benchmark)
set_target_properties(log_bench PROPERTIES EXCLUDE_FROM_ALL TRUE)

add_subdirectory(cleaner)
add_subdirectory(fuzz)
