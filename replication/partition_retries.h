#pragma once
#include <optional>
#include <utility>

#include "common/base/time.h"

namespace replication {

/// When a replica retries an append or a truncation that its log could not do for now, for lack of
/// space or of a descriptor. Pure.
class PartitionRetries {
  public:
    static constexpr base::InstantMs delay_ms = 1000;

    /// The leader's records are dropped until the retry, which requests them again.
    void postpone_append(base::InstantMs now) { append_at_ = now + delay_ms; }
    bool is_append_postponed() const { return append_at_.has_value(); }
    /// Returns whether this is a change, so that a series of failures is logged once.
    bool set_appends_fail(bool fail) { return std::exchange(appends_fail_, fail) != fail; }

    void postpone_cut(base::InstantMs now) { cut_at_ = now + delay_ms; }
    void cancel_cut() { cut_at_.reset(); }

    /// These two return true once for a retry that is due.
    bool pop_append(base::InstantMs now) { return pop(append_at_, now); }
    bool pop_cut(base::InstantMs now) { return pop(cut_at_, now); }
    bool any_postponed() const { return append_at_ || cut_at_; }
    void cancel_all() { append_at_ = cut_at_ = std::nullopt; }

  private:
    static bool pop(std::optional<base::InstantMs>& at, base::InstantMs now) {
        if (!at || now < *at) return false;
        at.reset();
        return true;
    }

    std::optional<base::InstantMs> append_at_;
    std::optional<base::InstantMs> cut_at_;
    bool appends_fail_ = false;
};

}  // namespace replication
