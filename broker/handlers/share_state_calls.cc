#include "broker/handlers/share_state_calls.h"

#include <memory>
#include <utility>

#include "broker/handlers/when_all.h"
#include "services/groups/coordinators.h"
#include "services/share/state_client.h"

namespace broker::handlers {

void run_state_call(const CallPtr& call, groups::share::StateCall planned, StateCallDone done) {
    using groups::share::StateCall;
    if (!planned.is_due()) return done(std::move(planned));
    const auto state_call = std::make_shared<StateCall>(std::move(planned));
    const auto one_done = when_all(
        state_call->partitions.size(), [call, state_call, done = std::move(done)]() mutable {
            call->services.groups.finish_state_call(call->local.shard, std::move(*state_call),
                                                    std::move(done));
        });
    auto& client = *call->services.share_state;
    for (auto& change : state_call->partitions) {
        share::Key key{state_call->group_id, change.partition};
        // `one_done` keeps the state call alive.
        auto note = [&change, one_done](const kafka::Error& error) {
            change.error = error.code;
            one_done();
        };
        if (state_call->kind == StateCall::Kind::remove)
            client.remove(call->local.shard, {std::move(key)}, std::move(note));
        else
            client.initialize(call->local.shard,
                              {std::move(key), state_call->epoch, change.start_offset},
                              std::move(note));
    }
}

void delete_share_state(const CallPtr& call, groups::share::OffsetsDeletion deletion,
                        StateCallDone done) {
    call->services.groups.delete_share_offsets(
        call->local.shard, std::move(deletion),
        [call, done = std::move(done)](groups::share::StateCall planned) mutable {
            run_state_call(call, std::move(planned), std::move(done));
        });
}

}  // namespace broker::handlers
