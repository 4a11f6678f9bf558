#include "controller/decisions/reassignments.h"

#include <algorithm>
#include <optional>
#include <set>

#include "common/metadata/broker_flags.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/partition_state.h"
#include "controller/decisions/broker_ids.h"
#include "controller/decisions/elections.h"
#include "controller/decisions/placement.h"

namespace controller {

namespace {

using base::BrokerId;
using kafka::Error;
using kafka::ErrorCode;
using metadata::Partition;
using metadata::plain_ids;
using Ids = BrokerIds;
using ReassignRequest = kafka::AlterPartitionReassignmentsRequest;
using ReassignResponse = kafka::AlterPartitionReassignmentsResponse;
using ListResponse = kafka::ListPartitionReassignmentsResponse;

/// Begins a move. Replicas that an earlier move was adding and this one doesn't want are both added
/// and removed: they go with the end of the move, or when it is taken back.
Change begun(const Partition& p, const Ids& target) {
    const Ids origin = without(p.replicas, p.adding_replicas);
    Change change(p);
    change.replicas = target;
    for (auto id : without(p.replicas, target)) change.replicas.push_back(id);
    change.adding = without(change.replicas, origin);
    change.removing = without(change.replicas, target);
    return change;
}

Change taken_back(const Partition& p) {
    Change change(p);
    change.replicas = without(p.replicas, p.adding_replicas);
    change.isr = without(p.isr, p.adding_replicas);
    change.adding.clear();
    change.removing.clear();
    return change;
}

/// Whether the change is an operator's choice of where the partition belongs, rather than a way to
/// empty a broker.
bool is_placement(const metadata::Image& image, const Change& change) {
    const Ids removed = without(change.removing, change.adding);
    return removed.empty() || std::ranges::any_of(removed, [&](BrokerId id) {
               return image.active(id) && !metadata::cordoned(image, id);
           });
}

void append_decided(const State& state, const base::TopicId& topic, const Partition& p,
                    Change change, Records& records) {
    const auto next = decide(p, std::move(change), *state.image.topic(topic), TopicRules(state),
                             [&](BrokerId id) { return state.image.active(id); });
    append_change(records, topic, p, next);
}

struct ReassignContext {
    const State& state;
    const TopicRules rules;
    const bool other_counts;  // of replicas are allowed
    Records& records;
};

Error alter(const ReassignContext& asked, const metadata::Topic& topic, const Partition& p,
            const std::optional<std::vector<int32_t>>& replicas) {
    if (!replicas && !p.is_reassigning())
        return {ErrorCode::no_reassignment_in_progress,
                "no reassignment of the partition is in progress"};
    if (replicas) {
        if (auto e = refused_assignment(asked.state.image, broker_ids(*replicas), p.replicas))
            return *e;
        const size_t now = without(p.replicas, p.adding_replicas).size();
        if (!asked.other_counts && replicas->size() != now)
            return {ErrorCode::invalid_replication_factor,
                    "The replication factor is changed from " + std::to_string(now) + " to " +
                        std::to_string(replicas->size())};
    }
    Change change = replicas ? begun(p, broker_ids(*replicas)) : taken_back(p);
    change.move = metadata::MoveReason::none;
    // Cancelling the balancer's move pins the partition, or the move would begin again.
    const bool pins = replicas ? is_placement(asked.state.image, change) : p.move != change.move;
    if (pins && metadata::balancer_served(asked.state.image)) change.pinned = true;
    const bool last_known_count = asked.rules.elects_by_logs() || (p.isr.empty() && p.elr.empty());
    const bool drops_an_eligible_leader =
        change.isr.size() < p.isr.size() || !without(p.elr, change.replicas).empty() ||
        (last_known_count && !without(p.last_known_elr, change.replicas).empty());
    if (drops_an_eligible_leader) {
        const auto least =
            std::min(static_cast<size_t>(asked.rules.min_isr(topic)), change.replicas.size());
        if (change.isr.size() < std::max<size_t>(least, 1))
            return {ErrorCode::invalid_replica_assignment,
                    "only " + std::to_string(change.isr.size()) +
                        " of the partition's original replicas are in sync, fewer than "
                        "min.insync.replicas"};
    }
    const auto next = decide(p, std::move(change), topic, asked.rules,
                             [&](BrokerId id) { return asked.state.image.active(id); });
    append_change(asked.records, topic.id, p, next);
    return {};
}

void list(const metadata::Topic& topic, const std::set<int32_t>* only, ListResponse& response) {
    ListResponse::OngoingTopicReassignment rows{topic.name, {}};
    for (const auto& p : topic.partitions)
        if (p->is_reassigning() && (!only || only->contains(p->index)))
            rows.partitions.push_back({.partition_index = p->index,
                                       .replicas = plain_ids(p->replicas),
                                       .adding_replicas = plain_ids(p->adding_replicas),
                                       .removing_replicas = plain_ids(p->removing_replicas)});
    if (!rows.partitions.empty()) response.topics.push_back(std::move(rows));
}

}  // namespace

Decision<ReassignResponse> alter_reassignments(const State& state, const ReassignRequest& request) {
    Decision<ReassignResponse> d;
    d.response.error_message.reset();
    d.response.allow_replication_factor_change = request.allow_replication_factor_change;
    const ReassignContext asked{state, TopicRules(state), request.allow_replication_factor_change,
                                d.records};
    std::set<std::pair<std::string, int32_t>> seen;
    for (const auto& wanted : request.topics) {
        auto& answer = d.response.responses.emplace_back();
        answer.name = wanted.name;
        const auto topic = state.image.topic(wanted.name);
        for (const auto& one : wanted.partitions) {
            auto& row = answer.partitions.emplace_back();
            row.partition_index = one.partition_index;
            const auto* p = topic ? topic->partition(one.partition_index) : nullptr;
            Error error;
            if (!seen.emplace(wanted.name, one.partition_index).second)
                error = {ErrorCode::invalid_request, "duplicate partition in the request"};
            else if (!p)
                error = {ErrorCode::unknown_topic_or_partition, "there is no such partition"};
            else error = alter(asked, *topic, *p, one.replicas);
            row.error_code = error.code;
            if (error.code == ErrorCode::none) row.error_message.reset();
            else row.error_message = std::move(error.message);
        }
    }
    return d;
}

void begin_move(const State& state, const base::TopicPartition& id, const Ids& target,
                metadata::MoveReason reason, Records& records) {
    const Partition& p = *state.image.partition(id);
    Change change = begun(p, target);
    change.move = reason;
    if (change.adding.empty()) change.election = Election::preferred;
    append_decided(state, id.topic, p, std::move(change), records);
}

void cancel_move(const State& state, const base::TopicPartition& id, Records& records) {
    const Partition& p = *state.image.partition(id);
    Change change = taken_back(p);
    // The replica that was to be replaced gets its place back.
    if (contains(p.adding_replicas, p.replicas.front()))
        std::ranges::rotate(change.replicas, change.replicas.end() - 1);
    append_decided(state, id.topic, p, std::move(change), records);
}

Records add_internal_replicas(const State& state, size_t most) {
    const Alive alive = [&](BrokerId id) { return state.image.active(id); };
    Ids able;
    for (const auto& [id, broker] : state.image.brokers())
        if (alive(id) && !metadata::drained(state.image, id) &&
            !metadata::cordoned(state.image, id))
            able.push_back(id);
    Records records;
    std::optional<Placement> placement;  // looks at every partition there is
    std::vector<std::shared_ptr<const metadata::Topic>> topics;
    for (const auto& policy : metadata::internal_topics)
        topics.push_back(state.image.topic(policy.name));
    topics.push_back(state.image.registry_topic());
    for (const auto& topic : topics) {
        if (!topic) continue;
        const auto option = metadata::topic_policy(*topic).replication_factor_option;
        const auto wanted = std::min(static_cast<size_t>(state.configs().broker_int(option)),
                                     state.image.brokers().size());
        for (const auto& p : topic->partitions) {
            const size_t now = p->replicas.size();
            if (now >= wanted || p->is_reassigning() ||
                now + without(able, p->replicas).size() < wanted)
                continue;
            if (records.size() >= most) return records;
            if (!placement) placement.emplace(state.image);
            // Who comes first is to lead: each of them as often as the others.
            Ids target = placement->add_to(p->replicas, wanted - now);
            std::ranges::sort(target);
            std::ranges::rotate(target, target.begin() + p->index % std::ssize(target));
            append_decided(state, topic->id, *p, begun(*p, target), records);
        }
    }
    return records;
}

ListResponse list_reassignments(const State& state,
                                const kafka::ListPartitionReassignmentsRequest& request) {
    ListResponse response;
    response.error_message.reset();
    if (!request.topics) {
        for (const auto& [name, topic] : state.image.topics()) list(*topic, nullptr, response);
        return response;
    }
    for (const auto& wanted : *request.topics) {
        const std::set<int32_t> only(wanted.partition_indexes.begin(),
                                     wanted.partition_indexes.end());
        if (auto topic = state.image.topic(wanted.name)) list(*topic, &only, response);
    }
    return response;
}

}  // namespace controller
