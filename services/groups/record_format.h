// Encoding and decoding that the records of all kinds of groups share. For .cc files only.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/endian.h"
#include "common/base/status.h"
#include "common/kafka/codec.h"

namespace groups::format {

/// The key of a record about a whole group.
struct GroupIdKey {
    static constexpr kafka::Format format{{0, INT16_MAX}};
    std::string group;

    static void fields(auto& m, auto& f) { f("group", m.group); }
};

/// The key of a record about a member or a pattern.
struct NamedKey {
    static constexpr kafka::Format format{{0, INT16_MAX}};
    std::string group;
    std::string name;

    static void fields(auto& m, auto& f) {
        f("group", m.group);
        f("name", m.name);
    }
};

/// See by_topic() and partition_set().
struct TopicPartitions {
    base::Uuid topic_id;
    std::vector<int32_t> partitions;

    static void fields(auto& m, auto& f) {
        f("topic_id", m.topic_id);
        f("partitions", m.partitions);
    }
    bool operator==(const TopicPartitions&) const = default;
};

/// The value of types 6 and 12.
struct TargetEpochValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    int32_t epoch = 0;
    int64_t timestamp = 0;

    static void fields(auto& m, auto& f) {
        f("assignment_epoch", m.epoch);
        f.tag(0, "assignment_timestamp", m.timestamp, kafka::since(0));
    }
};

/// The value of types 7 and 13.
struct TargetValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    std::vector<TopicPartitions> topics;

    static void fields(auto& m, auto& f) { f("topic_partitions", m.topics); }
};

/// Encodes a message after its version. The version of a key is the type of its record.
template <class T>
base::Bytes versioned(const T& message, kafka::Version version) {
    auto bytes = kafka::encode(message, version, sizeof(version)).bytes;
    base::store_be(bytes.data(), version);
    return bytes;
}

/// Removes the version from the front, if there is one.
inline std::optional<kafka::Version> take_version(base::View& in) {
    if (in.size() < sizeof(kafka::Version)) return std::nullopt;
    const auto version = base::load_be<kafka::Version>(in.data());
    in = in.subspan(sizeof(version));
    return version;
}

template <class T>
base::Result<T> read_value(base::View in) {
    const auto version = take_version(in);
    if (!version) return base::invalid("a value without a version");
    if (!T::format.versions.has(*version))
        return base::invalid("a value of version " + std::to_string(*version));
    // Not the budget of a request of this size: a record is denser than the request that caused it.
    return kafka::decode<T>(in, *version, kafka::Budget{});
}

}  // namespace groups::format
