#include "cli/cluster/balance_wait.h"

#include <algorithm>

#include "cli/cluster/balance_view.h"
#include "cli/cluster/brokers.h"
#include "cli/cluster/describe.h"
#include "cli/cluster/overview.h"
#include "common/base/contains.h"

namespace cli {
namespace {

int64_t remaining_moves(const BalanceStatus& status) {
    return std::ssize(status.moves) + status.planned_count;
}

std::string balancer_activity(const BalanceStatus& status) {
    return status.state == BalanceStatus::moving ? remaining_moves_text(status)
                                                 : balance_headline(status);
}

base::Status stall_error(const BalanceStatus& status) {
    constexpr size_t max_shown = 5;
    std::string text = "the balancer is " + balance_headline(status);
    for (size_t i = 0; i < std::min(status.stalls.size(), max_shown); ++i)
        text += "\n" + stall_text(status.stalls[i]);
    return base::precondition(text + "\nTo see more: moldau balance status");
}

/// Adds to a timeout or an interruption that it stops nothing.
base::Status with_balancer_hint(const base::Status& waited) {
    if (!absl::IsDeadlineExceeded(waited) && !absl::IsCancelled(waited)) return waited;
    return {waited.code(), (absl::IsCancelled(waited) ? "" : "gave up after --timeout: ") +
                               base::message(waited) +
                               "\nThe balancer continues. To see it: moldau balance status"};
}

}  // namespace

base::Status BalanceWatch::observe(const BalanceStatus& status, Time now) {
    if (status.state != state_ || !status.moves.empty()) idle_since_ = now;
    state_ = status.state;
    max_moves_ = std::max(max_moves_, remaining_moves(status));
    max_bytes_ = std::max(max_bytes_, status.remaining_bytes);
    if (state_ == BalanceStatus::stalled && now - idle_since_ >= stall_timeout)
        return stall_error(status);
    return require_balancer_on(status);
}

std::optional<int> BalanceWatch::percent(const BalanceStatus& status) const {
    if (status.state != BalanceStatus::moving || max_moves_ == 0) return std::nullopt;
    if (status.remaining_bytes > 0)
        return static_cast<int>(100 * (max_bytes_ - status.remaining_bytes) / max_bytes_);
    return static_cast<int>(100 * (max_moves_ - remaining_moves(status)) / max_moves_);
}

base::Result<Left> BalanceWatch::until_balanced(const BalanceStatus& status, Time now) {
    RETURN_IF_ERROR(observe(status, now));
    if (state_ == BalanceStatus::balanced) return Left{};
    return Left{balancer_activity(status), percent(status)};
}

base::Result<Left> BalanceWatch::until_empty(const std::vector<int32_t>& brokers, int64_t replicas,
                                             const BalanceStatus& status, Time now) {
    int64_t reported = 0;
    for (const auto& broker : status.brokers)
        if (base::contains(brokers, broker.id)) reported += broker.replicas;
    if (replicas == 0 && reported == 0) return Left{};
    RETURN_IF_ERROR(observe(status, now));
    const std::string held =
        counted(std::max(replicas, reported), "replica") + " on " + brokers_text(brokers);
    if (state_ != BalanceStatus::balanced)
        return Left{held + "; " + balancer_activity(status), percent(status)};
    if (now - idle_since_ < stall_timeout) return Left{held};
    return base::precondition("the balancer keeps " + held +
                              ": the removal was cancelled\nTo see more: moldau balance status");
}

base::Result<BalanceStatus> wait_until_balanced(const Common& common, std::optional<Deadline> end,
                                                int32_t min_brokers) {
    BalanceWatch watch;
    BalanceStatus status;
    const auto poll = [&](KafkaClient& client) -> base::Result<Left> {
        ASSIGN_OR_RETURN(const auto cluster, describe_cluster(client));
        const auto active =
            std::ranges::count_if(cluster.brokers, [](const auto& b) { return !b.is_fenced; });
        if (active < min_brokers)
            return Left{std::to_string(active) + " of " + counted(min_brokers, "broker") +
                        " in service"};
        ASSIGN_OR_RETURN(status, balance_status(client));
        return watch.until_balanced(status, std::chrono::steady_clock::now());
    };
    RETURN_IF_ERROR(with_balancer_hint(look_until_done(common, end, poll)));
    return status;
}

base::Status wait_until_empty(const Common& common, std::optional<Deadline> end,
                              const std::vector<int32_t>& brokers) {
    BalanceWatch watch;
    const auto poll = [&](KafkaClient& client) -> base::Result<Left> {
        ASSIGN_OR_RETURN(const auto status, balance_status(client));
        ASSIGN_OR_RETURN(const auto metadata, complete_metadata(client));
        return watch.until_empty(brokers, replicas_on(brokers, metadata), status,
                                 std::chrono::steady_clock::now());
    };
    return with_balancer_hint(look_until_done(common, end, poll));
}

}  // namespace cli
