# Code that starts or inspects threads, and its dependencies. The thread sanitizer builds only this part of the CLI.
moldau_library(cli_survey
    COLD
        client/access.cc client/kafka_client.cc client/socket.cc
        cluster/describe.cc cluster/quorum.cc cluster/backups.cc cluster/survey.cc
        local/process.cc
        terminal/common.cc terminal/files.cc terminal/output.cc
    DEPS base identity io kafka kafka_client config metadata tls nlohmann_json::nlohmann_json)
target_compile_definitions(moldau_cli_survey PUBLIC MOLDAU_VERSION="${PROJECT_VERSION}")

moldau_test(cli_survey_test
    SOURCES cluster/survey_test.cc local/process_test.cc
    DEPS cli_survey
    THREADS)

# The client of a schema registry.
moldau_library(cli_schemas
    COLD
        schemas/import_plan.cc schemas/record_codec.cc schemas/registry_client.cc schemas/schema_file.cc
        schemas/settings.cc schemas/snapshot.cc schemas/transport.cc
    DEPS cli_survey schema_remote http_client)

moldau_test(cli_schemas_test
    SOURCES
        schemas/import_plan_test.cc schemas/record_codec_test.cc schemas/registry_client_test.cc
        schemas/schema_file_test.cc schemas/settings_test.cc
    DEPS cli_schemas registry_api)

# Help, suggestions and completion; profiles.
moldau_embed(help_texts cli::help help/examples.txt help/moldau.bash help/moldau.fish help/moldau.zsh)

moldau_library(cli
    SOURCES
        client/rdkafka.cc
        records/assigned_source.cc records/consume_loop.cc records/filter.cc records/group_source.cc records/input.cc
        records/printer.cc records/record_sender.cc records/scan.cc
        records/acquired_records.cc records/share_loop.cc records/share_member.cc records/share_sessions.cc
        terminal/record_text.cc terminal/time_text.cc
    COLD
        client/profile.cc
        cluster/acls.cc cluster/alter_configs.cc cluster/audit.cc cluster/brokers.cc cluster/features.cc
        cluster/overview.cc
        cluster/fetch.cc cluster/groups.cc cluster/health.cc cluster/lag.cc cluster/look.cc cluster/offsets.cc
        cluster/partition_leaders.cc cluster/position.cc cluster/restart.cc cluster/tokens.cc cluster/topics.cc
        cluster/group_report.cc cluster/transactions.cc cluster/users.cc
        cluster/balance.cc cluster/balance_view.cc cluster/balance_wait.cc cluster/voters.cc
        commands/balance.cc commands/cluster_resize.cc commands/local_scaling.cc
        commands/acl.cc commands/acl_common.cc commands/acl_explain.cc commands/audit.cc commands/broker.cc
        commands/broker_decommission.cc commands/broker_drain.cc commands/certificate.cc commands/cluster.cc
        commands/cluster_features.cc commands/completion.cc commands/config.cc commands/config_explain.cc
        commands/config_migrate.cc commands/consume.cc commands/controller.cc commands/controller_transfer.cc
        commands/group.cc commands/group_seek.cc commands/group_view.cc commands/local.cc commands/local_links.cc
        commands/local_status.cc commands/metrics.cc commands/offset_changes.cc commands/options.cc
        commands/partition.cc commands/partition_moves.cc commands/partition_set_aside.cc commands/produce.cc
        commands/profile.cc commands/quota.cc commands/serve.cc commands/token.cc commands/topic.cc
        commands/topic_trim.cc commands/topic_view.cc commands/transaction.cc commands/usage.cc commands/user.cc
        cluster/user_dump.cc commands/user_import.cc
        commands/controller_recover.cc commands/wait.cc
        cluster/deleted_topics.cc commands/topic_undelete.cc
        cluster/log_dirs.cc commands/broker_alter.cc commands/config_changes.cc commands/topic_alter.cc
        commands/topic_selection.cc terminal/client_arguments.cc
        commands/schema.cc commands/schema_changes.cc commands/schema_config.cc commands/schema_diff.cc
        commands/schema_import.cc
        backups/backup_choice.cc backups/topic_restore.cc commands/backup.cc commands/restore.cc
        commands/link.cc commands/link_checks.cc commands/link_cut_over.cc
        links/link_check.cc links/link_flags.cc links/link_requests.cc links/link_reversal.cc links/link_verify.cc
        links/link_view.cc links/link_wait.cc links/log_cursor.cc links/rights_verify.cc links/source_survey.cc
        commands/link_reverse.cc links/reversal_plan.cc
        help/completion.cc help/page.cc help/suggestions.cc help/tree.cc
        local/bucket.cc local/cluster.cc local/faults.cc local/folder.cc local/foreground.cc local/port.cc local/security.cc
        local/discovery.cc local/port_claim.cc local/properties.cc local/variables.cc commands/local_logs.cc
        node/certificates.cc node/configuration.cc node/exposure.cc node/image_sources.cc node/image_tls.cc
        node/image_users.cc node/logging.cc node/own_node.cc node/service_manager.cc
        partitions/carry_out.cc partitions/disks.cc partitions/elect.cc partitions/moves.cc partitions/reassign.cc
        partitions/retention.cc partitions/set_aside_records.cc
        terminal/command.cc terminal/exhaustion.cc terminal/password.cc terminal/progress.cc terminal/prompt.cc
        terminal/option_units.cc terminal/secret_arguments.cc terminal/signals.cc
    APART ${help_texts}
    DEPS
        cli_schemas cli_survey config metadata replication broker controller_rpc absl::strings absl::status absl::time
        absl::hash
        PkgConfig::rdkafka regex spdlog::spdlog CLI11::CLI11)

moldau_test(cli_test
    SOURCES
        client/socket_test.cc
        cluster/user_dump_test.cc
        cluster/balance_test.cc partitions/reassign_test.cc
        cluster/features_test.cc cluster/health_test.cc cluster/lag_test.cc cluster/position_test.cc
        cluster/quorum_test.cc cluster/restart_test.cc cluster/transactions_test.cc
        links/links_test.cc
        local/cluster_test.cc local/faults_test.cc local/folder_test.cc local/security_test.cc
        node/certificates_test.cc node/configuration_test.cc node/image_sources_test.cc node/own_node_test.cc
        node/service_manager_test.cc
        partitions/moves_test.cc partitions/set_aside_records_test.cc
        records/acquired_records_test.cc records/filter_test.cc records/input_test.cc records/scan_test.cc
        terminal/output_test.cc terminal/progress_test.cc terminal/record_text_test.cc terminal/secret_arguments_test.cc
    DEPS cli)
# Tests that start threads, most against a fake broker. The thread sanitizer skips them: it would have to compile the
# whole CLI, though none of the threads are the CLI's.
if(NOT MOLDAU_SANITIZE STREQUAL "thread")
    moldau_test(cli_broker_test
        SOURCES
            client/access_test.cc
            cluster/hanging_test.cc cluster/topics_test.cc
            terminal/exhaustion_test.cc
        DEPS cli
        THREADS)
endif()
