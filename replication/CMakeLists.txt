add_subdirectory(replica)

moldau_library(replication
    SOURCES
        background_rate.cc background_throttle.cc broker_session.cc cleaning.cc delayed_fetches.cc delayed_writes.cc
        disk_read.cc log_dir.cc log_rules.cc log_syncer.cc partition.cc partition_clients.cc partition_copy.cc
        partition_cut.cc partition_events.cc partition_tier.cc partitions.cc partitions_maintenance.cc
        partitions_recovery.cc partitions_sync.cc placement.cc producer_order.cc removals.cc scrub.cc scrub_mend.cc
        set_aside/archive.cc set_aside/copy.cc set_aside/file.cc set_aside/files.cc set_aside/tail_copier.cc
        sync_queue.cc unknown_producers.cc
    COLD
        dir_balancer.cc dir_moves.cc dir_plan.cc handover.cc partition_move.cc partitions_moves.cc
    DEPS base io replica storage tiering absl::flat_hash_map absl::random_random absl::strings
        spdlog::spdlog)

moldau_test(replication_test
    SOURCES
        cleaning_test.cc delayed_fetches_test.cc delayed_writes_test.cc log_dir_test.cc partition_peers_test.cc partition_producers_test.cc
        background_rate_test.cc log_rules_test.cc partition_handover_test.cc
        partition_copy_test.cc partition_set_aside_test.cc partition_test.cc partition_transactions_test.cc partitions_test.cc
        placement_test.cc removals_test.cc scrub_test.cc set_aside/file_test.cc set_aside/files_test.cc
        dir_moves_test.cc dir_plan_test.cc partition_tier_test.cc sync_pace_test.cc sync_queue_test.cc unknown_producers_test.cc
    DEPS replication records
    THREADS)

add_subdirectory(streams)
