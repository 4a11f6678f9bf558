#include "controller/decisions/topics.h"

#include <algorithm>
#include <map>
#include <set>

#include "common/config/described_config.h"
#include "common/metadata/deleted_topic.h"
#include "common/metadata/drained.h"
#include "common/metadata/features.h"
#include "common/metadata/link.h"
#include "common/metadata/records.h"
#include "controller/decisions/broker_ids.h"
#include "controller/decisions/configs.h"
#include "controller/decisions/deleted_topics.h"
#include "controller/decisions/link_deletions.h"
#include "controller/decisions/names.h"
#include "controller/decisions/placement.h"
#include "controller/decisions/registry_topic.h"
#include "controller/decisions/tenant_limits.h"
#include "controller/decisions/tiers.h"

namespace controller {

namespace {

using base::BrokerId;
using kafka::Error;
using kafka::ErrorCode;
using CreatableTopic = kafka::CreateTopicsRequest::CreatableTopic;
using TopicResult = kafka::CreateTopicsResponse::CreatableTopicResult;
using Replicas = std::vector<std::vector<BrokerId>>;  // of each partition

/// Why these can't be the replicas of a partition.
std::optional<Error> refused_replicas(const State& state, const std::vector<int32_t>& ids,
                                      size_t wanted) {
    auto refused = [](std::string why) {
        return Error{ErrorCode::invalid_replica_assignment, std::move(why)};
    };
    if (auto e = refused_assignment(state.image, broker_ids(ids))) return e;
    if (ids.size() != wanted) return refused("all partitions have the same number of replicas");
    if (std::ranges::none_of(ids, [&](int32_t id) { return state.image.active(BrokerId{id}); }))
        return refused("no replica of a partition is on an active broker");
    return std::nullopt;
}

/// A new partition: all replicas that are active are in sync, for there is nothing yet to copy.
metadata::Partition new_partition(const State& state, size_t index, std::vector<BrokerId> replicas,
                                  bool assigned) {
    metadata::Partition p;
    p.pinned = assigned && metadata::balancer_served(state.image);
    p.index = static_cast<base::PartitionIndex>(index);
    for (auto id : replicas)
        if (state.image.active(id)) p.isr.push_back(id);
    p.replicas = std::move(replicas);
    const auto first = std::ranges::find_if_not(
        p.isr, [&](BrokerId id) { return metadata::drained(state.image, id); });
    p.leader = first == p.isr.end() ? p.isr.front() : *first;
    return p;
}

Error quota_exceeded() {
    return {ErrorCode::throttling_quota_exceeded, "The throttling quota has been exceeded."};
}

Error too_many() {
    return {ErrorCode::policy_violation, "one request may create at most " +
                                             std::to_string(kMostPartitionsInOneRequest) +
                                             " partitions"};
}

kafka::Outcome<Replicas> assigned(const State& state, const CreatableTopic& topic) {
    if (topic.num_partitions != -1 || topic.replication_factor != -1)
        return Error{
            ErrorCode::invalid_request,
            "with an assignment by hand, the number of partitions and the replication factor "
            "must be -1"};
    std::map<int32_t, const std::vector<int32_t>*> by_index;
    for (const auto& a : topic.assignments) {
        if (!by_index.emplace(a.partition_index, &a.broker_ids).second)
            return Error{ErrorCode::invalid_replica_assignment,
                         "partition " + std::to_string(a.partition_index) + " is assigned twice"};
        if (auto e = refused_replicas(state, a.broker_ids, topic.assignments[0].broker_ids.size()))
            return *e;
    }
    Replicas out;
    for (const auto& [index, ids] : by_index) {
        if (index != static_cast<int32_t>(out.size()))
            return Error{ErrorCode::invalid_replica_assignment,
                         "partitions must be numbered from 0 without gaps"};
        out.push_back(broker_ids(*ids));
    }
    return out;
}

kafka::Outcome<Replicas> replicas_of(const State& state, const CreatableTopic& topic,
                                     size_t partitions_left, Placement& placement, uint64_t start) {
    if (topic.assignments.size() > partitions_left) return too_many();
    if (!topic.assignments.empty()) return assigned(state, topic);
    if (topic.num_partitions == 0 || topic.num_partitions < -1)
        return Error{ErrorCode::invalid_partitions,
                     "Number of partitions was set to an invalid non-positive value."};
    if (topic.replication_factor == 0 || topic.replication_factor < -1)
        return Error{ErrorCode::invalid_replication_factor,
                     "Replication factor must be larger than 0, or -1 to use the default value."};
    auto configs = state.configs();
    auto partitions = static_cast<size_t>(
        topic.num_partitions == -1 ? configs.broker_int("num.partitions") : topic.num_partitions);
    auto replicas = static_cast<size_t>(topic.replication_factor == -1
                                            ? configs.broker_int("default.replication.factor")
                                            : topic.replication_factor);
    if (partitions > partitions_left) return too_many();
    auto placed = placement.place(partitions, replicas, start);
    if (placed || topic.replication_factor != -1 || replicas <= state.image.brokers().size())
        return placed;
    return Error{
        placed.error().code,
        placed.error().message +
            " That is default.replication.factor: add a broker, or request fewer replicas."};
}

kafka::Outcome<config::Configs> configs_of(const CreatableTopic& topic) {
    config::Configs out;
    for (const auto& c : topic.configs) {
        if (!c.value) return Error{ErrorCode::invalid_config, c.name + " has no value"};
        out[c.name] = *c.value;  // the last one counts, as in Kafka
    }
    return new_topic_configs(std::move(out));
}

/// All configs of new topics, as the response lists them. Most topics of a request have the same.
class DescribedConfigs {
  public:
    using Configs = decltype(TopicResult::configs)::value_type;

