#pragma once
#include <cstdint>
#include <random>
#include <string_view>
#include <vector>

#include "cli/lab/checker/anomaly.h"
#include "cli/lab/checker/history.h"

namespace lab::sim {

/// A way in which a run goes wrong, as its history shows it.
struct Corruption {
    std::string_view name;
    Anomaly caught_as;
    /// Changes a correct history; false if it has no place for that.
    bool (*plant)(std::vector<Event>&, std::mt19937_64&);
    /// What follows from it now and then.
    std::vector<Anomaly> may_follow;
};

/// Of a fake_run. With those below there is at least one for each anomaly.
const std::vector<Corruption>& corruptions();
/// Of fake_transactions.
const std::vector<Corruption>& transaction_corruptions();
/// Of fake_queue.
const std::vector<Corruption>& queue_corruptions();

}  // namespace lab::sim
