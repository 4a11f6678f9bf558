#include "services/share/sim/state_store.h"

namespace share::sim {

namespace {

constexpr int64_t call_timeout_ms = 400;

bool same_state(const State* a, const State* b) { return a && b ? *a == *b : a == b; }

}  // namespace

StateStore::StateStore(World& world, Network& network, Ghost& ghost)
    : world_(world),
      network_(network),
      ghost_(ghost),
      config_{.updates_per_snapshot = static_cast<int32_t>(world.below(30)),
              .cold_snapshot_interval_ms = 1 + world.below(3000)},
      table_(std::make_unique<state::Table>(config_)) {
    log_.push_back({idle_key_, state::Snapshot{}});
    table_->replay(0, log_.back());
}

void StateStore::call(const state::Request& request, Reply reply) {
    const auto once =
        [pending = std::make_shared<Reply>(std::move(reply))](const state::Response& response) {
            if (const auto callback = std::exchange(*pending, nullptr)) callback(response);
        };
    world_.after(call_timeout_ms,
                 [once] { once({{kafka::ErrorCode::coordinator_not_available}}); });
    network_.send([this, request, once] {
        replies_.emplace(++last_request_, once);
        carry_out(table_->submit(world_.now(), request, last_request_));
    });
}

void StateStore::carry_out(state::Effects effects) {
    for (auto& write : effects.writes) {
        uncommitted_.push_back(std::move(write));
        world_.after(network_.delay(), [this, started_in = incarnation_] {
            if (started_in == incarnation_) complete_write();
        });
    }
    for (auto& entry : effects.responses)
        network_.send([reply = std::move(replies_.extract(entry.first).mapped()),
                       response = std::move(entry.second)] { reply(response); });
}

void StateStore::complete_write() {
    auto [id, record] = std::move(uncommitted_.front());
    uncommitted_.pop_front();
    if (network_.fault()) return carry_out(table_->failed(id));
    carry_out(table_->committed(id, std::ssize(log_)));
    append(std::move(record));
}

void StateStore::append(state::Record record) {
    log_.push_back(std::move(record));
    const State* state = stored();
    if (state == nullptr) return;
    world_.trace("stored: state epoch %d, leader epoch %d, start %lld, %zu batches",
                 state->state_epoch, state->leader_epoch,
                 static_cast<long long>(state->start_offset), state->batches.size());
    ghost_.stored(*state);
}

void StateStore::fail_over() {
    world_.trace("the coordinator fails over");
    auto next = std::make_unique<state::Table>(config_);
    for (auto offset = log_start_; offset < std::ssize(log_); ++offset)
        next->replay(offset, log_[static_cast<size_t>(offset)]);
    for (const Key* one : {&key, &idle_key_})
        if (!same_state(next->find(*one), table_->find(*one)))
            ghost_.violate("the replayed state of " + one->group + " differs", log_start_);
    table_ = std::move(next);
    ++incarnation_;
    replies_.clear();
    for (auto& [id, record] : std::exchange(uncommitted_, {})) {
        if (world_.chance(40)) break;
        table_->replay(std::ssize(log_), record);
        append(std::move(record));
    }
}

void StateStore::maintain() {
    carry_out(table_->sweep(world_.now(), {}, [](const auto&) { return true; }));
    log_start_ = std::max(log_start_, table_->first_needed_offset());
}

}  // namespace share::sim
