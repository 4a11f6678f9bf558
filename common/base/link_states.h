// The states of a cluster link and its topics. The numbers are stored and sent.
// docs/decisions/0042-a-link-keeps-its-states-in-the-metadata.md has the transitions.
#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace base {

enum class LinkState : int8_t {
    active,
    paused,     // nothing is synced, and no topics are created
    promoting,  // all of its topics are being promoted, including those that appear meanwhile
    finished,   // promoted or failed over as a whole: it no longer contacts the source
};

enum class CopyState : int8_t {
    copying,
    paused,
    draining,  // still copying, until the source stands still and everything is committed here
    stopping,  // the leaders end their logs; it never returns to copying
    writable,
};

/// Why a partition stopped copying. Its records are kept.
enum class CopyFailure : int8_t {
    none,
    diverged,        // the source lost records that are here
    records_missed,  // the source deleted records before they were copied
    topic_deleted,   // at the source, or recreated with another id
    old_format,      // message format 0 or 1
    invalid_batch,
};

inline constexpr std::array<std::string_view, 4> link_state_names = {"active", "paused",
                                                                     "promoting", "finished"};
inline constexpr std::array<std::string_view, 5> copy_state_names = {
    "copying", "paused", "draining", "stopping", "writable"};
inline constexpr std::array<std::string_view, 6> copy_failure_names = {
    "none", "diverged", "records_missed", "topic_deleted", "old_format", "invalid_batch"};

/// "unknown" for a value of a newer release.
template <class Enum, size_t N>
constexpr std::string_view name_in(const std::array<std::string_view, N>& names, Enum value) {
    const auto index = static_cast<uint8_t>(value);
    return index < N ? names[index] : "unknown";
}
constexpr std::string_view name(LinkState state) { return name_in(link_state_names, state); }
constexpr std::string_view name(CopyState state) { return name_in(copy_state_names, state); }
constexpr std::string_view name(CopyFailure why) { return name_in(copy_failure_names, why); }

/// Whether the leaders fetch from the source, except for failed partitions.
constexpr bool is_fetching(CopyState state) {
    return state == CopyState::copying || state == CopyState::draining;
}
/// Whether the topic has been cut over, or can no longer avoid it.
constexpr bool is_cut_over(CopyState state) {
    return state == CopyState::stopping || state == CopyState::writable;
}

}  // namespace base
