#include "common/config/group_options.h"

#include <cstdint>

namespace config {

namespace {

using namespace base::option;
using base::Option;

/// A number that each group may set, within limits that are broker options too.
struct LimitedRow {
    std::string_view type, name;
    int32_t fallback, min, max;
    int32_t floor;  // of the value and its limits
    std::string_view doc;
};

constexpr std::string_view kSessionDoc =
    "A member that sends no heartbeat for this long is removed.";
constexpr std::string_view kHeartbeatDoc =
    "Interval between heartbeats. A member that waits for partitions sends them more often.";
constexpr std::string_view kAssignmentDoc = "Minimum time between two target assignments.";

constexpr LimitedRow kLimitedRows[] = {
    {"consumer", "session.timeout.ms", 45'000, 45'000, 60'000, 1, kSessionDoc},
    {"consumer", "heartbeat.interval.ms", 5000, 5000, 15'000, 1, kHeartbeatDoc},
    {"consumer", "assignment.interval.ms", 1000, 0, 15'000, 0, kAssignmentDoc},
    {"share", "session.timeout.ms", 45'000, 45'000, 60'000, 1, kSessionDoc},
    {"share", "heartbeat.interval.ms", 5000, 5000, 15'000, 1, kHeartbeatDoc},
    {"share", "assignment.interval.ms", 1000, 0, 15'000, 0, kAssignmentDoc},
    {"streams", "session.timeout.ms", 45'000, 45'000, 60'000, 1, kSessionDoc},
    {"streams", "heartbeat.interval.ms", 5000, 5000, 15'000, 1, kHeartbeatDoc},
    {"streams", "assignment.interval.ms", 1000, 0, 15'000, 0, kAssignmentDoc},
    {"share", "record.lock.duration.ms", 30'000, 15'000, 60'000, 1000,
     "A record that is neither acknowledged nor renewed for this long is released."},
    {"share", "delivery.count.limit", 5, 2, 10, 2,
     "Maximum number of deliveries of a record. After the last one it is archived."},
    {"share", "partition.max.record.locks", 2000, 100, 4000, 100,
     "Maximum number of records in flight in one partition of a share group."},
};

std::string option_name(const LimitedRow& row, std::string_view prefix, std::string_view infix) {
    return std::string(prefix).append(row.type).append(infix).append(row.name);
}

std::vector<Option> share_group_options() {
    return {
        string("share.auto.offset.reset", "latest",
               "Where a share group begins in a partition: earliest, latest, or by_duration: and "
               "an ISO 8601 duration such as PT1H."),
        string("share.isolation.level", "read_uncommitted",
               "With read_committed, records of aborted and open transactions are not delivered.")
            .one_of({"read_committed", "read_uncommitted"}),
        boolean("share.renew.acknowledge.enable", true, "Whether members may renew their locks."),
        int32("share.redelivery.backoff.ms", 0,
              "Pause before a released record is delivered again. It doubles with each delivery. "
              "0: no pause.")
            .at_least(0)
            .own(),
        int32("share.redelivery.backoff.max.ms", 60'000,
              "Maximum pause before a released record is delivered again.")
            .at_least(0)
            .own(),
        string("errors.deadletterqueue.topic.name", "",
               "The topic for records that are rejected or reach the delivery limit. Empty: none."),
        boolean("errors.deadletterqueue.copy.record.enable", false,
                "Whether a dead letter has the record's key and value, besides the headers that "
                "say where it came from."),
    };
}

/// The default of each is the broker option whose name has "group." in front.
std::vector<Option> streams_group_options() {
    return {
        int32("streams.num.standby.replicas", 0,
              "Number of standby tasks for each task that has state.")
            .at_least(0),
        int32("streams.initial.rebalance.delay.ms", 3000,
              "After the first member has joined an empty group, tasks are assigned only after "
              "this time, so that more can join.")
            .at_least(0),
        int32("streams.task.offset.interval.ms", 60'000,
              "Interval at which members report how far the state of their tasks has got.")
            .at_least(15'000),
    };
}

std::vector<Option> idle_streams_group_options() {
    const char* const doc = "Configures a streams group.";
    const char* const no_warmups = "no warm-up tasks are assigned, as in Kafka 4.4";
    return {
        int32("streams.num.warmup.replicas", 2, doc)
            .between(int64_t{0}, int64_t{20})
            .without_effect(no_warmups),
        int64("streams.acceptable.recovery.lag", 10'000, doc)
            .at_least(0)
            .without_effect(no_warmups),
        list("streams.rack.aware.assignment.tags", "", doc)
            .without_effect("standby tasks are not placed by tags"),
        string("streams.assignor.name", std::nullopt, doc)
            .without_effect("sticky is the only assignor"),
    };
}

base::OptionTable group_table() {
    std::vector<Option> all = share_group_options();
    for (const auto& row : kLimitedRows)
        all.push_back(int32(option_name(row, "", "."), row.fallback, row.doc)
                          .at_least(row.floor)
                          .or_else(option_name(row, "group.", ".")));
    for (auto& option : streams_group_options()) {
        const std::string of_broker = "group." + option.name;
        all.push_back(std::move(option).or_else(of_broker));
    }
    for (auto& option : idle_streams_group_options()) all.push_back(std::move(option));
    for (const std::string type : {"consumer", "share", "streams"})
        all.push_back(boolean(type + ".assignor.offload.enable", true,
                              "Whether assignments are computed on another thread.")
                          .without_effect("groups live on the shards"));
    for (auto& option : all) option.scope = base::OptionScope::group;
    return base::OptionTable(std::move(all));
}

std::vector<Option> group_type_options() {
    return {
        list("group.coordinator.rebalance.protocols", "classic,consumer,streams",
             "The protocols by which members may join groups. Without consumer, the consumer "
             "protocol is rejected, and Moldau's own clients use the classic one, which is always "
             "enabled. Without streams, streams groups are rejected."),
        int32("group.consumer.max.size", INT32_MAX,
              "Maximum number of members in a group of the consumer protocol.")
            .at_least(1),
        list("group.consumer.assignors", "uniform,range",
             "The assignors that members may choose from. The first is the default. Assignors "
             "other than uniform and range are ignored."),
        string("group.consumer.migration.policy", "bidirectional",
               "Whether a group with members may change from the classic protocol to the consumer "
               "protocol (upgrade), and back (downgrade).")
            .one_of({"bidirectional", "upgrade", "downgrade", "disabled", "BIDIRECTIONAL",
                     "UPGRADE", "DOWNGRADE", "DISABLED"}),
        int32("group.consumer.regex.refresh.interval.ms", 600'000,
              "Interval at which subscription patterns are resolved again. New topics don't wait "
              "for it.")
            .at_least(10'000),
        int32("group.streams.max.size", INT32_MAX, "Maximum number of members in a streams group.")
            .at_least(1),
        int32("group.streams.max.standby.replicas", 2,
              "Maximum streams.num.standby.replicas that a group may set.")
            .at_least(0),
        int32("group.share.max.size", 200, "Maximum number of members in a share group.")
            .at_least(1),
        int32("group.share.max.share.sessions", 2000,
              "Maximum number of share sessions on a broker.")
            .at_least(1),
        int32("group.share.initialize.retry.interval.ms", 30'000,
              "Time after which the initialization of a share partition is requested again.")
            .at_least(1),
        boolean("errors.deadletterqueue.auto.create.topics.enable", false,
                "Whether a share group's dead-letter topic is created if it does not exist.")
            .in(base::OptionScope::cluster),
        string("errors.deadletterqueue.topic.name.prefix", "dlq.",
               "The names of dead-letter topics must begin with this.")
            .in(base::OptionScope::cluster),
    };
}

std::vector<Option> share_coordinator_options() {
    return {
        int32("share.coordinator.state.topic.num.partitions", 50,
              "Partitions of __share_group_state. Without effect once the topic exists.")
            .at_least(1),
        int16("share.coordinator.state.topic.replication.factor", 3,
              "Replicas of __share_group_state. Unless this is set, a smaller cluster has one "
              "replica on each broker, and gains more as brokers join.")
            .at_least(1),
        int32("share.coordinator.state.topic.min.isr", 2,
              "min.insync.replicas of __share_group_state.")
            .at_least(1),
        int32("share.coordinator.state.topic.segment.bytes", 104'857'600,
              "Segment size of __share_group_state.")
            .at_least(1),
        int32("share.coordinator.snapshot.update.records.per.snapshot", 500,
              "Number of updates of a share partition between two snapshots of its state.")
            .between(int64_t{0}, int64_t{500}),
        int32("share.coordinator.write.timeout.ms", 5000,
              "Timeout for a share partition's state to be replicated.")
            .at_least(1),
        int32("share.coordinator.state.topic.prune.interval.ms", 300'000,
              "Interval between deletions of obsolete records of __share_group_state.")
            .at_least(1),
        int32("share.coordinator.cold.partition.snapshot.interval.ms", 300'000,
              "An idle share partition gets a new snapshot after this time, so that older records "
              "can be deleted.")
            .at_least(1),
    };
}

}  // namespace

const base::OptionTable& group_options() {
    static const base::OptionTable options = group_table();
    return options;
}

std::vector<Option> group_broker_options() {
    std::vector<Option> all = group_type_options();
    for (auto& option : share_coordinator_options()) all.push_back(std::move(option));
    for (auto& option : streams_group_options()) {
        option.name.insert(0, "group.");
        all.push_back(std::move(option));
    }
    for (const auto& row : kLimitedRows) {
        const std::string of_group = option_name(row, "", ".");
        const auto scope = row.name == "assignment.interval.ms" ? base::OptionScope::cluster
                                                                : base::OptionScope::fixed;
        all.push_back(
            int32("group." + of_group, row.fallback, row.doc).at_least(row.floor).in(scope));
        all.push_back(int32(option_name(row, "group.", ".min."), row.min,
                            "Minimum " + of_group + " that a group may set.")
                          .at_least(row.floor));
        all.push_back(int32(option_name(row, "group.", ".max."), row.max,
                            "Maximum " + of_group + " that a group may set.")
                          .at_least(row.floor));
    }
    return all;
}

}  // namespace config
