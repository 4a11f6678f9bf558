moldau_library(metadata
    SOURCES
        broker_flags.cc deleted_topic.cc group_settings.cc
        config_notes.cc delta.cc delta_security.cc drained.cc features.cc image.cc partition_state.cc records.cc
        internal_topics.cc link.cc link_records.cc restart.cc restored_ids.cc safeguards.cc bucket.cc
        lost_replicas.cc snapshot.cc tier.cc
    DEPS base config identity proto rights)

moldau_test(metadata_test
    SOURCES
        config_test.cc delta_test.cc features_test.cc persistent_map_test.cc restart_rule_test.cc restart_test.cc
        balancer_records_test.cc deleted_topic_test.cc internal_topics_test.cc security_records_test.cc
    DEPS metadata)
