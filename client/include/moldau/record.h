#pragma once
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string_view>

namespace moldau {

struct Header {
    std::string_view key;
    std::optional<std::string_view> value = {};  // nothing: null
};

/// A record to be sent. Its bytes are copied before send() returns.
struct Message {
    /// A view of an array or a vector of headers, or of a list in braces:
    ///
    ///     producer.send("orders", {.value = order, .headers = {{"type", "new"}, {"v", "2"}}});
    ///
    /// Such a list is a temporary: write it in the call of send(), not in a variable's initializer.
    struct Headers : std::span<const Header> {
        using std::span<const Header>::span;
        constexpr Headers() = default;
        constexpr Headers(std::span<const Header> all) : span(all) {}
        /// A template, so that the next constructor wins where both match.
        template <class = void>
        constexpr Headers(std::initializer_list<Header> all) : span(all.begin(), all.size()) {}
        /// One list in a second pair of braces, as a std::span takes it. Otherwise {{{"a", "b"}}}
        /// would be a key from the pointer "a" to the pointer "b".
        constexpr Headers(std::initializer_list<std::initializer_list<Header>> one)
            : span(one.size() == 0 ? span() : span(one.begin()->begin(), one.begin()->size())) {}
    };

    std::optional<std::string_view> key = {};    // nothing: null
    std::optional<std::string_view> value = {};  // nothing: null, a tombstone in a compacted topic
    Headers headers = {};
    int32_t partition = -1;     // -1: as the producer's partitioner says
    int64_t timestamp_ms = -1;  // since 1970; -1: now
};

/// A record that was read: views into what has arrived. They are valid as long as the Records that
/// they come from, and `headers` until the next record.
struct Record {
    int64_t offset = -1;
    int64_t timestamp_ms = -1;              // since 1970
    std::optional<std::string_view> key;    // nothing: null
    std::optional<std::string_view> value;  // nothing: null
    std::span<const Header> headers;
};

}  // namespace moldau
