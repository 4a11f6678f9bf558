// The part of Groups that is about positions: commit, fetch, delete, expire.
#include "common/base/utf8.h"
#include "services/groups/groups.h"

namespace groups {

using kafka::ErrorCode;

namespace {
/// Tombstones a write may hold: with topic and group names of Kafka's length, well under a batch.
constexpr size_t tombstones_per_write = 500;

template <class Response>
Response the_same_for_each(const auto& request, ErrorCode error) {
    Response response;
    for (const auto& topic : request.topics) {
        auto& answers = response.topics.emplace_back();
        answers.name = topic.name;
        answers.topic_id = topic.topic_id;
        for (const auto& p : topic.partitions) {
            auto& one = answers.partitions.emplace_back();
            one.partition_index = p.partition_index;
            one.error_code = error;
        }
    }
    return response;
}

void refuse_rest(auto& commit, ErrorCode why) {
    for (auto& topic : commit.topics)
        for (auto& p : topic.partitions)
            if (p.error_code == ErrorCode::none) p.error_code = why;
}
}  // namespace

void refuse_all(Answer::Body& body, ErrorCode why) {
    if (auto* commit = std::get_if<kafka::OffsetCommitResponse>(&body)) {
        refuse_rest(*commit, why);
    } else if (auto* in_transaction = std::get_if<kafka::TxnOffsetCommitResponse>(&body)) {
        refuse_rest(*in_transaction, why);
    } else if (auto* offsets = std::get_if<kafka::OffsetDeleteResponse>(&body)) {
        offsets->error_code = why;
        offsets->topics.clear();
    } else if (auto* groups = std::get_if<kafka::DeleteGroupsResponse>(&body)) {
        for (auto& r : groups->results) r.error_code = why;
    } else if (auto* marker = std::get_if<ErrorCode>(&body)) {
        *marker = why;
    } else {
        const auto replace = [why]<class Response>(Response& response) {
            if constexpr (requires { response.error_code; }) response = Response{.error_code = why};
            else if constexpr (requires { response.response; }) response = Response::rejected(why);
        };
        std::visit(replace, body);
    }
}

kafka::OffsetCommitResponse refuse(const kafka::OffsetCommitRequest& request, ErrorCode why) {
    return the_same_for_each<kafka::OffsetCommitResponse>(request, why);
}

kafka::TxnOffsetCommitResponse refuse(const kafka::TxnOffsetCommitRequest& request, ErrorCode why) {
    return the_same_for_each<kafka::TxnOffsetCommitResponse>(request, why);
}

kafka::OffsetFetchResponse::OffsetFetchResponseGroup refuse(
    const kafka::OffsetFetchRequest::OffsetFetchRequestGroup& request, ErrorCode why) {
    return {.group_id = request.group_id, .error_code = why};
}

kafka::OffsetFetchRequest in_groups(const kafka::OffsetFetchRequest& request) {
    kafka::OffsetFetchRequest out;
    out.require_stable = request.require_stable;
    auto& group = out.groups.emplace_back();
    group.group_id = request.group_id;
    if (!request.topics) {
        group.topics.reset();
        return out;
    }
    for (const auto& topic : *request.topics) {
        auto& asked = group.topics->emplace_back();
        asked.name = topic.name;
        asked.partition_indexes = topic.partition_indexes;
    }
    return out;
}

kafka::OffsetFetchResponse single_group(
    const kafka::OffsetFetchRequest& asked,
    kafka::OffsetFetchResponse::OffsetFetchResponseGroup group) {
    kafka::OffsetFetchResponse response;
    response.error_code = group.error_code;
    if (group.error_code != ErrorCode::none) {
        if (!asked.topics) return response;
        // Versions 0 and 1 have room for an error in partitions only.
        for (const auto& topic : *asked.topics) {
            auto& to = response.topics.emplace_back();
            to.name = topic.name;
            for (const auto partition : topic.partition_indexes) {
                auto& p = to.partitions.emplace_back();
                p.partition_index = partition;
                p.committed_offset = -1;
                p.error_code = group.error_code;
            }
        }
        return response;
    }
    for (auto& topic : group.topics) {
        auto& to = response.topics.emplace_back();
        to.name = std::move(topic.name);
        for (auto& p : topic.partitions)
            to.partitions.push_back({.partition_index = p.partition_index,
                                     .committed_offset = p.committed_offset,
                                     .committed_leader_epoch = p.committed_leader_epoch,
                                     .metadata = std::move(p.metadata),
                                     .error_code = p.error_code});
    }
    return response;
}

Effects Groups::overdue(Now now, WriteId id) {
    Turn turn(now, last_write_);
    journal_overdue(id, turn);
    const auto it = waiting_.find(id);
    if (it == waiting_.end() || it->second.request == 0) return std::move(turn.effects);
    auto response = it->second.response;
    refuse_all(response, ErrorCode::coordinator_not_available);
    turn.answer(std::exchange(it->second.request, 0), std::move(response));
    return std::move(turn.effects);
}

ErrorCode Groups::check_commit(const kafka::OffsetCommitRequest& request, int16_t version,
                               Now now) {
    const auto it = groups_.find(request.group_id);
    const int32_t generation = request.generation_id_or_member_epoch;
    if (it != groups_.end()) return it->second.group.check_commit(request, version, now);
    // Who manages its own partitions makes the group by its first commit.
    if (generation < 0) return ErrorCode::none;
    return version >= 9 ? ErrorCode::group_id_not_found : ErrorCode::illegal_generation;
}

ErrorCode Groups::check_commit(const kafka::TxnOffsetCommitRequest& request,
                               int16_t version) const {
    if (request.group_id.empty()) return ErrorCode::invalid_group_id;
    const int32_t generation = request.generation_id_or_member_epoch;
    const auto* group = find(request.group_id);
    if (group == nullptr && generation >= 0)
        return version >= 6 ? ErrorCode::group_id_not_found : ErrorCode::illegal_generation;
    if (group != nullptr) {
        const auto error = group->check_commit(request, version);
        if (error != ErrorCode::none) return error;
    }
    return offsets_.pending().size() < config_->pending_offsets_max
               ? ErrorCode::none
               : ErrorCode::coordinator_not_available;
}

Effects Groups::commit(Now now, const kafka::OffsetCommitRequest& request, RequestId to,
                       int16_t version) {
    const auto retention = request.retention_time_ms;
    return write_positions(now, request, to, check_commit(request, version, now), {},
                           retention < 0 ? -1 : now.wall + retention);
}

Effects Groups::commit(Now now, const kafka::TxnOffsetCommitRequest& request, RequestId to,
                       int16_t version) {
    return write_positions(now, request, to, check_commit(request, version),
                           {{request.producer_id}, request.producer_epoch}, -1);
}

Effects Groups::end_transaction(Now now, const Marker& marker, RequestId to) {
    Turn turn(now, last_write_);
    const TransactionEnd end{marker.marker.producer, marker.marker.committed};
    waiting_.emplace(turn.write(marker), Waiting{to, ErrorCode::none, {}, {}, end});
    return std::move(turn.effects);
}

template <class Request>
Effects Groups::write_positions(Now now, const Request& request, RequestId to, ErrorCode error,
                                Producer producer, base::TimestampMs expire_timestamp) {
    Turn turn(now, last_write_);
    if (error == ErrorCode::none && lacks_memory_for(request.group_id, now))
        error = ErrorCode::coordinator_not_available;
    auto response = refuse(request, error);
    std::vector<Offsets::Change> changes;
    std::vector<Record> records;
    // In characters of UTF-16, as Kafka counts them.
    const auto metadata_most = static_cast<size_t>(config_->metadata_max_bytes);
    for (size_t t = 0; t < request.topics.size() && error == ErrorCode::none; ++t) {
        const auto& topic = request.topics[t];
        for (size_t i = 0; i < topic.partitions.size(); ++i) {
            const auto& p = topic.partitions[i];
            const auto metadata = p.committed_metadata.value_or("");
            if (base::utf16_length(metadata) > metadata_most) {
                response.topics[t].partitions[i].error_code = ErrorCode::offset_metadata_too_large;
                continue;
            }
            OffsetCommitValue value{.offset = p.committed_offset,
                                    .leader_epoch = p.committed_leader_epoch,
                                    .metadata = metadata,
                                    .commit_timestamp = now.wall,
                                    .expire_timestamp = expire_timestamp,
                                    .topic_id = topic.topic_id};
            OffsetKey key{request.group_id, topic.name, p.partition_index};
            if (auto parked = displaced_offset(key, topic.topic_id)) {
                records.push_back(to_record(parked->key, *parked->value));
                changes.push_back(*std::move(parked));
            }
            records.push_back(to_record(key, value));
            changes.push_back({std::move(key), std::move(value)});
        }
    }
    if (records.empty()) {
        turn.answer(to, std::move(response));
    } else {
        add(request.group_id, now);
        const auto id = turn.write(std::move(records), producer);
        offsets_.start(id, std::move(changes), producer.id);
        waiting_.emplace(id, Waiting{to, std::move(response), request.group_id, {}});
    }
    settle(request.group_id, turn);
    return std::move(turn.effects);
}

kafka::OffsetFetchResponse::OffsetFetchResponseGroup Groups::fetch(
    const kafka::OffsetFetchRequest::OffsetFetchRequestGroup& request, bool require_stable,
    const Offsets::Which& hidden) const {
    const auto* group = find(request.group_id);
    const auto error = group == nullptr ? ErrorCode::none : group->check_fetch(request);
    // As in Kafka, a share group is not found, and so has no offsets. Monitors fetch those of every
    // group that they list.
    if (error != ErrorCode::none && error != ErrorCode::group_id_not_found)
        return refuse(request, error);
    kafka::OffsetFetchResponse::OffsetFetchResponseGroup response;
    response.group_id = request.group_id;
    const auto unparked = unparked_offsets(request.group_id);
    const auto held = [&](const OffsetKey& key) {
        const auto* value = offsets_.find(key);
        if (value != nullptr && !(hidden && hidden(key, *value))) return value;
        const auto found = unparked.find(key);
        return found == unparked.end() ? nullptr : found->second;
    };
    const auto unstable = [&](const OffsetKey& key) {
        return require_stable && offsets_.unstable(key, hidden);
    };
    const auto put = [&](auto& topic, const OffsetKey& key, const OffsetCommitValue* value) {
        auto& p = topic.partitions.emplace_back();
        p.partition_index = key.partition;
        if (unstable(key)) {
            p.error_code = ErrorCode::unstable_offset_commit;
            value = nullptr;
        }
        p.committed_offset = value == nullptr ? -1 : value->offset;
        p.committed_leader_epoch = value == nullptr ? -1 : value->leader_epoch;
        p.metadata = value == nullptr ? "" : value->metadata;
    };
    if (!request.topics) {
        auto keys = offsets_.keys_of(request.group_id);
        for (const auto& [key, value] : unparked)
            if (const auto at = std::ranges::lower_bound(keys, key); at == keys.end() || *at != key)
                keys.insert(at, key);
        for (const auto& key : keys) {
            const auto* value = held(key);
            if (value == nullptr && !unstable(key)) continue;
            if (response.topics.empty() || response.topics.back().name != key.topic)
                response.topics.emplace_back().name = key.topic;
            if (value != nullptr) response.topics.back().topic_id = value->topic_id;
            put(response.topics.back(), key, value);
        }
        return response;
    }
    for (const auto& asked : *request.topics) {
        auto& topic = response.topics.emplace_back();
        topic.name = asked.name;
        topic.topic_id = asked.topic_id;
        for (const auto partition : asked.partition_indexes) {
            const OffsetKey key{request.group_id, asked.name, partition};
            const auto* value = held(key);
            // A position in an earlier topic of the same name says nothing about this one.
            const bool other_topic = value != nullptr && !value->topic_id.is_zero() &&
                                     !asked.topic_id.is_zero() && value->topic_id != asked.topic_id;
            put(topic, key, other_topic ? nullptr : value);
        }
    }
    return response;
}

WriteId Groups::bury(const std::vector<OffsetKey>& keys, std::vector<Record> of_group, Turn& turn) {
    WriteId last = 0;
    size_t at = 0;
    do {
        std::vector<Record> records;
        std::vector<Offsets::Change> changes;
        for (; at < keys.size() && records.size() < tombstones_per_write; ++at) {
            records.push_back(tombstone(keys[at]));
            changes.push_back({keys[at], std::nullopt});
        }
        if (at == keys.size()) std::ranges::move(of_group, std::back_inserter(records));
        last = turn.write(std::move(records));
        offsets_.start(last, std::move(changes));
        if (at < keys.size()) waiting_.emplace(last, Waiting{0, {}, keys[at].group, {}});
    } while (at < keys.size());
    return last;
}

Effects Groups::delete_offsets(Now now, const kafka::OffsetDeleteRequest& request, RequestId to) {
    Turn turn(now, last_write_);
    kafka::OffsetDeleteResponse response;
    const auto* group = find(request.group_id);
    if (request.group_id.empty()) response.error_code = ErrorCode::invalid_group_id;
    else if (group == nullptr || find_share(request.group_id) != nullptr)
        response.error_code = ErrorCode::group_id_not_found;
    // What members of another protocol own can't be seen.
    else if (!group->is_empty() && !group->of_consumers())
        response.error_code = ErrorCode::non_empty_group;
    std::vector<OffsetKey> keys;
    if (response.error_code == ErrorCode::none) {
        for (const auto& topic : request.topics) {
            auto& answers = response.topics.emplace_back();
            answers.name = topic.name;
            for (const auto& p : topic.partitions) {
                auto& one = answers.partitions.emplace_back();
                one.partition_index = p.partition_index;
                OffsetKey key{request.group_id, topic.name, p.partition_index};
                if (group->subscribed_to(topic.name))
                    one.error_code = ErrorCode::group_subscribed_to_topic;
                else if (offsets_.find(key) != nullptr || offsets_.changing(key))
                    keys.push_back(std::move(key));
            }
        }
    }
    if (keys.empty()) {
        turn.answer(to, std::move(response));
        return std::move(turn.effects);
    }
    const auto id = bury(keys, {}, turn);
    waiting_.emplace(id, Waiting{to, std::move(response), request.group_id, {}});
    return std::move(turn.effects);
}

Effects Groups::delete_group(Now now, const std::string& id, RequestId to) {
    Turn turn(now, last_write_);
    kafka::DeleteGroupsResponse response;
    auto& result = response.results.emplace_back();
    result.group_id = id;
    const auto* group = find(id);
    if (group == nullptr) result.error_code = ErrorCode::group_id_not_found;
    else if (!group->is_empty()) result.error_code = ErrorCode::non_empty_group;
    // The removal of its last member may yet be undone. Clients retry.
    else if (is_writing(id)) result.error_code = ErrorCode::coordinator_load_in_progress;
    // delete_share_offsets() has not succeeded.
    else if (const auto* shared = find_share(id); shared != nullptr && shared->has_state())
        result = {id, ErrorCode::coordinator_not_available,
                  "The state of the share group's partitions could not be deleted. Try again."};
    if (result.error_code != ErrorCode::none) {
        turn.answer(to, std::move(response));
        return std::move(turn.effects);
    }
    const auto write = bury(offsets_.keys_of(id), group->tombstones(), turn);
    waiting_.emplace(write, Waiting{to, std::move(response), id, take(id)});
    return std::move(turn.effects);
}

Effects Groups::expire(Now now, const base::KeyRange& range) {
    Turn turn(now, last_write_);
    const auto retention_ms = cluster_->offsets_retention_ms().value_or(config_->retention_ms);
    const auto clock = cluster_->retention_pause().clock(now.wall, retention_ms);
    for (const auto& id : ids_in(range)) {
        const auto& group = groups_.at(id).group;
        const auto expiry = group.offset_expiry();
        if (!expiry || is_writing(id)) continue;
        const auto old = offsets_.expired(id, *expiry, clock, retention_ms);
        const bool nothing_left = old.size() == offsets_.keys_of(id).size();
        if (nothing_left && group.is_unused()) {
            const auto write = bury(old, group.tombstones(), turn);
            waiting_.emplace(write, Waiting{0, {}, id, take(id)});
        } else if (!old.empty()) {
            waiting_.emplace(bury(old, {}, turn), Waiting{0, {}, id, {}});
        }
    }
    return std::move(turn.effects);
}

Effects Groups::drop(Now now, const Offsets::Which& which, const base::KeyRange& range) {
    Turn turn(now, last_write_);
    std::map<std::string, std::vector<OffsetKey>> keys;
    for (auto& key : offsets_.keys_where(which, range)) keys[key.group].push_back(std::move(key));
    // Each write is some group's, which may have nothing left afterwards.
    for (const auto& [group, its_keys] : keys)
        waiting_.emplace(bury(its_keys, {}, turn), Waiting{0, {}, group, {}});
    return std::move(turn.effects);
}

}  // namespace groups
