// Members keep their partitions, and each partition without an owner goes to its least loaded
// subscriber. Then the most loaded members pass partitions on, directly or through a chain of other
// members, until none can reach a member that has at least two fewer. No assignment is more even
// than that. If all members subscribe to the same topics, none that is as even moves less.
#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <queue>
#include <set>
#include <tuple>
#include <utility>

#include "services/groups/assignment/pools.h"

namespace groups::assignment {

namespace {

class UniformBalancer {
  public:
    explicit UniformBalancer(const Input& input)
        : pools_(pools_of(input)),
          order_(by_next_heartbeat(input)),
          members_(order_.size()),
          receivers_(pools_.size()) {
        for (size_t rank = 0; rank < order_.size(); ++rank) members_[order_[rank]].rank = rank;
    }

    Output assign() {
        for (size_t pool = 0; pool < pools_.size(); ++pool) keep_previous(pool);
        for (size_t pool = 0; pool < pools_.size(); ++pool) assign_unowned(pool);
        size_t max_load = 0;
        for (const auto& member : members_) max_load = std::max(max_load, member.load);
        for (size_t load = max_load; load >= 2; --load) relieve_members_with(load);
        Output output;
        for (const auto& member : members_) {
            PartitionSet all;
            for (const auto& [pool, held] : member.held)
                all.insert(all.end(), held.partitions.begin(), held.partitions.end());
            output.push_back(sorted_set(std::move(all)));
        }
        return output;
    }

  private:
    /// A member's partitions of one pool. The last is given away first.
    struct Held {
        std::vector<base::TopicPartition> partitions;
        size_t kept = 0;  // how many of the first it had before
    };
    struct Owner {
        size_t rank = 0;  // its place in order_
        size_t load = 0;
        std::map<size_t, Held> held;  // by pool; none is empty
        bool settled = false;         // no chain from it can improve the balance
    };
    /// A member that passes a partition of a pool to the next member of a chain.
    struct Step {
        size_t from = 0;
        size_t pool = 0;
    };
    using LoadAndRank = std::pair<size_t, size_t>;
    using Receivers = std::priority_queue<LoadAndRank, std::vector<LoadAndRank>, std::greater<>>;

    void give(size_t member, size_t pool, const base::TopicPartition& partition) {
        members_[member].held[pool].partitions.push_back(partition);
        ++members_[member].load;
    }

    void pass(Step step, size_t to) {
        auto& from = members_[step.from];
        auto& held = from.held.at(step.pool);
        give(to, step.pool, held.partitions.back());
        held.partitions.pop_back();
        held.kept = std::min(held.kept, held.partitions.size());
        if (held.partitions.empty()) from.held.erase(step.pool);
        --from.load;
    }

    void keep_previous(size_t index) {
        const auto& pool = pools_[index];
        for (size_t i = 0; i < pool.partitions.size(); ++i)
            if (!pool.previous[i].empty()) give(pool.previous[i].back(), index, pool.partitions[i]);
        for (const size_t member : pool.subscribers) {
            const auto found = members_[member].held.find(index);
            if (found == members_[member].held.end()) continue;
            auto& held = found->second;
            held.kept = held.partitions.size();
            // A member then gives away some partitions of each topic, not all of one.
            std::stable_sort(held.partitions.begin(), held.partitions.end(),
                             [](const auto& a, const auto& b) { return a.index < b.index; });
        }
    }

    void assign_unowned(size_t index) {
        const auto& pool = pools_[index];
        for (const size_t member : pool.subscribers)
            receivers_[index].emplace(members_[member].load, members_[member].rank);
        for (size_t i = 0; i < pool.partitions.size(); ++i)
            if (pool.previous[i].empty()) give(least_loaded(index), index, pool.partitions[i]);
    }

    /// Entries of members whose load has risen are corrected here. Those whose load has fallen need
    /// no correction: they were the most loaded, so they never have to receive.
    size_t least_loaded(size_t pool) {
        auto& receivers = receivers_[pool];
        for (;;) {
            const auto [load, rank] = receivers.top();
            const size_t member = order_[rank];
            if (members_[member].load <= load) return member;
            receivers.pop();
            receivers.emplace(members_[member].load, rank);
        }
    }

    /// No member with a higher load can be relieved.
    void relieve_members_with(size_t load) {
        std::vector<size_t> loaded;
        for (const size_t member : order_)
            if (members_[member].load == load && !members_[member].settled)
                loaded.push_back(member);
        // Chains come last, as they move more partitions.
        std::erase_if(loaded, [&](size_t member) { return pass_directly(member); });
        for (const size_t member : loaded)
            if (!members_[member].settled) pass_through_chain(member);
    }

    bool pass_directly(size_t from) {
        // The receiver's load, whether the partition leaves its previous owner, and the pool.
        std::optional<std::tuple<size_t, bool, size_t>> best;
        for (const auto& [pool, held] : members_[from].held) {
            const std::tuple option(members_[least_loaded(pool)].load,
                                    held.kept == held.partitions.size(), pool);
            if (!best || option < *best) best = option;
        }
        if (!best || std::get<0>(*best) + 2 > members_[from].load) return false;
        const size_t pool = std::get<2>(*best);
        pass({from, pool}, least_loaded(pool));
        return true;
    }

    /// Searches breadth first, for the shortest chain.
    void pass_through_chain(size_t source) {
        std::vector<size_t> reached{source};
        std::vector<std::optional<Step>> step_to(members_.size());
        std::set<size_t> searched_pools;
        for (size_t next = 0; next < reached.size(); ++next) {
            const size_t from = reached[next];
            for (const auto& [pool, held] : members_[from].held) {
                if (!searched_pools.insert(pool).second) continue;
                size_t to = least_loaded(pool);
                if (members_[to].load + 2 <= members_[source].load) {
                    for (std::optional step = Step{from, pool}; step; step = step_to[to]) {
                        pass(*step, to);
                        to = step->from;
                    }
                    return;
                }
                for (const size_t member : pools_[pool].subscribers) {
                    if (member == source || step_to[member] || members_[member].settled) continue;
                    step_to[member] = Step{from, pool};
                    reached.push_back(member);
                }
            }
        }
        for (const size_t member : reached) members_[member].settled = true;
    }

    const std::vector<Pool> pools_;
    const std::vector<size_t> order_;  // of the members, by next heartbeat
    std::vector<Owner> members_;
    std::vector<Receivers> receivers_;  // by pool
};

}  // namespace

Output uniform(const Input& input) { return UniformBalancer(input).assign(); }

}  // namespace groups::assignment
