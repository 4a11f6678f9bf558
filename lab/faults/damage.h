#pragma once
#include <random>
#include <string>
#include <vector>

#include "base/status.h"
#include "lab/scenario/fault_action.h"

namespace cli::trial {

/// Flips a bit in the first three quarters of a file: of what a store has written, the end may be
/// made up ahead. "bit 4 of byte 17 of FILE"
base::Result<std::string> flip_bit(const std::string& path, std::mt19937_64& random);

/// The segments of a topic in a log directory that nothing is appended to any more, in order.
std::vector<std::string> closed_segments(const std::string& data_path, const std::string& topic_id);

/// The newest log of a node's metadata store with enough in it to be damaged. kNotFound: none has.
base::Result<std::string> newest_metadata_log(const std::string& data_path);

/// Damages the data directory of a broker that is down, and says how. Tails and segments are those
/// of the topic. Without a journal, its damage hits the tails, which then hold the newest records.
/// kFailedPrecondition: there is nothing to damage.
base::Result<std::string> damage_directory(lab::Damage, const std::string& data_path,
                                           const std::string& topic_id, std::mt19937_64& random);

}  // namespace cli::trial
