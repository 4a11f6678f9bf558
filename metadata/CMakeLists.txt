moldau_library(metadata
    SOURCES
        config.cc config_notes.cc delta.cc delta_security.cc described_config.cc drained.cc environment.cc features.cc
        foreign_options.cc group_options.cc image.cc listener_key.cc listener_security.cc migration.cc options_doc.cc partition_state.cc
        properties.cc property_text.cc records.cc restart.cc server_properties.cc slips.cc snapshot.cc templates.cc
        topic_options.cc voters.cc
    THEN
        broker_options.cc coordinator_options.cc difference_rows.cc differences.cc
        listener_options.cc listener_view.cc listeners.cc option_rules.cc
    APART idle_options.cc security_options.cc
    DEPS base identity proto rights)

moldau_test(metadata_test
    SOURCES
        config_test.cc delta_test.cc differences_test.cc environment_test.cc features_test.cc migration_test.cc
        options_doc_test.cc persistent_map_test.cc properties_test.cc restart_test.cc
        security_options_test.cc security_records_test.cc server_properties_test.cc templates_test.cc
        voters_test.cc
    APART restart_rule_test.cc
    DEPS metadata)
add_subdirectory(fuzz)
