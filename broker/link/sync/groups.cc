#include "broker/link/sync/groups.h"

#include <algorithm>
#include <set>
#include <utility>

#include "broker/handlers/end_offsets.h"
#include "broker/link/sync/group_calls.h"
#include "broker/requests/resolve.h"
#include "common/kafka/messages/find_coordinator.h"
#include "common/kafka_client/groups.h"
#include "common/metadata/internal_topics.h"
#include "services/link/group_probe.h"
#include "services/link/sync_topics.h"

namespace broker::linking {

namespace {

constexpr size_t kMaxCommitsInFlight = 16;
constexpr int64_t kMaxPositionRefreshMs = 3'600'000;

/// kNoBroker if the group's partition has no leader, or doesn't exist yet.
base::BrokerId home_coordinator(const metadata::Image& image, const std::string& group) {
    const auto topic = image.topic(metadata::offsets_topic);
    const auto* partition =
        topic ? topic->partition(coordinating_partition(image, topic->name, group)) : nullptr;
    return partition == nullptr ? metadata::kNoBroker : partition->leader;
}

/// The groups of such a partition are missing from every broker's list, without an error.
bool has_offline_coordinator(const kafka::MetadataResponse& source) {
    return std::ranges::any_of(source.topics, [](const auto& topic) {
        return topic.name == metadata::offsets_topic &&
               std::ranges::any_of(topic.partitions, [](const auto& p) { return p.leader_id < 0; });
    });
}

links::HomeGroup home_group(const ListedGroups& listed, const std::string& group,
                            links::Positions positions) {
    const auto found = listed.groups.find(group);
    // If it has positions, its coordinator has moved between the two requests.
    if (found == listed.groups.end()) return {false, !positions.empty(), std::move(positions)};
    const auto& row = found->second.row;
    return {.has_members = row.group_state != "Empty" && row.group_state != "Dead",
            .had_members = !row.protocol_type.empty(),
            .positions = std::move(positions)};
}

/// Its members may have read more than they have committed.
void add_if_behind(const ListedGroups& listed, const std::string& group,
                   const links::Positions& positions, links::SyncedPositions& out) {
    if (!home_group(listed, group, {}).has_members) return;
    for (const auto& [partition, position] : positions) {
        const auto copy = out.copies.find(partition);
        if (copy != out.copies.end() && position.offset < copy->second.end)
            out.readers_behind.emplace(partition.topic, group);
    }
}

/// A position that arrives after the cut-over could replace a consumer's own.
void remove_cut_over_topics(const metadata::Image& image, kafka::OffsetCommitRequest& commit) {
    std::erase_if(commit.topics, [&](const auto& row) {
        const auto topic = image.topic(row.name);
        return !topic || !topic->copy || base::is_cut_over(topic->copy->state);
    });
}

}  // namespace

struct GroupSync::Round {
    Done done;
    links::SyncedPositions outcome = {};
    links::Notes remarks = {};
    bool draining = false;
    bool reversed = false;
    ListedGroups source_groups = {};
    FetchedPositions source_positions = {};
    std::set<std::string> groups = {};  // those to sync
    std::set<std::string> share_groups = {};
    ListedGroups home_groups = {};
    FetchedPositions home_positions = {};
    std::vector<kafka::OffsetCommitRequest> commits = {};

