moldau_embed(console_files broker::console
    console/page/message.js console/page/produce.js console/page/reader.js console/page/reset.js
    console/page/api.js console/page/cluster.js console/page/configs.js console/page/console.css
    console/page/console.html console/page/console.js console/page/decode.js console/page/dom.js
    console/page/groups.js console/page/icon.svg console/page/messages.js console/page/topics.js
    console/page/charts.js console/page/forms.js console/page/security.js console/page/status.js
    console/page/balance.js console/page/topic_stats.js console/page/schemas.js console/page/links.js
    console/page/backups.js
    ${CMAKE_SOURCE_DIR}/common/base/theme/theme.css)

moldau_library(broker
    SOURCES
        audit/queue.cc audit/trail.cc
        console/scan.cc console/search_decoder.cc console/text_search.cc
        handlers/add_to_txn.cc handlers/end_txn.cc handlers/find_coordinator.cc handlers/groups.cc
        handlers/fetch.cc handlers/fetch_item.cc handlers/fetch_read.cc handlers/fetch_response.cc
        handlers/fetch_routing.cc
        handlers/init_producer_id.cc handlers/list_offsets.cc handlers/metadata.cc handlers/offset_fetch.cc
        handlers/offset_for_leader_epoch.cc handlers/offsets.cc handlers/produce.cc handlers/producer_ids.cc
        handlers/write_txn_markers.cc
        handlers/share_acknowledge.cc handlers/share_fetch.cc handlers/share_requests.cc
        link/fetcher.cc
        metrics/changes.cc metrics/figures.cc metrics/observed.cc
        network/audited.cc network/client_ports.cc network/connection.cc network/connection_close.cc
        network/connection_counts.cc network/connection_limits.cc
        network/connections.cc network/dispatch.cc network/kafka_client.cc network/new_topics.cc network/route.cc
        peers/byte_flow.cc peers/dialler.cc peers/forwarder.cc peers/share_state_calls.cc peers/transaction_calls.cc
        peers/transaction_stream.cc
        replicas/assigner.cc replicas/assignments.cc replicas/awaited_elections.cc replicas/isr_changes.cc replicas/metadata_follower.cc
        replicas/throttles.cc replicas/traffic_rates.cc
        requests/append.cc requests/auditing.cc requests/client_login.cc requests/cluster_view.cc requests/frames.cc
        requests/known_leaders.cc requests/leader_view.cc requests/leader_watch.cc requests/lost_leaders.cc
        requests/markers.cc requests/produce_routing.cc requests/quota_wait.cc requests/quotas.cc
        requests/read_replicas.cc requests/refused_batches.cc requests/relay.cc requests/resolve.cc requests/rights.cc
        requests/schema_check.cc requests/schema_validator.cc requests/worker_job.cc
        requests/share_state_caller.cc requests/share_state_links.cc
        requests/transaction_gate.cc requests/transaction_links.cc requests/tunnel.cc
        rpc/asks.cc rpc/audit_writer.cc rpc/call_handle.cc rpc/client.cc rpc/fetch.cc
        rpc/fetch_stream.cc rpc/group_member.cc rpc/group_stream.cc rpc/kafka_call.cc rpc/kafka_translation.cc
        rpc/result_streams.cc rpc/message.cc rpc/produce.cc rpc/produce_stream.cc rpc/relayed.cc rpc/replies.cc
        rpc/service.cc rpc/share_messages.cc rpc/share_sessions.cc rpc/share_stream.cc rpc/unary.cc
        rpc/broker_produce.cc rpc/share_environment.cc rpc/served_transaction_stream.cc
        rpc/direct_produce_call.cc rpc/library_produce_call.cc
        shard/client_usage.cc shard/counters.cc shard/fetch_session.cc shard/topic_rules.cc shard/topic_waits.cc
        shard/failing_partitions.cc shard/fair_worker.cc shard/listing_queue.cc shard/long_tasks.cc
        shard/produce_stages.cc
    COLD
        access/access.cc access/file_stamps.cc access/issuer_keys.cc access/jwks_endpoint.cc access/keys.cc
        access/passwords.cc access/revocation_file.cc access/scram_users.cc access/tokens.cc
        audit/cluster_changes.cc audit/event.cc audit/topic.cc audit/topic_changes.cc
        faults/aimed_faults.cc faults/aimed_requests.cc faults/rule_files.cc
        console/balance.cc console/links.cc
        console/acls.cc console/body.cc console/charts.cc console/cluster.cc console/configs.cc console/console.cc
        console/controllers.cc console/groups.cc console/messages.cc console/offsets.cc console/produce.cc
        console/reset.cc console/safety.cc console/sampler.cc console/timeline.cc console/topic_admin.cc
        console/decoding.cc console/registry_session.cc console/session.cc console/subjects.cc
        console/topic_stats.cc console/topics.cc console/users.cc
        handlers/api_versions.cc handlers/auto_create_topics.cc handlers/controlled.cc handlers/delegation_tokens.cc
        handlers/delete_records.cc handlers/describe_client_quotas.cc handlers/describe_cluster.cc
        handlers/describe_configs.cc handlers/describe_producers.cc handlers/describe_topic_partitions.cc
        handlers/list_config_resources.cc handlers/log_dirs.cc handlers/sasl.cc
        handlers/consumer_groups.cc
        handlers/links.cc
        handlers/describe_share_group_offsets.cc handlers/end_offsets.cc handlers/share_group_offsets.cc
        handlers/share_groups.cc handlers/share_state_calls.cc handlers/streams_groups.cc
        handlers/share_state.cc
        handlers/security.cc handlers/transactions.cc
        link/copier.cc link/copier_reports.cc link/links.cc link/network_peers.cc link/source.cc
        metrics/of_links.cc
        link/sync/context.cc link/sync/group_calls.cc link/sync/groups.cc link/sync/parts.cc link/sync/promoter.cc
        link/sync/auditing.cc link/sync/group_options.cc
        link/sync/report.cc link/sync/rights.cc link/sync/supervisors.cc link/sync/task.cc link/sync/topics.cc
        membership/call_outcome.cc membership/clean_stop.cc membership/cluster_member.cc membership/controller_link.cc
        membership/directories.cc membership/formation.cc membership/health.cc membership/initial_users.cc
        membership/foreign_calls.cc membership/freeze_recovery.cc membership/node_reporter.cc
        membership/fault_file.cc membership/link_faults.cc
        membership/node_security.cc membership/registration.cc membership/session.cc
        membership/link_symptoms.cc membership/slow_disk.cc membership/stalls.cc
        membership/peer_query.cc membership/recovery_guard.cc membership/recovery_plan.cc membership/stopped_node.cc
        metrics/doc.cc metrics/of_certificates.cc metrics/of_clients.cc metrics/of_controllers.cc metrics/of_groups.cc
        metrics/of_logs.cc metrics/of_partitions.cc metrics/of_process.cc metrics/of_security.cc
        metrics/of_balancer.cc metrics/of_share_groups.cc metrics/of_transactions.cc metrics/table.cc
        monitor/cluster_json.cc monitor/history.cc monitor/http_auth.cc monitor/monitor.cc monitor/probes.cc
        monitor/routes.cc
        network/advertised_loopback.cc network/serve_admin.cc
        node/client_symptoms.cc node/image_cluster.cc node/node.cc node/node_service.cc node/start_check.cc
        metrics/of_registry.cc rpc/broker_fetch.cc
        registry/caller.cc registry/listener.cc registry/logins.cc registry/replayer.cc registry/service.cc
        registry/throttle.cc registry/topic_log.cc registry/worker.cc registry/writer.cc
        peers/share_drain_calls.cc replicas/share_drain_gate.cc
        replicas/deleted_space.cc replicas/load_reporter.cc
        replicas/cleaning.cc replicas/log_reporter.cc replicas/move_options.cc replicas/set_aside.cc
        rpc/consumer_member.cc rpc/donors.cc rpc/member_broker.cc rpc/share_member.cc
        backup/backups.cc backup/home_cluster.cc backup/node_restore.cc backup/restore_plan.cc handlers/backups.cc
        network/broker_connections.cc
        exposure.cc memory_limit.cc settings.cc metrics/of_bucket.cc tiering/bucket_setup.cc tiering/tiers.cc
        tiering/backup_source.cc tiering/bucket_check.cc tiering/open_store.cc backup/open_bucket.cc
        backup/restore_progress.cc console/backups.cc
    APART ${console_files} network/request_limits.cc
    UNITS handlers network+requests+shard rpc
    COLD_UNITS faults backup+link+registry+tiering console+metrics+monitor handlers+network+rpc
    DEPS
        backup kafka_client link_sync links schema_remote
        base proto_services io http transport kafka records config metadata store storage controller controller_rpc
        share_leader registry_api registry_core
        quorum replication replication_streams groups share transactions identity rights tls absl::btree absl::flat_hash_map
        absl::flat_hash_set absl::random_random absl::synchronization absl::time nlohmann_json::nlohmann_json
        kerberos http_client tiering PkgConfig::prometheus regex spdlog::spdlog share_coordinator)
