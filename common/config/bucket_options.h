#pragma once
#include <cstdint>
#include <vector>

#include "common/base/options.h"
#include "common/base/retention_pause.h"

namespace config {

inline constexpr const char* remote_storage_system_enable = "remote.log.storage.system.enable";
inline constexpr const char* remote_fetch_max_wait_ms = "remote.fetch.max.wait.ms";
inline constexpr const char* remote_list_offsets_timeout_ms =
    "remote.list.offsets.request.timeout.ms";
inline constexpr const char* bucket_url = "bucket.url";
inline constexpr const char* bucket_endpoint = "bucket.endpoint";
inline constexpr const char* bucket_region = "bucket.region";
inline constexpr const char* bucket_addressing = "bucket.addressing";
inline constexpr const char* bucket_sse = "bucket.sse";
inline constexpr const char* bucket_sse_kms_key_id = "bucket.sse.kms.key.id";
inline constexpr const char* bucket_credentials = "bucket.credentials";
inline constexpr const char* bucket_credentials_file = "bucket.credentials.file";
inline constexpr const char* bucket_ca_file = "bucket.ca.file";
inline constexpr const char* bucket_key_file = "bucket.key.file";
inline constexpr const char* bucket_cache_bytes = "bucket.cache.bytes";
inline constexpr const char* backup_interval_ms = "backup.interval.ms";
inline constexpr const char* backup_retention_ms = "backup.retention.ms";
inline constexpr const char* backup_check_interval_ms = "backup.check.interval.ms";
inline constexpr const char* backup_topics_include = "backup.topics.include";
inline constexpr const char* backup_topics_exclude = "backup.topics.exclude";
inline constexpr const char* restore_accept_gaps = "restore.accept.gaps";
inline constexpr const char* retention_pause_start_ms = "retention.pause.start.ms";
inline constexpr const char* retention_pause_end_ms = "retention.pause.end.ms";

// These options belong to a topic.
inline constexpr const char* remote_storage_enable = "remote.storage.enable";
inline constexpr const char* remote_copy_disable = "remote.log.copy.disable";
inline constexpr const char* remote_delete_on_disable = "remote.log.delete.on.disable";
inline constexpr const char* local_retention_ms = "local.retention.ms";
inline constexpr const char* local_retention_bytes = "local.retention.bytes";
/// The value of those two that stands for retention.ms and retention.bytes.
inline constexpr int64_t same_as_retention = -2;

class ConfigView;
base::RetentionPause retention_pause(const ConfigView&);

/// The rows of broker_options() for the bucket, tiered storage and backups.
std::vector<base::Option> bucket_options();
/// The rows of topic_options() for tiered storage.
std::vector<base::Option> tiered_topic_options();

}  // namespace config
