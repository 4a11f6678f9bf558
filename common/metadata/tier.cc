#include "common/metadata/tier.h"

#include "common/base/contains.h"
#include "common/config/bucket_options.h"
#include "common/metadata/delta.h"
#include "common/metadata/records.h"

namespace metadata {

const base::Tier& tier_of(const Topic& topic, base::PartitionIndex index) {
    static const base::Tier empty;
    const auto at = static_cast<size_t>(index);
    return at < topic.tiers.size() && topic.tiers[at] ? *topic.tiers[at] : empty;
}

bool is_tiered(const config::Configs& configs) {
    const auto found = configs.find(config::remote_storage_enable);
    return found != configs.end() && found->second == "true";
}

bool is_or_was_tiered(const Topic& topic) {
    return !topic.tiers.empty() || is_tiered(*topic.configs);
}

bool has_or_had_tiers(const Image& image) {
    for (const auto& [name, topic] : image.topics())
        if (is_or_was_tiered(*topic)) return true;
    return !image.tier_removals().empty();
}

int64_t source_bytes(const Image& image) {
    int64_t bytes = 0;
    for (const auto& [name, topic] : image.topics())
        for (const auto& tier : topic->tiers) bytes += tier ? tier->source_bytes : 0;
    return bytes;
}

std::optional<int64_t> bucket_in_use(const Image& image) {
    for (const auto& [name, topic] : image.topics())
        for (const auto& tier : topic->tiers)
            if (tier && !tier->manifest.empty()) return tier->bucket_id;
    return std::nullopt;
}

v1::Record tier_record(const base::TopicPartition& id, const base::Tier& tier) {
    v1::Record record;
    auto* out = record.mutable_tier();
    set(out->mutable_topic_id(), id.topic);
    out->set_index(id.index);
    out->set_version(tier.version);
    out->set_start(tier.start);
    out->set_end(tier.end);
    out->set_last_epoch(tier.last_epoch);
    out->set_bucket_id(static_cast<uint64_t>(tier.bucket_id));
    out->set_manifest(tier.manifest);
    out->set_source_bytes(tier.source_bytes);
    return record;
}

v1::Record tier_removal_record(const base::TopicId& id, bool done) {
    v1::Record record;
    set(record.mutable_tier_removal()->mutable_topic_id(), id);
    record.mutable_tier_removal()->set_done(done);
    return record;
}

base::Status Delta::set_tier(const v1::Tier& r) {
    const Topic* topic = current(uuid(r.topic_id()));
    if (topic == nullptr || topic->partition(r.index()) == nullptr)
        return invalid_record("the tier of an unknown partition");
    Topic& editing = edit(*topic);
    editing.tiers.resize(editing.partitions.size());
    editing.tiers[static_cast<size_t>(r.index())] = std::make_shared<const base::Tier>(
        base::Tier{.version = r.version(),
                   .start = r.start(),
                   .end = r.end(),
                   .last_epoch = r.last_epoch(),
                   .bucket_id = static_cast<int64_t>(r.bucket_id()),
                   .manifest = r.manifest(),
                   .source_bytes = r.source_bytes()});
    topics_[editing.id].partitions.insert(r.index());
    return base::ok();
}

base::Status Delta::set_tier_removal(const v1::TierRemoval& r) {
    const auto id = uuid(r.topic_id());
    if (current(id) || next_.deleted_topic(id))
        return invalid_record("removes the tier of a topic that exists");
    if (r.done()) next_.tier_removals_.erase(id);
    else next_.tier_removals_.put(id, true);
    return base::ok();
}

base::TierConfig tier_config(const config::ConfigView& configs, const Topic& topic) {
    if (!is_tiered(*topic.configs)) return {};
    const bool deletes = base::contains(configs.topic_list(topic.name, "cleanup.policy"), "delete");
    return {.enabled = true,
            .uploads = !configs.topic_bool(topic.name, config::remote_copy_disable),
            .retention_ms = deletes ? configs.topic_int(topic.name, "retention.ms") : -1,
            .retention_bytes = deletes ? configs.topic_int(topic.name, "retention.bytes") : -1,
            .fetch_wait_ms = configs.broker_int(config::remote_fetch_max_wait_ms),
            .search_timeout_ms = configs.broker_int(config::remote_list_offsets_timeout_ms),
            .retention_pause = config::retention_pause(configs),
            .accepts_gaps = configs.broker_bool(config::restore_accept_gaps)};
}

}  // namespace metadata
