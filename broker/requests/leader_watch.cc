#include "broker/requests/leader_watch.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace broker {

void LeaderWatch::add(const io::Shard& shard, base::Function<bool(const metadata::Image&)> check) {
    auto& state = shard_states_[shard.index()];
    if (state.stopped) return;
    state.checks.push_back(std::move(check));
    if (!state.timer) arm(shard.index());
}

void LeaderWatch::arm(size_t shard) {
    shard_states_[shard].timer = locals_[shard]->shard.after(interval, [this, shard] {
        auto& state = shard_states_[shard];
        const auto fired = std::move(state.timer);
        // A check may add further checks.
        auto checks = std::exchange(state.checks, {});
        const auto newest = locals_[shard]->newest;
        std::erase_if(checks, [&newest](auto& check) { return !check(*newest); });
        std::ranges::move(checks, std::back_inserter(state.checks));
        if (!state.checks.empty()) arm(shard);
    });
}

void LeaderWatch::stop() {
    for (size_t s = 0; s < shard_states_.size(); ++s)
        locals_[s]->shard.post([&state = shard_states_[s]] {
            state.stopped = true;
            state.timer.reset();
            state.checks.clear();
        });
}

}  // namespace broker
