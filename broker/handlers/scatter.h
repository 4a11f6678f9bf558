#pragma once
#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "broker/requests/call.h"
#include "broker/requests/resolve.h"
#include "broker/requests/rights.h"
#include "common/io/shard.h"
#include "common/io/turns.h"
#include "replication/partitions.h"

namespace broker::handlers {

/// Asks something of each partition that a request names, on the shard where it lives, and gathers
/// the findings on the call's shard, in the order of the request: `found[topic][partition]`.
///
///   right      to a topic: without it that is all that the client learns of its partitions
///   topics     of the request; each has `partitions`
///   place      (topic, partition of the request) → Resolved
///   ask        (replication::Partition&, partition of the request, callback), on its shard. It
///              passes the Finding to the callback once, there, now or later
///   failed     (kafka::Error) → Finding, for a partition that is not here, or forbidden
///   gathered   (std::vector<std::vector<Finding>>)
template <class Finding, class Topics, class Place, class Ask, class Failed, class Gathered>
void scatter(const CallPtr& call, const kafka::Right& right, const Topics& topics, Place place,
             Ask ask, Failed failed, Gathered gathered) {
    struct State {
        State(CallPtr c, Gathered g) : call(std::move(c)), gathered(std::move(g)) {}
        CallPtr call;
        Gathered gathered;
        std::vector<std::vector<Finding>> found;
        size_t left = 1;
        void one_less() {
            if (--left == 0) gathered(std::move(found));
        }
    };
    auto state = std::make_shared<State>(call, std::move(gathered));
    state->found.resize(topics.size());
    for (size_t t = 0; t < topics.size(); ++t) {
        state->found[t].resize(topics[t].partitions.size());
        if (const auto why = authorization_error(*call, right, name_of(topics[t]))) {
            std::ranges::fill(state->found[t], failed(*why));
            continue;
        }
        for (size_t p = 0; p < topics[t].partitions.size(); ++p) {
            const auto& asked = topics[t].partitions[p];
            const Resolved at = place(topics[t], asked);
            if (at.error != kafka::ErrorCode::none) {
                state->found[t][p] = failed(kafka::Error{at.error, {}});
                continue;
            }
            ++state->left;
            auto& partitions = call->services.partitions;
            auto visit = [state, &partitions, id = at.id, asked, ask, failed, t, p] {
                const auto found = [state, t, p](Finding finding) {
                    state->call->local.shard.run(
                        [state, t, p, finding = std::move(finding)]() mutable {
                            state->found[t][p] = std::move(finding);
                            state->one_less();
                        });
                };
                const auto partition = partitions.find(id);
                if (!partition.ok()) return found(failed(partition.error()));
                ask(**partition, asked, found);
            };
            io::Shard& home = partitions.home(at.id);
            io::is_turn_used_up() ? home.post(std::move(visit)) : home.run(std::move(visit));
        }
    }
    state->one_less();
}

}  // namespace broker::handlers
