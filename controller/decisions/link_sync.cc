// Applies the topics, rights and transitions that a link's supervisor sends.
#include <algorithm>
#include <map>
#include <utility>

#include "common/base/check.h"
#include "common/config/link_options.h"
#include "common/config/view.h"
#include "common/metadata/delta.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/link_records.h"
#include "common/security/rights/acls.h"
#include "controller/decisions/brokers.h"
#include "controller/decisions/configs.h"
#include "controller/decisions/copies.h"
#include "controller/decisions/links.h"
#include "controller/decisions/security.h"
#include "controller/decisions/topics.h"

namespace controller {

namespace {

using base::CopyState;
using base::LinkState;
using kafka::Error;
using kafka::ErrorCode;
using SyncedTopic = kafka::SyncLinkRequest::Topic;
using SyncStep = kafka::SyncLinkRequest::Step;
using SyncTransition = kafka::SyncLinkRequest::Transition;

/// Decides one SyncLink request in stages, each of which sees the records of those before it.
class LinkSync {
  public:
    LinkSync(const State& state, const metadata::Link& link, const kafka::SyncLinkRequest& request,
             base::TimestampMs now)
        : base_(state),
          link_(link),
          request_(request),
          now_(now),
          image_(std::make_shared<const metadata::Image>(state.image)) {}

    Decision<kafka::SyncLinkResponse> decide(std::span<const base::TopicId> ids) && {
        create_copies(ids);
        update_copies();
        sync_acls();
        sync_quotas();
        if (request_.promotion != kafka::SyncLinkRequest::Promotion::failed) stop_drained();
        for (const auto& transition : request_.transitions) abandon(transition);
        next_stage();
        record_start_applied();
        end_promotion();
        return std::move(decision_);
    }

  private:
    void create_copies(std::span<const base::TopicId> ids);
    std::optional<kafka::CreateTopicsRequest::CreatableTopic> creation_of(
        const SyncedTopic&, const config::LinkSettings&);
    void update_copies();
    void record_raised_delete_retention(const std::string& name);
    void record_start_applied();
    bool may_update(const metadata::Topic&, const SyncedTopic&);
    std::vector<kafka::ConfigValue> accepted_configs(const SyncedTopic&);
    void sync_acls();
    void sync_quotas();
    std::shared_ptr<const metadata::Topic> subject_of(const SyncTransition&) const;
    void stop_drained();
    void abandon(const SyncTransition&);
    void return_to_copying(const metadata::Topic&, const std::string& why);
    void end_promotion();

    State state() const { return {*image_, base_.static_configs, base_.self}; }
    /// Copy::first_later_partition for partitions that are created now, from `index` on.
    std::optional<base::PartitionIndex> later_partitions(size_t index) const {
        if (!link_.start_applied || !metadata::safeguards_served(*image_)) return std::nullopt;
        return static_cast<base::PartitionIndex>(index);
    }
    void add(v1::Record record) { decision_.records.push_back(std::move(record)); }
    void add(Records records) { std::ranges::move(records, std::back_inserter(decision_.records)); }
    /// Makes the records so far visible in `image_`.
    void next_stage();
    void reject(const char* part, const std::string& name, const std::string& message) {
        decision_.response.rejections.push_back({part, name, message});
    }
    /// Returns whether a row of another decision's response succeeded, and rejects it otherwise.
    bool succeeded(const char* part, const std::string& name, const auto& row) {
        if (row.error_code == ErrorCode::none) return true;
        reject(part, name, row.error_message.value_or(""));
        return false;
    }

