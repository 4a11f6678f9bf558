moldau_library(backup
    SOURCES catalog.cc commit_hold.cc cut.cc objects.cc open_transactions.cc parallel.cc partition_copy.cc
            reader.cc retention.cc topic_draft.cc writer.cc
    COLD restored_image.cc restored_log.cc restored_tier.cc source_tier.cc verify.cc
    DEPS base identity kafka metadata proto_backup records registry_core storage tiering absl::strings)

moldau_test(backup_test
    SOURCES cut_test.cc format_test.cc open_transactions_test.cc writer_test.cc sim/model_cluster.cc
    DEPS backup sim_tests
    THREADS)

moldau_test(backup_sim
    SOURCES sim/backup_sim_test.cc sim/model_cluster.cc
    DEPS backup sim_tests
    LABELS sim)
