moldau_library(links
    SOURCES fetch_session.cc lag.cc partition_copy.cc
    DEPS base config kafka records metadata storage)

moldau_test(links_test
    SOURCES fetch_session_test.cc lag_test.cc partition_copy_test.cc
    DEPS links)

moldau_library(link_sync
    COLD copy_rules.cc group_probe.cc notes.cc promotion.cc sync_group_options.cc
        sync_positions.cc sync_rights.cc sync_topics.cc write_pace.cc applied_topics.cc secrets.cc
    DEPS base config decisions identity kafka metadata rights absl::strings)

moldau_test(link_sync_test
    SOURCES notes_test.cc promotion_test.cc sync_positions_test.cc sync_rights_test.cc sync_topics_test.cc
        copy_rules_test.cc group_probe_test.cc sync_group_options_test.cc write_pace_test.cc
        applied_topics_test.cc secrets_test.cc
    DEPS link_decisions link_sync)
