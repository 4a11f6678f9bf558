// The exemptions from the invariants of a replicated partition.
#pragma once
#include "common/base/sim/exemption.h"

namespace replica::sim::exempt {

using base::sim::Exemption;

inline Exemption two_damaged("losses with two damaged disks", 5);
inline Exemption single_copy("losses of a single copy", 5);
inline Exemption unnoticed_damage("losses by unnoticed damage", 5);
inline Exemption damaged_after_report("losses by damage after the log report", 5);
inline Exemption damaged_last_leader("losses by a damaged last leader, without log reports", 5);
inline Exemption only_replica("losses of an only replica", 5);
inline Exemption deposed_uncleanly("uncleanly deposed leaders that went on acknowledging", 6);
/// With sparse writes, a slow follower is not late often enough to renew its probation.
inline Exemption probation_ended("returns of a slow replica after a whole probation", 1);
inline Exemption deletion_forgotten("returns of deleted records", 2);
inline Exemption lost_records_return("returns of lost records that the ELR lacks", 3);
inline Exemption replaced_after_ack("commits on replaced logs", 2);

}  // namespace replica::sim::exempt
