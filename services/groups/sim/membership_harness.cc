#include "services/groups/sim/membership_harness.h"

#include <array>

namespace groups::sim {

namespace {
constexpr std::array topic_names{"a1", "a2", "b1"};
}  // namespace

MembershipHarness::MembershipHarness(uint64_t seed, bool trace) : Harness(seed, trace) {
    limits_batches_ = world_.chance(15);
    overdue_after_ms_ = world_.chance(50) ? 1'000 : config_.commit_timeout_ms;
    config_.retention_ms = world_.chance(50) ? 5'000 : 3'600'000;
    for (const auto* name : topic_names)
        if (world_.chance(80)) cluster_.set_topic(name, 1 + static_cast<int32_t>(world_.below(5)));
    membership_ = {
        .session_timeout_ms = world_.chance(50) ? 10'000 : 6'000,
        .heartbeat_interval_ms = world_.chance(50) ? 1'000 : 2'000,
        .assignment_interval_ms = world_.chance(40) ? 0 : static_cast<int32_t>(world_.below(3'000)),
        .max_size = world_.chance(15) ? 2 : 100};
}

std::vector<std::string> MembershipHarness::draw_topics() {
    std::vector<std::string> topics;
    for (const auto* name : topic_names)
        if (world_.chance(55)) topics.emplace_back(name);
    return topics;
}

void MembershipHarness::change_topic() {
    const std::string name = world_.one_of(topic_names);
    const auto before = cluster_.topic(name);
    const auto more = 1 + static_cast<int32_t>(world_.below(3));
    const auto change = before ? world_.below(4) : 0;
    world_.trace("topic %s has change %d", name.c_str(), static_cast<int>(change));
    if (change <= 1) cluster_.delete_topic(name);
    if (change == 0) cluster_.set_topic(name, more);
    if (before && change == 2) cluster_.set_topic(name, before->partitions + more);
    if (before && change == 3) cluster_.set_topic(name, before->partitions, world_.draw());
}

void MembershipHarness::disturb_log() {
    if (world_.chance(30)) compact();
    if (!limits_batches_) return;
    config_.max_batch_bytes = world_.chance(50) ? Config().max_batch_bytes
                                                : 300 + static_cast<int32_t>(world_.below(1'200));
}

void MembershipHarness::end_faults() {
    world_.trace("quiet");
    quiet_ = true;
    config_.max_batch_bytes = Config().max_batch_bytes;
    end_transactions();
}

void MembershipHarness::refresh_if_misreported(Consumer& consumer) {
    constexpr int64_t network_drained_ms = 4'000;
    world_.after(network_drained_ms, [this, &consumer] {
        if (misreported_.contains(consumer.member_id())) consumer.refresh();
    });
}

void MembershipHarness::run_until(base::InstantMs end) {
    while (!broken_ && world_.step(end)) ++totals_.events;
    totals_.records = ghost_.records();
}

}  // namespace groups::sim
