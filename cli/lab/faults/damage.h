#pragma once
#include <random>
#include <string>
#include <vector>

#include "cli/lab/scenario/fault_action.h"
#include "common/base/status.h"

namespace lab {

/// Flips a bit in the first three quarters of a file, as a store may have preallocated the end.
/// Returns "bit 4 of byte 17 of FILE".
base::Result<std::string> flip_bit(const std::string& path, std::mt19937_64& random);

/// The closed segments of a topic in a log directory, sorted.
std::vector<std::string> closed_segments(const std::string& data_path, const std::string& topic_id);

/// The newest log of a node's metadata store that is large enough to damage, or kNotFound.
base::Result<std::string> newest_metadata_log(const std::string& data_path);

/// Damages the data directory of a broker that is down, and describes the damage. Tails and
/// segments are those of the given topic. If there is no journal, journal damage hits the tails,
/// which then hold the newest records. kFailedPrecondition: there is nothing to damage.
base::Result<std::string> damage_directory(Damage, const std::string& data_path,
                                           const std::string& topic_id, std::mt19937_64& random);

}  // namespace lab
