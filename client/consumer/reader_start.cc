// Where a consumer starts in a partition: ConsumerOptions::start, and seeks.
#include <algorithm>
#include <utility>

#include "client/cluster/errors.h"
#include "client/consumer/reader.h"

namespace client {

/// Looks up the end offsets now, not at assignment, so that no record written from now on is
/// skipped, even in a topic or partition that is created later.
void Reader::save_end_offsets(const std::string& topic, const std::vector<GroupOffset>& committed) {
    if (options_.start != moldau::newest) return;
    EndOffsets ends{.topic_id = topics_.find(topic)->id.current()};
    for (const auto& row : committed)
        if (row.offset < 0)
            ends.offsets[row.partition] = offset_at(topic, row.partition, moldau::newest);
    end_offsets_[topic] = std::move(ends);
}

/// The start offset of a partition without a committed offset.
base::Offset Reader::start_offset(const Source& source) const {
    const auto ends = end_offsets_.find(source.topic);
    if (ends == end_offsets_.end()) return moldau::oldest;
    const auto* topic = topics_.find(source.topic);
    if (topic != nullptr && topic->id.current() != ends->second.topic_id) return moldau::oldest;
    const auto end = ends->second.offsets.find(source.partition);
    return end == ends->second.offsets.end() ? moldau::oldest : end->second;
}

/// `committed` is -1 if the group has no offset for the partition.
void Reader::init_position(Source& source, base::Offset committed) const {
    if (committed >= 0) {
        source.rewind_offset = committed;
    } else if (source.topic_id.is_zero() && source.rewind_offset < 0) {
        source.rewind_offset = start_offset(source);
        // The next commit stores it, so that the next consumer does not start at a later end.
        source.dirty = source.rewind_offset >= 0;
    }
    source.position = source.rewind_offset;
    source.has_position = true;
}

/// Whether the consumer still waits to learn which partitions of the topic it reads.
bool Reader::awaits_partitions(std::string_view topic) const {
    if (membership_.subscribed()) return membership_.includes(topic) && !membership_.assigned();
    const auto whole = whole_topics_.find(std::string(topic));
    return whole != whole_topics_.end() && whole->second == 0;
}

void Reader::defer(Seek seek) {
    std::erase_if(deferred_, [&](const Seek& earlier) {
        return earlier.topic == seek.topic &&
               (!seek.partition || earlier.partition == seek.partition);
    });
    deferred_.push_back(std::move(seek));
}

/// A seek whose lookup throws stays pending, so that no record is returned from the wrong position.
void Reader::apply_deferred() {
    for (auto seek = deferred_.begin(); seek != deferred_.end();) {
        if (awaits_partitions(seek->topic)) {
            ++seek;
            continue;
        }
        if (seek->to_time) seek_to_time(seek->topic, seek->partition, seek->target);
        else if (auto* source = find(seek->topic, seek->partition.value_or(-1)))
            seek_to(*source, seek->target);
        if (membership_.in_first_generation()) first_seeks_.push_back(*seek);
        seek = deferred_.erase(seek);
    }
}

/// The partitions of an incremental assignment arrive as their previous owners give them up.
void Reader::repeat_first_seeks(const GroupOffset& added) {
    for (const auto& seek : first_seeks_)
        if (seek.topic == added.topic &&
            seek.partition.value_or(added.partition) == added.partition)
            deferred_.push_back({seek.topic, added.partition, seek.target, seek.to_time});
}

void Reader::seek(std::string_view topic, int32_t partition, base::Offset to) {
    apply_deferred();
    auto* source = awaits_partitions(topic) ? nullptr : &sources_[index_of(topic, partition)];
    check_offset(topic, partition, to);
    if (to == moldau::newest)
        to = source != nullptr ? offset_at(topic, partition, to) : end_or_oldest(topic, partition);
    if (source != nullptr) seek_to(*source, to);
    else defer({.topic = std::string(topic), .partition = partition, .target = to});
}

void Reader::seek(std::string_view topic, int64_t time_ms) {
    apply_deferred();
    if (awaits_partitions(topic))
        return defer({.topic = std::string(topic), .target = time_ms, .to_time = true});
    // A member of a group may have no partition of the topic.
    if (!membership_.subscribed() &&
        std::ranges::none_of(sources_, [&](const Source& one) { return one.topic == topic; }))
        throw not_assigned("topic " + std::string(topic));
    seek_to_time(topic, std::nullopt, time_ms);
}

/// All records of a topic that does not exist yet count as new.
base::Offset Reader::end_or_oldest(std::string_view topic, int32_t partition) {
    if (topics_.get_if_exists(std::string(topic)) == nullptr) return moldau::oldest;
    return offset_at(topic, partition, moldau::newest);
}

void Reader::seek_to(Source& source, base::Offset to) {
    close(source);
    source.position = source.rewind_offset = to;
    source.has_position = source.dirty = true;
    source.open_at = 0;
}

void Reader::seek_to_time(std::string_view topic, std::optional<int32_t> partition,
                          int64_t time_ms) {
    for (auto& source : sources_) {
        if (source.topic != topic || partition.value_or(source.partition) != source.partition)
            continue;
        // In this order, so that a record which arrives in between is not skipped.
        const auto end = offset_at(topic, source.partition, moldau::newest);
        const auto found = offset_at(topic, source.partition, std::max<int64_t>(0, time_ms));
        seek_to(source, found < 0 ? end : found);
    }
}

}  // namespace client
