#include "common/kafka/consumer_protocol.h"

#include <string_view>

#include "common/base/endian.h"

namespace kafka {

namespace {

template <class I>
void put_number(base::Bytes& out, I value) {
    out.resize(out.size() + sizeof(I));
    base::store_be(out.data() + out.size() - sizeof(I), value);
}

void put_name(base::Bytes& out, const std::string& name) {
    put_number(out, static_cast<int16_t>(name.size()));
    const auto bytes = base::as_bytes(name);
    out.insert(out.end(), bytes.begin(), bytes.end());
}

constexpr int16_t kVersion = 0;
constexpr int32_t kNoUserData = -1;

}  // namespace

base::Bytes subscription(const std::vector<std::string>& topics) {
    base::Bytes out;
    put_number(out, kVersion);
    put_number(out, static_cast<int32_t>(topics.size()));
    for (const auto& topic : topics) put_name(out, topic);
    put_number(out, kNoUserData);
    return out;
}

std::optional<std::vector<std::string>> read_subscription(base::View in) {
    constexpr size_t head = sizeof(int16_t) + sizeof(int32_t), min_name_size = sizeof(int16_t);
    if (in.size() < head || base::load_be<int16_t>(in.data()) < 0) return std::nullopt;
    const auto count = base::load_be<int32_t>(in.data() + sizeof(int16_t));
    in = in.subspan(head);
    if (count < 0 || static_cast<size_t>(count) > in.size() / min_name_size) return std::nullopt;
    std::vector<std::string> topics;
    for (int32_t i = 0; i < count; ++i) {
        if (in.size() < min_name_size) return std::nullopt;
        const auto size = base::load_be<int16_t>(in.data());
        in = in.subspan(min_name_size);
        if (size < 0 || static_cast<size_t>(size) > in.size()) return std::nullopt;
        topics.emplace_back(base::as_text(in.first(static_cast<size_t>(size))));
        in = in.subspan(static_cast<size_t>(size));
    }
    return topics;
}

base::Bytes assignment(const TopicPartitions& partitions) {
    std::map<std::string, std::vector<base::PartitionIndex>> by_topic;
    for (const auto& [topic, index] : partitions) by_topic[topic].push_back(index);
    base::Bytes out;
    put_number(out, kVersion);
    put_number(out, static_cast<int32_t>(by_topic.size()));
    for (const auto& [topic, indexes] : by_topic) {
        put_name(out, topic);
        put_number(out, static_cast<int32_t>(indexes.size()));
        for (const auto index : indexes) put_number(out, index);
    }
    put_number(out, kNoUserData);
    return out;
}

std::map<std::string, TopicPartitions> assign_ranges(
    const std::map<std::string, std::vector<std::string>>& topics,
    const std::map<std::string, int32_t>& counts) {
    std::map<std::string, TopicPartitions> out;
    // Index by topic first: a group may have a thousand members with a thousand topics each.
    std::map<std::string_view, std::vector<TopicPartitions*>> subscribers;
    for (const auto& [member, subscribed] : topics) {
        auto* const share = &out[member];
        for (const auto& topic : subscribed) {
            auto& all = subscribers[topic];
            // a topic may be repeated
            if (all.empty() || all.back() != share) all.push_back(share);
        }
    }
    for (const auto& [topic, count] : counts) {
        const auto& members = subscribers[topic];
        int32_t next = 0;
        for (size_t i = 0; i < members.size(); ++i) {
            const auto all = static_cast<int32_t>(members.size());
            const int32_t share = count / all + (static_cast<int32_t>(i) < count % all ? 1 : 0);
            for (const int32_t end = next + share; next < end; ++next)
                members[i]->emplace_back(topic, next);
        }
    }
    return out;
}

}  // namespace kafka
