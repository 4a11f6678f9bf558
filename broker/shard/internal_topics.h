#pragma once
#include <string_view>

namespace broker {

inline constexpr std::string_view offsets_topic = "__consumer_offsets";
inline constexpr std::string_view transactions_topic = "__transaction_state";
inline constexpr std::string_view audit_topic = "__moldau_audit";

/// Whether the topic is reserved for the cluster's own use.
inline bool internal_topic(std::string_view name) {
    return name == offsets_topic || name == transactions_topic || name == audit_topic ||
           name == "__share_group_state";
}

}  // namespace broker
