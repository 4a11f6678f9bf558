// Counts the entries of a request for RequestLimits::check(), and drops its repeated ones.
#pragma once
#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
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

/// Keeps the first few entries that repeat an earlier one, and removes the others.
class RepeatFilter {
  public:
    explicit RepeatFilter(size_t max_repeats) : repeats_left_(max_repeats) {}

    /// Changes only the requests in which a repetition could cost much more than its few bytes.
    template <class Request>
    void apply(Request& request) {
        using enum kafka::ApiKey;
        constexpr kafka::ApiKey key = Request::api.key;
        if constexpr (key == list_offsets) {
            filter_partitions(request.topics);
        } else if constexpr (key == offset_fetch) {
            filter_names(request.groups);
            if (request.topics) filter_partitions(*request.topics);
            for (auto& group : request.groups)
                if (group.topics) filter_partitions(*group.topics);
        } else if constexpr (key == describe_groups || key == consumer_group_describe ||
                             key == share_group_describe || key == streams_group_describe ||
                             key == describe_transactions || key == describe_share_group_offsets) {
            filter_names(request.*Sliced<Request>::entries);
        }
    }

  private:
    bool drops(bool is_new) {
        if (is_new) return false;
        if (repeats_left_ == 0) return true;
        --repeats_left_;
        return false;
    }

    template <class Topic>
    void filter_partitions(std::vector<Topic>& topics) {
        absl::flat_hash_set<std::tuple<std::string_view, base::Uuid, int32_t>> seen;
        for (Topic& topic : topics) {
            base::Uuid id;
            if constexpr (requires { topic.topic_id; }) id = topic.topic_id;
            const auto drops_index = [&](int32_t index) {
                return drops(seen.emplace(topic.name, id, index).second);
            };
            if constexpr (requires { topic.partition_indexes; })
                std::erase_if(topic.partition_indexes, drops_index);
            else
                std::erase_if(topic.partitions,
                              [&](const auto& one) { return drops_index(one.partition_index); });
        }
    }

    template <class Entry>
    void filter_names(std::vector<Entry>& entries) {
        if (entries.size() < 2) return;
        absl::flat_hash_set<std::string> seen(entries.size());  // copies, as the entries move
        std::erase_if(entries, [&](const Entry& entry) {
            return drops(seen.insert(entry_name(entry)).second);
        });
    }

    size_t repeats_left_;
};

template <class Request>
EntryCounts count_entries(const Request& request) {
    EntryCounts counts{outer_entries(request)};
    if constexpr (requires { request.share_session_epoch; })
        for (const auto& topic : request.topics)
            for (const auto& partition : topic.partitions)
                for (const auto& batch : partition.acknowledgement_batches)
                    counts.acknowledge_types += batch.acknowledge_types.size();
    return counts;
}

}  // namespace broker