    const State& base_;
    const metadata::Link& link_;
    const kafka::SyncLinkRequest& request_;
    const base::TimestampMs now_;
    metadata::ImagePtr image_;
    size_t applied_ = 0;  // records
    Decision<kafka::SyncLinkResponse> decision_;
};

void LinkSync::next_stage() {
    if (applied_ == decision_.records.size()) return;
    metadata::Delta delta(image_);
    for (; applied_ < decision_.records.size(); ++applied_)
        CHECK(delta.replay(decision_.records[applied_]).ok());
    image_ = delta.apply();
}

std::vector<kafka::ConfigValue> LinkSync::accepted_configs(const SyncedTopic& topic) {
    std::vector<kafka::ConfigValue> out;
    for (const auto& c : topic.configs) {
        const auto checked = c.value ? new_topic_configs({{c.name, *c.value}}) : config::Configs();
        if (checked) out.push_back(c);
        else reject("options", topic.name, checked.error().message);
    }
    return out;
}

std::optional<kafka::CreateTopicsRequest::CreatableTopic> LinkSync::creation_of(
    const SyncedTopic& topic, const config::LinkSettings& settings) {
    config::Configs configs;
    for (const auto& c : accepted_configs(topic))
        if (c.value) configs[c.name] = *c.value;
    const bool is_registry = metadata::has_registry_marker(configs);
    if (!metadata::topic_policy(topic.name).clients_may_manage || topic.partitions < 1 ||
        (is_registry && (topic.partitions > 1 || topic.name != settings.schemas_topic))) {
        reject("topics", topic.name, "it is internal, or has an invalid number of partitions");
        return std::nullopt;
    }
    if (is_registry)
        for (const auto& fixed : metadata::registry_topic.configs)
            configs[std::string(fixed.name)] = fixed.value;
    kafka::CreateTopicsRequest::CreatableTopic out{
        .name = topic.name,
        .num_partitions = topic.partitions,
        .replication_factor = static_cast<int16_t>(settings.replication_factor)};
    for (const auto& [name, value] : configs) out.configs.push_back({name, value});
    return out;
}

void LinkSync::create_copies(std::span<const base::TopicId> ids) {
    if (request_.topics.empty()) return;
    const auto settings = config::parse_link_options(link_.options);
    if (!settings.ok()) return reject("topics", "", base::message(settings.status()));
    kafka::CreateTopicsRequest creations;
    std::map<std::string, base::TopicId> source_ids;
    for (const SyncedTopic& topic : request_.topics) {
        if (image_->topic(topic.name) || link_.deleted_topics.contains(topic.name)) continue;
        if (auto creation = creation_of(topic, *settings))
            creations.topics.push_back(*std::move(creation));
        source_ids[topic.name] = topic.source_topic_id;
    }
    if (creations.topics.empty()) return;
    auto created = create_topics(state(), creations, ids, image_->partition_count());
    add(std::move(created.records));
    const bool promoting = link_.state == LinkState::promoting;
    for (const auto& row : created.response.topics)
        if (succeeded("topics", row.name, row))
            add(metadata::copy_record(
                row.topic_id, {.link = link_.name,
                               .link_id = link_.id,
                               .source_topic_id = source_ids[row.name],
                               .state = promoting ? CopyState::draining : CopyState::copying,
                               .since_ms = now_,
                               .drain = {.timeout_ms = promoting ? link_.drain.timeout_ms : 0},
                               .created_ms = now_,
                               .first_later_partition = later_partitions(0)}));
    next_stage();
}

bool LinkSync::may_update(const metadata::Topic& topic, const SyncedTopic& wanted) {
    if (!metadata::belongs_to(topic, link_)) {
        reject("topics", topic.name, "a topic of this name exists here, and is not the link's");
        return false;
    }
    if (!base::is_fetching(topic.copy->state)) return false;
    // A source that is upgraded to Kafka 2.8 gives its topics ids.
    const base::TopicId& known = topic.copy->source_topic_id;
    if (known.is_zero() || known == wanted.source_topic_id) return true;
    reject("topics", topic.name, "the source has replaced it with another topic of this name");
    return false;
}

void LinkSync::update_copies() {
    constexpr int8_t set_operation = 0, delete_operation = 1;
    kafka::CreatePartitionsRequest growth;
    kafka::IncrementalAlterConfigsRequest configs;
    for (const SyncedTopic& wanted : request_.topics) {
        const auto topic = base_.image.topic(wanted.name);
        if (!topic || !may_update(*topic, wanted)) continue;
        if (std::cmp_greater(wanted.partitions, topic->partitions.size()))
            growth.topics.push_back(
                {.name = wanted.name, .count = wanted.partitions, .assignments = std::nullopt});
        auto& resource = configs.resources.emplace_back();
        resource.resource_type = v1::RESOURCE_TOPIC;
        resource.resource_name = wanted.name;
        for (const auto& c : accepted_configs(wanted))
            resource.configs.push_back(
                {c.name, c.value ? set_operation : delete_operation, c.value});
    }
    auto altered = incremental_alter_configs(state(), configs);
    add(std::move(altered.records));
    for (const auto& row : altered.response.responses) succeeded("options", row.resource_name, row);
    next_stage();
    for (const auto& resource : configs.resources)
        record_raised_delete_retention(resource.resource_name);
    next_stage();
    if (growth.topics.empty()) return;
    auto grown = create_partitions(state(), growth, image_->partition_count(), true);
    add(std::move(grown.records));
    for (const auto& row : grown.response.results) {
        if (!succeeded("topics", row.name, row)) continue;
        const auto topic = image_->topic(row.name);
        metadata::Copy copy = in_state(*topic->copy, topic->copy->state, now_);
        if (!copy.first_later_partition)
            copy.first_later_partition = later_partitions(topic->partitions.size());
        add(metadata::copy_record(topic->id, copy));
    }
    next_stage();
}

/// A longer retention does not bring back the tombstones that the source has removed.
void LinkSync::record_raised_delete_retention(const std::string& name) {
    const auto retention_ms = [&](const metadata::Image& image) {
        return config::ConfigView(image, base_.self, base_.static_configs)
            .topic_int(name, "delete.retention.ms");
    };
    const int64_t before = retention_ms(base_.image);
    if (retention_ms(*image_) <= before || !metadata::safeguards_served(*image_)) return;
    const auto topic = image_->topic(name);
    metadata::Copy copy = in_state(*topic->copy, topic->copy->state, now_);
    copy.tombstones_since_ms = std::max(copy.tombstones_since_ms, now_ - before);
    add(metadata::copy_record(topic->id, copy));
}

void LinkSync::record_start_applied() {
    if (!request_.start_applied || link_.start_applied || !metadata::safeguards_served(*image_))
        return;
    metadata::Link link = link_;
    link.start_applied = true;
    add(metadata::link_record(link));
}

void LinkSync::sync_acls() {
    for (const auto& removal : request_.removed_acls) {
        const rights::Acl acl = acl_to_create(removal);
        if (!link_.rights->acls.contains(acl)) continue;
        add(metadata::acl_record(acl, true));
        add(metadata::link_acl_record(link_.name, acl, false));
    }
    next_stage();
    const auto created = create_acls(state(), {.creations = request_.added_acls});
    for (size_t i = 0; i < request_.added_acls.size(); ++i) {
        const rights::Acl acl = acl_to_create(request_.added_acls[i]);
        const std::string name = rights::to_string(acl.pattern) + " " + rights::entry_string(acl);
        if (!succeeded("acls", name, created.response.results[i]) || image_->acls()->contains(acl))
            continue;
        add(metadata::acl_record(acl));
        add(metadata::link_acl_record(link_.name, acl, true));
    }
}

void LinkSync::sync_quotas() {
    for (const auto& wanted : request_.quotas) {
        std::string name = wanted.key;
        for (const auto& part : wanted.entity)
            name += " " + part.entity_type + "=" + part.entity_name.value_or("<default>");
        auto altered = alter_client_quotas(
            state(), {.entries = {{wanted.entity, {{wanted.key, wanted.value, wanted.remove}}}}});
        const auto entity = quota_entity_of(wanted.entity);
        const auto quota = rights::quota(wanted.key);
        if (!succeeded("quotas", name, altered.response.entries[0]) || !entity || !quota) continue;
        const bool owned = link_.rights->quotas.contains({*quota, *entity});
        if (!owned && (wanted.remove || image_->quotas()->of(*quota, *entity))) continue;
        add(std::move(altered.records));
        if (owned == wanted.remove)
            add(metadata::link_quota_record(link_.name, *quota, *entity, !wanted.remove));
    }
}

/// Null if the transition was decided for another state of the topic.
std::shared_ptr<const metadata::Topic> LinkSync::subject_of(const SyncTransition& t) const {
    auto topic = image_->topic(t.topic_id);
    if (!topic || !metadata::belongs_to(*topic, link_)) return nullptr;
    if (topic->copy->epoch != t.state_epoch) return nullptr;
    return topic;
}

/// All or none, as an application's topics must not end up in different clusters.
void LinkSync::stop_drained() {
    Records records;
    for (const SyncTransition& t : request_.transitions) {
        if (t.step != SyncStep::drained) continue;
        const auto topic = subject_of(t);
        if (!topic || topic->copy->state != CopyState::draining) return;
        if (failed_partition(*topic)) return;
        if (std::cmp_not_equal(t.partitions, topic->partitions.size())) return;
        records.push_back(
            metadata::copy_record(topic->id, in_state(*topic->copy, CopyState::stopping, now_)));
    }
    add(std::move(records));
    next_stage();
}

void LinkSync::abandon(const SyncTransition& t) {
    const auto topic = subject_of(t);
    if (!topic || !base::is_fetching(topic->copy->state)) return;
    if (t.step == SyncStep::drain_failed) return_to_copying(*topic, t.message);
    if (t.step != SyncStep::source_deleted) return;
    for (const auto& p : topic->partitions) {
        metadata::CopiedPartition copied = metadata::copied_partition(*topic, p->index);
        if (copied.failed()) continue;
        copied.failure = {base::CopyFailure::topic_deleted, -1, stored_message(t.message)};
        add(metadata::copied_partition_record(topic->id, p->index, copied));
    }
}

void LinkSync::return_to_copying(const metadata::Topic& topic, const std::string& why) {
    if (topic.copy->state != CopyState::draining) return;
    metadata::Copy copy = in_state(*topic.copy, CopyState::copying, now_);
    copy.drain.error = stored_message(why);
    add(metadata::copy_record(topic.id, copy));
}

void LinkSync::end_promotion() {
    using Promotion = kafka::SyncLinkRequest::Promotion;
    if (link_.state != LinkState::promoting || request_.promotion == Promotion::unchanged) return;
    const auto topics = metadata::topics_of(*image_, link_);
    const auto is_cut_over = [](const auto& t) { return base::is_cut_over(t->copy->state); };
    if (request_.promotion == Promotion::failed) {
        metadata::Link link = in_state(link_, LinkState::active, now_);
        link.drain.error = stored_message(request_.promotion_error);
        add(metadata::link_record(link));
        for (const auto& topic : topics) return_to_copying(*topic, request_.promotion_error);
    } else if (std::ranges::all_of(topics, is_cut_over)) {
        add(metadata::link_record(in_state(link_, LinkState::finished, now_)));
    }
}

std::optional<Error> sync_error(const State& state, const metadata::Link* link,
                                const kafka::SyncLinkRequest& request) {
    if (auto error = stale_epoch(state, base::BrokerId{request.broker_id}, request.broker_epoch))
        return error;
    if (link == nullptr || link->id != request.link_id)
        return Error{ErrorCode::resource_not_found, "the link has been deleted"};
    if (link->epoch != request.link_epoch)
        return Error{ErrorCode::fenced_leader_epoch, "the link has changed"};
    if (request.added_acls.size() + request.removed_acls.size() + request.quotas.size() >
        max_changes)
        return too_many_changes();
    const auto is_newer = [](const SyncTransition& t) { return t.step > SyncStep::source_deleted; };
    if (request.promotion > kafka::SyncLinkRequest::Promotion::failed ||
        std::ranges::any_of(request.transitions, is_newer))
        return Error{ErrorCode::unsupported_version, "a step needs a newer version of Moldau"};
    return std::nullopt;
}

}  // namespace

Decision<kafka::SyncLinkResponse> sync_link(const State& state,
                                            const kafka::SyncLinkRequest& request,
                                            std::span<const base::TopicId> ids,
                                            base::TimestampMs now) {
    const auto link = state.image.link(request.name);
    if (auto error = sync_error(state, link.get(), request))
        return {{}, {.error_code = error->code, .error_message = std::move(error->message)}};
    if (link->state == LinkState::paused || link->state == LinkState::finished) return {};
    return LinkSync(state, *link, request, now).decide(ids);
}

}  // namespace controller
