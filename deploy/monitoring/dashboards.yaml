# What the dashboards show; generate.py makes dashboards/*.json of it. JOB in a query stands for the cluster
# that was chosen, LAG for what lies before its consumer groups. "queries" has the legend of each line and how it is reckoned.
moldau-overview:
  title: Moldau / Overview
  panels:
    - title: Brokers in service
      kind: stat
      queries: {"": "max(kafka_controller_kafkacontroller_activebrokercount{JOB})"}
    - title: Brokers out of service
      kind: stat
      bad: 1
      queries: {"": "max(kafka_controller_kafkacontroller_fencedbrokercount{JOB})"}
    - title: Active controllers
      kind: stat
      good: 1
      queries: {"": "sum(kafka_controller_kafkacontroller_activecontrollercount{JOB})"}
    - title: Partitions without a leader
      kind: stat
      bad: 1
      queries: {"": "max(kafka_controller_kafkacontroller_offlinepartitionscount{JOB})"}
    - title: Partitions under min ISR
      about: acks=all is refused there.
      kind: stat
      bad: 1
      queries: {"": "sum(kafka_server_replicamanager_underminisrpartitioncount{JOB})"}
    - title: Under-replicated partitions
      kind: stat
      bad: 1
      queries: {"": "sum(kafka_server_replicamanager_underreplicatedpartitions{JOB})"}
    - title: Bytes in
      unit: Bps
      queries:
        "{{instance}}": rate(kafka_server_brokertopicmetrics_bytesin_total{JOB,topic=""}[$__rate_interval])
    - title: Bytes out
      unit: Bps
      queries:
        "{{instance}}": rate(kafka_server_brokertopicmetrics_bytesout_total{JOB,topic=""}[$__rate_interval])
    - title: Messages in
      unit: cps
      queries:
        "{{instance}}": rate(kafka_server_brokertopicmetrics_messagesin_total{JOB,topic=""}[$__rate_interval])
    - title: Requests
      unit: reqps
      queries:
        "{{request}}": sum by (request) (rate(kafka_network_requestmetrics_requests_total{JOB}[$__rate_interval])) > 0
    - title: Time of a produce
      unit: s
      queries:
        p50: |-
          histogram_quantile(0.5, sum by (le) (
            rate(moldau_request_seconds_bucket{JOB,request="Produce"}[$__rate_interval])))
        p99: |-
          histogram_quantile(0.99, sum by (le) (
            rate(moldau_request_seconds_bucket{JOB,request="Produce"}[$__rate_interval])))
        p99.9: |-
          histogram_quantile(0.999, sum by (le) (
            rate(moldau_request_seconds_bucket{JOB,request="Produce"}[$__rate_interval])))
    - title: Stages of a produce, p99
      about: Shows where slow produces spend their time.
      unit: s
      queries:
        "{{stage}}": |-
          histogram_quantile(0.99, sum by (le, stage) (
            rate(moldau_produce_stage_seconds_bucket{JOB}[$__rate_interval])))
    - title: Time of a sync, p99
      about: acks=all is answered after it.
      unit: s
      queries:
        "{{instance}}": |-
          histogram_quantile(0.99, sum by (instance, le) (
            rate(moldau_fsync_seconds_bucket{JOB}[$__rate_interval])))
    - title: Free disk space
      unit: percentunit
      queries:
        "{{instance}} {{dir}}": moldau_log_dir_free_bytes{JOB} / moldau_log_dir_total_bytes{JOB}
    - title: Idle share of event loops
      unit: percentunit
      queries:
        "{{instance}}": kafka_network_socketserver_networkprocessoravgidle_percent{JOB}
    - title: Event loops, how late they come to their work
      unit: s
      queries:
        "{{instance}}": max by (instance) (moldau_event_loop_lag_seconds{JOB})
    - title: Processors
      about: How many are busy with the broker.
      queries:
        "{{instance}}": rate(process_cpu_seconds_total{JOB}[$__rate_interval])
    - title: Memory
      unit: bytes
      queries:
        "{{instance}}": process_resident_memory_bytes{JOB}
    - title: Memory budgets, used share
      unit: percentunit
      queries:
        "{{instance}} {{budget}}": moldau_memory_used_bytes{JOB} / (moldau_memory_budget_bytes{JOB} > 0)
    - title: Open files, share of the limit
      unit: percentunit
      queries:
        "{{instance}}": process_open_fds{JOB} / process_max_fds{JOB}
    - title: Partitions, and leaders
      queries:
        "{{instance}} partitions": kafka_server_replicamanager_partitioncount{JOB}
        "{{instance}} leaders": kafka_server_replicamanager_leadercount{JOB}
    - title: Schema registry, requests
      about: Rejected requests (HTTP 4xx) include the look-ups of schemas that are not registered yet.
      unit: reqps
      queries:
        "{{result}}": sum by (result) (rate(moldau_schema_registry_requests_total{JOB}[$__rate_interval]))
    - title: Schema registry, contents
      queries:
        subjects: max(moldau_schema_registry_subjects{JOB})
        schemas: max(moldau_schema_registry_schemas{JOB})

