#pragma once
#include <array>
#include <cstdint>

#include "base/sim/seeds.h"

namespace replica::sim {

/// A reason to accept what an invariant would otherwise report.
enum class Exemption : uint8_t {
    two_damaged,
    single_copy,
    unnoticed_damage,
    damaged_after_report,
    deletion_forgotten,
    replaced_after_ack,
};

/// By Exemption, with the bound for 1,000 seeds.
inline constexpr auto kExemptions = std::to_array<base::sim::Total>({
    {0, "exempt losses with two damaged disks", 5},
    {0, "exempt losses of a single copy", 5},
    {0, "exempt losses by unnoticed damage", 5},
    {0, "exempt losses by damage after the log report", 5},
    {0, "exempt returns of deleted records", 2},
    {0, "exempt commits on replaced logs", 2},
});

using ExemptionCounts = std::array<uint64_t, kExemptions.size()>;

}  // namespace replica::sim
