#include "replication/dir_plan.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <ranges>
#include <tuple>
#include <vector>

#include "absl/strings/str_cat.h"

namespace replication::dir_plan {

namespace {

/// In percent, after `added` more bytes. The total must be known.
double usage(const Dir& dir, double added = 0) {
    const auto total = static_cast<double>(dir.total_bytes);
    return 100 * (total - static_cast<double>(dir.free_bytes) + added) / total;
}

/// The lower estimate, for the source of a move, after `removed` fewer bytes.
double source_usage(const Dir& dir, uint64_t removed = 0) {
    return usage(dir, -static_cast<double>(dir.freeing_bytes + removed));
}

class Planner {
  public:
    Planner(std::span<const Dir> dirs, std::span<const Replica> replicas, int max_usage_percent)
        : dirs_(dirs), replicas_(replicas), limit_(max_usage_percent), order_(dirs.size()) {
        std::vector<std::pair<uint64_t, size_t>> held(dirs.size());  // bytes, replicas
        for (const Replica& r : replicas) {
            held[r.dir].first += r.bytes;
            ++held[r.dir].second;
        }
        std::iota(order_.begin(), order_.end(), 0);
        // Directories of one file system are measured at different moments, and must still tie.
        std::ranges::sort(order_, {}, [&](size_t i) {
            const Dir& first = *std::ranges::find(dirs, dirs[i].volume, &Dir::volume);
            return std::tuple(first.total_bytes == 0 ? 100 : usage(first), held[i], i);
        });
    }

    std::optional<Move> empty_cordoned() const {
        std::optional<Move> best;
        for (const Replica& r : replicas_)
            if (dirs_[r.dir].cordoned) consider(r, Reason::cordoned, best);
        return best;
    }

    std::optional<Move> relieve_fullest() const {
        for (const size_t from : std::views::reverse(order_)) {
            if (dirs_[from].total_bytes == 0) continue;
            // A move that keeps the order of the two is preferred, as nothing has to move back.
            std::optional<Move> best = largest_of(from, Reason::uneven);
            const bool above = source_usage(dirs_[from]) > limit_;
            if (!best && above) best = largest_of(from, Reason::above_limit);
            if (!best) continue;
            if (above) best->reason = Reason::above_limit;
            return best;
        }
        return std::nullopt;
    }

  private:
    std::optional<Move> largest_of(size_t from, Reason reason) const {
        std::optional<Move> best;
        for (const Replica& r : replicas_)
            if (r.dir == from && !r.stays && r.bytes >= min_useful_bytes) consider(r, reason, best);
        return best;
    }

    /// Replaces `best` if the replica is larger and has a target.
    void consider(const Replica& r, Reason reason, std::optional<Move>& best) const {
        if (r.stuck || dirs_[r.dir].failed || (best && best->bytes >= r.bytes)) return;
        const auto to =
            std::ranges::find_if(order_, [&](size_t i) { return accepts(dirs_[i], r, reason); });
        if (to != order_.end()) best = Move{r.id, r.dir, *to, r.bytes, reason};
    }

    bool accepts(const Dir& to, const Replica& r, Reason reason) const {
        const Dir& from = dirs_[r.dir];
        if (to.failed || to.cordoned || to.total_bytes == 0) return false;
        if (to.free_bytes < to.reserve_bytes + r.bytes) return false;
        if (to.volume == from.volume) return reason == Reason::cordoned;
        const double after = usage(to, static_cast<double>(r.bytes));
        if (after > limit_) return false;
        if (reason != Reason::uneven) return true;
        return source_usage(from) - usage(to) > max_gap_percent &&
               after <= source_usage(from, r.bytes);
    }

    const std::span<const Dir> dirs_;
    const std::span<const Replica> replicas_;
    const double limit_;
    std::vector<size_t> order_;  // of `dirs_`, the emptiest first
};

}  // namespace

std::optional<Move> next_move(std::span<const Dir> dirs, std::span<const Replica> replicas,
                              int max_usage_percent) {
    const Planner planner(dirs, replicas, max_usage_percent);
    const auto move = planner.empty_cordoned();
    return move ? move : planner.relieve_fullest();
}

std::string describe(const Move& move, std::span<const Dir> dirs, int max_usage_percent) {
    const Dir& from = dirs[move.from];
    if (move.reason == Reason::cordoned) return from.path + " is cordoned";
    const std::string full = absl::StrCat(from.path, " is ", std::lround(usage(from)), "% full, ");
    if (move.reason == Reason::above_limit)
        return absl::StrCat(full, "balancer.max.disk.usage.percent=", max_usage_percent);
    return absl::StrCat(full, dirs[move.to].path, " ", std::lround(usage(dirs[move.to])), "%");
}

}  // namespace replication::dir_plan
