#pragma once
#include <optional>

#include "replication/replica/types.h"

namespace replica {

/// Where a leader epoch ends in a log (KIP-101).
struct EpochEnd {
    LeaderEpoch epoch = -1;  // -1: unknown
    Offset end = -1;

    bool operator==(const EpochEnd&) const = default;
};

/// A truncation that a replica must do before anything else, and report by cut_done().
/// With it goes back a high watermark that is stored: after a restart it would show records of
/// which nobody knows yet whether they are committed.
struct Cut {
    Offset to = 0;
    bool restart = false;  // drop everything and begin at `to`; otherwise truncate to it
    /// The records that go may have been acknowledged: copy them aside first.
    bool set_aside = false;

    bool operator==(const Cut&) const = default;
};

/// What the core asks of the partition's log on this broker. Answered at once, from memory.
class LocalLog {
  public:
    virtual ~LocalLog() = default;

    virtual Offset start() const = 0;
    /// After a power loss the log starts here at the earliest.
    virtual Offset synced_start() const { return start(); }
    virtual Offset end() const = 0;
    /// Up to here everything survives the loss of power; at most end().
    virtual Offset synced() const = 0;
    /// Up to where it is compacted; 0: nothing is.
    virtual Offset compacted() const { return 0; }
    /// Below it a replica may have removed tombstones and markers: see
    /// storage::LogCompaction::purged().
    virtual Offset purged() const { return 0; }
    /// Whether it may have lost records that it had synced.
    virtual bool incomplete() const { return false; }
    /// Set while it has records that the reversal of a link has voided, or would lead with a log
    /// that contradicts the tier. Until it is cut, the replica neither leads nor follows.
    virtual std::optional<Cut> reversal_cut() const { return std::nullopt; }
    /// The newest epoch of its lineage; -1: none.
    virtual LeaderEpoch last_epoch() const = 0;
    /// Where `epoch` ends here: for the newest one end(); for one that the log has not, the largest
    /// smaller one that it has, and where the next begins; below all, the epoch itself and where
    /// the first begins; above all, unknown or as if a later one began at end().
    virtual EpochEnd end_of_epoch(LeaderEpoch) const = 0;
};

}  // namespace replica
