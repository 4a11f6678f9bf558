// The balancer. Only the active controller has its status; other nodes omit those metrics.
#include <algorithm>
#include <limits>
#include <span>

#include "broker/metrics/table.h"
#include "common/metadata/broker_flags.h"
#include "common/metadata/move.h"

namespace broker::metrics {

namespace {

using kafka::BalanceStatus;

template <void (*add)(const BalanceStatus&, Samples&)>
void from_balance(const Scrape& s, Samples& to) {
    if (s.quorum && s.quorum->balance) add(*s.quorum->balance, to);
}

void add_enabled(const BalanceStatus& status, Samples& to) {
    to.add(status.state == BalanceStatus::off ? 0 : 1);
}

void add_moves(const BalanceStatus& status, Samples& to) {
    for (const auto& text : std::span(metadata::move_reason_texts).subspan(1)) {  // without `none`
        const std::string reason(text.name);
        to.add(std::ranges::count(status.moves, reason, &BalanceStatus::Move::reason), {reason});
    }
}

void add_planned(const BalanceStatus& status, Samples& to) { to.add(status.planned_count); }

void add_remaining_bytes(const BalanceStatus& status, Samples& to) {
    if (status.remaining_bytes < 0) to.add(std::numeric_limits<double>::quiet_NaN());
    else to.add(status.remaining_bytes);
}

void add_stalls(const BalanceStatus& status, Samples& to) { to.add(status.stall_count); }

void add_leaving_replicas(const Scrape& s, Samples& to) {
    if (!s.active) return;
    std::vector<base::BrokerId> leaving;
    for (const auto& [id, broker] : s.image->brokers())
        if (metadata::leaving(*s.image, id)) leaving.push_back(id);
    int64_t replicas = 0;
    for (const auto id : leaving)
        for (const auto& [name, topic] : s.image->topics())
            for (const auto& p : topic->partitions) replicas += std::ranges::count(p->replicas, id);
    to.add(replicas);
}

}  // namespace

Section of_balancer() {
    return {"Balancer",
            {
                {"moldau_balancer_enabled",
                 Kind::gauge,
                 "",
                 {},
                 "1 if the balancer is on. Only the active controller has the balancer's metrics.",
                 from_balance<add_enabled>},
                {"moldau_balancer_moves_in_progress",
                 Kind::gauge,
                 "moves",
                 {"reason"},
                 "Replicas that the balancer is moving, by reason, such as broker-dead, "
                 "broker-leaving, disk-full or replica-count.",
                 from_balance<add_moves>},
                {"moldau_balancer_planned_moves",
                 Kind::gauge,
                 "moves",
                 {},
                 "Moves that the balancer has planned, but not begun.",
                 from_balance<add_planned>},
                {"moldau_balancer_remaining_bytes",
                 Kind::gauge,
                 "bytes",
                 {},
                 "Bytes left to copy for the moves in progress and the planned ones; NaN: unknown.",
                 from_balance<add_remaining_bytes>},
                {"moldau_balancer_stalled_replicas",
                 Kind::gauge,
                 "replicas",
                 {},
                 "Replicas that should leave their broker, but can't.",
                 from_balance<add_stalls>},
                {"moldau_balancer_leaving_replicas",
                 Kind::gauge,
                 "replicas",
                 {},
                 "Replicas that are still on leaving brokers.",
                 add_leaving_replicas},
                {"moldau_broker_leaving",
                 Kind::gauge,
                 "",
                 {},
                 "1 if this broker is being removed from the cluster (broker.leaving).",
                 [](const Scrape& s, Samples& to) {
                     to.add(metadata::leaving(*s.image, s.settings->id) ? 1 : 0);
                 }},
            }};
}

}  // namespace broker::metrics
