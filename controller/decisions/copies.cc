// The reports of leaders, and the last step of a cut-over, which follows from them.
#include "controller/decisions/copies.h"

#include <algorithm>
#include <map>

#include "common/base/utf8.h"
#include "common/metadata/features.h"
#include "common/metadata/link_records.h"
#include "controller/decisions/brokers.h"
#include "controller/decisions/links.h"

namespace controller {

namespace {

using CopyEvent = kafka::ReportCopiesRequest::Event;
using ChangedCopies = std::map<base::PartitionIndex, metadata::CopiedPartition>;

bool is_current(const metadata::Topic& topic, base::BrokerId reporter, const CopyEvent& event) {
    const metadata::Partition* p = topic.partition(event.partition_index);
    if (p == nullptr || !topic.copy) return false;
    if (p->leader != reporter || p->leader_epoch != event.leader_epoch) return false;
    return topic.copy->epoch == event.state_epoch;
}

/// The first report of each kind stays.
void apply_event(base::CopyState state, const CopyEvent& event, metadata::CopiedPartition& p) {
    using Kind = kafka::ReportCopiesRequest::Kind;
    if (event.kind == Kind::failed && base::is_fetching(state) && !p.failed())
        p.failure = {event.failure, event.offset, stored_message(event.message)};
    if (event.kind == Kind::began_empty && base::is_fetching(state)) p.began_empty = true;
    if (event.kind == Kind::stopped && state == base::CopyState::stopping && p.copied_end < 0) {
        p.copied_end = event.offset;
        p.source_end = event.source_end;
        for (const auto& t : event.aborted)
            if (p.aborted.size() < metadata::CopiedPartition::max_aborted)
                p.aborted.push_back({t.producer_id, t.first_offset});
    }
}

kafka::ErrorCode check_event(const CopyEvent& event) {
    using Kind = kafka::ReportCopiesRequest::Kind;
    if (event.kind == Kind::began_empty) return kafka::ErrorCode::none;
    if (event.kind == Kind::stopped)
        return event.offset >= 0 ? kafka::ErrorCode::none : kafka::ErrorCode::invalid_request;
    if (event.kind != Kind::failed ||
        static_cast<uint8_t>(event.failure) >= base::copy_failure_names.size())
        return kafka::ErrorCode::unsupported_version;
    return event.failure == base::CopyFailure::none ? kafka::ErrorCode::invalid_request
                                                    : kafka::ErrorCode::none;
}

/// Writes the changes, and makes the topic writable if all of its partitions have stopped.
void record_changes(const metadata::Topic& topic, const ChangedCopies& changed,
                    base::TimestampMs now, Records& out) {
    const auto latest = [&](base::PartitionIndex index) -> const metadata::CopiedPartition& {
        const auto found = changed.find(index);
        return found == changed.end() ? metadata::copied_partition(topic, index) : found->second;
    };
    const auto has_stopped = [&](const auto& p) { return latest(p->index).copied_end >= 0; };
    if (!std::ranges::all_of(topic.partitions, has_stopped)) {
        for (const auto& [index, p] : changed)
            out.push_back(metadata::copied_partition_record(topic.id, index, p));
        return;
    }
    out.push_back(
        metadata::copy_record(topic.id, in_state(*topic.copy, base::CopyState::writable, now)));
    for (const auto& p : topic.partitions) {
        metadata::CopiedPartition promoted = latest(p->index);
        promoted.promotion_epoch = p->leader_epoch + 1;
        out.push_back(metadata::copied_partition_record(topic.id, p->index, promoted));
        out.push_back(next_leader_epoch_record(topic, *p));
    }
}

}  // namespace

v1::Record next_leader_epoch_record(const metadata::Topic& topic, const metadata::Partition& p) {
    metadata::Partition next = p;
    ++next.leader_epoch;
    return metadata::partition_change_record(topic.id, p, next);
}

std::optional<base::PartitionIndex> failed_partition(const metadata::Topic& topic) {
    for (const auto& p : topic.partitions)
        if (metadata::copied_partition(topic, p->index).failed()) return p->index;
    return std::nullopt;
}

std::string stored_message(std::string_view text) {
    constexpr size_t max_bytes = 1000;
    return std::string(base::utf8_prefix(base::to_utf8(text), max_bytes));
}

Decision<kafka::ReportCopiesResponse> report_copies(const State& state,
                                                    const kafka::ReportCopiesRequest& request,
                                                    base::TimestampMs now) {
    const base::BrokerId broker{request.broker_id};
    if (auto error = stale_epoch(state, broker, request.broker_epoch)) return {{}, {error->code}};
    std::map<base::TopicId, ChangedCopies> changed;
    for (const CopyEvent& event : request.events) {
        if (const auto code = check_event(event); code != kafka::ErrorCode::none)
            return {{}, {code}};
        const auto topic = state.image.topic(event.topic_id);
        if (!topic || !is_current(*topic, broker, event)) continue;
        if (event.kind == kafka::ReportCopiesRequest::Kind::began_empty &&
            !metadata::safeguards_served(state.image))
            continue;
        const auto& recorded = metadata::copied_partition(*topic, event.partition_index);
        metadata::CopiedPartition next = recorded;
        apply_event(topic->copy->state, event, next);
        if (next != recorded) changed[topic->id].emplace(event.partition_index, std::move(next));
    }
    Decision<kafka::ReportCopiesResponse> d;
    for (const auto& [id, partitions] : changed)
        record_changes(*state.image.topic(id), partitions, now, d.records);
    return d;
}

}  // namespace controller