moldau-failover:
  title: Moldau / Failover
  panels:
    - title: States of the brokers
      queries:
        "{{instance}} {{state}}": moldau_broker_state{JOB} == 1
    - title: Active controller
      queries:
        "{{instance}}": kafka_controller_kafkacontroller_activecontrollercount{JOB} == 1
    - title: Failovers
      about: Brokers whose leaderships others took over, by what made the controller do it.
      queries:
        "{{reason}}": sum by (reason) (increase(moldau_failover_seconds_count{JOB}[$__range]))
    - title: Time of a failover
      about: From when the broker was last heard of until others led, on average.
      unit: s
      queries:
        "{{reason}}": |-
          sum by (reason) (increase(moldau_failover_seconds_sum{JOB}[$__range]))
          / (sum by (reason) (increase(moldau_failover_seconds_count{JOB}[$__range])) > 0)
    - title: Partitions without a leader
      queries:
        partitions: max(kafka_controller_kafkacontroller_offlinepartitionscount{JOB})
    - title: Time without a leader, of all partitions of a topic
      unit: s
      queries:
        "{{topic}}": sum by (topic) (increase(moldau_partition_unavailable_seconds_total{JOB}[$__range]))
    - title: In-sync replicas, changes
      queries:
        "{{change}} {{reason}}": sum by (change, reason) (increase(moldau_isr_changes_total{JOB}[$__rate_interval]))
    - title: Followers, how many records they lack
      about: The most of any partition.
      queries:
        "{{instance}} to {{follower}}": moldau_follower_lag_records{JOB}
    - title: Under-replicated partitions, and those at or under min ISR
      queries:
        under-replicated: sum(kafka_server_replicamanager_underreplicatedpartitions{JOB})
        at min ISR: sum(kafka_server_replicamanager_atminisrpartitioncount{JOB})
        under min ISR: sum(kafka_server_replicamanager_underminisrpartitioncount{JOB})
    - title: Epoch of the controllers
      about: Each step is an election among them.
      queries:
        "{{instance}}": kafka_server_raftmetrics_current_epoch{JOB}
    - title: Unclean elections
      about: A replica that may lack acknowledged records became leader.
      queries:
        elections: sum(increase(kafka_controller_controllerstats_uncleanleaderelections_total{JOB}[$__range]))
    - title: Partitions that are being moved
      queries:
        partitions: max(moldau_reassignments_in_progress{JOB})
    - title: Moves of the balancer
      about: Stalled replicas should leave their brokers, but can't. moldau balance status has the causes.
      queries:
        in progress: sum(moldau_balancer_moves_in_progress{JOB})
        planned: max(moldau_balancer_planned_moves{JOB})
        stalled: max(moldau_balancer_stalled_replicas{JOB})
    - title: Bytes that the balancer has left to copy
      unit: bytes
      queries:
        remaining: max(moldau_balancer_remaining_bytes{JOB})

