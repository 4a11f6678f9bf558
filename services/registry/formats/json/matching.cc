#include "services/registry/formats/json/matching.h"

#include <map>
#include <utility>

namespace registry::json_schema {
namespace {

struct Matching {
    const std::function<bool(size_t, size_t)>& accepts;
    Budget& budget;
    std::vector<size_t> target_of;
    std::vector<size_t> source_of;
    /// Follows the last match, where the next one is likely to be.
    size_t first_target = 0;

    /// Searches breadth-first for a path on which matched sources move to other targets.
    void add(size_t source) {
        std::map<size_t, size_t> reached_from;
        std::vector<size_t> queue{source};
        for (size_t next = 0; next < queue.size() && !budget.exhausted(); ++next) {
            const size_t from = queue[next];
            for (size_t i = 0; i < source_of.size() && budget.spend(); ++i) {
                const size_t target = (first_target + i) % source_of.size();
                if (reached_from.contains(target) || !accepts(from, target)) continue;
                reached_from[target] = from;
                if (source_of[target] == kUnmatched) return reassign(target, reached_from);
                queue.push_back(source_of[target]);
            }
        }
    }

    void reassign(size_t target, const std::map<size_t, size_t>& reached_from) {
        first_target = target + 1;
        while (target != kUnmatched) {
            const size_t source = reached_from.at(target);
            source_of[target] = source;
            target = std::exchange(target_of[source], target);
        }
    }
};

}  // namespace

std::vector<size_t> max_matching(size_t sources, size_t targets,
                                 const std::function<bool(size_t, size_t)>& accepts,
                                 Budget& budget) {
    Matching matching{accepts, budget, std::vector(sources, kUnmatched),
                      std::vector(targets, kUnmatched)};
    for (size_t source = 0; source < sources; ++source) matching.add(source);
    return std::move(matching.target_of);
}

}  // namespace registry::json_schema
