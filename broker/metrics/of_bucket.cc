// The bucket, tiered storage and backups.
#include <algorithm>

#include "broker/metrics/table.h"
#include "common/metadata/tier.h"

namespace broker::metrics {

namespace {

template <auto figure>
uint64_t bucket_total(const Scrape& s) {
    uint64_t total = 0;
    for (const auto& shard : s.shards) total += static_cast<uint64_t>(shard->bucket.*figure);
    return total;
}

template <auto figure>
void add_bucket_total(const Scrape& s, Samples& to) {
    to.add(bucket_total<figure>(s));
}

template <auto figure>
void add_backup_seconds(const Scrape& s, Samples& to) {
    int64_t ms = 0;
    for (const auto& shard : s.shards) ms = std::max(ms, shard->bucket.*figure);
    to.add(static_cast<double>(ms) / 1000);
}

void add_bucket_unusable(const Scrape& s, Samples& to) {
    to.add(std::ranges::any_of(s.shards,
                               [](const auto& shard) { return !shard->bucket.error.empty(); }));
}

void add_failing_tiers(const Scrape& s, Samples& to) {
    to.add(bucket_total<&BucketFigures::write_failing_partitions>(s), {"write"});
    to.add(bucket_total<&BucketFigures::read_failing_partitions>(s), {"read"});
}

void add_tier_bytes(const Scrape& s, Samples& to) {
    for (const auto& [id, figures] : s.here)
        if (const auto topic = figures->tier_bytes ? s.image->topic(id.topic) : nullptr)
            to.add(figures->tier_bytes.value_or(0), {topic->name, std::to_string(id.index)});
}

}  // namespace

Section of_bucket() {
    using Of = BucketFigures;
    return {
        "Tiered storage",
        {
            {"moldau_tier_size_bytes",
             Kind::gauge,
             "bytes",
             {"topic", "partition"},
             "Size in the bucket of a tiered partition that this broker leads.",
             add_tier_bytes},
            {"moldau_bucket_unusable",
             Kind::gauge,
             "",
             {},
             "1 if the last check of bucket.url has failed: the store is down, rejects the "
             "credentials, or the bucket or the key is not the cluster's. Also 1 if topics are "
             "tiered and this broker "
             "has no bucket.url.",
             add_bucket_unusable},
            {"moldau_tier_upload_lag_bytes",
             Kind::gauge,
             "bytes",
             {},
             "Closed segments that this broker leads and has not finished uploading. They stay on "
             "disk meanwhile.",
             add_bucket_total<&Of::lag_bytes>},
            {"moldau_tier_failing_partitions",
             Kind::gauge,
             "partitions",
             {"operation"},
             "Led partitions whose last upload, deletion or commit has failed (write), or in which "
             "a read found a missing, damaged or undecryptable object in the last minute, or "
             "waited for a download that keeps failing (read).",
             add_failing_tiers},
            {"moldau_tier_uploaded_bytes_total",
             Kind::counter,
             "bytes",
             {},
             "Record batches that were written to the bucket.",
             add_bucket_total<&Of::uploaded_bytes>},
            {"moldau_tier_downloaded_bytes_total",
             Kind::counter,
             "bytes",
             {},
             "Read from the bucket for clients, including read-ahead.",
             add_bucket_total<&Of::downloaded_bytes>},
            {"moldau_tier_failed_downloads_total",
             Kind::counter,
             "requests",
             {},
             "Such reads that have failed.",
             add_bucket_total<&Of::failed_downloads>},
            {"moldau_tier_cache_bytes",
             Kind::gauge,
             "bytes",
             {},
             "Memory that downloads use, of bucket.cache.bytes.",
             add_bucket_total<&Of::cached_bytes>},
        }};
}

Section of_backups() {
    using Of = BucketFigures;
    return {
        "Backups and deleted topics",
        {
            {"moldau_backup_last_size_bytes",
             Kind::gauge,
             "bytes",
             {},
             "The records that the last good backup restores.",
             add_bucket_total<&Of::last_backup_bytes>},
            {"moldau_backup_incomplete_partitions",
             Kind::gauge,
             "partitions",
             {},
             "Incomplete partitions of the last backup. A backup that has any is not good.",
             add_bucket_total<&Of::incomplete_partitions>},
            {"moldau_restore_remaining_bytes",
             Kind::gauge,
             "bytes",
             {},
             "Tiered records that a restored cluster has not copied from its backup yet.",
             [](const Scrape& s, Samples& to) { to.add(metadata::source_bytes(*s.image)); }},
            {"moldau_deleted_topics",
             Kind::gauge,
             "topics",
             {},
             "Topics that can be undeleted.",
             [](const Scrape& s, Samples& to) { to.add(s.image->deleted_topics().size()); }},
            {"moldau_backup_last_timestamp_seconds",
             Kind::gauge,
             "seconds",
             {},
             "The moment that the last good backup restores to, as a Unix time; 0 if this broker "
             "knows of none.",
             add_backup_seconds<&Of::last_backup_ms>},
            {"moldau_backup_interval_seconds",
             Kind::gauge,
             "seconds",
             {},
             "backup.interval.ms; 0 if there is no schedule.",
             add_backup_seconds<&Of::backup_interval_ms>},
        }};
}

}  // namespace broker::metrics
