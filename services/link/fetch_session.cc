#include "services/link/fetch_session.h"

#include <algorithm>
#include <utility>

#include "common/kafka/session_epoch.h"

namespace links {

namespace {

constexpr kafka::Version last_version_with_names = 12;

void add_to_request(const FetchSession::Wanted& wanted, kafka::FetchRequest& request) {
    if (request.topics.empty() || request.topics.back().topic != wanted.topic)
        request.topics.push_back({std::string(wanted.topic), wanted.source_topic_id, {}});
    request.topics.back().partitions.push_back(
        {.partition = wanted.id.index,
         .current_leader_epoch = wanted.from.current_epoch,
         .fetch_offset = wanted.from.offset,
         .last_fetched_epoch = wanted.from.last_fetched_epoch,
         .partition_max_bytes = FetchSession::partition_max_bytes});
}

Fetched to_fetched(const kafka::FetchResponse::PartitionData& data) {
    Fetched fetched{data.error_code, data.high_watermark, data.log_start_offset};
    if (data.diverging_epoch.end_offset >= 0) fetched.diverges_at = data.diverging_epoch.end_offset;
    if (data.records) fetched.records = data.records->bytes();
    return fetched;
}

}  // namespace

kafka::FetchRequest FetchSession::request(std::span<const Wanted> wanted) {
    if (epoch_ == 0 || !knows_topics(wanted)) start_over(wanted);
    kafka::FetchRequest request;
    request.session_id = id_;  // with epoch 0, the source closes that session
    request.session_epoch = incremental_ ? epoch_ : -1;
    const auto before = std::exchange(entries_, {});
    entries_.reserve(wanted.size());
    auto old = before.begin();
    for (const Wanted& one : wanted) {
        while (old != before.end() && old->id < one.id) forget(*old++, request);
        const bool known = old != before.end() && old->id == one.id;
        Entry& entry = entries_.emplace_back(known ? *old++ : Entry{one.id});
        if (!known || entry.from != one.from) add_to_request(one, request);
        entry.from = one.from;
    }
    while (old != before.end()) forget(*old++, request);
    return request;
}

bool FetchSession::knows_topics(std::span<const Wanted> wanted) const {
    auto topic = topics_.end();
    return std::ranges::all_of(wanted, [&](const Wanted& one) {
        if (topic == topics_.end() || topic->first != one.id.topic)
            topic = topics_.find(one.id.topic);
        return topic != topics_.end() && topic->second.source_id == one.source_topic_id;
    });
}

void FetchSession::start_over(std::span<const Wanted> wanted) {
    reset();
    entries_.clear();
    topics_.clear();
    by_name_.clear();
    by_source_id_.clear();
    for (const Wanted& one : wanted) {
        if (topics_.contains(one.id.topic)) continue;
        topics_[one.id.topic] = {std::string(one.topic), one.source_topic_id};
        by_name_[std::string(one.topic)] = one.id.topic;
        by_source_id_[one.source_topic_id] = one.id.topic;
    }
}

void FetchSession::forget(const Entry& entry, kafka::FetchRequest& request) const {
    const Topic& topic = topics_.at(entry.id.topic);
    auto& forgotten = request.forgotten_topics_data;
    if (forgotten.empty() || forgotten.back().topic != topic.name)
        forgotten.push_back({topic.name, topic.source_id, {}});
    forgotten.back().partitions.push_back(entry.id.index);
}

kafka::Versions FetchSession::versions() const {
    if (by_source_id_.contains(base::TopicId{})) return {.to = last_version_with_names};
    return {};
}

FetchSession::Entry* FetchSession::find(const kafka::FetchResponse::FetchableTopicResponse& topic,
                                        base::PartitionIndex index) {
    const auto named = by_name_.find(topic.topic);
    const auto identified = by_source_id_.find(topic.topic_id);
    if (topic.topic.empty() ? identified == by_source_id_.end() : named == by_name_.end())
        return nullptr;
    const base::TopicPartition id{topic.topic.empty() ? identified->second : named->second, index};
    const auto entry = std::ranges::lower_bound(entries_, id, {}, &Entry::id);
    return entry != entries_.end() && entry->id == id ? &*entry : nullptr;
}

std::vector<std::optional<Fetched>> FetchSession::receive(const kafka::FetchResponse& response) {
    using kafka::ErrorCode;
    std::vector<std::optional<Fetched>> results(entries_.size());
    const bool was_incremental = epoch_ != 0;
    if (response.error_code != ErrorCode::none) {
        // The source may evict a session at any time, so a complete request is tried first.
        if (!was_incremental) std::ranges::fill(results, Fetched{response.error_code});
        reset();
        return results;
    }
    const bool throttled = response.throttle_time_ms > 0;
    id_ = incremental_ ? response.session_id : 0;
    epoch_ = id_ == 0 ? 0 : kafka::next_session_epoch(epoch_);
    bool empty = !throttled;
    for (const auto& topic : response.responses)
        for (const auto& data : topic.partitions) {
            Entry* const entry = find(topic, data.partition_index);
            if (entry == nullptr) continue;
            const Fetched fetched = to_fetched(data);
            entry->high_watermark = fetched.error == ErrorCode::none ? fetched.high_watermark : -1;
            entry->log_start = fetched.log_start;
            empty = empty && fetched.records.empty();
            results[static_cast<size_t>(entry - entries_.data())] = fetched;
        }
    for (size_t i = 0; i < results.size(); ++i) {
        auto& result = results[i];
        // A throttled response omits partitions that did change.
        if (!result && was_incremental && !throttled) {
            if (entries_[i].high_watermark < 0) reset();
            else
                result =
                    Fetched{ErrorCode::none, entries_[i].high_watermark, entries_[i].log_start};
        }
        if (result) result->empty_response = empty;
    }
    return results;
}

}  // namespace links
