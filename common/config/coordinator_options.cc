#include "common/config/coordinator_options.h"

#include <cstdint>

namespace config {

std::vector<base::Option> coordinator_options() {
    using namespace base::option;
    return {
        int32("group.initial.rebalance.delay.ms", 3000,
              "How long the first rebalance of an empty group waits for more members.")
            .at_least(0),
        int32("group.min.session.timeout.ms", 6000,
              "Minimum session timeout that a member may request.")
            .at_least(0),
        int32("group.max.session.timeout.ms", 1'800'000,
              "Maximum session timeout that a member may request.")
            .at_least(1),
        int32("group.max.size", INT32_MAX, "Maximum number of members in a group.").at_least(1),
        int32("offset.metadata.max.bytes", 4096, "Largest metadata text of a committed offset.")
            .at_least(0),
        int32("offsets.retention.minutes", 10'080,
              "Committed offsets that no member needs are kept for this long: in a classic group "
              "after its last member left, and in other groups after their commit.")
            .at_least(1),
        int64("offsets.retention.check.interval.ms", 600'000,
              "Interval between checks for expired offsets.")
            .at_least(1),
        int32("offsets.commit.timeout.ms", 5000, "Timeout for an offset commit to be replicated.")
            .at_least(1),
        int32("offsets.topic.num.partitions", 50,
              "Partitions of __consumer_offsets. Without effect once the topic exists.")
            .at_least(1),
        int16("offsets.topic.replication.factor", 3,
              "Replicas of __consumer_offsets and __moldau_audit. Unless this is set, a smaller "
              "cluster has one replica on each broker, and gains more as brokers join.")
            .at_least(1),
        int32("offsets.topic.segment.bytes", 104'857'600, "Segment size of __consumer_offsets.")
            .at_least(1),
        int32("transactional.id.expiration.ms", 604'800'000,
              "An unused transactional id expires after this time.")
            .at_least(1),
        int32("transaction.max.timeout.ms", 900'000,
              "Maximum transaction timeout that a producer may request.")
            .at_least(1),
        int32("transaction.abort.timed.out.transaction.cleanup.interval.ms", 10'000,
              "Interval between checks for transactions that have timed out. Until the next check "
              "such a transaction can still commit.")
            .at_least(1),
        int32("transaction.remove.expired.transaction.cleanup.interval.ms", 3'600'000,
              "Interval between checks for expired transactional ids.")
            .at_least(1),
        boolean("transaction.partition.verification.enable", true,
                "Whether a leader verifies that an older client has added the partition to its "
                "transaction before it accepts the records. Without this, a transaction may hang "
                "in a partition and block its consumers.")
            .in(base::OptionScope::cluster),
        int32("transaction.state.log.num.partitions", 50,
              "Partitions of __transaction_state. Without effect once the topic exists.")
            .at_least(1),
        int16("transaction.state.log.replication.factor", 3,
              "Replicas of __transaction_state. Unless this is set, a smaller cluster has one "
              "replica on each broker, and gains more as brokers join.")
            .at_least(1),
        int32("transaction.state.log.min.isr", 2, "min.insync.replicas of __transaction_state.")
            .at_least(1),
        int32("transaction.state.log.segment.bytes", 104'857'600,
              "Segment size of __transaction_state.")
            .at_least(1),
    };
}

}  // namespace config
