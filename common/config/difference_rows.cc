// The table of intended differences from Kafka. After a change, update docs/compatibility.md from
// `moldau config differences`.
#include "common/config/differences.h"

namespace config {

namespace {

using Clients = DifferenceRow::Clients;

constexpr std::string_view kComparedWithKafka =
    "tests/differential/test_differential.py::test_a_case_shows_the_row";

constexpr DifferenceRow kDifferenceRows[] = {
    // ------------------------------------------------------------------------------- failover
    {.name = "refresh-on-lost-leader",
     .id = Difference::refresh_on_lost_leader,
     .clients = Clients::librdkafka,
     .what = "When a leader is fenced, the other brokers close the connections that named it or "
             "use its topics, and fail their last produces with NOT_LEADER_OR_FOLLOWER. "
             "Connections with group requests or acks=0 are never closed",
     .why = "The client [leaves a frozen leader](decisions/"
            "0012-connections-end-to-refresh-metadata.md) in seconds instead of a minute",
     .test =
         "tests/cluster/replication/test_lost_leaders.py::test_librdkafka_leaves_a_frozen_leader"},
    {.name = "close-when-frozen",
     .id = Difference::close_when_frozen,
     .what = "When a node's process has been stopped for over two fifths of "
             "`broker.session.timeout.ms`, "
             "its connections close and its ports refuse new ones until it resumes. So do "
             "its Kafka listeners while a hung disk blocks an event loop",
     .why = "Clients [leave it like a dead one](decisions/"
            "0051-a-watchdog-makes-a-frozen-process-look-dead.md), without their own timeouts",
     .test = "tests/cluster/replication/"
             "test_frozen_process.py::test_a_frozen_leader_looks_dead_until_it_resumes"},
    {.name = "close-stalled-transaction",
     .id = Difference::close_stalled_transaction,
     .clients = Clients::librdkafka,
     .what = "For 15 minutes after a broker left, a connection is closed if it is silent for half "
             "a second after AddOffsetsToTxn",
     .why = "The client looks for a group's new coordinator only when a connection closes",
     .test = "tests/node/stall_test.cc::"
             "AConnectionEndsWhoseTransactionStandsStillOnceABrokerIsLost"},
    {.name = "order-at-new-leader",
     .id = Difference::order_at_new_leader,
     .clients = Clients::librdkafka_and_moldau,
     .what = "A new leader returns "
             "[NOT_ENOUGH_REPLICAS](replication.md#producers-that-come-to-a-new-leader) for a "
             "batch that may have overtaken an earlier one",
     .why = "librdkafka would report a lost batch as delivered, or write batches twice",
     .test = "tests/cluster/transactions/test_idempotence.py::"
             "test_a_new_leader_takes_no_later_batch_before_the_first"},
    {.name = "reject-behind-rejected",
     .id = Difference::reject_behind_rejected,
     .what = "Batches sent after one that was rejected with a retriable error get that error, not "
             "OUT_OF_ORDER_SEQUENCE_NUMBER",
     .why = "The retry of the first batch could be mistaken for a duplicate and be lost",
     .test = "tests/cluster/transactions/test_idempotence.py::"
             "test_what_was_sent_behind_a_refused_batch_is_refused_like_it"},
    {.name = "close-before-shutdown",
     .id = Difference::close_before_shutdown,
     .what = "A stopping broker closes its connections once their requests have completed, then "
             "serves new ones for up to a second",
     .why = "No response is cut off, and clients learn the new leaders before they are refused",
     .test = "tests/cluster/replication/test_clean_stop.py::"
             "test_who_connects_again_while_a_broker_stops_is_told_who_leads"},
    {.name = "forward-after-move",
     .id = Difference::forward_after_move,
     .clients = Clients::others,
     .what = "When all partitions that a producer without idempotence writes on a connection have "
             "moved, the previous leader closes that connection if it is idle. No batch is "
             "forwarded",
     .why = "A producer without retries [finds the new leader](decisions/"
            "0052-produces-are-not-forwarded-after-a-move.md) before its next send fails",
     .test = "tests/cluster/replication/test_planned_moves.py::"
             "test_an_idle_connection_closes_once_all_its_partitions_have_moved"},
    {.name = "in-sync-reads",
     .what = "A follower that is not in the ISR, or has lost its session, sends consumers with "
             "`client.rack` back to the leader. A leader without a session keeps them",
     .why = "The consumer would lag with that follower until its metadata expires",
     .test = "broker/handlers/fetch_test.cc::AFollowerServesItsRackOnlyWhileItIsInSync",
     .option = "`replica.selector.class`"},
    {.name = "isolated-leader",
     .id = Difference::isolated_leader,
     .what = "A leader that reaches neither a controller nor all its in-sync followers returns "
             "NOT_LEADER_OR_FOLLOWER, names no leader, and closes the client's connection. When it "
             "loses only the controller, ListOffsets waits until its followers have confirmed it",
     .why = "It [may have been replaced](replication.md#a-leader-that-was-deposed-without-knowing-"
            "it): acks=1 records would be lost, and consumers would reset their positions",
     .test = "tests/cluster/replication/"
             "test_deposed_leaders.py::test_what_others_have_is_not_past_the_end"},
    {.name = "wait-for-election",
     .id = Difference::wait_for_election,
     .what =
         "Metadata and FindCoordinator wait up to half a second rather than name a broker "
         "whose process is gone. So does a produce for a partition that this broker is about to "
         "lead",
     .why = "Clients double their backoff with each stale response",
     .test = "broker/replicas/awaited_elections_test.cc::ResponsesWaitUntilTheLostBrokerIsFenced"},
    {.name = "wait-for-coordinator",
     .id = Difference::wait_for_coordinator,
     .what = "A transaction coordinator holds requests for up to half a second while it loads "
             "(COORDINATOR_LOAD_IN_PROGRESS), and up to a second while the previous transaction "
             "ends (CONCURRENT_TRANSACTIONS)",
     .why = "Clients back off for longer, and kafkajs does not retry a commit",
     .test =
         "services/transactions/coordinator_test.cc::ARequestForABusyIdCompletesOnceTheIdIsFree"},
    // ------------------------------------------------------------------------------- requests
    {.name = "wait-for-new-topic",
     .id = Difference::wait_for_new_topic,
     .what = "While a controller is reachable, a request for an unknown topic waits up to half a "
             "second for newer metadata, and one that auto-creates a topic up to five, before it "
             "gets UNKNOWN_TOPIC_OR_PARTITION",
     .why = "A topic can be used at every broker as soon as it is created",
     .test = "tests/cluster/controller/test_new_topics.py::test_a_new_topic_is_known_everywhere"},
    {.name = "concurrent-requests",
     .id = Difference::concurrent_requests,
     .what = "A connection's requests run [concurrently](decisions/0007-requests-side-by-side.md) "
             "where that preserves the order of their effects; responses stay in order",
     .why = "Pipelined produces share one sync and one round of replication",
     .test = "tests/node/pipeline_test.cc::AWaitingFetchHoldsUpTheAnswersAfterItButNotTheWork"},
    {.name = "one-address",
     .what = "With `single.endpoint`, every broker "
             "[forwards](configuration.md#one-address-for-all-brokers) the requests that another "
             "must handle. A quota then delays only the requests for the broker that charges it",
     .why = "One load balancer is enough",
     .test = "tests/cluster/protocol/test_single_endpoint.py::test_kafka_python_writes_and_reads",
     .option = "off by default"},
    {.name = "commit-outcomes",
     .what =
         "With EndTxn 5, committing an empty transaction succeeds, and a commit that loses a race "
         "with a timeout gets PRODUCER_FENCED. Kafka 4.4 returns INVALID_TXN_STATE for both",
     .why = "They follow Kafka's later fixes, such as KAFKA-20785",
     .test = "services/transactions/decisions_test.cc::AnEndWithAnEpochBump"},
    {.name = "reused-sequence",
     .what = "A transactional batch with the sequence numbers of a batch whose transaction has "
             "ended gets UNKNOWN_PRODUCER_ID. Kafka acknowledges it as a duplicate",
     .why = "librdkafka can reuse sequence numbers after an abort, and would commit a transaction "
            "whose records were never written",
     .test = "tests/cluster/transactions/test_reused_sequences.py::"
             "test_a_transaction_after_an_abort_keeps_its_records"},
    {.name = "invalid-new-topic",
     .what =
         "Metadata returns INVALID_TOPIC_EXCEPTION instead of UNKNOWN_TOPIC_OR_PARTITION for a "
         "topic that can't be auto-created because its name is reserved or collides with another",
     .why = "The client fails at once instead of retrying until its timeout",
     .test = "controller/decisions/topics_test.cc::CollideInDotsAndUnderscores"},
    {.name = "error-messages",
     .what = "Error messages are worded differently, and some responses have one where Kafka's "
             "have only the error code",
     .why = "They name the cause and the remedy, in Moldau's options and commands",
     .test =
         "services/groups/consumer/migration_test.cc::ARefusedUpgradeLeavesTheClassicGroupAlone"},
    {.name = "repeated-topic",
     .what = "A topic or resource that a request names several times appears once in the response",
     .why = "A small request could ask for a huge response",
     .test = "tests/node/topics_test.cc::ATopicThatIsAskedForManyTimesIsToldOnce"},
    {.name = "repeated-entries",
     .what = "If a request names a partition twice, Produce appends both batches where Kafka keeps "
             "the last, and ListOffsets responds where Kafka rejects it. A repeated reassignment "
             "or quota gets INVALID_REQUEST",
     .why = "No batch is dropped silently, and clients don't send such requests",
     .test = kComparedWithKafka},
    {.name = "no-server-errors",
     .what = "A request with a value that makes Kafka return UNKNOWN_SERVER_ERROR, close the "
             "connection or never respond is served, or gets an error that names the mistake",
     .why = "The client can show what is wrong",
     .test = kComparedWithKafka},
    {.name = "invalid-values",
     .what = "[Some values](../tests/differential/listed.toml) that clients don't send, such as an "
             "epoch of -2, an empty salt or an unknown type in an ACL filter, are rejected by only "
             "one of the brokers, or with another error. So is a request with two mistakes",
     .why = "Kafka's result follows from the order of its checks, not from the protocol",
     .test = kComparedWithKafka},
    {.name = "malformed-batches",
     .what = "A batch is rejected if its records' offsets don't count up from 0, bytes follow it, "
             "it has a flag that only brokers set, or its producer lacks an id or an epoch. Kafka "
             "stores or repairs some of these, and gives other malformed batches other errors",
     .why = "Consumers and compaction rely on these fields",
     .test = kComparedWithKafka},
    {.name = "own-apis",
     .what = "ApiVersions lists [Moldau's own APIs](#apis), but no missing feature and no Produce "
             "before version 3. Where Kafka omits a feature's range because it begins at 0, Moldau "
             "begins it at 1",
     .why = "Clients ignore the APIs that they don't know",
     .test = kComparedWithKafka},
    {.name = "transaction-start",
     .what = "A rejected batch, or AddPartitionsToTxn without partitions, begins no transaction",
     .why = "There is nothing to commit or abort",
     .test = kComparedWithKafka},
    {.name = "unstable-offsets",
     .what = "A fetch of all stable offsets of a group returns UNSTABLE_OFFSET_COMMIT also for a "
             "partition whose first offset is in an open transaction. Kafka omits that partition",
     .why = "The client waits for that offset, as it does if it names the partition",
     .test = kComparedWithKafka},
    {.name = "duplicate-append-time",
     .what = "The response to a duplicate batch has an append time only if the topic has "
             "LogAppendTime. Kafka returns the batch's largest timestamp",
     .why = "A retry gets the same response as the first attempt",
     .test = kComparedWithKafka},
    {.name = "unused-groups",
     .what = "A rejected join or commit leaves no new group, and a group that never had a member "
             "goes with its last committed offset. Kafka keeps listing both",
     .why = "Nothing is stored for such a group",
     .test = kComparedWithKafka},
    {.name = "group-details",
     .what = "Consumer, share and streams groups count their epochs differently, repeat endpoints "
             "and assignments more often, and let a static member join again with its own member "
             "id. Descriptions may differ in a rejoined member's rack and instance id, an unread "
             "share partition's leader epoch, and the partition counts of an idle topology",
     .why = "Clients only return the epochs that they get, and a join whose response was lost can "
            "be repeated",
     .test = kComparedWithKafka},
    {.name = "recompressed-streams",
     .what = "A batch that Java can't decompress, such as LZ4 with linked blocks or zstd with a "
             "window above 128 MiB, is compressed again. Kafka rejects it",
     .why = "Producers that earlier releases accepted keep working, and Java consumers too",
     .test = "common/kafka/records/validate_test.cc::AStreamThatJavaCannotReadIsCompressedAgain"},
    {.name = "negative-fetch-size",
     .what = "A negative `max_bytes` in a Fetch gets INVALID_REQUEST",
     .why = "It is a client's bug",
     .test = "tests/cluster/protocol/test_bad_requests.py::test_negative_limits_of_a_fetch"},
    // ----------------------------------------------------------------------------- durability
    {.name = "synced-acks",
     .what =
         "[acks=all means on disk](durability.md#acksall-means-on-disk), and records become "
         "readable once they are on disk. ListOffsets waits for a running sync of a sole replica",
     .why = "Acknowledged records survive the power loss of all nodes",
     .test = "tests/node/produce_test.cc::WhatIsAcknowledgedCountsAtOnce",
     .option = "`write.caching=true`"},
    {.name = "replication-defaults",
     .what = "Once a cluster has had three brokers, `default.replication.factor` "
             "[defaults](durability.md#how-many-replicas-must-be-in-sync) to 3 and "
             "`min.insync.replicas` to 2. Kafka's defaults are 1",
     .why = "Acknowledged records survive the loss of a disk",
     .test = "controller/decisions/shared_defaults_test.cc::"
             "UnregisteringKeepsTheReplicationDefaults",
     .option = "setting both to 1"},
    {.name = "disk-reserve",
     .what = "Produce gets KAFKA_STORAGE_ERROR before a disk is full",
     .why = "Groups, deletion and retention keep working",
     .test = "tests/node/disk_test.cc::ProduceIsRefusedBeforeTheDiskIsFullAndTheRestGoesOn",
     .option = "`storage.reserve.bytes=0`"},
    {.name = "tombstones-wait",
     .what = "Tombstones and transaction markers outlive `delete.retention.ms` until "
             "[every replica](decisions/0019-deletes-wait-for-every-replica.md) has compacted "
             "them, so erasure is late while a broker is away",
     .why = "A returning replica would bring deleted keys back",
     .test = "tests/cluster/storage/test_compaction.py::"
             "test_the_last_value_of_each_key_stays_and_deletes_stay_deleted"},
    {.name = "compacted-transactions",
     .what = "Compaction turns committed batches into plain ones, and removes their commit marker "
             "although records of the transaction remain",
     .why = "Replicas compact at different times, and none may be left with a transaction that "
            "never ends",
     .test =
         "storage/cleaner/pass_transactions_test.cc::RecordsOfSeveralSegmentsOutliveTheirMarker"},
    {.name = "delete-records-waits",
     .what = "DeleteRecords waits for all replicas that may lead next, and gets REQUEST_TIMED_OUT "
             "below `min.insync.replicas`",
     .why = "A new leader would serve the deleted records",
     .test = "replication/partition_peers_test.cc::ADeletionIsAnsweredOnceWhoMayLeadNextHasMadeIt"},
    {.name = "elections-by-logs",
     .what = "Once the ELR is empty, the controller [compares the replicas' "
             "logs](replication.md#elections). The last known ELR lists the replicas that have"
             " crashed out of the ELR, where Kafka has the last leader",
     .why = "The last leader may have lost acknowledged records that another replica has",
     .test = "controller/decisions/log_election_test.cc::TwoWitnessesElectTheLongerLogImmediately"},
    {.name = "cordoned-replicas",
     .what = "A reassignment may keep a replica that is already on a cordoned broker",
     .why = "A partition's other replicas can still be moved",
     .test =
         "controller/balancer/guards_test.cc::ACordonedBrokerKeepsItsReplicaThroughAReassignment"},
    {.name = "offsets-by-topic-id",
     .what = "A group's offsets for a deleted topic never apply to a new topic of that name, even "
             "after a crash during the deletion",
     .why = "The group would skip records",
     .test = "services/groups/coordinator_test.cc::ADeletionSparesPositionsOfTheTopicsSuccessor"},
    // ------------------------------------------------------------------------- administration
    {.name = "new-group-records",
     .what = "`__consumer_offsets` gets no record of a new classic group until its first rebalance "
             "ends. Kafka writes one of the empty group",
     .why = "There is nothing to recover before that",
     .test =
         "services/groups/classic/group_test.cc::ANewGroupWritesNothingBeforeItsFirstAssignment"},
    {.name = "deleted-topics-are-kept",
     .what = "A deleted topic's files stay on disk for `deleted.topic.retention.ms`, and a group "
             "that has offsets only in it stays listed. Tools that read `__consumer_offsets` see "
             "those offsets under the topic `deleted:ID`",
     .why = "It can be undeleted",
     .test = "tests/cluster/storage/test_undelete.py::test_a_topic_comes_back_whole"},
    {.name = "internal-topics",
     .what = "Creating, growing or deleting an internal topic gets INVALID_TOPIC_EXCEPTION",
     .why = "Its partition count decides where each group and transaction is stored",
     .test = "tests/node/topics_test.cc::ClientsCantMakeGrowOrDeleteWhatIsInternal"},
    {.name = "internal-topic-configs",
     .what = "AlterConfigs keeps the configs that an internal topic was created with, unless it "
             "names them",
     .why = "Without its cleanup policy, committed offsets and transactions would expire",
     .test = "controller/decisions/configs_test.cc::TheOlderRequestKeepsAnInternalTopicCompacted"},
    {.name = "dynamic-options",
     .what = "Listeners and their keys can't be changed by AlterConfigs (INVALID_REQUEST), and "
             "unknown names get INVALID_CONFIG. [Options](options.md) of absent features have no "
             "effect, or are rejected if they would switch the feature on",
     .why = "There are no plug-ins, and renewed key files are reloaded automatically",
     .test = "controller/decisions/configs_test.cc::RefusesEachForItsReason"},
    {.name = "broker-loggers",
     .what = "Broker loggers are not listed, and describing or changing one gets INVALID_REQUEST",
     .why = "There are no Log4j loggers; `moldau serve --log-level` sets one level for the node",
     .test = "controller/decisions/configs_test.cc::RefusesEachForItsReason"},
    {.name = "described-configs",
     .what = "DescribeConfigs and CreateTopics show normalized values, and the value in effect "
             "where Kafka has null, as for `log.retention.ms`. Some synonyms, types and limits are "
             "[Moldau's own](options.md): it accepts a `segment.bytes` below 1 MiB, and "
             "`min.insync.replicas` for one broker. It also lists its own and internal configs. "
             "A topic that is only validated gets no id",
     .why = "Values that a release has accepted stay valid",
     .test = "common/metadata/config_test.cc::ADefaultIsDescribedOnlyUnderTheBrokerOptionsOwnName"},
    {.name = "metadata-version",
     .what = "`metadata.version` counts Moldau's own levels, which `kafka-features.sh` shows as "
             "`UNKNOWN 1` and so on. `kraft.version` and `eligible.leader.replicas.version` are "
             "not listed: what they enable is always on",
     .why = "The metadata log has its own format",
     .test = "tests/cluster/controller/test_features.py::test_levels_are_shown_raised_and_lowered"},
    {.name = "observer-endpoints",
     .what = "DescribeQuorum lists the endpoints of observers too",
     .why = "Every node has a controller listener, and the command line shows it",
     .test = "cli/cluster/quorum_test.cc::IsReadFromItsOnePartition"},
    {.name = "state-limits",
     .what = "Groups, transactional ids and delegation tokens are limited in number and size",
     .why = "Clients can't exhaust a broker's memory",
     .test = "services/transactions/transactions_test.cc::IdsRecordsAndWaitingRequestsAreBounded"},
    {.name = "decompressed-size",
     .what = "A batch gets MESSAGE_TOO_LARGE if it decompresses to more than 64 MiB and more than "
             "`max.message.bytes`, or to more than 256 MiB",
     .why = "A few kilobytes can't exhaust a broker's memory",
     .test = "tests/cluster/protocol/test_costly_requests.py::"
             "test_the_decompressed_size_follows_max_message_bytes"},
    {.name = "topology-size",
     .what = "A streams group rejects a topology with more than 1,000 subtopologies, or with an id "
             "of more than 15 bytes. With more than 100,000 tasks it assigns none",
     .why = "Tasks are assigned on a shard, where other clients wait meanwhile",
     .test = "services/groups/streams/layout_test.cc::SomeTopologiesAreInvalidInAnyCluster"},
    {.name = "lost-tasks",
     .what = "A member of a streams group that reports other tasks than it was last sent gets its "
             "assignment again, also if its epoch has not changed",
     .why =
         "After a lost response, Kafka Streams would not run those tasks until the next rebalance",
     .test = "services/groups/streams/group_test.cc::TasksWhoseResponseWasLostAreSentAgain"},
    {.name = "rule-patterns",
     .what = "The rules that turn a certificate or a Kerberos principal into a user's name have "
             "RE2's syntax. A node does not start with lookaround, backreferences, possessive "
             "quantifiers, or a Kerberos rule that refers to a group by name or combines classes. "
             "In a rule for certificates, && and [ inside a class are plain characters",
     .why = "A client's name can't make a match take exponential time",
     .test = "common/security/identity/kerberos_rules_test.cc::"
             "RejectsClassesThatJavaReadsDifferently"},
    {.name = "pattern-size",
     .what = "A pattern of a subscription is rejected if it is longer than 24 KiB, or as costly to "
             "compile",
     .why = "It is compiled on a shard, where other clients wait meanwhile",
     .test = "common/base/regex_test.cc::CostlyPatternsAreRefusedBeforeParsing"},
    {.name = "request-limits",
     .id = Difference::request_limits,
     .what = "A request with [far more entries](security.md#costly-requests) than the cluster has "
             "partitions gets INVALID_REQUEST, or closes its connection if the response has no "
             "such field. Only 16 repetitions of a group or partition get a row in the response",
     .why = "One request can't stall other clients or exhaust the broker's memory",
     .test = "tests/cluster/protocol/test_costly_requests.py::test_too_many_entries"},
    // ------------------------------------------------------------------------------- security
    {.name = "connection-limits",
     .what = "Above `max.connections` a connection is refused instead of queued. Overrides take "
             "addresses, not host names",
     .why = "The client moves to another broker at once",
     .test = "tests/cluster/protocol/test_connection_limits.py::test_a_flood_of_connections"},
    {.name = "fetch-quota",
     .what = "A consumer over its quota gets its records first, then the pause. "
             "`request_percentage` counts until a request waits for a disk or another broker",
     .why = "A batch larger than the quota is still delivered",
     .test = "broker/handlers/quotas_test.cc::AConsumerQuotaLetsALargerBatchThrough"},
    {.name = "sasl-defaults",
     .what = "`sasl.enabled.mechanisms` defaults to SCRAM, and OAUTHBEARER never accepts unsigned "
             "tokens. Nodes authenticate to each other by certificate only",
     .why = "Kerberos needs a keytab, and an unsigned token proves nothing",
     .test = "common/security/identity/jwt_test.cc::RejectsUnsignedTokens"},
    {.name = "token-clock-skew",
     .what = "A token that has expired by less than `sasl.oauthbearer.clock.skew.seconds` gives a "
             "session for the rest of that time, instead of one that ends immediately",
     .why = "Clients keep working while the broker's clock is ahead of the issuer's",
     .test = "common/security/identity/jwt_test.cc::ASessionLastsThroughTheClockSkew"},
    {.name = "issuer-down-at-start",
     .what = "A broker starts although it can't fetch the keys for OAUTHBEARER, and keeps trying",
     .why = "After a power cut the issuer may come up last",
     .test = "tests/cluster/security/test_oauth.py::test_an_issuer_that_is_down_at_the_start"},
    {.name = "revoked-credentials",
     .what = "Deleting a user or a delegation token closes its connections",
     .why = "Access ends at once",
     .test = "tests/node/delegation_token_test.cc::SurvivesARestartButNotExpiry"},
    {.name = "acl-checks",
     .what = "The controller authorizes a request with the `super.users` of the client's broker, "
             "which has also checked it. ACLs compare addresses by value, and `Group:` principals "
             "apply to the groups of an OAUTHBEARER token",
     .why = "ACLs stay enforced with controllers of older releases, and need no plug-in",
     .test = "controller/service/service_test.cc::TheBrokersSettingsApply"},
    {.name = "key-file-types",
     .what = "Key files are recognized by their content, whatever `ssl.keystore.type` says",
     .why = "PEM, PKCS #12 and JKS work without further options",
     .test = "common/security/identity/keys_test.cc::StoresOfKeytoolAreRead"},
    {.name = "classic-description",
     .id = Difference::classic_description,
     .what = "DescribeGroups describes a consumer group as a classic one, unless a Kafka client is "
             "a member by the consumer protocol. Kafka reports that there is no such group",
     .why =
         "Monitors [keep seeing](decisions/0053-consumer-groups-of-grpc-clients-look-classic.md) "
         "the groups of Moldau's own clients",
     .test = "tests/cluster/grpc/test_new_groups.py::test_monitors_of_each_release_see_the_group"},
    {.name = "heartbeat-intervals",
     .id = Difference::heartbeat_intervals,
     .what = "A group member that waits for partitions is given a "
             "[short heartbeat interval](decisions/0038-consumer-groups-apply-then-write.md)",
     .why = "A new member starts reading sooner",
     .test = "services/groups/consumer/"
             "membership_test.cc::AWaitingMemberHeartbeatsSoonAndThenLessOften"},
    {.name = "first-assignment",
     .what = "A new pattern is matched during the heartbeat that brings it, and a share group "
             "without partitions does not wait for its assignment interval. So epochs may be "
             "higher than on Kafka",
     .why = "A new group starts reading sooner",
     .test = "services/groups/share/group_test.cc::AssignsPartitionsAsSoonAsTheyAreInitialized"},
    {.name = "dead-letters-wait",
     .what = "A record whose [dead letter](groups.md#retries-and-dead-letters) can't be written "
             "waits; Kafka archives it anyway",
     .why = "No rejected record is lost",
     .test =
         "services/share/partition/share_partition_test.cc::ArchivesARecordOnlyAfterItsDeadLetter"},
    {.name = "dead-letter-rights",
     .what =
         "Naming a group's dead-letter topic needs [WRITE on it](security.md#acls), and copying "
         "records there also READ on the group",
     .why = "A group's owner can't write to a topic that is denied to them",
     .test = "controller/service/service_test.cc::"
             "RoutingDeadLettersNeedsTheRightsToWriteAndToReadThem"},
    {.name = "share-state",
     .what = "A share partition's [start offset is stored](decisions/"
             "0039-share-partitions-live-with-their-leader.md) before its first delivery, and only "
             "a higher state epoch lowers it. Transaction markers are not delivered",
     .why = "A failover skips no record, and a repeated request resets nothing",
     .test = "services/share/partition/share_partition_test.cc::"
             "StoresTheResetOffsetBeforeItDeliversAnything"},
};

}  // namespace

std::span<const DifferenceRow> difference_rows() { return kDifferenceRows; }

}  // namespace config
