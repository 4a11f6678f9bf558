#pragma once
#include <cstdint>
#include <random>
#include <string>

namespace cli::trial {

/// Scenario lines for faults of several steps, up to the `heal` that ends them. They harm the data
/// of one broker at most, so nothing may be lost.

/// What happens to one broker when all lose power.
enum class Fate : uint8_t { late, dark, blank, restored, damaged };

/// All lose power and return in a drawn order. Leaders are awaited as soon as all brokers with
/// intact data run, if the other one is still silent.
std::string draw_power_loss(Fate, int brokers, std::mt19937_64& random);

/// `count` faults at the same time, on different brokers as far as there are enough.
std::string draw_overlapping(int count, int brokers, std::mt19937_64& random);

}  // namespace cli::trial
