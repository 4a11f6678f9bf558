#include "config/group_options.h"

#include <cstdint>

namespace config {

namespace {

using namespace base::option;
using base::Option;

constexpr const char* kClassicOnly = "only the classic group protocol is served yet";

/// The options common to all group types. `type` is "consumer", for example.
std::vector<Option> member_options(const std::string& type) {
    return {
        int32(type + ".session.timeout.ms", 45'000, kClassicOnly)
            .between(int64_t{45'000}, int64_t{60'000}),
        int32(type + ".heartbeat.interval.ms", 5000, kClassicOnly)
            .between(int64_t{5000}, int64_t{15'000}),
        int32(type + ".assignment.interval.ms", 1000, kClassicOnly)
            .between(int64_t{0}, int64_t{15'000}),
        boolean(type + ".assignor.offload.enable", true, kClassicOnly),
    };
}

std::vector<Option> share_group_options() {
    return {
        int32("share.record.lock.duration.ms", 30'000, kClassicOnly)
            .between(int64_t{15'000}, int64_t{60'000}),
        int32("share.delivery.count.limit", 5, kClassicOnly).between(int64_t{2}, int64_t{10}),
        int32("share.partition.max.record.locks", 2000, kClassicOnly)
            .between(int64_t{100}, int64_t{4000}),
        string("share.auto.offset.reset", "latest", kClassicOnly),
        string("share.isolation.level", "read_uncommitted", kClassicOnly)
            .one_of({"read_committed", "read_uncommitted"}),
        boolean("share.renew.acknowledge.enable", true, kClassicOnly),
        string("errors.deadletterqueue.topic.name", "", kClassicOnly),
        boolean("errors.deadletterqueue.copy.record.enable", false, kClassicOnly),
    };
}

std::vector<Option> streams_group_options() {
    return {
        int32("streams.num.standby.replicas", 0, kClassicOnly).between(int64_t{0}, int64_t{2}),
        int32("streams.num.warmup.replicas", 2, kClassicOnly).between(int64_t{0}, int64_t{20}),
        int32("streams.initial.rebalance.delay.ms", 3000, kClassicOnly).at_least(0),
        int32("streams.task.offset.interval.ms", 60'000, kClassicOnly).at_least(15'000),
        int64("streams.acceptable.recovery.lag", 10'000, kClassicOnly).at_least(0),
        list("streams.rack.aware.assignment.tags", "", kClassicOnly),
        string("streams.assignor.name", std::nullopt, kClassicOnly),
    };
}

base::OptionTable group_table() {
    std::vector<Option> all;
    for (auto part : {member_options("consumer"), member_options("share"),
                      member_options("streams"), share_group_options(), streams_group_options()})
        for (auto& option : part)
            all.push_back(
                std::move(option).in(base::OptionScope::group).without_effect(kClassicOnly));
    return base::OptionTable(std::move(all));
}

}  // namespace

const base::OptionTable& group_options() {
    static const base::OptionTable options = group_table();
    return options;
}

}  // namespace config
