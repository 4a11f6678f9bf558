#include "cli/backups/topic_restore.h"

#include <algorithm>
#include <mutex>
#include <utility>

#include "cli/cluster/alter_configs.h"
#include "cli/records/record_sender.h"
#include "common/config/bucket_options.h"
#include "common/metadata/internal_topics.h"

namespace cli {
namespace {

/// Records that were accepted once must be accepted unchanged, however they are batched now.
const config::Configs kOptionsDuringRestore = {
    {"cleanup.policy", "delete"},
    {"max.message.bytes", std::to_string(RecordSender::max_record_bytes)},
    {"message.timestamp.after.max.ms", "9223372036854775807"},
    {"message.timestamp.before.max.ms", "9223372036854775807"},
    {"message.timestamp.type", "CreateTime"},
    {"segment.bytes", "1073741824"},
};

/// Schema validation goes by the topic's name, and throttles by the old replicas. Without uploads,
/// the records of a tier would all stay on disk.
bool applies_to_new_topic(const std::string& option) {
    return option.find("schema.validation") == std::string::npos &&
           option != config::remote_copy_disable && !option.ends_with(".throttled.replicas");
}

InputRecord restored_record(const kafka::Record& record, base::PartitionIndex partition) {
    const auto text = [](const std::optional<base::View>& bytes) {
        return bytes ? std::optional(std::string(base::as_text(*bytes))) : std::nullopt;
    };
    InputRecord out{.key = text(record.key),
                    .value = text(record.value),
                    .partition = partition,
                    .timestamp = record.timestamp};
    for (const auto& header : record.headers)
        out.headers.push_back({std::string(header.key), text(header.value)});
    return out;
}

base::Status check_deliveries(const RecordSender& sender) {
    const Deliveries& deliveries = sender.deliveries();
    RETURN_IF_ERROR(sender.stall());
    return deliveries.failed == 0 ? base::ok()
                                  : rd_failure(deliveries.first_error, "can't write a record");
}

base::Result<TopicRestore::Result> send_restored_records(const TopicRestore& restore,
                                                         const TopicRestore::Source& source,
                                                         const Common& common,
                                                         const backup::OnBytes& on_bytes) {
    RdConfig config(common);
    config.set("enable.idempotence", "true").set("compression.type", "lz4");
    RecordSender sender(restore.topic.name);
    RETURN_IF_ERROR(sender.open_with_stall_timeout(std::move(config), common.timeout()));
    TopicRestore::Result result;
    std::mutex gaps_mutex;
    for (int p = 0; p < restore.index.partitions_size(); ++p) {
        const auto on_gap = [&](const backup::Chunk& chunk,
                                const base::Status& cause) -> base::Status {
            ASSIGN_OR_RETURN(
                const auto gap,
                backup::describe_gap(source.objects, source.manifest,
                                     restore.name + "-" + std::to_string(p), chunk, cause));
            if (!source.accepts_gaps)
                return base::data_loss("can't restore " + gap + backup::accept_gaps_advice);
            const std::lock_guard lock(gaps_mutex);
            result.gaps.insert(gap);
            return base::ok();
        };
        const backup::PartitionReader reader(source.objects, restore.index.partitions(p), on_bytes,
                                             on_gap);
        RETURN_IF_ERROR(reader.read_committed([&](const kafka::Record& record) {
            RETURN_IF_ERROR(check_deliveries(sender));
            return sender.send(restored_record(record, p), record.offset);
        }));
    }
    sender.flush();
    RETURN_IF_ERROR(check_deliveries(sender));
    result.records = sender.deliveries().produced;
    return result;
}

base::Status set_final_options(const NewTopic& topic, const Common& common) {
    Alteration alteration{.owner = topic.name};
    for (const auto& [name, value] : kOptionsDuringRestore) {
        const auto own = std::ranges::find(topic.configs, name, &KeyValue::first);
        alteration.options.emplace_back(
            name, own == topic.configs.end() ? std::nullopt : std::optional(own->second));
    }
    ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
    return alter_configs(client, {alteration}, "can't set its options");
}

}  // namespace

base::Result<TopicRestore> TopicRestore::plan(backup::Objects& objects,
                                              const backup::Manifest& manifest, KafkaClient& client,
                                              const std::string& name, const std::string& new_name,
                                              const std::vector<std::string>& overrides) {
    ASSIGN_OR_RETURN(const auto image, backup::read_image(objects, manifest));
    const auto* entry = backup::find_topic(manifest, name);
    const auto old = image->topic(name);
    if (entry == nullptr || !old)
        return base::not_found("backup " + std::to_string(manifest.id()) + " has no topic '" +
                               name + "'\nAn earlier one may have it: choose one with --backup.");
    if (entry->is_excluded())
        return base::not_found("topic '" + name + "' is excluded from backup " +
                               std::to_string(manifest.id()) +
                               " by backup.topics.include or backup.topics.exclude");
    if (!metadata::topic_policy(*old).clients_may_write())
        return base::precondition(
            name + " is an internal topic, which is restored only with the whole cluster");
    ASSIGN_OR_RETURN(const auto metadata,
                     client.retry([&] { return client.metadata(std::vector{new_name}); }));
    if (metadata.topics.size() == 1 && metadata.topics.front().error_code == kafka::ErrorCode::none)
        return base::already_exists("topic '" + new_name +
                                    "' exists\nChoose another name with --as. Or delete it, if it "
                                    "is left from a restore that was interrupted.");
    const size_t replicas =
        std::min(old->partitions.front()->max_min_isr(), metadata.brokers.size());
    TopicRestore out{.name = name,
                     .index = {},
                     .bytes = entry->bytes(),
                     .topic = {new_name, entry->partitions(), static_cast<int16_t>(replicas)}};
    ASSIGN_OR_RETURN(out.index, backup::read_index(objects, *entry));
    config::Configs options = *old->configs;
    options["retention.ms"] = "-1";
    std::erase_if(options, [](const auto& option) { return !applies_to_new_topic(option.first); });
    ASSIGN_OR_RETURN(const auto pairs, parse_config_pairs(overrides));
    for (const auto& [option, value] : pairs) options[option] = value;
    out.topic.configs.assign(options.begin(), options.end());
    return out;
}

base::Result<TopicRestore::Result> TopicRestore::run(const Source& source, const Common& common,
                                                     const backup::OnBytes& on_bytes) const {
    NewTopic permissive = topic;
    std::erase_if(permissive.configs,
                  [](const KeyValue& one) { return kOptionsDuringRestore.contains(one.first); });
    permissive.configs.insert(permissive.configs.end(), kOptionsDuringRestore.begin(),
                              kOptionsDuringRestore.end());
    ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
    RETURN_IF_ERROR(create_topic(client, permissive).status());
    base::Status status = client.retry([&] { return check_topic_ready(client, topic.name); });
    const auto records =
        status.ok() ? send_restored_records(*this, source, common, on_bytes) : status;
    status = records.ok() ? set_final_options(topic, common) : records.status();
    if (status.ok()) return *records;
    return base::Status(status.code(), base::message(status) + "\nTopic '" + topic.name +
                                           "' is incomplete: delete it before you try again.");
}

}  // namespace cli
