#pragma once
#include <cstdint>
#include <variant>

#include "replication/replica/local_log.h"
#include "replication/replica/types.h"

namespace replica {

// What a leader and a follower of one partition tell each other. Messages may be lost, repeated,
// late and in any order; a session, which begins with each Attach, tells them apart. Records that
// are lost within a session show as a gap; for the last ones whoever carries the messages has to
// report that the stream broke (follower_lost, leader_lost).

/// Followers of the first release don't tell where their logs start, nor do leaders always know
/// what all replicas have compacted.
constexpr Offset kNotTold = -1;

/// A follower says where it stands, and wants to follow. Taken only in the epoch in which both are.
struct Attach {
    BrokerId from = kNobody;
    int64_t broker_epoch = -1;
    LeaderEpoch epoch = -1;
    uint64_t session = 0;  // rises with each Attach of a process
    Offset end = 0;
    Offset synced = 0;
    LeaderEpoch last_epoch = -1;  // of its log; -1: none
    /// It follows no more, and should not be in the ISR: it can't do its part.
    bool leaves = false;
    /// A part of what it has can't be read, and is about to be fetched again.
    bool damaged = false;
    Offset start = kNotTold;   // of its log
    Offset compacted = 0;      // its log, up to here
    Offset purged = kNotTold;  // see LocalLog::purged
    bool slow_disk = false;    // see Replica::set_slow

    bool operator==(const Attach&) const = default;
};

/// From the leader's start on the follower's log is a part of the leader's, of which records come
/// from its end on. What the follower has before goes: nobody can tell any more whether it is
/// right.
struct Accepted {
    Offset from = 0;
    Offset start = 0;
    Offset high_watermark = 0;

    bool operator==(const Accepted&) const = default;
};
/// The logs part. The follower cuts its own back and attaches anew.
struct Diverged {
    EpochEnd known;  // the leader's end of the follower's last epoch, or of the largest below

    bool operator==(const Diverged&) const = default;
};
/// The follower drops its log and begins at `at`, where the leader's starts. It has nothing after
/// that, or was compacted too differently from the leader to go on.
struct Restart {
    Offset at = 0;

    bool operator==(const Restart&) const = default;
};
/// The follower is behind in its metadata, or is no replica: it asks again when it knows more.
/// A leader whose epoch ends also sends it to each follower, with the new epoch and no session.
struct NotNow {
    bool operator==(const NotNow&) const = default;
};

struct AttachReply {
    LeaderEpoch epoch = -1;
    uint64_t session = 0;
    std::variant<NotNow, Accepted, Diverged, Restart> outcome;

    bool operator==(const AttachReply&) const = default;
};

/// Goes before records, of which the first has offset `from`, or stands alone to tell of a new high
/// watermark.
struct Offer {
    LeaderEpoch epoch = -1;
    uint64_t session = 0;
    Offset from = 0;
    Offset high_watermark = 0;
    Offset start = 0;             // of the leader's log
    Offset compacted = kNotTold;  // by all replicas; see Replica::compacted
    Offset purged = 0;            // of the leader's log
    InstantMs probe = 0;          // see Replica::probe_followers

    bool operator==(const Offer&) const = default;
};

struct Acknowledgement {
    BrokerId from = kNobody;
    int64_t broker_epoch = -1;
    LeaderEpoch epoch = -1;
    uint64_t session = 0;
    Offset held = 0;          // everything before is in its log,
    Offset synced = 0;        // and before this one on its disk
    Offset start = kNotTold;  // of its log
    Offset compacted = 0;     // the same
    Offset purged = 0;        // the same
    InstantMs probe = 0;      // of the last Offer

    bool operator==(const Acknowledgement&) const = default;
};

using Message = std::variant<Attach, AttachReply, Acknowledgement>;

}  // namespace replica
