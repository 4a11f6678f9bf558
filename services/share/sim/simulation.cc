#include "services/share/sim/simulation.h"

#include <algorithm>

#include "services/share/sim/turns.h"

namespace share::sim {

namespace {

constexpr base::InstantMs faults_until_ms = 8'000;
constexpr base::InstantMs finished_by_ms = 300'000;

}  // namespace

Simulation::Simulation(uint64_t seed, bool trace)
    : world_(seed, trace), cluster_{world_, network_, topic_, settings_, world_.chance(30),
                                    store_, ghost_} {
    settings_.record_lock_duration_ms = static_cast<int32_t>(200 + world_.below(800));
    settings_.max_record_locks = static_cast<int32_t>(4 + world_.below(40));
    settings_.redelivery_backoff_max_ms = static_cast<int32_t>(200 + world_.below(800));
    configure();
    members_.resize(static_cast<size_t>(1 + world_.below(4)));
    for (auto& member : members_) member = "m" + std::to_string(++last_member_);
}

void Simulation::configure() {
    settings_.delivery_count_limit = static_cast<int32_t>(2 + world_.below(4));
    settings_.dead_letter_topic = world_.chance(50) ? "dead" : "";
    settings_.redelivery_backoff_ms = world_.chance(40) ? 150 : 0;
    world_.trace("delivery limit %d, dead letters '%s', backoff %d ms",
                 settings_.delivery_count_limit, settings_.dead_letter_topic.c_str(),
                 settings_.redelivery_backoff_ms);
    ghost_.configured(settings_);
    for (auto& leader : leaders_) leader.refresh();
}

void Simulation::produce() {
    if (network_.healed()) return;
    if (world_.chance(5)) poisonous_.insert(topic_.end());
    topic_.append(1 + world_.below(Topic::max_batch_records), world_.chance(85));
    world_.after(world_.below(400), [this] { produce(); });
}

/// The old leader goes on for a while, unless it crashed.
void Simulation::elect() {
    if (!leaders_.empty()) {
        ++totals_.failovers;
        world_.after(world_.chance(50) ? 0 : world_.below(2000),
                     [&old = leaders_.back()] { old.stop(); });
    }
    world_.trace("leader %zu is elected", leaders_.size());
    leaders_.emplace_back(cluster_, static_cast<base::LeaderEpoch>(leaders_.size())).load();
}

void Simulation::reset_offsets() {
    initialize(++state_epoch_, world_.chance(20) ? kNoStartOffset : world_.below(topic_.end() + 1));
}

void Simulation::initialize(int32_t state_epoch, base::Offset start) {
    store_.call(InitializeRequest{store_.key, state_epoch, start},
                [this, state_epoch, start](const state::Response& response) {
                    if (response.error.code == kafka::ErrorCode::coordinator_not_available)
                        return initialize(state_epoch, start);
                    // The leader finds the new state epoch in a summary, unless a write is fenced
                    // first.
                    world_.after(world_.below(1000), [this] {
                        if (!leaders_.back().serves(state_epoch_)) leaders_.back().load();
                    });
                });
}

void Simulation::chaos() {
    if (network_.healed()) return;
    world_.after(world_.below(1000), [this] { chaos(); });
    const auto kind = world_.below(100);
    if (kind < 20) {
        elect();
    } else if (kind < 40) {
        ++totals_.failovers;
        store_.fail_over();
    } else if (kind < 50) {
        topic_.start += world_.below((topic_.end() - topic_.start) / 2 + 1);
        world_.trace("the log starts at %lld", static_cast<long long>(topic_.start));
        for (auto& leader : leaders_) leader.refresh();
    } else if (kind < 55) {
        leaders_.back().load();
    } else if (kind < 58) {
        reset_offsets();
    } else if (kind < 61) {
        configure();
    } else {
        store_.maintain();
    }
}

bool Simulation::is_finished() const {
    const State* stored = store_.stored();
    return stored != nullptr && stored->state_epoch == state_epoch_ &&
           stored->start_offset == topic_.end() && leaders_.back().serves(state_epoch_) &&
           leaders_.back().idle();
}

void Simulation::run_until(base::InstantMs end) {
    while (!ghost_.violation() && world_.step(end)) ++totals_.events;
}

std::optional<std::string> Simulation::run() {
    initialize(++state_epoch_, kNoStartOffset);
    elect();
    produce();
    chaos();
    for (size_t consumer = 0; consumer < members_.size(); ++consumer) poll(consumer);
    run_until(faults_until_ms);
    network_.heal();
    world_.trace("the faults stop");
    while (!ghost_.violation() && !is_finished()) {
        if (world_.now() >= finished_by_ms)
            ghost_.violate("not every record is finished in the end",
                           store_.stored() ? store_.stored()->start_offset : kNoStartOffset);
        run_until(world_.now() + 500);
    }
    store_.fail_over();
    return ghost_.violation() ? ghost_.violation() : simulate_turns(world_);
}

}  // namespace share::sim
