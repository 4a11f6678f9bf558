#pragma once
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string_view>

namespace moldau {

struct Header {
    std::string_view key;
    std::optional<std::string_view> value = {};  // std::nullopt: null
};

/// A record to send. Its bytes are copied before send() returns.
struct Message {
    /// A view of an array, a vector or a braced list of headers:
    ///
    ///     producer.send("orders", {.value = order, .headers = {{"type", "new"}, {"v", "2"}}});
    ///
    /// A braced list is a temporary: write it in the send() call, not in a variable's initializer.
    struct Headers : std::span<const Header> {
        // NOLINTNEXTLINE(modernize-use-equals-default): the constructors are inherited.
        using std::span<const Header>::span;
        constexpr Headers() = default;
        constexpr Headers(std::span<const Header> all) : span(all) {}
        /// A template, so that the next constructor wins where both match.
        template <class = void>
        constexpr Headers(std::initializer_list<Header> all) : span(all.begin(), all.size()) {}
        /// One list in an extra pair of braces, as std::span accepts it. Without this overload,
        /// {{{"a", "b"}}} would be a key that spans from the pointer "a" to the pointer "b".
        constexpr Headers(std::initializer_list<std::initializer_list<Header>> one)
            : span(one.size() == 0 ? span() : span(one.begin()->begin(), one.begin()->size())) {}
    };

    std::optional<std::string_view> key = {};  // std::nullopt: null
    // std::nullopt: null, a tombstone in a compacted topic
    std::optional<std::string_view> value = {};
    Headers headers = {};
    int32_t partition = -1;     // -1: the producer's partitioner chooses
    int64_t timestamp_ms = -1;  // since the Unix epoch; -1: the current time
};

/// A consumed record. Its views are valid for the lifetime of the Records that it came from, except
/// that `headers` is valid only until the iterator advances.
struct Record {
    int64_t offset = -1;
    int64_t timestamp_ms = -1;              // since the Unix epoch
    std::optional<std::string_view> key;    // std::nullopt: null
    std::optional<std::string_view> value;  // std::nullopt: null
    std::span<const Header> headers;
};

}  // namespace moldau
