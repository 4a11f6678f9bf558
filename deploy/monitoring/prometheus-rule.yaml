# Made by generate.py of alerts.yaml.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: moldau
  labels:
    app.kubernetes.io/name: moldau
spec:
  groups:
    - name: moldau
      rules:
        - alert: MoldauPartitionsOffline
          expr: max by (namespace, job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "{{ $value }} partitions are offline: they have no leader, and can be neither written nor read"
            runbook_url: docs/runbooks/alerts.md#moldaupartitionsoffline

        - alert: MoldauPartitionsCorrupt
          expr: max by (namespace, job) (moldau_corrupt_partitions) > 0
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: "{{ $value }} partitions have a corrupt segment that has not been repaired: its records can't be read"
            runbook_url: docs/runbooks/alerts.md#moldaupartitionscorrupt

        - alert: MoldauUnderMinIsr
          expr: sum by (namespace, job) (kafka_server_replicamanager_underminisrpartitioncount) > 0
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: "{{ $value }} partitions are under min.insync.replicas: writes with acks=all are rejected"
            runbook_url: docs/runbooks/alerts.md#moldauunderminisr

        # The replicas of a drained broker are expected to be behind for a while.
        - alert: MoldauUnderReplicated
          expr: |-
            sum by (namespace, job) (kafka_server_replicamanager_underreplicatedpartitions) > 0
            unless on (namespace, job) moldau_broker_state{state="draining"} == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value }} partitions are under-replicated: a replica is not in sync"
            runbook_url: docs/runbooks/alerts.md#moldauunderreplicated

        - alert: MoldauNoController
          expr: sum by (namespace, job) (kafka_controller_kafkacontroller_activecontrollercount) < 1
          for: 30s
          labels:
            severity: critical
          annotations:
            summary: "No active controller: no partition leader can be elected, and no topic can be changed"
            runbook_url: docs/runbooks/alerts.md#moldaunocontroller

        - alert: MoldauNodeDown
          # Which targets are nodes is known from before; of one that has been down for long, from this alert.
          # A broker that was leaving is expected to stop, once no replica is left on leaving brokers.
          expr: |-
            up == 0 and on (namespace, job, instance) (
              last_over_time(moldau_build_info[1h]) or last_over_time(ALERTS{alertname="MoldauNodeDown"}[1h]))
            unless on (namespace, job, instance) (
              last_over_time(moldau_broker_leaving[1d]) == 1 and on (namespace, job) moldau_balancer_leaving_replicas == 0)
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} is down or unreachable"
            runbook_url: docs/runbooks/alerts.md#moldaunodedown

        - alert: MoldauDiskFullSoon
          expr: |-
            predict_linear(moldau_log_dir_free_bytes[3h], 24 * 3600) < 0
            and moldau_log_dir_free_bytes / moldau_log_dir_total_bytes < 0.5
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.dir }} of {{ $labels.instance }} will be full within a day at the current rate"
            runbook_url: docs/runbooks/alerts.md#moldaudiskfullsoon

        - alert: MoldauOpenFilesNearLimit
          expr: |-
            process_open_fds / process_max_fds > 0.8
            and on (namespace, job, instance) moldau_build_info
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} uses over 80 % of its limit on open files and connections"
            runbook_url: docs/runbooks/alerts.md#moldauopenfilesnearlimit

        - alert: MoldauUncleanElection
          expr: |-
            sum by (namespace, job) (
              increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0
          labels:
            severity: critical
          annotations:
            summary: "Unclean leader election: acknowledged records may be lost"
            runbook_url: docs/runbooks/alerts.md#moldauuncleanelection

        - alert: MoldauCommittedRecordsSetAside
          expr: moldau_set_aside_committed_records > 0
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} has set aside {{ $value }} committed records that their partitions lost"
            runbook_url: docs/runbooks/alerts.md#moldaucommittedrecordssetaside

        - alert: MoldauElectionStorm
          expr: max by (namespace, job) (changes(kafka_server_raftmetrics_current_epoch[10m])) > 5
          labels:
            severity: warning
          annotations:
            summary: "{{ $value }} controller elections in ten minutes"
            runbook_url: docs/runbooks/alerts.md#moldauelectionstorm

        # Seconds that the group needs, at its pace of late, for what lies before it; infinite if it stands.
        # Where transactions are used, a single record in a partition does not count: it may be the marker that ends
        # one, and some groups stay before that.
        - alert: MoldauConsumerBehind
          expr: |-
            sum by (namespace, job, consumergroup, topic) (
              max by (namespace, job, topic, partition) (kafka_topic_partition_current_offset)
              - on (namespace, job, topic, partition) group_right
              max by (namespace, job, consumergroup, topic, partition) (kafka_consumergroup_current_offset)
              > on (namespace, job) group_left clamp_max(max by (namespace, job) (moldau_transactional_ids), 1))
            / sum by (namespace, job, consumergroup, topic) (rate(kafka_consumergroup_current_offset[10m])) > 600
            and on (namespace, job, consumergroup) max_over_time(kafka_consumergroup_members[1h]) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "Group {{ $labels.consumergroup }} lags {{ $value | humanizeDuration }} behind in topic {{ $labels.topic }}"
            runbook_url: docs/runbooks/alerts.md#moldauconsumerbehind

        - alert: MoldauGroupRebalancing
          expr: max by (namespace, job, consumergroup) (moldau_consumergroup_rebalancing) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "Group {{ $labels.consumergroup }} has been rebalancing for 15 minutes"
            runbook_url: docs/runbooks/alerts.md#moldaugrouprebalancing

        - alert: MoldauGroupsNotMonitored
          expr: sum by (namespace, job) (moldau_consumergroup_series_left_out) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value }} groups and committed offsets have no metrics, so their lag raises no alert"
            runbook_url: docs/runbooks/alerts.md#moldaugroupsnotmonitored

        # A new leader reports the partition only after its own attempts have failed.
        - alert: MoldauQueueBlocked
          expr: max by (namespace, job, sharegroup, error) (max_over_time(moldau_share_blocked_partitions[1m])) > 0
          for: 3m
          labels:
            severity: warning
          annotations:
            summary: "Share group {{ $labels.sharegroup }} is blocked: its dead letters fail with {{ $labels.error }}"
            runbook_url: docs/runbooks/alerts.md#moldauqueueblocked

        - alert: MoldauTransactionHangs
          expr: max by (namespace, job) (moldau_transaction_overdue_seconds) > 60
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "A transaction should have ended {{ $value | humanizeDuration }} ago: read_committed consumers don't get past it"
            runbook_url: docs/runbooks/alerts.md#moldautransactionhangs

        - alert: MoldauTransactionalIdsFull
          expr: max by (namespace, job) (moldau_transactional_ids_used_ratio) > 0.8
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "A partition has used {{ $value | humanizePercentage }} of its room for transactional ids: when it is full, new ids are refused"
            runbook_url: docs/runbooks/alerts.md#moldautransactionalidsfull

        - alert: MoldauLateTransaction
          expr: max by (namespace, job) (moldau_late_transaction_seconds) > 0
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "No coordinator ends a transaction that is {{ $value | humanizeDuration }} late: read_committed consumers don't get past it"
            runbook_url: docs/runbooks/alerts.md#moldaulatetransaction

        - alert: MoldauCertificateRenewalDue
          expr: moldau_certificate_expiry_seconds and moldau_certificate_renewal_due == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "Listener {{ $labels.listener }} of {{ $labels.instance }} has {{ $value | humanizeDuration }} left for {{ $labels.subject }} ({{ $labels.kind }})"
            runbook_url: docs/runbooks/alerts.md#moldaucertificaterenewaldue

        - alert: MoldauCertificateExpires
          expr: |-
            moldau_certificate_expiry_seconds{kind=~"own|chain"} < 3 * 86400
            and moldau_certificate_renewal_due == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "In {{ $value | humanizeDuration }} nobody can connect to listener {{ $labels.listener }} of {{ $labels.instance }}: {{ $labels.subject }} expires"
            runbook_url: docs/runbooks/alerts.md#moldaucertificateexpires

        - alert: MoldauCertificateReloadRejected
          expr: moldau_certificate_reload_rejected == 1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "Listener {{ $labels.listener }} of {{ $labels.instance }} rejects its new keys or its new revocation list"
            runbook_url: docs/runbooks/alerts.md#moldaucertificatereloadrejected

        - alert: MoldauAuditEventsDropped
          expr: increase(moldau_audit_events_total{result="dropped"}[10m]) > 0
          labels:
            severity: warning
          annotations:
            summary: "The audit trail lacks {{ $labels.category }} of {{ $labels.instance }}"
            runbook_url: docs/runbooks/alerts.md#moldauauditeventsdropped

        # The window bridges the pauses of a disk that keeps relapsing.
        - alert: MoldauNodeDegraded
          expr: max_over_time(moldau_node_degraded[1m]) == 1
          for: 3m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} is degraded: {{ $labels.cause }} {{ $labels.log_dir }}"
            runbook_url: docs/runbooks/alerts.md#moldaunodedegraded

        # This covers each finding of `moldau cluster status` that has no alert of its own.
        - alert: MoldauClusterFinding
          expr: max by (namespace, job, kind) (moldau_cluster_finding) == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "moldau cluster status reports {{ $labels.kind }}"
            runbook_url: docs/runbooks/alerts.md#moldauclusterfinding

        - alert: MoldauSlowDisk
          expr: |-
            histogram_quantile(0.99,
              sum by (namespace, job, instance, le) (rate(moldau_fsync_seconds_bucket[5m]))) > 0.25
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "99th percentile of disk syncs on {{ $labels.instance }} is {{ $value | humanizeDuration }}"
            runbook_url: docs/runbooks/alerts.md#moldauslowdisk

        - alert: MoldauUncleanablePartitions
          expr: kafka_log_logcleanermanager_uncleanable_partitions > 0
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value }} partitions on {{ $labels.instance }} can't be compacted, and grow"
            runbook_url: docs/runbooks/alerts.md#moldauuncleanablepartitions

        # The balancer replaces each move that ends, so that their number may not change.
        - alert: MoldauReassignmentStuck
          expr: |-
            max by (namespace, job) (moldau_reassignments_in_progress) > 0
            and max by (namespace, job) (changes(moldau_reassignments_in_progress[30m])) == 0
            unless on (namespace, job) delta(moldau_balancer_remaining_bytes[30m]) < 0
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value }} partition reassignments are in progress, and none has completed for an hour"
            runbook_url: docs/runbooks/alerts.md#moldaureassignmentstuck

        - alert: MoldauBalancerStalled
          expr: max by (namespace, job) (moldau_balancer_stalled_replicas) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value }} replicas should leave their brokers, but the balancer can't move them"
            runbook_url: docs/runbooks/alerts.md#moldaubalancerstalled

        # Clients cache schemas, so that only those that start or meet a new schema notice.
        - alert: MoldauSchemaRegistryFails
          expr: |-
            sum by (namespace, job, instance) (increase(moldau_schema_registry_requests_total{result="failed"}[5m])) > 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "The schema registry on {{ $labels.instance }} keeps failing requests"
            runbook_url: docs/runbooks/alerts.md#moldauschemaregistryfails

        - alert: MoldauBucketUnusable
          expr: moldau_bucket_unusable > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} can't use its bucket, so tiered topics fill its disks"
            runbook_url: docs/runbooks/alerts.md#moldaubucketunusable

        - alert: MoldauTieredPartitionsFail
          expr: moldau_tier_failing_partitions > 0
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.instance }} can't {{ $labels.operation }} the tier of {{ $value }} partitions"
            runbook_url: docs/runbooks/alerts.md#moldautieredpartitionsfail

        # While there is no backup, the time counts from the start of the node that has run longest.
        - alert: MoldauBackupOverdue
          expr: |-
            time() - (max by (namespace, job) (moldau_backup_last_timestamp_seconds > 0)
              or min by (namespace, job) (process_start_time_seconds))
            > 2 * max by (namespace, job) (moldau_backup_interval_seconds > 0) + 600
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "No backup has succeeded for {{ $value | humanizeDuration }}, although backups are scheduled"
            runbook_url: docs/runbooks/alerts.md#moldaubackupoverdue

        - alert: MoldauLinkPartitionsFailed
          expr: sum by (namespace, job, link) (moldau_link_failed_partitions) > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "The link {{ $labels.link }} has stopped copying {{ $value }} partitions"
            runbook_url: docs/runbooks/alerts.md#moldaulinkpartitionsfailed

        # The first copy of a large source also lags, so that this fires until it is complete.
        - alert: MoldauLinkLags
          expr: max by (namespace, job, link) (moldau_link_lag_seconds) > 60
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The link {{ $labels.link }} is {{ $value | humanizeDuration }} behind its source"
            runbook_url: docs/runbooks/alerts.md#moldaulinklags

        - alert: MoldauLinkMayMissTombstones
          expr: sum by (namespace, job, link) (moldau_link_tombstone_risk_partitions) > 0
          labels:
            severity: warning
          annotations:
            summary: "The link {{ $labels.link }} may miss deletes in {{ $value }} compacted partitions"
            runbook_url: docs/runbooks/alerts.md#moldaulinkmaymisstombstones

        - alert: MoldauLinkSyncStale
          expr: min by (namespace, job, link, kind) (moldau_link_sync_age_seconds) > 300
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The link {{ $labels.link }} has not synced {{ $labels.kind }} for {{ $value | humanizeDuration }}"
            runbook_url: docs/runbooks/alerts.md#moldaulinksyncstale