target_compile_definitions(moldau_broker PUBLIC MOLDAU_VERSION="${PROJECT_VERSION}")

moldau_test(broker_test
    SOURCES
        backup/compaction_pauses_test.cc memory_limit_test.cc settings_test.cc
        access/jwks_endpoint_test.cc access/keys_test.cc access/passwords_test.cc access/refresh_schedule_test.cc
        handlers/fetch_test.cc handlers/metadata_test.cc handlers/share_fetch_test.cc
        handlers/delegation_tokens_test.cc handlers/quotas_test.cc handlers/rights_test.cc
        membership/foreign_calls_test.cc membership/link_symptoms_test.cc
        membership/call_outcome_test.cc membership/clean_stop_test.cc membership/controller_link_test.cc
        membership/initial_users_test.cc membership/older_controller_test.cc membership/session_test.cc
        membership/slow_disk_test.cc membership/stalls_test.cc
        network/advertised_loopback_test.cc network/connection_counts_test.cc network/frame_progress_test.cc
        network/graceful_close_test.cc network/idle_heap_test.cc network/peer_probe_test.cc
        peers/transaction_calls_test.cc
        replicas/assignments_test.cc replicas/awaited_elections_test.cc replicas/metadata_follower_test.cc
        replicas/share_drain_gate_test.cc
        replicas/deleted_space_test.cc replicas/throttles_test.cc replicas/traffic_rates_test.cc
        requests/cluster_view_test.cc requests/frames_test.cc requests/leader_view_test.cc requests/lost_leaders_test.cc
        requests/markers_test.cc requests/pipeline_test.cc requests/produce_routing_test.cc
        requests/produce_window_test.cc requests/refused_batches_test.cc requests/resolve_test.cc
        requests/schema_validator_test.cc requests/share_state_caller_test.cc
        requests/transaction_gate_test.cc requests/transaction_links_test.cc requests/tunnel_test.cc
        rpc/asks_test.cc rpc/client_test.cc rpc/gate_test.cc rpc/group_member_test.cc rpc/kafka_translation_test.cc
        rpc/message_test.cc rpc/produce_queues_test.cc rpc/replies_test.cc
        rpc/consumer_member_test.cc rpc/share_messages_test.cc rpc/share_sessions_test.cc
        shard/client_usage_test.cc shard/coalesced_request_test.cc shard/decision_cache_test.cc shard/departures_test.cc
        shard/failing_partitions_test.cc shard/produce_stages_test.cc
        shard/fetch_session_test.cc shard/listing_queue_test.cc shard/log_limiter_test.cc shard/topic_waits_test.cc
    DEPS broker
    THREADS)

