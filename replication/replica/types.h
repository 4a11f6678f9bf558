#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/tier.h"
#include "common/base/time.h"

namespace replica {

using base::BrokerId;
using base::InstantMs;
using base::LeaderEpoch;
using base::Offset;

constexpr BrokerId kNobody{-1};

/// A partition's row in the metadata, as far as its replicas act by it.
struct Row {
    LeaderEpoch epoch = -1;  // rises with each new leader, and where a replica is taken away
    int32_t version = -1;    // rises with each change of the row (Kafka's partition epoch)
    BrokerId leader = kNobody;
    std::vector<BrokerId> replicas;
    std::vector<BrokerId> isr;  // in-sync replicas: they hold all that was acknowledged
    bool recovering = false;    // led by an unclean leader that has not said that it is in order
    std::vector<BrokerId> elr = {};       // outside the ISR, and may be elected without a report
    std::vector<BrokerId> offline = {};   // their logs are unusable
    std::vector<BrokerId> corrupt = {};   // a segment of theirs awaits repair
    std::vector<BrokerId> reported = {};  // without a leader: the controller has their log reports
    /// The last epoch whose leader came from outside the ISR and the ELR; -1: none.
    LeaderEpoch recovery_epoch = -1;

    bool operator==(const Row&) const = default;
};

struct Broker {
    int64_t epoch = -1;   // of its registration: which process it is
    bool active = false;  // neither fenced nor shutting down
    bool shutting_down = false;
    /// Replicas of a partition that are in the same rack have the same number; -1: it has no rack.
    int32_t rack = -1;

    bool operator==(const Broker&) const = default;
};

/// A partition's part in a link to another cluster.
struct Copy {
    enum class Mode : uint8_t {
        writable,  // it is no copy, or was promoted
        copying,   // also while paused or failed
        draining,  // still copying, and about to be promoted
        stopping,  // nothing more is copied
    };
    Mode mode = Mode::writable;
    std::string link = {};  // its name, unless writable
    /// See storage::CopyEpochs. They outlast the link.
    LeaderEpoch promotion_epoch = -1;
    LeaderEpoch reversal_epoch = -1;
    Offset reversal_offset = 0;
    bool follows_start = false;  // the source's retention replaces its own
    /// By producer id: the first offsets of transactions that `reversal_offset` divides. The id -1
    /// stands for all other producers.
    std::map<int64_t, Offset> torn = {};
};

/// What one image of the metadata says of a partition. All of it must be from the same image: a
/// leader that knows a newer row than min.insync.replicas or than the brokers' epochs may take
/// records for committed that the next leader need not have.
struct Assignment {
    Row row;
    int min_isr = 1;                     // as configured; may exceed the number of replicas
    std::map<BrokerId, Broker> brokers;  // those registered, of the replicas and this one
    bool log_reports = false;            // the controller accepts them
    Copy copy = {};                      // for the shell, which passes it to the log first
    LeaderEpoch undelete_epoch = -1;     // for the shell; see metadata::Partition
    base::Tier tier = {};                // for the shell
    base::TierConfig tier_config = {};   // for the shell
    bool is_reassigning = false;         // for the shell
};

/// Why a replica joined or left the ISR, or leads no more.
enum class Cause : uint8_t {
    caught_up,
    fell_behind,   // while the leader sent it records
    disconnected,  // no stream leads to it
    stepped_down,  // it said that it can't follow: its log has failed, or its disk is full
    corrupt_log,
    slow_disk,  // it said so
    slow,       // its acknowledgements came much later than the others'
    restarted,  // another process of that broker was registered
    fenced,
    shutting_down,
    unregistered,
    reassigned,  // it is no replica any more
};

}  // namespace replica
