// Counts the entries of a request, for RequestLimits::check().
#pragma once
#include <cstddef>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "broker/network/slices.h"
#include "kafka/messages/describe_producers.h"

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

template <class Request>
size_t outer_entries(const Request& request) {
    OuterEntries entries;
    Request::fields(request, entries);
    return entries.count;
}

/// The groups, transactions or partitions to describe that an earlier entry has named.
template <class Request>
size_t repeated_entries(const Request& request) {
    size_t repeats = 0;
    if constexpr (std::is_same_v<Request, kafka::DescribeProducersRequest>) {
        absl::flat_hash_set<std::pair<std::string_view, int32_t>> seen;
        for (const auto& topic : request.topics)
            for (const int32_t index : topic.partition_indexes)
                if (!seen.emplace(topic.name, index).second) ++repeats;
    } else if constexpr (IsSliced<Request> &&
                         !std::is_same_v<Request, kafka::DescribeConfigsRequest>) {
        const auto& entries = request.*Sliced<Request>::entries;
        if (entries.size() < 2) return 0;
        absl::flat_hash_set<std::string_view> seen(entries.size());
        for (const auto& entry : entries) seen.emplace(entry_name(entry));
        repeats = entries.size() - seen.size();
    }
    return repeats;
}

}  // namespace broker
