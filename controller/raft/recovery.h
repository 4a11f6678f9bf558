#pragma once
#include <cstdint>

#include "controller/raft/types.h"

namespace raft {

/// The forced recovery that a member's log descends from. Members of different recoveries never
/// share a configuration. See docs/decisions/0047-a-recovered-quorum-has-only-new-members.md.
struct Recovery {
    int32_t number = 0;      // counts the cluster's recoveries; 0: there was none
    Member founder = {};     // the survivor, with its new incarnation
    base::Uuid parent = {};  // the founder's incarnation of the recovery that the survivor was in
    Position base = {};      // the end of the survivor's log

    /// Whether members of `other` must give way. Two recoveries have the same number if the command
    /// was run on two survivors. A node that is `starting` then yields to the one that serves.
    bool supersedes(const Recovery& other, bool starting) const {
        if (number != other.number) return number > other.number;
        return starting ? founder != other.founder : founder < other.founder;
    }
    /// Whether it has every entry that may be committed in a log of `other` that ends at `last`.
    bool covers(const Recovery& other, const Position& last) const {
        return parent == other.founder.incarnation && up_to_date(base, last);
    }
    bool operator==(const Recovery&) const = default;
};

}  // namespace raft