    const Configs& of(const State& state, const config::Configs& own) {
        const auto [known, is_new] = known_.try_emplace(own);
        if (!is_new) return known->second;
        for (auto& entry : state.configs().all_topic(own)) {
            const auto e = config::described_for_topic(std::move(entry));
            known->second.push_back({.name = e.option->name,
                                     .value = e.value,
                                     .read_only = e.read_only,
                                     .config_source = static_cast<int8_t>(e.source),
                                     .is_sensitive = e.sensitive});
        }
        return known->second;
    }

  private:
    std::map<config::Configs, Configs> known_;
};

Error collision(const std::string& name, const std::string& other) {
    return {ErrorCode::invalid_topic_exception,
            "Topic '" + name + "' collides with existing topic: " + other};
}

/// The names that a request has created so far, by metadata::collision_key().
using CreatedNames = std::map<std::string, std::string>;

/// One topic of a request: its replicas and configs, or what is wrong with it.
struct Planned {
    Replicas replicas;
    config::Configs configs;
};
kafka::Outcome<Planned> plan(const State& state, const CreatableTopic& topic,
                             const CreatedNames& others, size_t partitions_left,
                             Placement& placement, uint64_t start) {
    if (auto e = refused_topic_name(state, topic.name)) return *e;
    if (const auto other = others.find(metadata::collision_key(topic.name)); other != others.end())
        return collision(topic.name, other->second);
    auto configs = configs_of(topic);
    if (!configs) return configs.error();
    if (auto e = registry_creation_error(state.image, *configs)) return *e;
    if (auto e = schema_validation_error(state.image, *configs)) return *e;
    if (auto e = tiering_error(state, topic.name, *configs)) return *e;
    auto replicas = replicas_of(state, topic, partitions_left, placement, start);
    if (!replicas) return replicas.error();
    return Planned{*std::move(replicas), *std::move(configs)};
}

std::set<std::string> doubled(const auto& topics) {
    std::set<std::string> seen, twice;
    for (const auto& t : topics)
        if (!seen.insert(t.name).second) twice.insert(t.name);
    return twice;
}

TopicResult failed(const std::string& name, const Error& error) {
    TopicResult r;
    r.name = name;
    r.error_code = error.code;
    r.error_message = error.message;
    return r;
}

/// A link would at once begin to copy the topic again.
std::optional<Error> copy_deletion_error(const metadata::Topic& topic) {
    if (!topic.copy || !base::is_fetching(topic.copy->state) ||
        std::ranges::any_of(topic.copied, [](const auto& p) { return p && p->failed(); }))
        return std::nullopt;
    const std::string& link = topic.copy->link;
    return Error{ErrorCode::policy_violation,
                 "link " + link + " is copying topic " + topic.name +
                     ": first run `moldau link pause " + link + " --topic " + topic.name +
                     "`, and exclude the topic unless it should be copied again"};
}

}  // namespace

std::optional<Error> refused_topic_name(const State& state, const std::string& name) {
    if (auto why = refused_name(name)) return Error{ErrorCode::invalid_topic_exception, *why};
    if (state.image.topic(name))
        return Error{ErrorCode::topic_already_exists, "Topic '" + name + "' already exists."};
    const auto other = state.image.colliding_topic(name);
    return other ? std::optional(collision(name, other->name)) : std::nullopt;
}

Decision<kafka::CreateTopicsResponse> create_topics(const State& state,
                                                    const kafka::CreateTopicsRequest& request,
                                                    std::span<const base::TopicId> ids,
                                                    uint64_t start, const AdmitMutations& admit,
                                                    CreationLimits* limits) {
    Decision<kafka::CreateTopicsResponse> d;
    const auto twice = doubled(request.topics);
    std::set<std::string> answered;
    CreatedNames created;
    DescribedConfigs described;
    size_t partitions_left = kMostPartitionsInOneRequest;
    Placement placement(state.image);
    for (size_t i = 0; i < request.topics.size(); ++i) {
        const auto& topic = request.topics[i];
        if (twice.contains(topic.name)) {
            if (answered.insert(topic.name).second)
                d.response.topics.push_back(failed(
                    topic.name, {ErrorCode::invalid_request, "duplicate topic in the request"}));
            continue;
        }
        auto planned = plan(state, topic, created, partitions_left, placement, start + i);
        if (planned) partitions_left -= planned->replicas.size();
        if (planned && limits)
            if (auto e = limits->creation_error(topic.name, planned->replicas, planned->configs))
                planned = *e;
        if (planned && admit && !admit(planned->replicas.size())) planned = quota_exceeded();
        if (!planned) {
            d.response.topics.push_back(failed(topic.name, planned.error()));
            continue;
        }
        if (limits) limits->count(planned->replicas);
        created.emplace(metadata::collision_key(topic.name), topic.name);
        TopicResult result;
        result.name = topic.name;
        result.error_message.reset();
        result.num_partitions = static_cast<int32_t>(planned->replicas.size());
        result.replication_factor = static_cast<int16_t>(planned->replicas[0].size());
        result.configs = described.of(state, planned->configs);
        if (!request.validate_only) {
            result.topic_id = ids[i];
            d.records.push_back(metadata::topic_record(topic.name, ids[i]));
            for (size_t p = 0; p < planned->replicas.size(); ++p)
                d.records.push_back(metadata::partition_record(
                    ids[i], new_partition(state, p, std::move(planned->replicas[p]),
                                          !topic.assignments.empty())));
            for (const auto& [name, value] : planned->configs)
                d.records.push_back(metadata::topic_config_record(topic.name, name, value));
        }
        d.response.topics.push_back(std::move(result));
    }
    return d;
}

Decision<kafka::DeleteTopicsResponse> delete_topics(const State& state,
                                                    const kafka::DeleteTopicsRequest& request,
                                                    base::TimestampMs now,
                                                    const AdmitMutations& admit) {
    using Wanted = kafka::DeleteTopicsRequest::DeleteTopicState;
    Decision<kafka::DeleteTopicsResponse> d;
    std::vector<Wanted> wanted = request.topics;
    for (const auto& name : request.topic_names) wanted.push_back({name, {}});
    std::map<base::TopicId, int> count;
    auto find = [&](const Wanted& w) {
        return w.name ? state.image.topic(*w.name) : state.image.topic(w.topic_id);
    };
    for (const auto& w : wanted)
        if (auto topic = find(w)) ++count[topic->id];

    const bool enabled = state.configs().broker_bool("delete.topic.enable");
    const int64_t retention_ms =
        request.disposal == kafka::Disposal::erase ? 0 : deleted_topic_retention_ms(state);
    std::set<std::pair<std::optional<std::string>, base::TopicId>> answered;
    for (const auto& w : wanted) {
        auto topic = find(w);
        Error error;
        if (w.name && !w.topic_id.is_zero())
            error = {ErrorCode::invalid_request, "both a name and an id are given"};
        else if (!w.name && w.topic_id.is_zero())
            error = {ErrorCode::invalid_request, "neither a name nor an id is given"};
        else if (!enabled)
            error = {ErrorCode::topic_deletion_disabled, "delete.topic.enable is false"};
        else if (!topic && w.name)
            error = {ErrorCode::unknown_topic_or_partition, "there is no topic " + *w.name};
        else if (!topic) error = {ErrorCode::unknown_topic_id, "there is no topic of this id"};
        else if (count[topic->id] > 1)
            error = {ErrorCode::invalid_request, "duplicate topic in the request"};
        else if (auto fixed = registry_change_error(*topic)) error = *std::move(fixed);
        else error = copy_deletion_error(*topic).value_or(Error());
        if (!answered.emplace(w.name, w.topic_id).second) continue;
        auto& row = d.response.responses.emplace_back();
        row.name = w.name;
        row.topic_id = w.topic_id;
        row.error_code = error.code;
        if (error.code != ErrorCode::none) {
            row.error_message = error.message;
            continue;
        }
        row.name = topic->name;
        row.topic_id = topic->id;
        if (admit && !admit(topic->partitions.size())) {
            row.error_code = quota_exceeded().code;
            row.error_message = quota_exceeded().message;
            continue;
        }
        const bool kept = retention_ms > 0 && can_be_kept(*topic);
        d.records.push_back(kept ? metadata::deleted_topic_record({topic, now})
                                 : metadata::remove_topic_record(topic->id));
        if (kept && request.disposal == kafka::Disposal::keep) row.kept_for_ms = retention_ms;
    }
    record_deleted_copies(state.image, d);
    return d;
}

namespace {

using GrownTopic = kafka::CreatePartitionsRequest::CreatePartitionsTopic;

/// The replicas of the partitions to add.
kafka::Outcome<Replicas> growth(const State& state, const GrownTopic& wanted,
                                const metadata::Topic* topic, size_t partitions_left,
                                Placement& placement, uint64_t start) {
    if (!topic)
        return Error{ErrorCode::unknown_topic_or_partition, "there is no topic " + wanted.name};
    if (auto e = registry_change_error(*topic)) return *e;
    const size_t now = topic->partitions.size();
    if (wanted.count < 1 || static_cast<size_t>(wanted.count) <= now)
        return Error{ErrorCode::invalid_partitions, "The topic " + wanted.name + " currently has " +
                                                        std::to_string(now) + " partition(s); " +
                                                        std::to_string(wanted.count) +
                                                        " would not be an increase."};
    const size_t more = static_cast<size_t>(wanted.count) - now;
    if (more > partitions_left) return too_many();
    // Those that a reassignment is adding replace others.
    const metadata::Partition& first = *topic->partitions[0];
    const size_t replicas = first.replicas.size() - first.adding_replicas.size();
    if (!wanted.assignments) return placement.place(more, replicas, start + now);
    if (wanted.assignments->size() != more)
        return Error{ErrorCode::invalid_replica_assignment,
                     "replicas are assigned to " + std::to_string(wanted.assignments->size()) +
                         " partitions, but " + std::to_string(more) + " are added"};
    Replicas out;
    for (const auto& a : *wanted.assignments) {
        if (auto e = refused_replicas(state, a.broker_ids, replicas)) return *e;
        out.push_back(broker_ids(a.broker_ids));
    }
    return out;
}

}  // namespace

Decision<kafka::CreatePartitionsResponse> create_partitions(
    const State& state, const kafka::CreatePartitionsRequest& request, uint64_t start, bool by_link,
    const AdmitMutations& admit, CreationLimits* limits) {
    Decision<kafka::CreatePartitionsResponse> d;
    const auto twice = doubled(request.topics);
    std::set<std::string> answered;
    size_t partitions_left = kMostPartitionsInOneRequest;
    Placement placement(state.image);
    for (const auto& wanted : request.topics) {
        if (!answered.insert(wanted.name).second) continue;
        auto& row = d.response.results.emplace_back();
        row.name = wanted.name;
        auto topic = state.image.topic(wanted.name);
        auto grown = twice.contains(wanted.name)
                         ? Error{ErrorCode::invalid_request, "duplicate topic in the request"}
                     : topic && metadata::is_read_only_copy(*topic) && !by_link
                         ? Error{ErrorCode::policy_violation, metadata::read_only_message(*topic)}
                         : growth(state, wanted, topic.get(), partitions_left, placement, start);
        if (grown) partitions_left -= grown->size();
        if (grown && limits)
            if (auto e = limits->growth_error(*topic, *grown)) grown = *e;
        if (grown && admit && !admit(grown->size())) grown = quota_exceeded();
        if (!grown) {
            row.error_code = grown.error().code;
            row.error_message = grown.error().message;
            continue;
        }
        if (limits) limits->count(*grown);
        if (request.validate_only) continue;
        size_t index = topic->partitions.size();
        for (auto& replicas : *grown)
            d.records.push_back(metadata::partition_record(
                topic->id, new_partition(state, index++, std::move(replicas),
                                         wanted.assignments.has_value())));
    }
    return d;
}

}  // namespace controller
