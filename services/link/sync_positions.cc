#include "services/link/sync_positions.h"

#include <algorithm>

namespace links {

namespace {

/// The source's positions in copied partitions. A position here that refers to records which
/// `reverse` has cut would skip their replacements. If the source has none for it, the cut stands
/// in.
Positions wanted_positions(const Positions& source, const HomeGroup& home,
                           const CopiedRanges& copies) {
    Positions out;
    for (const auto& [partition, position] : source)
        if (copies.contains(partition)) out.emplace(partition, position);
    for (const auto& [partition, position] : home.positions) {
        const auto copy = copies.find(partition);
        if (copy == copies.end()) continue;
        const auto& cut = copy->second.cut;
        if (cut && position.offset > cut->offset && position.leader_epoch < cut->epoch)
            out.emplace(partition, Position{.offset = cut->offset, .metadata = position.metadata});
    }
    return out;
}

void add_to_commit(kafka::OffsetCommitRequest& commit, const NamedPartition& partition,
                   base::Offset offset, const std::string& metadata) {
    if (commit.topics.empty() || commit.topics.back().name != partition.topic)
        commit.topics.emplace_back().name = partition.topic;
    commit.topics.back().partitions.push_back({.partition_index = partition.index,
                                               .committed_offset = offset,
                                               .committed_leader_epoch = -1,
                                               .committed_metadata = metadata});
}

}  // namespace

bool PositionSync::Seen::is_in_cut_records(const Position& ours, const CopiedRange& copy) const {
    if (!copy.cut || ours.offset <= std::max(copy.cut->offset, std::min(offset, copy.end)))
        return false;
    if (ours.leader_epoch >= 0) return ours.leader_epoch < copy.cut->epoch;
    // Without an epoch, only a change shows that a consumer has committed it since.
    return overrides && (cut_position < 0 || cut_position == ours.offset);
}

PositionSync::Seen& PositionSync::observe(const std::string& group, const NamedPartition& partition,
                                          base::Offset offset, const CopiedRange& copy,
                                          base::InstantMs now) {
    Seen& seen = groups_[group].seen[partition];
    if (seen.offset == offset) return seen;
    // After a reversal, positions here are left from the time when this cluster was the source.
    seen = {.offset = offset,
            .overrides = seen.offset >= 0 || copy.cut.has_value(),
            .cut_position = seen.cut_position};
    last_changes_[partition.topic] = {now, group};
    return seen;
}

kafka::OffsetCommitRequest PositionSync::plan(const std::string& group, const Positions& source,
                                              const HomeGroup& home, const CopiedRanges& copies,
                                              base::InstantMs now, NotesByTopic& unsettled,
                                              Notes& remarks) {
    kafka::OffsetCommitRequest commit{.group_id = group};
    Group& state = groups_[group];
    state.refreshing = !state.refreshed_at || now - *state.refreshed_at >= refresh_ms_;
    for (const auto& [partition, wanted] : wanted_positions(source, home, copies)) {
        const CopiedRange& copy = copies.at(partition);
        if (wanted.unstable) {
            unsettled[partition.topic].add("groups with an open transaction at the source", group);
            continue;
        }
        // The cut stands in only for a position that the source never had.
        if (const auto known = state.seen.find(partition); !source.contains(partition) &&
                                                           known != state.seen.end() &&
                                                           known->second.offset != wanted.offset)
            continue;
        Seen& seen = observe(group, partition, wanted.offset, copy, now);
        const auto found = home.positions.find(partition);
        const Position* const ours = found == home.positions.end() ? nullptr : &found->second;
        seen.is_cut = ours != nullptr && seen.is_in_cut_records(*ours, copy);
        if (home.has_members && seen.is_cut) {
            seen.cut_position = ours->offset;
            unsettled[partition.topic].add(cut_positions_note, group);
            continue;
        }
        if (home.has_members) {
            seen.settle();
            const char* const reason = "groups that have members here don't get positions";
            if (ours == nullptr) unsettled[partition.topic].add(reason, group);
            else if (ours->offset < wanted.offset)
                remarks.add("groups that have members here keep their older positions", group);
            else remarks.add(reason, group);
            continue;
        }
        if (copy.end < 0) {
            unsettled[partition.topic].add("without a leader here", partition.text());
            continue;
        }
        const base::Offset offset = std::min(wanted.offset, copy.end);
        bool needed = ours == nullptr || ours->offset < offset || seen.is_cut;
        if (!needed && ours->offset > wanted.offset) {
            // An earlier supervisor may have committed it, before a rewind at the source.
            const bool by_link = !seen.applied && !home.had_members && ours->leader_epoch < 0 &&
                                 source.contains(partition);
            needed = by_link || seen.overrides;
            if (!needed) remarks.add("groups that have read further here keep their place", group);
        } else if (!needed && ours->offset == offset) {
            needed = (state.refreshing && !home.is_share_group) ||
                     (!home.had_members && ours->metadata != wanted.metadata);
        } else if (!needed) {
            // Beyond the copy's end. After a reversal it may refer to records that were cut.
            needed = copy.cut && seen.overrides;
        }
        if (needed) add_to_commit(commit, partition, offset, wanted.metadata);
        else seen.settle();
    }
    return commit;
}

void PositionSync::on_committed(const kafka::OffsetCommitRequest& commit, base::InstantMs now) {
    Group& state = groups_[commit.group_id];
    for (const auto& topic : commit.topics)
        for (const auto& partition : topic.partitions)
            state.seen[{topic.name, partition.partition_index}].settle();
    if (state.refreshing) state.refreshed_at = now;
}

Notes PositionSync::groups_in_cut_records() const {
    Notes out;
    for (const auto& [group, state] : groups_)
        if (std::ranges::any_of(state.seen, [](const auto& entry) { return entry.second.is_cut; }))
            out.add(cut_positions_note, group);
    return out;
}

void PositionSync::retain(const std::set<std::string>& groups) {
    std::erase_if(groups_, [&](const auto& entry) { return !groups.contains(entry.first); });
}

}  // namespace links
