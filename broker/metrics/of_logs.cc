// What lies on disk.
#include "broker/metrics/table.h"

namespace broker::metrics {

namespace {

template <class Value>
void tell_here(const Scrape& s, Samples& to, Value PartitionFigures::*value) {
    for (const auto& [id, figures] : s.here)
        if (const auto topic = s.image->topic(id.topic))
            to.add(figures->*value, {topic->name, std::to_string(id.index)});
}

void tell_led(const Scrape& s, Samples& to, base::Offset PartitionFigures::*value) {
    for (const auto& led : s.led) {
        const auto found = s.here.find({led.topic->id, led.partition->index});
        if (found != s.here.end())
            to.add(found->second->*value, {led.topic->name, std::to_string(led.partition->index)});
    }
}

void tell_disks(const Scrape& s, Samples& to, uint64_t DiskFigures::*value) {
    for (const auto& disk : s.disks) to.add(disk.*value, {disk.log_dir});
}

}  // namespace

Section of_logs() {
    const std::vector<std::string_view> partition{"topic", "partition"};
    return {
        "Logs and disks",
        {
            {"kafka_log_log_size", Kind::gauge, "bytes", partition,
             "Size of a partition's log on this broker.",
             [](const Scrape& s, Samples& to) { tell_here(s, to, &PartitionFigures::bytes); }},
            {"kafka_log_log_logstartoffset", Kind::gauge, "offset", partition,
             "Log start offset of a partition on this broker.",
             [](const Scrape& s, Samples& to) { tell_here(s, to, &PartitionFigures::start); }},
            {"kafka_log_log_logendoffset", Kind::gauge, "offset", partition,
             "Log end offset of a partition on this broker.",
             [](const Scrape& s, Samples& to) { tell_here(s, to, &PartitionFigures::end); }},
            {"kafka_topic_partition_oldest_offset", Kind::gauge, "offset", partition,
             "The first offset that consumers can read of a partition led here.",
             [](const Scrape& s, Samples& to) { tell_led(s, to, &PartitionFigures::start); }},
            {"kafka_topic_partition_current_offset", Kind::gauge, "offset", partition,
             "The high watermark of a partition led here: consumers read up to it.",
             [](const Scrape& s, Samples& to) {
                 tell_led(s, to, &PartitionFigures::high_watermark);
             }},
            {"kafka_cluster_partition_laststableoffsetlag", Kind::gauge, "records", partition,
             "Records between the last stable offset and the high watermark of a partition led "
             "here, which read_committed consumers can't read yet.",
             [](const Scrape& s, Samples& to) {
                 tell_led(s, to, &PartitionFigures::last_stable_offset_lag);
             }},
            {"kafka_log_logmanager_offlinelogdirectorycount",
             Kind::gauge,
             "directories",
             {},
             "Log directories in which a write or a sync has failed: they are read-only until the "
             "next start.",
             [](const Scrape& s, Samples& to) { to.add(s.failed_dirs); }},
            {"kafka_log_logcleanermanager_uncleanable_partitions",
             Kind::gauge,
             "partitions",
             {},
             "Partitions that can't be compacted: their logs are corrupt, or the last attempt has "
             "failed.",
             [](const Scrape& s, Samples& to) { to.add(s.cleaning.uncleanable); }},
            {"kafka_log_logcleanermanager_max_dirty_percent",
             Kind::gauge,
             "percent",
             {},
             "The largest share of any compacted log that was written since its last compaction "
             "and can be compacted now.",
             [](const Scrape& s, Samples& to) { to.add(s.cleaning.dirty_percent); }},
            {"kafka_log_logcleanermanager_time_since_last_run_seconds",
             Kind::gauge,
             "seconds",
             {},
             "Time since this broker last checked for logs to compact.",
             [](const Scrape& s, Samples& to) {
                 to.add(static_cast<double>(s.cleaning.since_last_run) / 1000);
             }},
            {"moldau_background_io_limit_bytes_per_second",
             Kind::gauge,
             "bytes per second",
             {},
             "The rate that catch-up, moves, compaction and the scrub share on this broker. Absent "
             "while there is no limit, because nothing is produced to it.",
             [](const Scrape& s, Samples& to) {
                 if (s.background_bytes_per_s) to.add(*s.background_bytes_per_s);
             }},
            {"moldau_set_aside_bytes",
             Kind::gauge,
             "bytes",
             {},
             "Size of the records that followers on this broker set aside before they truncated "
             "their logs.",
             [](const Scrape& s, Samples& to) { to.add(s.set_aside.bytes); }},
            {"moldau_set_aside_committed_records",
             Kind::gauge,
             "records",
             {},
             "Set-aside records on this broker that are known to have been committed: their "
             "partitions have lost them.",
             [](const Scrape& s, Samples& to) { to.add(s.set_aside.committed_records); }},
            {"moldau_fsync_seconds",
             Kind::histogram,
             "seconds",
             {},
             "How long the disk took to make records durable.",
             [](const Scrape& s, Samples& to) { to.add(s.syncs_us, kMicrosecond); }},
            {"moldau_log_dir_free_bytes",
             Kind::gauge,
             "bytes",
             {"dir"},
             "Free space on the disk of a log directory.",
             [](const Scrape& s, Samples& to) { tell_disks(s, to, &DiskFigures::free_bytes); }},
            {"moldau_log_dir_total_bytes",
             Kind::gauge,
             "bytes",
             {"dir"},
             "Size of the disk of a log directory.",
             [](const Scrape& s, Samples& to) { tell_disks(s, to, &DiskFigures::total_bytes); }},
        }};
}

}  // namespace broker::metrics
