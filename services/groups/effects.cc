#include "services/groups/effects.h"

#include <algorithm>
#include <iterator>

namespace groups {

using kafka::ErrorCode;

size_t size_of(const std::vector<Record>& records) {
    constexpr size_t record_overhead = 40;  // its lengths, timestamp and offset
    size_t bytes = 0;
    for (const auto& r : records)
        bytes += r.key.size() + (r.value ? r.value->size() : 0) + record_overhead;
    return bytes;
}

void append(Effects& to, Effects more) {
    std::ranges::move(more.answers, std::back_inserter(to.answers));
    std::ranges::move(more.writes, std::back_inserter(to.writes));
    std::ranges::move(more.events, std::back_inserter(to.events));
}

void Turn::change(Record record, Record previous) {
    changes.records.push_back(std::move(record));
    changes.previous.push_back(std::move(previous));
}

void Turn::change(Record record) {
    Record tombstone{record.key, std::nullopt};
    change(std::move(record), std::move(tombstone));
}

void Turn::answer(RequestId to, Answer::Body body) {
    if (to == 0) return;
    auto& answer = effects.answers.emplace_back();
    answer.to = to;
    answer.body = std::move(body);
}

WriteId Turn::write(std::vector<Record> records, Producer in_transaction_of) {
    effects.writes.push_back({++last_write_, std::move(records), in_transaction_of});
    return last_write_;
}

WriteId Turn::write(const Marker& marker) {
    effects.writes.push_back({.id = ++last_write_, .marker = marker});
    return last_write_;
}

ErrorCode answer_for_failed_write(ErrorCode error) {
    switch (error) {
        case ErrorCode::unknown_topic_or_partition:
        case ErrorCode::not_enough_replicas:
        case ErrorCode::not_enough_replicas_after_append:
        case ErrorCode::request_timed_out:
            return ErrorCode::coordinator_not_available;
        case ErrorCode::not_leader_or_follower:
        case ErrorCode::kafka_storage_error:
            return ErrorCode::not_coordinator;
        case ErrorCode::message_too_large:
        case ErrorCode::record_list_too_large:
        case ErrorCode::invalid_fetch_size:
            return ErrorCode::unknown_server_error;
        default:
            return error;
    }
}

}  // namespace groups
