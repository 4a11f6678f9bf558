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

/// How the brokers change while other faults are injected.
enum class Resize : uint8_t {
    grow_and_shrink,  // up to three brokers are added, and then removed
    lose_one,         // a broker is added, and then destroyed
};
/// Each phase of moves gets a fault on the controller, a source, a target, or all brokers. The
/// cluster ends with the `brokers` that it began with.
std::string random_resize(Resize, int brokers, std::mt19937_64& random);

}  // namespace lab
