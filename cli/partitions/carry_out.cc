#include "cli/partitions/carry_out.h"

#include <chrono>
#include <cstdio>

#include "cli/cluster/look.h"
#include "cli/cluster/overview.h"
#include "cli/partitions/reassign.h"

namespace cli {

namespace {

constexpr const char* kHowToSee =
    "\nTo see them: moldau partition status. To end them: moldau partition cancel --all";

/// What was set to throttle them.
base::Result<std::vector<Alteration>> begin(KafkaClient& client, const Moves& moves,
                                            std::optional<int64_t> throttle) {
    std::vector<Alteration> set;
    if (throttle) {
        ASSIGN_OR_RETURN(const auto metadata, complete_metadata(client));
        ASSIGN_OR_RETURN(set, set_throttle(client, moves, metadata, *throttle));
    }
    std::vector<Wanted> wanted;
    for (const Move& m : moves) wanted.push_back({m.topic, m.partition, m.to});
    auto begun = alter_moves(client, wanted);
    if (!begun.ok() && throttle) {
        // What was not begun needs no throttle; what was keeps it.
        const auto moving = moves_under_way(client, false);
        if (moving.ok() && moving->empty()) (void)clear_throttles(client, set);
    }
    RETURN_IF_ERROR(begun);
    return set;
}

base::Result<Left> left_of(KafkaClient& client, const Moves& moves) {
    ASSIGN_OR_RETURN(const auto all, moves_under_way(client, true));
    size_t left = 0;
    int percent = 0;
    for (const Moving& m : all)
        for (const Move& move : moves) {
            if (m.topic != move.topic || m.partition != move.partition) continue;
            ++left;
            percent += m.percent().value_or(0);
        }
    if (left == 0) return Left{};
    percent += 100 * static_cast<int>(moves.size() - left);
    return Left{std::to_string(moves.size() - left) + " of " +
                    counted(static_cast<int64_t>(moves.size()), "partition") + " moved",
                percent / static_cast<int>(moves.size())};
}

/// Until none of them moves any more.
base::Status await(const Common& common, const Moves& moves, std::optional<double> within_seconds) {
    std::optional<Deadline> end;
    if (within_seconds)
        end =
            std::chrono::steady_clock::now() + std::chrono::duration_cast<Deadline::duration>(
                                                   std::chrono::duration<double>(*within_seconds));
    auto waited =
        look_until_done(common, end, [&](KafkaClient& client) { return left_of(client, moves); });
    if (absl::IsDeadlineExceeded(waited))
        return absl::DeadlineExceededError(
            "the partitions were not moved in time: " + base::message(waited) + kHowToSee);
    if (absl::IsCancelled(waited))
        return absl::CancelledError(base::message(waited) + "; the partitions still move" +
                                    kHowToSee);
    return waited;
}

}  // namespace

base::Status carry_out(const Common& common, const Moves& moves, const Pace& pace) {
    ASSIGN_OR_RETURN(const auto set, look(common, [&](KafkaClient& client) {
                         return begin(client, moves, pace.throttle);
                     }));
    if (!pace.waits()) return base::ok();
    auto waited = await(common, moves, pace.within_seconds);
    if (pace.throttle && waited.ok())
        return look(common, [&](KafkaClient& client) { return clear_throttles(client, set); })
            .status();
    if (pace.throttle)
        std::fprintf(stderr,
                     "The throttle stays on until they are done: moldau partition status "
                     "--clear-throttle\n");
    return waited;
}

}  // namespace cli
