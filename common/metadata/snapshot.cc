#include "common/metadata/snapshot.h"

#include "common/base/check.h"
#include "common/metadata/bucket.h"
#include "common/metadata/deleted_topic.h"
#include "common/metadata/delta.h"
#include "common/metadata/link_records.h"
#include "common/metadata/records.h"
#include "common/metadata/safeguards.h"
#include "common/metadata/tier.h"
#include "common/security/rights/acls.h"

namespace metadata {

namespace {

/// FNV-1a, 64 bits.
class Hash {
  public:
    void add(std::string_view bytes) {
        add(bytes.size());
        for (char c : bytes) mix(static_cast<uint8_t>(c));
    }
    void add(uint64_t v) {
        for (int shift = 0; shift < 64; shift += 8) mix(static_cast<uint8_t>(v >> shift));
    }
    uint64_t value() const { return value_; }

  private:
    void mix(uint8_t byte) { value_ = (value_ ^ byte) * 0x100000001b3; }

    uint64_t value_ = 0xcbf29ce484222325;
};

using RecordSink = std::function<void(const v1::Record&)>;

void for_each_topic_record(const Topic& topic, const RecordSink& record) {
    record(topic_record(topic.name, topic.id));
    for (const auto& p : topic.partitions) record(partition_record(topic.id, *p));
    for (const auto& [key, value] : *topic.configs)
        record(topic_config_record(topic.name, key, value));
    for (size_t i = 0; i < topic.tiers.size(); ++i)
        if (topic.tiers[i])
            record(tier_record({topic.id, static_cast<base::PartitionIndex>(i)}, *topic.tiers[i]));
}

void for_each_copy_record(const Topic& topic, const RecordSink& record) {
    if (!topic.copy) return;
    record(copy_record(topic.id, *topic.copy));
    for (const auto& p : topic.partitions)
        if (const auto& copied = copied_partition(topic, p->index); copied != CopiedPartition{})
            record(copied_partition_record(topic.id, p->index, copied));
}

void for_each_link_record(const Image& image, const RecordSink& record) {
    for (const auto& [name, link] : image.links()) {
        record(link_record(*link));
        for (const auto& acl : link->rights->acls) record(link_acl_record(name, acl, true));
        for (const auto& [quota, entity] : link->rights->quotas)
            record(link_quota_record(name, quota, entity, true));
    }
    for (const auto& [name, topic] : image.topics()) for_each_copy_record(*topic, record);
}

}  // namespace

void for_each_record(const Image& image, const std::function<void(const v1::Record&)>& record) {
    if (!image.cluster_id().empty()) {
        auto cluster = cluster_record(image.cluster_id());
        // Existing users say so themselves, and leave the record as older releases write it.
        cluster.mutable_cluster()->set_had_users(image.had_users() && image.scram_users().empty());
        cluster.mutable_cluster()->set_balances_by_default(image.balances_by_default());
        cluster.mutable_cluster()->set_keeps_deleted_topics(
            image.keeps_deleted_topics_by_default());
        record(cluster);
    }
    for (const auto& [name, level] : image.features()) record(feature_record(name, level));
    for (const auto& [id, broker] : image.brokers()) record(broker_record(*broker));
    if (image.safeguards() != Safeguards{}) record(safeguards_record(image.safeguards()));
    for (const auto& [id, configs] : image.all_broker_configs())
        for (const auto& [name, value] : *configs) record(broker_config_record(id, name, value));
    // Each is created and deleted before any other topic can have its name.
    for (const auto& [id, deleted] : image.deleted_topics()) {
        for_each_topic_record(*deleted->topic, record);
        for_each_copy_record(*deleted->topic, record);
        record(deleted_topic_record(*deleted));
    }
    for (const auto& [name, topic] : image.topics()) for_each_topic_record(*topic, record);
    for (const auto& [name, configs] : image.all_group_configs())
        for (const auto& [key, value] : *configs) record(group_config_record(name, key, value));
    for (const auto& [name, user] : image.scram_users())
        for (const auto& [hash, credential] : user->credentials)
            record(scram_record(name, hash, credential));
    for (const auto& [id, token] : image.delegation_tokens()) record(token_record(id, *token));
    for (const auto& acl : image.acls()->matching({})) record(acl_record(acl));
    image.quotas()->each([&](rights::Quota quota, const rights::QuotaEntity& entity, double limit) {
        record(quota_record(quota, entity, limit));
    });
    for_each_link_record(image, record);
    if (image.bucket() != Bucket{}) record(bucket_record(image.bucket()));
    for (const auto& removal : image.tier_removals())
        record(tier_removal_record(removal.key, false));
    if (image.next_producer_id() > 0)
        record(producer_ids_record(image.next_producer_id(), kNoBroker, -1));
}

base::Result<ImagePtr> image_of(const std::vector<v1::Record>& records, const LogPosition& at) {
    Delta delta{Image::empty()};
    for (const auto& r : records) RETURN_IF_ERROR(delta.replay(r));
    return delta.apply(at);
}

uint64_t hash(const Image& image) {
    Hash h;
    h.add(static_cast<uint64_t>(image.position().index));
    h.add(static_cast<uint64_t>(image.position().term));
    std::string bytes;
    for_each_record(image, [&](const v1::Record& r) {
        CHECK(r.SerializeToString(&bytes)) << "metadata record";
        h.add(bytes);
    });
    return h.value();
}

}  // namespace metadata
