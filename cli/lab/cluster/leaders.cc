#include "cli/lab/cluster/leaders.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "common/base/contains.h"

namespace lab {
namespace {

/// Whether the partition has lost one of these brokers, as its leader or from its ISR.
bool has_lost(const std::vector<int32_t>& brokers, const PartitionState& before,
              const PartitionState& now) {
    // Leadership may have moved away and back between two polls.
    const int32_t changes = now.leader == before.leader ? 2 : 1;
    if (now.epoch >= before.epoch + changes && base::contains(brokers, before.leader)) return true;
    return std::ranges::any_of(brokers, [&](int32_t b) {
        return base::contains(before.in_sync, b) && !base::contains(now.in_sync, b);
    });
}

}  // namespace

PartitionState newest_state(const std::map<int32_t, const PartitionState*>& by_broker) {
    const PartitionState* out = nullptr;
    for (const auto& [broker, state] : by_broker)
        if (out == nullptr || state->epoch > out->epoch ||
            (state->epoch == out->epoch && state->leader == broker))
            out = state;
    return out == nullptr ? PartitionState{} : *out;
}

bool all_in_sync(const std::vector<PartitionState>& partitions) {
    return std::ranges::all_of(partitions, [](const PartitionState& p) {
        return p.leader >= 0 && !p.replicas.empty() && p.in_sync.size() == p.replicas.size();
    });
}

bool all_led(const std::vector<PartitionState>& partitions) {
    return std::ranges::all_of(partitions, [](const PartitionState& p) { return p.leader >= 0; });
}

bool are_out(const std::vector<int32_t>& brokers, const std::vector<PartitionState>& partitions) {
    return std::ranges::all_of(partitions, [&](const PartitionState& p) {
        return p.leader < 0 || std::ranges::none_of(brokers, [&](int32_t b) {
                   return base::contains(p.in_sync, b);
               });
    });
}

bool has_lost_any(const std::vector<int32_t>& brokers, const std::vector<PartitionState>& before,
                  const std::vector<PartitionState>& now) {
    for (size_t i = 0; i < std::min(before.size(), now.size()); ++i)
        if (has_lost(brokers, before[i], now[i])) return true;
    return false;
}

bool have_restarted(const std::vector<int32_t>& brokers, const std::vector<PartitionState>& before,
                    const std::vector<std::vector<PartitionState>>& since) {
    std::vector<PartitionState> now = before;
    bool lost = false;
    for (size_t i = 0; i < std::min(before.size(), since.size()); ++i)
        for (const PartitionState& state : since[i]) {
            lost = lost || has_lost(brokers, before[i], state);
            now[i] = state;
        }
    return lost && all_in_sync(now);
}

std::map<int32_t, int> leader_counts(const std::vector<PartitionState>& partitions) {
    std::map<int32_t, int> out;
    for (const PartitionState& p : partitions) {
        for (const int32_t replica : p.replicas) out.try_emplace(replica, 0);
        if (p.leader >= 0) ++out[p.leader];
    }
    return out;
}

bool is_majority(const std::vector<int32_t>& some, const std::vector<int32_t>& all) {
    return 2 * std::ranges::count_if(all, [&](int32_t one) { return base::contains(some, one); }) >
           std::ssize(all);
}

void LeaderlessTimer::observe(double now, const std::vector<PartitionState>& partitions,
                              const std::vector<int32_t>& healthy,
                              const std::vector<int32_t>& brokers) {
    for (size_t i = 0; i < partitions.size(); ++i) {
        const PartitionState& partition = partitions[i];
        if (partition.leader >= 0 || !is_majority(healthy, brokers) ||
            !is_majority(healthy, partition.replicas)) {
            since_.erase(i);
        } else if (now - since_.try_emplace(i, now).first->second > max_seconds &&
                   finding_.empty()) {
            finding_ = "lab-" + std::to_string(i) + " for more than " +
                       std::to_string(max_seconds) + " s, while brokers " +
                       absl::StrJoin(healthy, ", ") + " ran";
        }
    }
}

}  // namespace lab
