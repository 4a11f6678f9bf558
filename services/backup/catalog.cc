#include "services/backup/catalog.h"

#include <algorithm>
#include <utility>

#include "absl/strings/numbers.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/records.h"
#include "common/metadata/snapshot.h"
#include "fmt/core.h"

namespace backup {

namespace {

const std::string kManifestFolder = "backups/manifests/";
constexpr size_t kIdDigits = 10;

template <class Message>
base::Result<Message> parse_object(const base::Result<base::Bytes>& bytes, const std::string& key) {
    RETURN_IF_ERROR(bytes.status());
    Message message;
    if (message.ParseFromArray(bytes->data(), static_cast<int>(bytes->size()))) return message;
    return base::data_loss("object " + key + " is malformed");
}

}  // namespace

std::string manifest_key(int64_t id) {
    return fmt::format("{}{:0{}}.aes", kManifestFolder, id, kIdDigits);
}

std::string data_name_prefix(int64_t id) { return fmt::format("{:0{}}-", id, kIdDigits); }

std::string data_name(int64_t id, uint64_t random, std::string_view kind) {
    return fmt::format("{}{:016x}.{}.aes", data_name_prefix(id), random, kind);
}

base::Bytes serialize(const google::protobuf::MessageLite& message) {
    base::Bytes bytes(message.ByteSizeLong());
    message.SerializeWithCachedSizesToArray(reinterpret_cast<uint8_t*>(bytes.data()));
    return bytes;
}

base::Bytes serialize(const metadata::Image& image) {
    metadata::v1::Entry entry;
    metadata::for_each_record(image, [&](const auto& record) { *entry.add_records() = record; });
    return serialize(entry);
}

base::Result<std::vector<int64_t>> list_backups(Objects& objects) {
    ASSIGN_OR_RETURN(const auto keys, objects.list(kManifestFolder));
    std::vector<int64_t> ids;
    for (const std::string& key : keys) {
        int64_t id = 0;
        if (absl::SimpleAtoi(key.substr(kManifestFolder.size(), kIdDigits), &id) &&
            key == manifest_key(id))
            ids.push_back(id);
    }
    std::ranges::sort(ids);
    // If a store listed a backup twice, retention would take it for its own successor.
    ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
    return ids;
}

base::Result<Manifest> read_manifest(Objects& objects, int64_t id) {
    const std::string key = manifest_key(id);
    return parse_object<Manifest>(objects.get(key), key);
}

base::Result<base::Bytes> read_object(Objects& objects, const Object& object) {
    return objects.get(data_folder + object.name(), object.size());
}

base::Result<TopicIndex> read_index(Objects& objects, const Manifest::Topic& topic) {
    const std::string key = data_folder + topic.index().name();
    ASSIGN_OR_RETURN(auto index,
                     parse_object<TopicIndex>(read_object(objects, topic.index()), key));
    if (index.partitions_size() == topic.partitions()) return index;
    return base::data_loss("object " + key + " does not have the partitions of " + topic.name());
}

base::Result<metadata::ImagePtr> read_image(Objects& objects, const Manifest& manifest) {
    const Object& object = manifest.metadata();
    ASSIGN_OR_RETURN(const auto entry,
                     parse_object<metadata::v1::Entry>(read_object(objects, object),
                                                       data_folder + object.name()));
    for (const auto& record : entry.records()) RETURN_IF_ERROR(metadata::check_supported(record));
    return metadata::image_of({entry.records().begin(), entry.records().end()}, {});
}

const Manifest::Topic* find_topic(const Manifest& manifest, std::string_view name) {
    for (const auto& topic : manifest.topics())
        if (topic.name() == name) return &topic;
    return nullptr;
}

bool is_excluded(const metadata::Topic& topic, const config::NameFilter& filter) {
    return metadata::topic_policy(topic).clients_may_manage && !filter.matches(topic.name);
}

void drop_records(base::Offset end, Partition& copy) {
    end = std::max(end, copy.end());
    copy.Clear();
    copy.set_start(end);
    copy.set_local_start(end);
    copy.set_end(end);
}

uint64_t stored_bytes(const Partition& partition, base::Offset from, base::Offset to) {
    uint64_t bytes = 0;
    for (const Chunk& chunk : partition.chunks())
        if (std::max(chunk.first(), from) < std::min(chunk.end(), to))
            bytes += chunk.object().size();
    return bytes;
}

std::string gap_text(const Manifest& manifest, int index) {
    return manifest.incomplete_partitions(index) + ": " +
           (index < manifest.incomplete_reasons_size() ? manifest.incomplete_reasons(index)
                                                       : deleted_before_copy);
}

kafka::BackupSummary summary_of(const Manifest& manifest) {
    kafka::BackupSummary out{.id = manifest.id(),
                             .time_ms = manifest.time_ms(),
                             .duration_ms = manifest.duration_ms(),
                             .cluster_id = manifest.cluster_id(),
                             .topics = manifest.topics_size(),
                             .uploaded_bytes = static_cast<int64_t>(manifest.uploaded_bytes()),
                             .incomplete_partitions = manifest.incomplete_partitions_size()};
    for (const auto& topic : manifest.topics()) {
        out.partitions += topic.partitions();
        out.excluded_topics += topic.is_excluded() ? 1 : 0;
        out.bytes += static_cast<int64_t>(topic.bytes());
    }
    if (out.incomplete_partitions > 0) out.first_gap = gap_text(manifest, 0);
    return out;
}

base::Result<std::vector<kafka::BackupSummary>> read_summaries(
    Objects& objects, const std::vector<kafka::BackupSummary>& known) {
    ASSIGN_OR_RETURN(const auto ids, list_backups(objects));
    std::vector<kafka::BackupSummary> out;
    for (const int64_t id : ids) {
        const auto cached = std::ranges::lower_bound(known, id, {}, &kafka::BackupSummary::id);
        if (id != ids.back() && cached != known.end() && cached->id == id &&
            cached->error.empty()) {
            out.push_back(*cached);
            continue;
        }
        const auto manifest = read_manifest(objects, id);
        if (absl::IsNotFound(manifest.status())) continue;  // it has just expired
        if (manifest.ok()) out.push_back(summary_of(*manifest));
        else if (is_unreadable(manifest.status()))
            out.push_back({.id = id, .error = base::message(manifest.status())});
        else return manifest.status();
    }
    return out;
}

}  // namespace backup
