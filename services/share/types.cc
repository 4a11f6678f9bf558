#include "services/share/types.h"

#include <charconv>

namespace share {

std::string to_string(const Key& key) {
    return key.group + ":" + key.partition.topic.to_string() + ":" +
           std::to_string(key.partition.index);
}

std::optional<Key> parse_key(const std::string& text) {
    const size_t last = text.rfind(':');
    if (last == std::string::npos || last == 0) return std::nullopt;
    const size_t first = text.rfind(':', last - 1);
    if (first == std::string::npos || first == 0) return std::nullopt;
    const auto topic = base::Uuid::parse(text.substr(first + 1, last - first - 1));
    if (!topic) return std::nullopt;
    Key key{text.substr(0, first), {*topic, 0}};
    std::from_chars(text.data() + last + 1, text.data() + text.size(), key.partition.index);
    return to_string(key) == text ? std::optional(key) : std::nullopt;
}

}  // namespace share
