#pragma once
#include <optional>

#include "common/base/time.h"

namespace base {

/// A wall clock for irreversible decisions, such as which records and offsets are old enough to
/// delete. The system's clock can briefly be days ahead: before the host has reached a time server,
/// when a virtual machine resumes, or through an operator's mistake.
///
/// This clock follows backward jumps immediately, since they delete nothing, but advances only as
/// fast as the monotonic clock. A forward jump is accepted once it has lasted for `confirm_ms`:
/// after a suspend, the jump is correct.
class TrustedTime {
  public:
    static constexpr InstantMs confirm_ms = 3'600'000;
    /// Smaller jumps are accepted immediately: what they delete would soon be deleted anyway.
    static constexpr InstantMs small_jump_ms = 60'000;
    /// A gap between two readings counts at most this much towards `confirm_ms`.
    static constexpr InstantMs max_gap_ms = 60'000;

    TrustedTime() = default;
    /// `known` is a time that was trusted before this process started.
    explicit TrustedTime(TimestampMs known) : trusted_(known) {}

    /// Returns the trusted time, given the current readings of both clocks.
    TimestampMs read(InstantMs now, TimestampMs wall);
    /// The time that the cluster's nodes agree on at `now`, or nullopt if it is unknown. It
    /// replaces this node's time while that is more than `small_jump_ms` ahead, however long that
    /// lasts.
    void set_cluster_time(InstantMs now, std::optional<TimestampMs>);

  private:
    struct Reading {
        InstantMs now = 0;
        TimestampMs wall = 0;
    };
    std::optional<TimestampMs> trusted_;
    std::optional<Reading> last_;
    std::optional<TimestampMs> cluster_offset_;  // from the monotonic clock
    InstantMs ahead_ms_ = 0;  // how long the wall clock has been ahead without another jump
};

}  // namespace base
