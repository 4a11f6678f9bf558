#pragma once
#include <cstdint>
#include <random>
#include <string>

namespace lab {

/// An operator's mistakes. None may lose a record.
enum class Mistake : uint8_t {
    wrong_retention,  // in the files of some brokers
    write_caching,    // likewise; then all lose power
    clock_ahead,      // of a broker that starts
    unregister,       // a dead broker, which returns
    lower_min_isr,    // by a file, or by unregistering; then a lone leader loses its disk
    unregister_two,   // dead brokers, which return blank while a third replica is down
    runbook_steps,    // repeated, or out of order
};

constexpr bool adds_brokers(Mistake mistake) { return mistake >= Mistake::lower_min_isr; }

/// Scenario lines, without the `heal` that ends them. The cluster ends with the `brokers` that it
/// began with.
std::string random_mistake(Mistake, int brokers, std::mt19937_64& random);

}  // namespace lab