moldau-topics:
  title: Moldau / Topics
  variables:
    topic: {label: topic, metric: kafka_topic_partition_current_offset}
  panels:
    - title: Bytes in
      unit: Bps
      queries:
        "{{topic}}": |-
          sum by (topic) (rate(
            kafka_server_brokertopicmetrics_bytesin_total{JOB,topic!="",topic=~"$topic"}[$__rate_interval]))
    - title: Bytes out
      unit: Bps
      queries:
        "{{topic}}": |-
          sum by (topic) (rate(
            kafka_server_brokertopicmetrics_bytesout_total{JOB,topic!="",topic=~"$topic"}[$__rate_interval]))
    - title: Messages in
      unit: cps
      queries:
        "{{topic}}": |-
          sum by (topic) (rate(
            kafka_server_brokertopicmetrics_messagesin_total{JOB,topic!="",topic=~"$topic"}[$__rate_interval]))
    - title: Refused produces
      unit: reqps
      queries:
        "{{topic}}": |-
          sum by (topic) (rate(
            kafka_server_brokertopicmetrics_failedproducerequests_total{JOB,topic!="",topic=~"$topic"}[$__rate_interval]))
    - title: Size of all replicas
      unit: bytes
      queries:
        "{{topic}}": sum by (topic) (kafka_log_log_size{JOB,topic=~"$topic"})
    - title: Records kept
      queries:
        "{{topic}}": |-
          sum by (topic) (kafka_topic_partition_current_offset{JOB,topic=~"$topic"})
          - sum by (topic) (kafka_topic_partition_oldest_offset{JOB,topic=~"$topic"})
    - title: Partitions at min ISR
      about: One replica less, and acks=all is refused.
      queries:
        "{{topic}}": sum by (topic) (kafka_cluster_partition_atminisr{JOB,topic=~"$topic"})
    - title: Partitions under min ISR
      queries:
        "{{topic}}": sum by (topic) (kafka_cluster_partition_underminisr{JOB,topic=~"$topic"})

moldau-groups:
  title: Moldau / Consumer groups
  variables:
    group: {label: consumergroup, metric: kafka_consumergroup_members}
  panels:
    - title: Lag
      about: Records that the group has not committed yet.
      queries:
        "{{consumergroup}} {{topic}}": sum by (consumergroup, topic) (LAG)
    - title: Time to catch up
      about: What lies before the group, by its pace of late.
      unit: s
      queries:
        "{{consumergroup}} {{topic}}": |-
          sum by (consumergroup, topic) (LAG)
          / (sum by (consumergroup, topic) (
            rate(kafka_consumergroup_current_offset{JOB,consumergroup=~"$group"}[$__rate_interval])) > 0)
    - title: Records consumed
      unit: cps
      queries:
        "{{consumergroup}} {{topic}}": |-
          sum by (consumergroup, topic) (
            rate(kafka_consumergroup_current_offset{JOB,consumergroup=~"$group"}[$__rate_interval]))
    - title: Members
      queries:
        "{{consumergroup}}": sum by (consumergroup) (kafka_consumergroup_members{JOB,consumergroup=~"$group"})
    - title: Groups by protocol and state
      queries:
        "{{protocol}} {{state}}": sum by (protocol, state) (kafka_server_groupcoordinatormetrics_groupcount{JOB}) > 0
    - title: Rebalances
      about: Of all groups.
      unit: ops
      queries:
        classic: |-
          sum(rate(kafka_server_groupcoordinatormetrics_group_completed_rebalance_total{JOB}[$__rate_interval]))
        consumer: |-
          sum(rate(kafka_server_groupcoordinatormetrics_consumer_group_rebalance_total{JOB}[$__rate_interval]))
        share: |-
          sum(rate(kafka_server_groupcoordinatormetrics_share_group_rebalance_total{JOB}[$__rate_interval]))
    - title: Partitions with the most lag
      queries:
        "{{consumergroup}} {{topic}}/{{partition}}": topk(10, LAG)
    - title: Lag of share groups
      about: Records that are neither acknowledged nor given up on.
      queries:
        "{{sharegroup}} {{topic}}": sum by (sharegroup, topic) (moldau_share_lag{JOB,sharegroup=~"$group"})
    - title: Deliveries in share groups
      unit: cps
      queries:
        accepted: sum(rate(moldau_share_accepted_records_total{JOB,sharegroup=~"$group"}[$__rate_interval]))
        redelivered: sum(rate(moldau_share_redelivered_records_total{JOB,sharegroup=~"$group"}[$__rate_interval]))
        expired locks: sum(rate(moldau_share_expired_locks_total{JOB,sharegroup=~"$group"}[$__rate_interval]))
        dead letters: sum(rate(moldau_share_dead_letters_total{JOB,sharegroup=~"$group"}[$__rate_interval]))
