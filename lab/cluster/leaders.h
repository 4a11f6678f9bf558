#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "lab/report/run.h"

namespace cli::trial {

/// What a broker says of a partition.
struct Told {
    int32_t leader = -1;
    int32_t epoch = -1;  // of the leader; -1: brokers of its kind don't tell
    std::vector<int32_t> replicas;
    std::vector<int32_t> in_sync;  // in order

    bool operator==(const Told&) const = default;
};

/// What holds, by what brokers say who answer: the newest epoch, and the word of its leader, who
/// knows first. Without any answer nobody leads.
Told newest_of(const std::map<int32_t, const Told*>& by_broker);

bool all_in_sync(const std::vector<Told>&);
bool all_led(const std::vector<Told>&);
/// Whether these brokers lead nothing and are in sync nowhere. Without a leader a partition keeps
/// who was in sync last.
bool are_out(const std::vector<int32_t>& brokers, const std::vector<Told>&);
/// Whether some partition has lost one of these brokers, as its leader or from its ISR.
bool has_lost_any(const std::vector<int32_t>& brokers, const std::vector<Told>& before,
                  const std::vector<Told>& now);
/// Whether some partition had lost one of them for a while, and all replicas are in sync again: who
/// was ended was soon started again, by somebody else. `since`: what was told of each partition
/// after `before`, in order.
bool have_come_back(const std::vector<int32_t>& brokers, const std::vector<Told>& before,
                    const std::vector<std::vector<Told>>& since);
/// How many partitions each broker leads; those that lead none are in it if they have a replica.
std::map<int32_t, int> led_by_each(const std::vector<Told>&);
/// Whether more than half of `all` are among `some`.
bool is_majority(const std::vector<int32_t>& some, const std::vector<int32_t>& all);

/// Finds partitions that stay without a leader although a majority with their data runs.
class LeaderlessTimer {
  public:
    /// Far more than an election takes, as the machine may be busy.
    static constexpr int max_seconds = 30;

    /// `sound`: those of `brokers` that run with their data and without a fault.
    void observe(double now, const std::vector<Told>&, const std::vector<int32_t>& sound,
                 const std::vector<int32_t>& brokers);
    /// For a time in which nothing is observed.
    void reset() { since_.clear(); }
    /// The first case; empty: there was none.
    const std::string& finding() const { return finding_; }

  private:
    std::map<size_t, double> since_;  // by partition
    std::string finding_;
};

}  // namespace cli::trial
