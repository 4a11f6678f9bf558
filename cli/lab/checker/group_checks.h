#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/lab/checker/trace.h"

namespace lab {

/// The rules about consumer groups. An event here is of a process that is in a group.
class GroupChecks {
  public:
    /// In that group, a member may keep its partitions and its epoch while others advance.
    void use_member_epochs(uint32_t group) { with_member_epochs_.insert(group); }
    /// assign, poll, commit, fetch_committed, made_of
    void take(Trace&, const Event&);
    /// On the standby, generations begin again, and a committed offset may be an older one.
    void take_failover(const Event&);
    /// After judge(): what was drained is known.
    void judge(Trace&) const;

  private:
    /// What a group did with a partition.
    struct Share {
        OffsetTable polled;           // 1 for what a member got
        base::Offset start = -1;      // the lowest that a member started from
        base::Offset committed = -1;  // the last that was taken
        base::Offset highest = -1;    // of all that were taken
        int32_t generation = -1;      // the newest in which a member is known to own it
        uint32_t owner = 0;
        /// Of a group that makes one value of each message, and commits both together: what was
        /// made of which offset, also what was aborted and made again.
        std::vector<std::pair<base::Offset, Key>> made;
    };

    void assign(Trace&, const Event&, Share&);
    void commit(Trace&, const Event&, Share&);
    void fetch(Trace&, const Event&, const Share&);
    void own(Trace&, const Event&, Share&, const char* how);
    static void judge_reads(Trace&, uint32_t partition, const Share&);
    static void judge_outputs(Trace&, uint32_t partition, const Share&);

    std::map<std::pair<uint32_t, uint32_t>, Share> shares_;  // by group and partition
    std::map<uint32_t, int32_t> generations_;                // the newest of each group
    std::set<uint32_t> with_member_epochs_;
};

}  // namespace lab
