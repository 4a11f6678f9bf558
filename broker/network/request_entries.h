// Counts the entries of a request, for RequestLimits::check().
#pragma once
#include <algorithm>
#include <cstddef>
#include <optional>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "broker/network/request_limits.h"
#include "broker/network/slices.h"

namespace broker {

/// A visitor of a message's fields.
struct OuterEntries {
    size_t count = 0;

    template <class T>
    void operator()(std::string_view, const T&, kafka::When = {}) {}
    template <class T>
    void operator()(std::string_view, const std::vector<T>& array, kafka::When = {}) {
        if (sizeof(T) > 1) count += array.size();
    }
    template <class T>
    void operator()(std::string_view name, const std::optional<T>& value, kafka::When = {}) {
        if (value) (*this)(name, *value);
    }
    template <class T>
    void tag(uint32_t, std::string_view name, const T& value, kafka::When,
             const std::type_identity_t<T>& = T{}) {
        (*this)(name, value);
    }
};

/// Or those of one group, if they are more: a group is not split into slices.
template <class Request>
size_t outer_entries(const Request& request) {
    OuterEntries entries;
    Request::fields(request, entries);
    // Their limit on nested entries is meant for acknowledgements.
    if constexpr (requires { request.share_session_epoch; })
        for (const auto& topic : request.topics) entries.count += topic.partitions.size();
    if constexpr (IsSliced<Request>)
        for (const auto& entry : request.*Sliced<Request>::entries)
            entries.count = std::max(entries.count, nested_entries(entry));
    return entries.count;
}

template <class Topic>
size_t repeated_partitions(const std::vector<Topic>& topics) {
    absl::flat_hash_set<std::tuple<std::string_view, base::Uuid, int32_t>> seen;
    size_t count = 0;
    for (const Topic& topic : topics) {
        base::Uuid id;
        if constexpr (requires { topic.topic_id; }) id = topic.topic_id;
        const auto add = [&](int32_t index) {
            if (!seen.emplace(topic.name, id, index).second) ++count;
        };
        if constexpr (requires { topic.partition_indexes; })
            for (const int32_t index : topic.partition_indexes) add(index);
        else
            for (const auto& partition : topic.partitions) add(partition.partition_index);
    }
    return count;
}

template <class Entry>
size_t repeated_names(const std::vector<Entry>& entries) {
    if (entries.size() < 2) return 0;
    absl::flat_hash_set<std::string_view> seen(entries.size());
    for (const Entry& entry : entries) seen.emplace(entry_name(entry));
    return entries.size() - seen.size();
}

/// Of the requests in which a repetition could cost much more than its few bytes.
template <class Request>
size_t repeated_entries(const Request& request) {
    using enum kafka::ApiKey;
    constexpr kafka::ApiKey key = Request::api.key;
    if constexpr (key == describe_producers || key == list_offsets) {
        return repeated_partitions(request.topics);
    } else if constexpr (key == offset_fetch) {
        size_t count = request.topics ? repeated_partitions(*request.topics) : 0;
        for (const auto& group : request.groups)
            if (group.topics) count += repeated_partitions(*group.topics);
        return count + repeated_names(request.groups);
    } else if constexpr (key == describe_groups || key == consumer_group_describe ||
                         key == share_group_describe || key == describe_transactions ||
                         key == describe_share_group_offsets) {
        return repeated_names(request.*Sliced<Request>::entries);
    } else {
        return 0;
    }
}

template <class Request>
EntryCounts count_entries(const Request& request) {
    EntryCounts counts{outer_entries(request), repeated_entries(request)};
    if constexpr (requires { request.share_session_epoch; })
        for (const auto& topic : request.topics)
            for (const auto& partition : topic.partitions)
                for (const auto& batch : partition.acknowledgement_batches)
                    counts.acknowledge_types += batch.acknowledge_types.size();
    return counts;
}

}  // namespace broker
