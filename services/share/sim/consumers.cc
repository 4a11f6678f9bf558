// The consumers of the simulation.
#include <algorithm>

#include "services/share/sim/simulation.h"

namespace share::sim {

void Simulation::poll(size_t consumer) {
    world_.after(30 + world_.below(250), [this, consumer] { poll(consumer); });
    const bool is_stale = leaders_.size() > 1 && !network_.healed() && world_.chance(25);
    Leader& leader = leaders_[leaders_.size() - (is_stale ? 2 : 1)];
    const AcquireOptions limits{.max_records = static_cast<int32_t>(1 + world_.below(10)),
                                .batch_size = static_cast<int32_t>(1 + world_.below(10)),
                                .record_limit = world_.chance(50)};
    network_.send([this, consumer, &leader, limits, member = members_[consumer]] {
        auto options = limits;
        options.member = member;
        auto acquired = leader.fetch(options);
        for (const auto& some : acquired) {
            totals_.deliveries += static_cast<uint64_t>(some.size());
            if (some.delivery_count > 1) totals_.redeliveries += static_cast<uint64_t>(some.size());
        }
        if (acquired.empty()) return;
        network_.send([this, consumer, &leader, member, acquired = std::move(acquired)] {
            process(consumer, member, leader, acquired);
        });
    });
}

void Simulation::process(size_t consumer, const std::string& member, Leader& leader,
                         const std::vector<AcquiredRecords>& acquired) {
    if (member != members_[consumer]) return;
    const bool is_poisoned = std::ranges::any_of(acquired, [this](const auto& some) {
        return poisonous_.lower_bound(some.first_offset) !=
               poisonous_.upper_bound(some.last_offset);
    });
    if (is_poisoned || network_.fault()) return restart(consumer, leader);

    const int64_t lock_ms = settings_.record_lock_duration_ms;
    const bool is_slow = !network_.healed() && world_.chance(15);
    const auto send_after = [&](int64_t delay_ms, const std::vector<Acknowledgement>& all) {
        world_.after(delay_ms, [this, &leader, member, all] {
            Leader& to = world_.chance(80) ? leader : leaders_.back();
            network_.send([&to, member, all] { to.acknowledge(member, all); });
        });
    };
    if (is_slow && world_.chance(60)) {
        std::vector<Acknowledgement> renewals;
        renewals.reserve(acquired.size());
        for (const auto& some : acquired)
            renewals.push_back({some.first_offset, some.last_offset, AcknowledgeType::renew});
        send_after(lock_ms / 2, renewals);
    }
    // In two requests, so that acknowledgements arrive out of order.
    auto first = decide(acquired);
    const auto middle = first.begin() + world_.below(std::ssize(first));
    const std::vector<Acknowledgement> second(middle, first.end());
    first.erase(middle, first.end());
    for (const auto& part : {first, second})
        if (!part.empty())
            send_after(is_slow ? lock_ms / 2 + world_.below(lock_ms) : world_.below(40), part);
}

std::vector<Acknowledgement> Simulation::decide(const std::vector<AcquiredRecords>& acquired) {
    using enum AcknowledgeType;
    constexpr AcknowledgeType types[] = {accept, accept,  accept,  accept, accept,
                                         accept, release, release, reject, gap};
    std::vector<Acknowledgement> all;
    for (const auto& some : acquired)
        for (auto first = some.first_offset; first <= some.last_offset;) {
            const auto last = first + world_.below(some.last_offset - first + 1);
            all.push_back({first, last, types[world_.below(std::ssize(types))]});
            first = last + 1;
        }
    return all;
}

void Simulation::restart(size_t consumer, Leader& leader) {
    const auto member = std::exchange(members_[consumer], "m" + std::to_string(++last_member_));
    if (world_.chance(50)) network_.send([&leader, member] { leader.end_session(member); });
}

}  // namespace share::sim