    GroupRoute home_route(const metadata::Image& image, const std::string& group) const {
        return {home_coordinator(image, group), share_groups.contains(group)};
    }
};

GroupSync::GroupSync(SyncContext& context)
    : context_(context),
      positions_(
          std::min(kMaxPositionRefreshMs, context.broker_settings().groups.retention_ms / 4)) {}

void GroupSync::run(Done done) {
    const auto round = std::make_shared<Round>(Round{std::move(done)});
    context_.source().metadata(std::nullopt,
                               [this, round](const base::Result<kafka::MetadataResponse>& source) {
                                   if (!source.ok()) {
                                       round->outcome.errors.add(base::message(source.status()));
                                       return finish(*round);
                                   }
                                   select_copies(*round, *source);
                                   read_source(round, *source);
                               });
}

void GroupSync::select_copies(Round& round, const kafka::MetadataResponse& source) {
    for (const auto& row : source.topics) {
        const auto topic = context_.image().topic(row.name.value_or(""));
        if (!topic || !metadata::belongs_to(*topic, context_.link()) ||
            !base::is_fetching(topic->copy->state) || !links::is_origin_of(row, *topic))
            continue;
        round.draining = round.draining || topic->copy->state == base::CopyState::draining;
        for (const auto& partition : topic->partitions) {
            const auto& copied = metadata::copied_partition(*topic, partition->index);
            // The source's offsets may no longer mean the records that are here.
            if (copied.failed()) continue;
            auto& range = round.outcome.copies[{topic->name, partition->index}];
            if (copied.reversal_epoch >= 0)
                range.cut = {copied.reversal_offset, copied.reversal_epoch};
            round.reversed = round.reversed || range.cut.has_value();
        }
    }
}

void GroupSync::read_source(const RoundPtr& round, const kafka::MetadataResponse& source) {
    if (round->outcome.copies.empty()) return finish(*round);
    if (!context_.settings().sync_groups) return read_ends(round);
    if (has_offline_coordinator(source))
        round->outcome.errors.add("a partition of the source's __consumer_offsets has no leader");
    std::vector<base::BrokerId> brokers;
    for (const auto& broker : source.brokers) brokers.push_back({broker.node_id});
    list_groups(context_.to_source(), std::move(brokers), round->source_groups,
                [this, round] { read_source_groups(round); });
}

void GroupSync::read_source_groups(const RoundPtr& round) {
    GroupsByCoordinator selected;
    for (const auto& [group, listed] : round->source_groups.groups) {
        if (!context_.settings().groups.matches(group)) continue;
        if (listed.is_share_group()) round->share_groups.insert(group);
        selected[{listed.coordinator, listed.is_share_group()}].push_back(group);
    }
    auto fetch = [this, round, selected] {
        fetch_positions(context_.to_source(), selected, round->draining, round->source_positions,
                        [this, round] { probe_rights(round); });
    };
    // Only a promotion waits for members.
    if (!round->draining) return fetch();
    describe_missing_states(context_.to_source(), selected, round->source_groups, std::move(fetch));
}

void GroupSync::probe_rights(const RoundPtr& round) {
    using Response = kafka::DescribeGroupsResponse;
    // Not in every round, as the source logs each denial.
    if (context_.shard().now() < next_probe_at_) return read_ends(round);
    next_probe_at_ = context_.shard().now() + context_.settings().sync_interval_ms;
    context_.source().call<Response>(
        kafka_client::any_broker, links::group_probe(context_.settings().groups),
        [this, round](const base::Result<kafka_client::Reply<Response>>& reply) {
            if (reply.ok())
                denied_patterns_ =
                    links::denied_patterns(context_.settings().groups, reply->response);
            read_ends(round);
        });
}

void GroupSync::read_ends(const RoundPtr& round) {
    handlers::EndOffsets wanted;
    for (const auto& [partition, range] : round->outcome.copies)
        if (const auto topic = context_.image().topic(partition.topic))
            wanted[{topic->id, partition.index}] = {};
    const auto on_ends = [this, round](const handlers::EndOffsets& ends) {
        for (const auto& [partition, end] : ends) {
            const auto topic = context_.image().topic(partition.topic);
            if (!topic || end.error != kafka::ErrorCode::none) continue;
            const auto range = round->outcome.copies.find({topic->name, partition.index});
            if (range != round->outcome.copies.end()) range->second.end = end.offset;
        }
        read_home(round);
    };
    handlers::find_end_offsets(context_.node_call(), "", std::move(wanted),
                               context_.guarded(on_ends));
}

void GroupSync::read_home(const RoundPtr& round) {
    for (const auto& [group, positions] : round->source_positions.groups)
        if (std::ranges::any_of(positions, [&](const auto& position) {
                return round->outcome.copies.contains(position.first);
            }))
            round->groups.insert(group);
    for (const auto& [group, positions] : round->source_positions.groups)
        add_if_behind(round->source_groups, group, positions, round->outcome);
    if (round->groups.empty() && !round->reversed) return finish(*round);
    if (context_.image().topic(metadata::offsets_topic)) return read_home_groups(round);
    if (round->groups.empty()) return finish(*round);
    using Response = kafka::FindCoordinatorResponse;
    auto on_reply = [this, round](const base::Result<kafka_client::Reply<Response>>& reply) {
        if (context_.image().topic(metadata::offsets_topic)) return read_home_groups(round);
        round->outcome.errors.add(
            "__consumer_offsets can't be created here: " +
            (reply.ok() ? error_text(reply->response.error_code, reply->response.error_message)
                        : base::message(reply.status())));
        finish(*round);
    };
    // The search for a coordinator creates the topic.
    context_.to_home()(kafka_client::any_broker,
                       kafka_client::make_call<Response>(
                           kafka::FindCoordinatorRequest{.key = *round->groups.begin()},
                           std::move(on_reply), {.versions = {0, 3}}));
}

void GroupSync::read_home_groups(const RoundPtr& round) {
    std::vector<base::BrokerId> brokers;
    for (const auto& [id, broker] : context_.image().brokers())
        if (!broker->fenced) brokers.push_back(id);
    list_groups(context_.to_home(), std::move(brokers), round->home_groups, [this, round] {
        if (round->reversed && round->source_groups.errors.empty() &&
            round->source_positions.errors.empty())
            for (const auto& [group, listed] : round->home_groups.groups) {
                if (!round->groups.insert(group).second) continue;
                if (listed.is_share_group()) round->share_groups.insert(group);
                else round->share_groups.erase(group);
            }
        GroupsByCoordinator selected;
        for (const std::string& group : round->groups) {
            const GroupRoute route = round->home_route(context_.image(), group);
            if (route.coordinator != metadata::kNoBroker) selected[route].push_back(group);
            else round->outcome.errors.add("groups without a coordinator here", group);
        }
        fetch_positions(context_.to_home(), selected, false, round->home_positions,
                        [this, round] { commit_all(round); });
    });
}

void GroupSync::commit_all(const RoundPtr& round) {
    for (auto& [group, positions] : round->home_positions.groups) {
        links::HomeGroup home = home_group(round->home_groups, group, std::move(positions));
        home.is_share_group = round->share_groups.contains(group);
        auto commit = positions_.plan(group, round->source_positions.groups[group], home,
                                      round->outcome.copies, context_.shard().now(),
                                      round->outcome.unsettled, round->remarks);
        if (!commit.topics.empty()) round->commits.push_back(std::move(commit));
    }
    if (round->commits.empty()) return finish(*round);
    // The controller fences no commit. An empty change shows that this broker's metadata is
    // current, and so that the topics are still being copied.
    context_.apply({kafka::SyncLinkRequest{}},
                   [this, round](const base::Result<SyncContext::Rejections>& current) {
                       if (!current.ok()) {
                           round->outcome.errors.add(base::message(current.status()));
                           return finish(*round);
                       }
                       for_each_async(
                           round->commits.size(), kMaxCommitsInFlight,
                           [this, round](size_t i, Continuation next) {
                               commit(round, std::move(round->commits[i]), std::move(next));
                           },
                           [this, round] { finish(*round); });
                   });
}

void GroupSync::commit(const RoundPtr& round, kafka::OffsetCommitRequest request,
                       Continuation done) {
    remove_cut_over_topics(context_.image(), request);
    if (request.topics.empty()) return context_.shard().post(context_.guarded(std::move(done)));
    auto on_stored = [this, round, request, done = std::move(done)](
                         const base::Result<kafka_client::StoredOffsets>& stored) mutable {
        base::Status error = stored.status();
        if (stored.ok())
            for (const auto& [partition, status] : *stored) error.Update(status);
        if (error.ok()) positions_.on_committed(request, context_.shard().now());
        else
            round->outcome.errors.add(
                "positions can't be committed here (" + base::message(error) + ")",
                request.group_id);
        done();
    };
    const GroupRoute route = round->home_route(context_.image(), request.group_id);
    kafka_client::store_group_offsets({context_.to_home(), route.coordinator}, std::move(request),
                                      route.share, std::move(on_stored));
}

void GroupSync::finish(Round& round) {
    links::Notes& errors = round.outcome.errors;
    const auto add_errors = [&errors](const char* cluster, const links::Notes& found) {
        if (!found.empty()) errors.add(cluster + found.text());
    };
    add_errors("at the source, ", round.source_groups.errors);
    add_errors("at the source, ", round.source_positions.errors);
    add_errors("in this cluster, ", round.home_groups.errors);
    add_errors("in this cluster, ", round.home_positions.errors);
    const bool succeeded = errors.empty();
    if (succeeded) {
        positions_.retain(round.groups);
        for (const auto& [topic, notes] : round.outcome.unsettled) round.remarks.add(notes);
        for (const std::string& pattern : denied_patterns_)
            round.remarks.add(
                "groups may be missing, as the link lacks the right Describe on the source's "
                "groups",
                pattern);
        context_.report().succeeded("groups", round.groups.size(), round.remarks);
    } else {
        // `failover` warns of these groups, and runs when the source is gone.
        links::Notes notes = positions_.groups_in_cut_records();
        notes.add(errors);
        context_.report().failed("groups", notes);
    }
    outcome_ = std::move(round.outcome);
    outcome_.last_changes = positions_.last_changes();
    round.done(succeeded);
}

}  // namespace broker::linking
