#include "broker/link/sync/group_calls.h"

#include <utility>

#include "common/kafka_client/groups.h"

namespace broker::linking {

namespace {

constexpr size_t kGroupsPerFetch = 200;
constexpr size_t kMaxGroupCalls = 16;

using GroupBatch = std::pair<GroupRoute, std::vector<std::string>>;

/// Runs `step` for each list of groups that fits into one request.
void for_each_batch(const GroupsByCoordinator& groups,
                    std::function<void(const GroupBatch&, Continuation)> step, Continuation done) {
    std::vector<GroupBatch> batches;
    for (const auto& [route, names] : groups)
        for (size_t i = 0; i < names.size(); ++i) {
            if (i % kGroupsPerFetch == 0) batches.emplace_back().first = route;
            batches.back().second.push_back(names[i]);
        }
    const size_t count = batches.size();
    auto run = [batches = std::move(batches), step = std::move(step)](size_t i, Continuation next) {
        step(batches[i], std::move(next));
    };
    for_each_async(count, kMaxGroupCalls, std::move(run), std::move(done));
}

void add_positions(const std::string& group,
                   const base::Result<kafka_client::GroupOffsets>& offsets, FetchedPositions& to) {
    links::Positions positions;
    base::Status error = offsets.status();
    if (offsets.ok())
        for (const auto& [partition, offset] : *offsets) {
            const bool unstable = offset.error_code == kafka::ErrorCode::unstable_offset_commit;
            if (!unstable) error.Update(kafka_client::response_error(offset.error_code));
            if (unstable || offset.committed)
                positions[{partition.first, partition.second}] = {
                    offset.committed.value_or(-1), offset.leader_epoch, offset.metadata, unstable};
        }
    // A group that was deleted since it was listed has no positions.
    if (error.ok() || kafka_client::kafka_error(error).code == kafka::ErrorCode::group_id_not_found)
        to.groups[group] = std::move(positions);
    else to.errors.add("positions can't be read (" + base::message(error) + ")", group);
}

void fetch_batch(const SendCall& send, const GroupBatch& batch, bool require_stable,
                 FetchedPositions& to, Continuation done) {
    auto on_fetched = [send, batch, require_stable, &to,
                       done = std::move(done)](const kafka_client::OffsetsByGroup& all) mutable {
        // Brokers before Kafka 3.0 take one group at a time.
        if (all.size() > 1 && absl::IsUnimplemented(all.begin()->second.status())) {
            auto fetch_one = [send, batch, require_stable, &to](size_t i, Continuation next) {
                fetch_batch(send, {batch.first, {batch.second[i]}}, require_stable, to,
                            std::move(next));
            };
            return for_each_async(batch.second.size(), kGroupsPerFetch, std::move(fetch_one),
                                  std::move(done));
        }
        for (const auto& [group, offsets] : all) add_positions(group, offsets, to);
        done();
    };
    const auto& [route, groups] = batch;
    kafka_client::fetch_group_offsets({send, route.coordinator},
                                      {.groups = groups,
                                       .share = route.share,
                                       .with_share_lag = false,
                                       .require_stable = require_stable},
                                      std::move(on_fetched));
}

void add_states(const base::Result<kafka_client::GroupDescriptions>& described, ListedGroups& to) {
    const auto add_error = [&to](const std::string& error, const std::string& group) {
        to.errors.add("groups can't be described (" + error + ")", group);
    };
    if (!described.ok()) return add_error(base::message(described.status()), "");
    for (const auto& group : *described) {
        const auto listed = to.groups.find(group.group_id);
        if (listed == to.groups.end()) continue;
        std::string& state = listed->second.row.group_state;
        if (group.error_code == kafka::ErrorCode::none) state = group.state;
        else if (group.error_code == kafka::ErrorCode::group_id_not_found) state = "Dead";
        else add_error(error_text(group.error_code), group.group_id);
    }
}

}  // namespace

void list_groups(const SendCall& send, std::vector<base::BrokerId> brokers, ListedGroups& to,
                 Continuation done) {
    using Response = kafka::ListGroupsResponse;
    const size_t count = brokers.size();
    auto list = [send, brokers = std::move(brokers), &to](size_t i, Continuation next) {
        auto on_reply = [broker = brokers[i], &to, next = std::move(next)](
                            const base::Result<kafka_client::Reply<Response>>& reply) mutable {
            std::string error = base::message(reply.status());
            if (reply.ok()) {
                for (const auto& row : reply->response.groups)
                    to.groups[row.group_id] = {row, broker};
                if (reply->response.error_code != kafka::ErrorCode::none)
                    error = error_text(reply->response.error_code);
            }
            if (!error.empty())
                to.errors.add("groups can't be listed (" + error + ")",
                              "broker " + std::to_string(broker.value));
            next();
        };
        send(brokers[i],
             kafka_client::make_call<Response>(kafka::ListGroupsRequest{}, std::move(on_reply)));
    };
    for_each_async(count, count, std::move(list), std::move(done));
}

void describe_missing_states(const SendCall& send, const GroupsByCoordinator& groups,
                             ListedGroups& listed, Continuation done) {
    GroupsByCoordinator missing;
    for (const auto& [route, names] : groups)
        for (const std::string& name : names)
            if (listed.groups.at(name).row.group_state.empty()) missing[route].push_back(name);
    auto describe = [send, &listed](const GroupBatch& batch, Continuation next) {
        auto on_described = [&listed, next = std::move(next)](const auto& described) mutable {
            add_states(described, listed);
            next();
        };
        kafka_client::describe_groups({send, batch.first.coordinator}, kafka::GroupType::classic,
                                      batch.second, std::move(on_described));
    };
    for_each_batch(missing, std::move(describe), std::move(done));
}

void fetch_positions(const SendCall& send, const GroupsByCoordinator& groups, bool require_stable,
                     FetchedPositions& to, Continuation done) {
    auto fetch = [send, require_stable, &to](const GroupBatch& batch, Continuation next) {
        fetch_batch(send, batch, require_stable, to, std::move(next));
    };
    for_each_batch(groups, std::move(fetch), std::move(done));
}

}  // namespace broker::linking
