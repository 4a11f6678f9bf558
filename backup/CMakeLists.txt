moldau_library(backup
    COLD
        catalog.cc cut.cc objects.cc parallel.cc partition_copy.cc reader.cc restored_image.cc restored_log.cc
        restored_tier.cc retention.cc verify.cc writer.cc
    DEPS base identity kafka metadata proto_backup records registry_core storage tiering absl::strings)
