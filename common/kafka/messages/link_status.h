// The progress of a cluster link, which brokers report to the active controller. It is kept in
// memory only, so it is unknown for a moment after an election.
#pragma once
#include <cstdint>
#include <string>

namespace kafka {

/// A partition's progress, as its leader sees it. Numbers are -1 if unknown.
struct CopyProgress {
    int64_t start_offset = -1;
    int64_t end_offset = -1;         // the high watermark here
    int64_t source_end_offset = -1;  // the source's high watermark, in its last response
    int64_t source_start_offset = -1;
    int64_t source_idle_ms = -1;   // since the source's end last moved
    int64_t response_age_ms = -1;  // since the source last responded
    int64_t lag_ms = -1;           // the time since this copy had everything that the source had
    int64_t bytes = -1;            // the size of the log here
    int64_t bytes_per_second = -1;
    int64_t missed_records = 0;  // offsets that skip.missed.records skipped, by this leader
    std::string error;           // why fetching fails at the moment; it is retried

    static void fields(auto& m, auto& f) {
        f("start_offset", m.start_offset);
        f("end_offset", m.end_offset);
        f("source_end_offset", m.source_end_offset);
        f("source_start_offset", m.source_start_offset);
        f("source_idle_ms", m.source_idle_ms);
        f("response_age_ms", m.response_age_ms);
        f("lag_ms", m.lag_ms);
        f("bytes", m.bytes);
        f("bytes_per_second", m.bytes_per_second);
        f("missed_records", m.missed_records);
        f("error", m.error);
    }
    bool operator==(const CopyProgress&) const = default;
};

/// A transaction of the source that was open at the cut-over, and is aborted here.
struct OpenTransaction {
    int64_t producer_id = -1;
    int64_t first_offset = -1;

    static void fields(auto& m, auto& f) {
        f("producer_id", m.producer_id);
        f("first_offset", m.first_offset);
    }
    bool operator==(const OpenTransaction&) const = default;
};

/// One part of what a link's supervisor syncs.
struct SyncProgress {
    std::string part;     // topics, options, groups, acls, quotas, schemas or promotion
    int64_t age_ms = -1;  // since it last succeeded; -1: never
    int32_t count = 0;    // of the topics, groups and so on that it keeps in sync
    std::string error;    // of the last attempt, or what was left out and why

    static void fields(auto& m, auto& f) {
        f("part", m.part);
        f("age_ms", m.age_ms);
        f("count", m.count);
        f("error", m.error);
    }
    bool operator==(const SyncProgress&) const = default;
};

}  // namespace kafka
