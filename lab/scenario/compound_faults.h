#pragma once
#include <cstdint>
#include <random>
#include <string>

namespace lab {

/// Scenario lines for faults of several steps, without the `heal` that ends them. They harm the
/// data of at most one broker, so no record may be lost.

/// The fate of one broker when all of them lose power.
enum class Fate : uint8_t { late, dark, blank, restored, damaged };

/// All brokers lose power and restart in random order. If the victim is the last one still down,
/// leaders must be elected without it.
std::string random_power_loss(Fate, int brokers, std::mt19937_64& random);

/// `count` simultaneous faults, each on a different broker; fewer if there are not enough brokers.
std::string random_overlapping_faults(int count, int brokers, std::mt19937_64& random);

}  // namespace lab
