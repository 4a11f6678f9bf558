# promtool test rules. Each test says which alerts fire at a time, and so which do not.
rule_files:
  - ../../deploy/monitoring/alerts.yaml
evaluation_interval: 15s
tests:
  - name: partitions without a leader, after a minute; one controller tells, the others say 0
    interval: 15s
    input_series:
      - series: kafka_controller_kafkacontroller_offlinepartitionscount{job="m", instance="0"}
        values: 0x100
      - series: kafka_controller_kafkacontroller_offlinepartitionscount{job="m", instance="1"}
        values: 0 3x100
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 1m}
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{alertname="MoldauPartitionsOffline", severity="critical"}', value: 1}]

  - name: a corrupt segment that is not repaired within five minutes
    interval: 15s
    input_series:
      - series: moldau_corrupt_partitions{job="m", instance="0"}
        values: 1x100
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 4m45s}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m15s
        exp_samples: [{labels: '{alertname="MoldauPartitionsCorrupt"}', value: 1}]

  - name: too few in sync, after two minutes
    interval: 15s
    input_series:
      - series: kafka_server_replicamanager_underminisrpartitioncount{job="m", instance="0"}
        values: 1x100
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 1m45s}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m15s
        exp_samples: [{labels: '{alertname="MoldauUnderMinIsr"}', value: 1}]

  - name: replicas behind, after a quarter of an hour
    interval: 15s
    input_series:
      - series: kafka_server_replicamanager_underreplicatedpartitions{job="m", instance="0"}
        values: 2x100
      - series: moldau_broker_state{job="m", instance="1", state="draining"}
        values: 0x100
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 14m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples: [{labels: '{alertname="MoldauUnderReplicated"}', value: 1}]

  - name: replicas behind while a broker is drained are no news, in that cluster
    interval: 15s
    input_series:
      - series: kafka_server_replicamanager_underreplicatedpartitions{job="m", instance="0"}
        values: 2x100
      - series: moldau_broker_state{job="m", instance="1", state="draining"}
        values: 1x100
      - series: kafka_server_replicamanager_underreplicatedpartitions{job="other", instance="0"}
        values: 2x100
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="MoldauUnderReplicated", job="other"}', value: 1}]

  - name: nobody is the active controller for half a minute
    interval: 15s
    input_series:
      - series: kafka_controller_kafkacontroller_activecontrollercount{job="m", instance="0"}
        values: 1 1 0 0 0 0 0 0
      - series: kafka_controller_kafkacontroller_activecontrollercount{job="m", instance="1"}
        values: 0x7
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 45s}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m15s
        exp_samples: [{labels: '{alertname="MoldauNoController"}', value: 1}]

  - name: a node of ours is gone, for hours, and something else is too
    interval: 15s
    input_series:
      - series: up{job="m", instance="0"}
        values: 1x10 0x1400
      - series: moldau_build_info{job="m", instance="0", version="1"}
        values: 1x10 stale
      - series: up{job="web", instance="0"}
        values: 0x1400
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 7m}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 8m30s
        exp_samples: [{labels: '{alertname="MoldauNodeDown", job="m"}', value: 1}]
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5h
        exp_samples: [{labels: '{alertname="MoldauNodeDown", job="m"}', value: 1}]

  - name: a disk that has a tenth left and loses half a hundredth an hour, and one that loses nothing
    interval: 1m
    input_series:
      - series: moldau_log_dir_free_bytes{job="m", instance="0", dir="/a"}
        values: 12000-10x300
      - series: moldau_log_dir_total_bytes{job="m", instance="0", dir="/a"}
        values: 120000x300
      - series: moldau_log_dir_free_bytes{job="m", instance="0", dir="/b"}
        values: 12000x300
      - series: moldau_log_dir_total_bytes{job="m", instance="0", dir="/b"}
        values: 120000x300
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 25m}
      - expr: count by (alertname, dir) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="MoldauDiskFullSoon", dir="/a"}', value: 1}]

  - name: a node is short of descriptors; other programs are not our concern
    interval: 1m
    input_series:
      - {series: 'moldau_build_info{job="m", instance="0"}', values: 1x20}
      - {series: 'process_open_fds{job="m", instance="0"}', values: 3000x9 3500x10}
      - {series: 'process_max_fds{job="m", instance="0"}', values: 4096x20}
      - {series: 'process_open_fds{job="other", instance="0"}', values: 4000x20}
      - {series: 'process_max_fds{job="other", instance="0"}', values: 4096x20}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 9m}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: [{labels: '{alertname="MoldauOpenFilesNearLimit", job="m"}', value: 1}]

  - name: an unclean election is told at once
    interval: 15s
    input_series:
      - series: kafka_controller_controllerstats_uncleanleaderelections_total{job="m", instance="0"}
        values: 0x10 1x10
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 2m30s}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: [{labels: '{alertname="MoldauUncleanElection"}', value: 1}]

  - name: committed records are set aside until an operator deletes them
    interval: 15s
    input_series:
      - series: moldau_set_aside_committed_records{job="m", instance="0"}
        values: 0x10 6x10 0x10
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: [{labels: '{alertname="MoldauCommittedRecordsSetAside"}', value: 1}]
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 7m}

  - name: controllers that elect all the time; a node that joins late is one change
    interval: 15s
    input_series:
      - series: kafka_server_raftmetrics_current_epoch{job="m", instance="0"}
        values: 1x10 1+1x10
      - series: kafka_server_raftmetrics_current_epoch{job="calm", instance="0"}
        values: 0x10 900x10
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 3m}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="MoldauElectionStorm", job="m"}', value: 1}]

  - name: groups that are behind, that stand still, that keep up, and that nobody is in
    interval: 1m
    input_series:
      - series: kafka_topic_partition_current_offset{job="m", instance="0", topic="slow", partition="0"}
        values: 100000+600x60
      - series: kafka_consumergroup_current_offset{job="m", instance="1", consumergroup="behind", topic="slow", partition="0"}
        values: 0+600x60
      - series: kafka_consumergroup_members{job="m", consumergroup="behind"}
        values: 2x60
      - series: kafka_topic_partition_current_offset{job="m", instance="0", topic="still", partition="0"}
        values: 12x60
      - series: kafka_consumergroup_current_offset{job="m", instance="1", consumergroup="stands", topic="still", partition="0"}
        values: 7x60
      - series: kafka_consumergroup_members{job="m", consumergroup="stands"}
        values: 1x60
      - series: kafka_topic_partition_current_offset{job="m", instance="0", topic="rare", partition="0"}
        values: 12x60
      - series: kafka_consumergroup_current_offset{job="m", instance="1", consumergroup="lacks one", topic="rare", partition="0"}
        values: 11x60
      - series: kafka_consumergroup_members{job="m", consumergroup="lacks one"}
        values: 1x60
      - series: moldau_transactional_ids{job="m", instance="0"}
        values: 0x60
      - series: kafka_topic_partition_current_offset{job="m", instance="0", topic="quick", partition="0"}
        values: 500+60000x60
      - series: kafka_consumergroup_current_offset{job="m", instance="1", consumergroup="keeps up", topic="quick", partition="0"}
        values: 0+60000x60
      - series: kafka_consumergroup_members{job="m", consumergroup="keeps up"}
        values: 1x60
      - series: kafka_topic_partition_current_offset{job="m", instance="0", topic="old", partition="0"}
        values: 12x60
      - series: kafka_consumergroup_current_offset{job="m", instance="1", consumergroup="left", topic="old", partition="0"}
        values: 7x60
      - series: kafka_consumergroup_members{job="m", consumergroup="left"}
        values: 0x60
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 14m}
      - expr: count by (alertname, consumergroup) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="MoldauConsumerBehind", consumergroup="behind"}', value: 1}
          - {labels: '{alertname="MoldauConsumerBehind", consumergroup="lacks one"}', value: 1}
          - {labels: '{alertname="MoldauConsumerBehind", consumergroup="stands"}', value: 1}

  - name: groups that commit the offset after each record stay before the markers of transactions
    interval: 1m
    input_series:
      - series: moldau_transactional_ids{job="m", instance="0"}
        values: 0x59
      - series: moldau_transactional_ids{job="m", instance="1"}
        values: 3x59
      - series: kafka_topic_partition_current_offset{job="m", instance="0", topic="quiet", partition="0"}
        values: 4x9 6x50
      - series: kafka_topic_partition_current_offset{job="m", instance="1", topic="quiet", partition="1"}
        values: 4x59
      - series: kafka_consumergroup_current_offset{job="m", instance="0", consumergroup="has read all", topic="quiet", partition="0"}
        values: 3x9 5x50
      - series: kafka_consumergroup_current_offset{job="m", instance="0", consumergroup="has read all", topic="quiet", partition="1"}
        values: 3x59
      - series: kafka_consumergroup_members{job="m", consumergroup="has read all"}
        values: 1x59
      - series: kafka_consumergroup_current_offset{job="m", instance="0", consumergroup="lacks the last", topic="quiet", partition="0"}
        values: 3x59
      - series: kafka_consumergroup_current_offset{job="m", instance="0", consumergroup="lacks the last", topic="quiet", partition="1"}
        values: 3x59
      - series: kafka_consumergroup_members{job="m", consumergroup="lacks the last"}
        values: 1x59
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 24m}
      - expr: count by (alertname, consumergroup) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="MoldauConsumerBehind", consumergroup="lacks the last"}', value: 1}]

  - name: a rebalance that does not end, and a rolling restart of consumers
    interval: 1m
    input_series:
      - series: moldau_consumergroup_rebalancing{job="m", instance="0", consumergroup="stuck"}
        values: 1x30
      - series: moldau_consumergroup_rebalancing{job="m", instance="0", consumergroup="restarts"}
        values: 1x9 0 1x9 0x10
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 14m}
      - expr: count by (alertname, consumergroup) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: [{labels: '{alertname="MoldauGroupRebalancing", consumergroup="stuck"}', value: 1}]

  - name: groups that are left out of the metrics
    interval: 1m
    input_series:
      - series: moldau_consumergroup_series_left_out{job="m", instance="0"}
        values: 0x30
      - series: moldau_consumergroup_series_left_out{job="m", instance="1"}
        values: 0x4 700x25
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 19m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 21m
        exp_samples: [{labels: '{alertname="MoldauGroupsNotMonitored"}', value: 1}]

  - name: a queue that stays blocked across a change of leader, and one that recovers
    interval: 15s
    input_series:
      - series: moldau_share_blocked_partitions{job="m", instance="0"}
        values: 0x40
      - series: moldau_share_blocked_partitions{job="m", instance="0", sharegroup="stuck", error="INVALID_RECORD"}
        values: 1x7 stale
      - series: moldau_share_blocked_partitions{job="m", instance="1", sharegroup="stuck", error="INVALID_RECORD"}
        values: _x9 1x30
      - series: moldau_share_blocked_partitions{job="m", instance="0", sharegroup="recovers", error="INVALID_CONFIG"}
        values: 2x4 stale
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 2m45s}
      - expr: count by (alertname, sharegroup, error) (ALERTS{alertstate="firing"})
        eval_time: 3m15s
        exp_samples:
          - {labels: '{alertname="MoldauQueueBlocked", sharegroup="stuck", error="INVALID_RECORD"}', value: 1}

  - name: a transaction that should have ended minutes ago, and one that ends late
    interval: 15s
    input_series:
      - series: moldau_transaction_overdue_seconds{job="m", instance="0"}
        values: 0+15x100
      - series: moldau_transaction_overdue_seconds{job="late", instance="0"}
        values: 0+15x8 0x92
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 3m}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="MoldauTransactionHangs", job="m"}', value: 1}]

  - name: a transaction that no coordinator ends, and one that was aborted
    interval: 15s
    input_series:
      - series: moldau_late_transaction_seconds{job="m", instance="0"}
        values: 0x4 15+15x95
      - series: moldau_late_transaction_seconds{job="aborted", instance="0"}
        values: 0x4 15+15x5 0x89
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 3m}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: [{labels: '{alertname="MoldauLateTransaction", job="m"}', value: 1}]

  - name: a partition that fills up with transactional ids, and one that has room
    interval: 15s
    input_series:
      - series: moldau_transactional_ids_used_ratio{job="m", instance="0"}
        values: 0.7x4 0.9x95
      - series: moldau_transactional_ids_used_ratio{job="roomy", instance="0"}
        values: 0.7x100
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 3m}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: [{labels: '{alertname="MoldauTransactionalIdsFull", job="m"}', value: 1}]

  - name: a node that stays degraded, one that keeps relapsing, and one that recovers
    interval: 30s
    input_series:
      - series: moldau_node_degraded{job="m", instance="stays", cause="stalled_disk", log_dir="/data"}
        values: 1x10
      - series: moldau_node_degraded{job="m", instance="relapses", cause="slow_disk", log_dir="/data"}
        values: 1 1 0 1 1 0 1 1 0 1 1
      - series: moldau_node_degraded{job="m", instance="recovers", cause="slow_disk", log_dir="/data"}
        values: 1 1 0x8
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 2m}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="MoldauNodeDegraded", instance="stays"}', value: 1}
          - {labels: '{alertname="MoldauNodeDegraded", instance="relapses"}', value: 1}

  - name: a finding that outlasts a change of the controller, and one that passes
    interval: 1m
    input_series:
      - series: moldau_cluster_finding{job="m", instance="first", kind="wrong_clock"}
        values: 1x9 0x10
      - series: moldau_cluster_finding{job="m", instance="second", kind="wrong_clock"}
        values: 0x9 1x10
      - series: moldau_cluster_finding{job="m", instance="first", kind="options"}
        values: 1x5 0x14
    promql_expr_test:
      - expr: count by (alertname, kind) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="MoldauClusterFinding", kind="wrong_clock"}', value: 1}

  - name: a disk whose syncs take long, and a good one
    interval: 15s
    input_series:
      - series: moldau_fsync_seconds_bucket{job="m", instance="slow", le="0.1"}
        values: 0+90x100
      - series: moldau_fsync_seconds_bucket{job="m", instance="slow", le="1"}
        values: 0+100x100
      - series: moldau_fsync_seconds_bucket{job="m", instance="slow", le="+Inf"}
        values: 0+100x100
      - series: moldau_fsync_seconds_bucket{job="m", instance="good", le="0.1"}
        values: 0+100x100
      - series: moldau_fsync_seconds_bucket{job="m", instance="good", le="+Inf"}
        values: 0+100x100
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 9m}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: [{labels: '{alertname="MoldauSlowDisk", instance="slow"}', value: 1}]

  - name: certificates that end in weeks, in a day, and in a day by design
    interval: 1m
    input_series:
      - series: moldau_certificate_expiry_seconds{job="m", instance="weeks", kind="own"}
        values: 2000000-60x30
      - series: moldau_certificate_renewal_due{job="m", instance="weeks", kind="own"}
        values: 1x30
      - series: moldau_certificate_expiry_seconds{job="m", instance="day", kind="own"}
        values: 86400-60x30
      - series: moldau_certificate_renewal_due{job="m", instance="day", kind="own"}
        values: 1x30
      - series: moldau_certificate_expiry_seconds{job="m", instance="authority", kind="trusted"}
        values: 86400-60x30
      - series: moldau_certificate_renewal_due{job="m", instance="authority", kind="trusted"}
        values: 1x30
      - series: moldau_certificate_expiry_seconds{job="m", instance="short-lived", kind="own"}
        values: 86400-60x30
      - series: moldau_certificate_renewal_due{job="m", instance="short-lived", kind="own"}
        values: 0x30
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="MoldauCertificateExpires", instance="day"}', value: 1}]
      - expr: count by (instance) (ALERTS{alertstate="firing", alertname="MoldauCertificateRenewalDue"})
        eval_time: 20m
        exp_samples:
          - {labels: '{instance="weeks"}', value: 1}
          - {labels: '{instance="day"}', value: 1}
          - {labels: '{instance="authority"}', value: 1}

  - name: a renewal that stays rejected, and one that waited for the other nodes
    interval: 1m
    input_series:
      - series: moldau_certificate_reload_rejected{job="m", instance="0"}
        values: 1x30
      - series: moldau_certificate_reload_rejected{job="m", instance="1"}
        values: 1x3 0x27
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="MoldauCertificateReloadRejected", instance="0"}', value: 1}]

  - name: a log that can't be compacted, and one that was repaired
    interval: 1m
    input_series:
      - series: kafka_log_logcleanermanager_uncleanable_partitions{job="m", instance="0"}
        values: 1x100
      - series: kafka_log_logcleanermanager_uncleanable_partitions{job="m", instance="1"}
        values: 1x10 0x90
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 25m}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="MoldauUncleanablePartitions", instance="0"}', value: 1}]

  - name: audit events that are dropped, and ones that are only folded
    interval: 1m
    input_series:
      - series: moldau_audit_events_total{job="m", instance="0", category="logins", result="dropped"}
        values: 0x5 70x30
      - series: moldau_audit_events_total{job="m", instance="1", category="logins", result="folded"}
        values: 0+100x35
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: [{labels: '{alertname="MoldauAuditEventsDropped", instance="0"}', value: 1}]
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 30m}

  - name: a move that ends nowhere, and one that goes on
    interval: 1m
    input_series:
      - series: moldau_reassignments_in_progress{job="m", instance="0"}
        values: 0 4x100
      - series: moldau_reassignments_in_progress{job="moves", instance="0"}
        values: 200-1x100
      - series: moldau_reassignments_in_progress{job="balances", instance="0"}
        values: 8x100
      - series: moldau_balancer_remaining_bytes{job="balances", instance="0"}
        values: 90000-100x100
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 55m}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples: [{labels: '{alertname="MoldauReassignmentStuck", job="m"}', value: 1}]

  - name: a stall of the balancer that lasts, and one that ends
    interval: 1m
    input_series:
      - series: moldau_balancer_stalled_replicas{job="m", instance="0"}
        values: 3x30
      - series: moldau_balancer_stalled_replicas{job="brief", instance="0"}
        values: 3x5 0x25
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 14m}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="MoldauBalancerStalled", job="m"}', value: 1}]

  - name: a leaving broker that stops when it is empty, and one that stops too early
    interval: 1m
    input_series:
      - series: up{job="emptied", instance="3"}
        values: 1x5 0x120
      - series: moldau_build_info{job="emptied", instance="3"}
        values: 1x5 stale
      - series: moldau_broker_leaving{job="emptied", instance="3"}
        values: 0 1x4 stale
      - series: moldau_balancer_leaving_replicas{job="emptied", instance="0"}
        values: 0 9x4 0x120
      - series: up{job="early", instance="3"}
        values: 1x5 0x120
      - series: moldau_build_info{job="early", instance="3"}
        values: 1x5 stale
      - series: moldau_broker_leaving{job="early", instance="3"}
        values: 0 1x4 stale
      - series: moldau_balancer_leaving_replicas{job="early", instance="0"}
        values: 0 9x30 0x94
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="MoldauNodeDown", job="early"}', value: 1}]
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 80m}

  - name: a schema registry that keeps failing, one that fails during a failover, and one that rejects requests
    interval: 1m
    input_series:
      - series: moldau_schema_registry_requests_total{job="m", instance="0", operation="register", result="failed"}
        values: 0+2x30
      - series: moldau_schema_registry_requests_total{job="once", instance="0", operation="register", result="failed"}
        values: 0x8 9x22
      - series: moldau_schema_registry_requests_total{job="ok", instance="0", operation="register", result="rejected"}
        values: 0+2x30
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 9m}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples: [{labels: '{alertname="MoldauSchemaRegistryFails", job="m"}', value: 1}]

  - name: a bucket that is down, and one that fails for a moment
    interval: 1m
    input_series:
      - series: moldau_bucket_unusable{job="m", instance="down"}
        values: 0x4 1x10
      - series: moldau_tier_failing_partitions{job="m", instance="down", operation="write"}
        values: 0x4 3x10
      - series: moldau_bucket_unusable{job="m", instance="well"}
        values: 0x9 1 1 0x3
      - series: moldau_tier_failing_partitions{job="m", instance="well", operation="write"}
        values: 0x9 3 3 0x3
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 9m}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="MoldauBucketUnusable", instance="down"}', value: 1}
          - {labels: '{alertname="MoldauTieredPartitionsFail", instance="down"}', value: 1}

  - name: backups that have stopped, that only one broker knows of, and that are not scheduled
    interval: 1m
    input_series:
      - series: moldau_backup_interval_seconds{job="stopped", instance="0"}
        values: 300x40
      - series: moldau_backup_last_timestamp_seconds{job="stopped", instance="0"}
        values: 0x4 300x35
      # A restart does not delay the alert.
      - series: process_start_time_seconds{job="stopped", instance="0"}
        values: 0x19 1200x20
      - series: moldau_backup_interval_seconds{job="well", instance="0"}
        values: 300x40
      - series: moldau_backup_last_timestamp_seconds{job="well", instance="0"}
        values: 0+60x40
      - series: moldau_backup_interval_seconds{job="well", instance="1"}
        values: 300x40
      - series: moldau_backup_last_timestamp_seconds{job="well", instance="1"}
        values: 60x40
      - series: process_start_time_seconds{job="well", instance="0"}
        values: 0x40
      - series: moldau_backup_interval_seconds{job="unscheduled", instance="0"}
        values: 0x40
      - series: moldau_backup_last_timestamp_seconds{job="unscheduled", instance="0"}
        values: 60x40
      - series: process_start_time_seconds{job="unscheduled", instance="0"}
        values: 0x40
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 26m}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 27m
        exp_samples: [{labels: '{alertname="MoldauBackupOverdue", job="stopped"}', value: 1}]

  - name: a new cluster whose first backup never succeeds, and in which a broker restarts
    interval: 1m
    input_series:
      - series: moldau_backup_interval_seconds{job="m", instance="0"}
        values: _x30 300x30
      - series: moldau_backup_last_timestamp_seconds{job="m", instance="0"}
        values: _x30 0x30
      - series: process_start_time_seconds{job="m", instance="0"}
        values: _x30 1800x30
      - series: process_start_time_seconds{job="m", instance="1"}
        values: _x30 1800x14 2700x15
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 51m}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 52m
        exp_samples: [{labels: '{alertname="MoldauBackupOverdue", job="m"}', value: 1}]

  - name: a link that has stopped and lags, and one that lags for a moment after an election
    interval: 1m
    input_series:
      - series: moldau_link_failed_partitions{job="m", instance="0", link="stopped"}
        values: 0x4 2x25
      - series: moldau_link_lag_seconds{job="m", instance="0", link="stopped"}
        values: 0x4 60+60x25
      - series: moldau_link_sync_age_seconds{job="m", instance="0", link="stopped", kind="groups"}
        values: 1x4 60+60x25
      - series: moldau_link_tombstone_risk_partitions{job="m", instance="0", link="stopped"}
        values: 0x14 1x15
      - series: moldau_link_failed_partitions{job="m", instance="0", link="well"}
        values: 0x30
      - series: moldau_link_lag_seconds{job="m", instance="0", link="well"}
        values: 0x9 90 150 0x19
      - series: moldau_link_sync_age_seconds{job="m", instance="0", link="well", kind="groups"}
        values: 1x9 90 150 1x19
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 4m}
      - expr: count by (alertname, link) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="MoldauLinkPartitionsFailed", link="stopped"}', value: 1}
          - {labels: '{alertname="MoldauLinkLags", link="stopped"}', value: 1}
          - {labels: '{alertname="MoldauLinkSyncStale", link="stopped"}', value: 1}
          - {labels: '{alertname="MoldauLinkMayMissTombstones", link="stopped"}', value: 1}
