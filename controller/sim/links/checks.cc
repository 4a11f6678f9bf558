// The invariants of a link, checked after every entry of the metadata log.
#include <algorithm>

#include "common/config/link_options.h"
#include "common/security/rights/acls.h"
#include "controller/decisions/producer_ids.h"
#include "controller/sim/links/simulation.h"

namespace controller::sim {

using base::CopyState;

void LinkSimulation::expect(bool holds, const std::string& violation) {
    if (!holds && !violation_) violation_ = violation;
}

void LinkSimulation::commit(Records records, const kafka::SyncLinkRequest* sync) {
    if (records.empty() || violation_) return;
    if (world_.tracing())
        for (const auto& r : records) world_.trace("%s", r.ShortDebugString().c_str());
    const metadata::ImagePtr before = cluster_.image();
    cluster_.replay(std::move(records));
    check_link(*before, sync);
    for (const auto& [name, topic] : cluster_.image()->topics()) {
        const auto old = before->topic(name);
        if (!old || old == topic) continue;
        check_state(*old, *topic, sync != nullptr);
        for (const auto& p : old->partitions) check_partition(*old, *topic, p->index);
    }
}

void LinkSimulation::check_link(const metadata::Image& before, const kafka::SyncLinkRequest* sync) {
    const metadata::Image& image = *cluster_.image();
    const auto link = image.link("old");
    expect(image.acls()->contains(acl(local)), "the link removed the operator's ACL");
    expect(image.quotas()->of(quota, user(local)) == local_limit,
           "the link changed the operator's quota");
    const auto old_link = before.link("old");
    expect(sync == nullptr || (old_link && old_link->state != base::LinkState::paused &&
                               old_link->state != base::LinkState::finished),
           "a link that is not running changed something");
    int64_t stopped = 0;
    for (const auto& [name, topic] : image.topics()) {
        const auto old = before.topic(name);
        if (!metadata::is_read_only_copy(*topic)) continue;
        if (!link || !metadata::belongs_to(*topic, *link))
            return expect(false, name + " is read-only without a link");
        expect(link->state != base::LinkState::finished || base::is_cut_over(topic->copy->state),
               name + " was left behind by a finished link");
        expect(old || config::parse_link_options(link->options)->topics.matches(name),
               name + " was created though it is excluded");
        if (old && old->copy->state == CopyState::draining &&
            topic->copy->state == CopyState::stopping)
            ++stopped;
    }
    if (sync == nullptr || stopped == 0) return;
    expect(stopped == std::ranges::count(sync->transitions, kafka::SyncLinkRequest::Step::drained,
                                         &kafka::SyncLinkRequest::Transition::step),
           "only some topics of a promotion were cut over");
}

void LinkSimulation::check_state(const metadata::Topic& old, const metadata::Topic& now,
                                 bool by_supervisor) {
    const CopyState from = old.copy->state, to = now.copy->state;
    const SourceTopic& source = source_.at(now.name);
    expect(from != CopyState::stopping || base::is_cut_over(to),
           now.name + " copies again after it began to stop");
    expect(!base::is_cut_over(from) ||
               (*old.configs == *now.configs && old.partitions.size() == now.partitions.size()),
           "the link changed " + now.name + " after its cut-over");
    if (!by_supervisor || from != CopyState::draining) return;
    if (to == CopyState::copying) ++totals_.abandoned;
    if (to != CopyState::stopping) return;
    ++totals_.promotions;
    expect(!source.written && source.logs.size() == now.partitions.size() &&
               std::ranges::all_of(source.logs,
                                   [](const Log& log) { return log.committed == log.source_end; }),
           "the promotion of " + now.name + " left records at the source");
    for (const auto& p : now.partitions)
        expect(!metadata::copied_partition(now, p->index).failed(),
               now.name + " was promoted with a failed partition");
}

void LinkSimulation::check_partition(const metadata::Topic& old, const metadata::Topic& now,
                                     base::PartitionIndex index) {
    const auto& was = metadata::copied_partition(old, index);
    const auto& is = metadata::copied_partition(now, index);
    const std::string name = now.name + "-" + std::to_string(index);
    const base::LeaderEpoch epoch = now.partition(index)->leader_epoch;
    const bool new_epoch = epoch > old.partition(index)->leader_epoch;
    Log& log = source_.at(now.name).logs[static_cast<size_t>(index)];
    if (is.failed() && !was.failed()) {
        ++totals_.failures;
        expect(log.broken, name + " failed again after its source was repaired");
    }
    if (was.failed() && !is.failed()) log.broken = false;
    if (is.copied_end >= 0 && was.copied_end < 0)
        expect(is.copied_end == log.committed && log.end == log.committed,
               name + " has an end that is not the end of its log");
    if (metadata::is_read_only_copy(old) && !metadata::is_read_only_copy(now)) {
        expect(is.copied_end >= 0, name + " is writable, but its leader has not stopped");
        expect(cluster_.image()->next_producer_id() >= producer_id_range,
               name + " is writable with the producer ids of the source");
        expect(new_epoch && is.promotion_epoch == epoch,
               name + " has batches of both clusters' producers in one leader epoch");
    }
    const bool reversed = !metadata::is_read_only_copy(old) && metadata::is_read_only_copy(now);
    expect(reversed || is.reversal_epoch == was.reversal_epoch, name + " was cut twice");
    if (!reversed) return;
    ++totals_.reversals;
    expect(new_epoch && is.reversal_epoch == epoch, name + " would cut what it copies next");
    expect(is.reversal_offset >= was.copied_end, name + " was cut for an older cut-over");
    expect(!metadata::follows_source_start(now, std::nullopt), name + " would lose its history");
    log = {.source_end = std::max(log.source_end, is.reversal_offset),
           .epoch = epoch,
           .end = is.reversal_offset,
           .committed = is.reversal_offset};
}

}  // namespace controller::sim
