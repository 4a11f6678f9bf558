// Where a consumer starts in a partition: ConsumerOptions::start, and seeks.
#include <algorithm>
#include <utility>

#include "client/cluster/errors.h"
#include "client/consumer/reader.h"

namespace client {

/// Looks up the ends now, not when partitions are assigned: no record that is written from here on
/// is skipped, also in a topic or partition that is created later.
void Reader::note_ends(const std::string& topic, const std::vector<GroupOffset>& committed) {
    if (options_.start != moldau::newest) return;
    Ends ends{.topic_id = topics_.find(topic)->id.now()};
    for (const auto& row : committed)
        if (row.offset < 0)
            ends.offsets[row.partition] = offset_at(topic, row.partition, moldau::newest);
    ends_[topic] = std::move(ends);
}

/// Of a partition without a committed offset.
base::Offset Reader::start_of(const Source& source) const {
    const auto ends = ends_.find(source.topic);
    if (ends == ends_.end()) return moldau::oldest;
    const auto* topic = topics_.find(source.topic);
    if (topic != nullptr && topic->id.now() != ends->second.topic_id) return moldau::oldest;
    const auto end = ends->second.offsets.find(source.partition);
    return end == ends->second.offsets.end() ? moldau::oldest : end->second;
}

/// `committed` -1: the group has no offset there.
void Reader::place(Source& source, base::Offset committed) const {
    if (committed >= 0) {
        source.begun_at = committed;
    } else if (source.topic_id.is_zero() && source.begun_at < 0) {
        source.begun_at = start_of(source);
        // The next commit stores it, so that the next consumer does not start at a later end.
        source.moved = source.begun_at >= 0;
    }
    source.position = source.begun_at;
    source.located = true;
}

/// Whether it is not known yet which partitions of the topic this consumer reads.
bool Reader::awaits_partitions(std::string_view topic) const {
    if (membership_.subscribed()) return membership_.includes(topic) && !membership_.assigned();
    const auto whole = whole_.find(std::string(topic));
    return whole != whole_.end() && whole->second == 0;
}

void Reader::defer(Seek seek) {
    std::erase_if(deferred_, [&](const Seek& earlier) {
        return earlier.topic == seek.topic &&
               (!seek.partition || earlier.partition == seek.partition);
    });
    deferred_.push_back(std::move(seek));
}

/// A seek whose look-up throws stays, so that no record is returned from the wrong position.
void Reader::apply_deferred() {
    for (auto seek = deferred_.begin(); seek != deferred_.end();) {
        if (awaits_partitions(seek->topic)) {
            ++seek;
            continue;
        }
        if (!seek->partition) move_to_time(seek->topic, seek->target);
        else if (auto* source = find(seek->topic, *seek->partition)) move(*source, seek->target);
        seek = deferred_.erase(seek);
    }
}

void Reader::seek(std::string_view topic, int32_t partition, base::Offset to) {
    apply_deferred();
    auto* source = awaits_partitions(topic) ? nullptr : &sources_[index_of(topic, partition)];
    check_offset(topic, partition, to);
    if (to == moldau::newest)
        to = source != nullptr ? offset_at(topic, partition, to) : end_or_oldest(topic, partition);
    if (source != nullptr) move(*source, to);
    else defer({.topic = std::string(topic), .partition = partition, .target = to});
}

void Reader::seek(std::string_view topic, int64_t time_ms) {
    apply_deferred();
    if (awaits_partitions(topic)) return defer({.topic = std::string(topic), .target = time_ms});
    // A member of a group may have no partition of the topic.
    if (!membership_.subscribed() &&
        std::ranges::none_of(sources_, [&](const Source& one) { return one.topic == topic; }))
        throw not_assigned("topic " + std::string(topic));
    move_to_time(topic, time_ms);
}

/// All records of a topic that does not exist yet are new.
base::Offset Reader::end_or_oldest(std::string_view topic, int32_t partition) {
    if (topics_.get_if_exists(std::string(topic)) == nullptr) return moldau::oldest;
    return offset_at(topic, partition, moldau::newest);
}

void Reader::move(Source& source, base::Offset to) {
    close(source);
    source.position = source.begun_at = to;
    source.located = source.moved = true;
    source.open_at = 0;
}

void Reader::move_to_time(std::string_view topic, int64_t time_ms) {
    for (auto& source : sources_) {
        if (source.topic != topic) continue;
        // In this order, so that a record which arrives in between is not skipped.
        const auto end = offset_at(topic, source.partition, moldau::newest);
        const auto found = offset_at(topic, source.partition, std::max<int64_t>(0, time_ms));
        move(source, found < 0 ? end : found);
    }
}

}  // namespace client
