#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "common/base/uuid.h"
#include "replication/replica/replica.h"
#include "tests/replication/sim/log.h"

namespace replica::sim {

enum class Acks { all, leader };

/// A produce that waits for the high watermark.
struct Waiting {
    Record record;
    Offset offset = 0;
};

/// One broker with its disk, and the process that runs on it, if one does.
struct Node {
    BrokerId id;

    // On its disk.
    std::unique_ptr<Log> log;  // none: it has no replica
    Offset stored_high_watermark = 0;
    int64_t clean_epoch = -1;  // as its last orderly stop left it
    base::Uuid directory;
    int64_t image = 0;  // as far as it followed the metadata
    bool rot_found = false;
    bool full = false;        // its disk takes nothing more
    bool slow = false;        // every sync takes long
    bool knows_slow = false;  // as its broker has judged
    bool unreadable = false;  // its log can't be opened

    // The process.
    bool up = false;
    uint64_t life = 0;  // counts processes
    base::Uuid incarnation;
    int64_t epoch = -1;  // -1: not registered yet
    bool stopping = false;
    std::unique_ptr<Replica> core;  // beside a log, while up
    struct Stream {
        uint64_t session = 0;
        Offset next = 0;
    };
    std::map<BrokerId, Stream> streams;  // of records, to followers
    std::vector<Waiting> waiting;
    bool syncing = false;

    // What the ghost remembers.
    Offset agrees = 0;            // its log is as what was committed, up to here
    Offset high_watermark = 0;    // of the core, as last seen
    LeaderEpoch settled = -1;     // it led or followed in this epoch
    LeaderEpoch epoch_seen = -1;  // of this life
    int64_t whole_since = -1;     // its registration after it was last damaged
    bool damaged = false;         // it lost what it had said that it has; until it registers
    LeaderEpoch dropped = -1;     // the row's, when a move last took its replica away
    /// It has lost synced records, and has not caught up since.
    bool harmed = false;
    bool blank = false;  // harmed only by the loss of its whole disk
    /// It was in the ELR when records that had been lost came back with another replica.
    bool lacks_returned_records = false;
    /// The log that it last replaced as unreadable.
    std::unique_ptr<Log> replaced_log;
};

/// A copy of a node's disk, as after a crash or a clean stop.
struct Backup {
    Log log;
    Offset stored_high_watermark = 0;
    int64_t clean_epoch = -1;
    base::Uuid directory;
    int64_t image = 0;
};

}  // namespace replica::sim
