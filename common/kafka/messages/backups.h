// Moldau's own APIs for backups.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

/// Has the receiving broker take a backup, after the one that it is taking.
struct CreateBackupRequest {
    static constexpr Api api = api_of(ApiKey::create_backup);

    bool full = false;  // reuses no object of an earlier backup

    static void fields(auto& m, auto& f) { f("full", m.full); }
    bool operator==(const CreateBackupRequest&) const = default;
};

struct CreateBackupResponse {
    static constexpr Api api = api_of(ApiKey::create_backup);

    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message = {};
    int64_t run = 0;  // see DescribeBackupsResponse::finished_run

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("run", m.run);
    }
    bool operator==(const CreateBackupResponse&) const = default;
};

struct DescribeBackupsRequest {
    static constexpr Api api = api_of(ApiKey::describe_backups);

    bool refresh = false;  // reads the bucket first; otherwise the list may be a minute old

    static void fields(auto& m, auto& f) { f("refresh", m.refresh); }
    bool operator==(const DescribeBackupsRequest&) const = default;
};

struct BackupSummary {
    int64_t id = 0;
    int64_t time_ms = -1;  // of the moment that it restores to
    int64_t duration_ms = 0;
    std::string cluster_id = {};
    int32_t topics = 0;
    int32_t partitions = 0;
    int64_t bytes = 0;
    int64_t uploaded_bytes = 0;  // the rest is shared with earlier backups
    /// Partitions that lack records, or whose transactions may be torn.
    int32_t incomplete_partitions = 0;
    std::string error = {};      // why its manifest can't be read; then only `id` is known
    std::string first_gap = {};  // the first incomplete partition, and why it is
    int32_t excluded_topics = 0;

    static void fields(auto& m, auto& f) {
        f("id", m.id);
        f("time_ms", m.time_ms);
        f("duration_ms", m.duration_ms);
        f("cluster_id", m.cluster_id);
        f("topics", m.topics);
        f("partitions", m.partitions);
        f("bytes", m.bytes);
        f("uploaded_bytes", m.uploaded_bytes);
        f("incomplete_partitions", m.incomplete_partitions);
        f("error", m.error);
        f.tag(0, "first_gap", m.first_gap, since(0));
        f.tag(1, "excluded_topics", m.excluded_topics, since(0));
    }
    bool operator==(const BackupSummary&) const = default;
};

struct DescribeBackupsResponse {
    static constexpr Api api = api_of(ApiKey::describe_backups);

    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message = {};
    int64_t interval_ms = 0;                  // 0: there is no schedule
    std::vector<BackupSummary> backups = {};  // the oldest first
    /// Why the last listing has failed, so that `backups` may be stale. Empty if it has not.
    std::string list_error = {};
    /// Why this broker can't use the bucket, for tiers or backups. Empty if it can, or needs none.
    std::string bucket_error = {};
    /// Runs are the backups that this process takes, counted from 1.
    int64_t finished_run = 0;
    int64_t finished_backup = 0;  // its id; 0: it has failed
    std::string run_error = {};
    /// The progress of the current run.
    int32_t copied_partitions = 0;
    int32_t partitions = 0;
    /// A lasting failure of a tiered partition that this broker leads; empty if there is none.
    std::string tier_error = {};
    /// The tiered records that a restored cluster still reads from its backup.
    int64_t source_bytes = 0;

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("interval_ms", m.interval_ms);
        f("backups", m.backups);
        f("list_error", m.list_error);
        f("bucket_error", m.bucket_error);
        f("finished_run", m.finished_run);
        f("finished_backup", m.finished_backup);
        f("run_error", m.run_error);
        f("copied_partitions", m.copied_partitions);
        f("partitions", m.partitions);
        f.tag(0, "tier_error", m.tier_error, since(0));
        f.tag(1, "source_bytes", m.source_bytes, since(0));
    }
    bool operator==(const DescribeBackupsResponse&) const = default;
};

/// A step towards a consistent moment, from the broker that takes a backup. See
/// services/backup/cut.h.
struct CutBackupRequest {
    static constexpr Api api = api_of(ApiKey::cut_backup);

    enum class Action : int8_t {
        list_ends = 0,  // of `topics`
        pause_compaction = 1,
        extend_pause = 2,  // fails if the pause has ended
        resume_compaction = 3,
        hold_commits = 4,
        release_commits = 5,
    };

    struct Partition {
        int32_t index = 0;
        int32_t leader_epoch = -1;
        int64_t suspect_offset = -1;  // the leader checks and repairs the segment that has it

        static void fields(auto& m, auto& f) {
            f("index", m.index);
            f("leader_epoch", m.leader_epoch);
            f("suspect_offset", m.suspect_offset);
        }
        bool operator==(const Partition&) const = default;
    };

    struct Topic {
        std::string name;
        std::vector<Partition> partitions = {};

        static void fields(auto& m, auto& f) {
            f("name", m.name);
            f("partitions", m.partitions);
        }
        bool operator==(const Topic&) const = default;
    };

    base::Uuid id = {};  // of the cut
    Action action = Action::list_ends;
    int32_t duration_ms = 0;  // after which a pause or a hold ends by itself
    std::vector<Topic> topics = {};

    static void fields(auto& m, auto& f) {
        f("id", m.id);
        f("action", m.action);
        f("duration_ms", m.duration_ms);
        f("topics", m.topics);
    }
    bool operator==(const CutBackupRequest&) const = default;
};

struct CutBackupResponse {
    static constexpr Api api = api_of(ApiKey::cut_backup);

    struct Ends {
        ErrorCode error_code = ErrorCode::none;
        int64_t start = 0;
        int64_t local_start = 0;
        int64_t end = 0;            // the high watermark
        int64_t purged = 0;         // tombstones and markers below it may have been removed
        bool is_compacted = false;  // or is to be, or once was
        int64_t bytes = 0;          // on the leader's disk; 0: unknown

        static void fields(auto& m, auto& f) {
            f("error_code", m.error_code);
            f("start", m.start);
            f("local_start", m.local_start);
            f("end", m.end);
            f("purged", m.purged);
            f("is_compacted", m.is_compacted);
            f.tag(0, "bytes", m.bytes, since(0));
        }
        bool operator==(const Ends&) const = default;
    };

    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message = {};
    /// The partitions of __transaction_state that hold commits and have completed all earlier ones;
    /// after `release_commits`, those that have held them without a break.
    std::vector<int32_t> coordinators = {};
    std::vector<Ends> ends = {};  // in the order of the request

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("coordinators", m.coordinators);
        f("ends", m.ends);
    }
    bool operator==(const CutBackupResponse&) const = default;
};

/// Makes the receiving broker's bucket and first key the cluster's.
struct ClaimBucketRequest {
    static constexpr Api api = api_of(ApiKey::claim_bucket);

    int32_t broker_id = 0;  // no other broker accepts the request

    static void fields(auto& m, auto& f) { f("broker_id", m.broker_id); }
    bool operator==(const ClaimBucketRequest&) const = default;
};

struct ClaimBucketResponse {
    static constexpr Api api = api_of(ApiKey::claim_bucket);

    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message = {};

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("error_message", m.error_message);
    }
    bool operator==(const ClaimBucketResponse&) const = default;
};

}  // namespace kafka