moldau_test(quorum_recovery_test
    SOURCES membership/recovery_test.cc
    DEPS broker)

moldau_test(audit_test
    SOURCES audit/changes_test.cc audit/event_test.cc audit/queue_test.cc audit/trail_test.cc
    DEPS broker)

moldau_test(registry_node_test
    SOURCES registry/replayer_test.cc registry/throttle_test.cc registry/worker_test.cc registry/writer_test.cc
    DEPS broker)

moldau_test(link_node_test
    SOURCES
        link/copier_test.cc link/sync/groups_test.cc link/sync/promoter_test.cc link/sync/rights_test.cc
        link/sync/supervisors_test.cc link/sync/task_test.cc link/sync/topics_test.cc
    DEPS broker
    THREADS)

moldau_test(metrics_test
    SOURCES
        metrics/changes_test.cc metrics/table_test.cc
    DEPS broker)

moldau_test(console_test
    SOURCES
        console/charts_test.cc console/cluster_test.cc console/groups_test.cc console/messages_test.cc
        console/balance_test.cc console/safety_test.cc console/scan_test.cc console/timeline_test.cc
        console/decoding_test.cc
    DEPS broker
    THREADS)

moldau_test(monitor_test
    SOURCES
        monitor/cluster_json_test.cc monitor/history_test.cc monitor/http_auth_test.cc monitor/monitor_test.cc
        monitor/probes_test.cc monitor/survey_test.cc
    DEPS broker
    THREADS)
