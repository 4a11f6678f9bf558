#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/link_states.h"
#include "common/base/time.h"
#include "common/config/link_options.h"
#include "common/kafka/errors.h"
#include "common/kafka/messages/link_status.h"
#include "services/link/fetch_session.h"
#include "services/link/lag.h"
#include "storage/log_copy.h"

namespace links {

/// The leader's log of a copied partition. See replication::Partition.
class CopyLog {
  public:
    virtual ~CopyLog() = default;

    virtual base::Offset start() const = 0;
    virtual base::Offset end() const = 0;
    virtual base::Offset high_watermark() const = 0;
    /// -1 if it is unknown. It may read from the disk.
    virtual base::TimestampMs max_timestamp() const = 0;
    virtual storage::CopyPosition position() const = 0;
    virtual void recheck() = 0;
    /// The batches are part of a response, and are modified in place.
    virtual storage::CopyResult append(base::View batches, storage::Missed) = 0;
    virtual storage::CopyResult extend(base::Offset end, storage::Missed) = 0;
    virtual void follow_start(base::Offset) = 0;
};

/// From the link's options and the topic.
struct CopyRules {
    base::TopicId source_topic_id = {};  // zero: the source had none
    int64_t start_timestamp = config::LinkSettings::earliest;
    bool follow_start = true;
    bool skip_missed = false;
    bool compacted = false;
    /// Compaction at the source may remove a tombstone or a transaction marker of this age before
    /// it is copied. Nothing if that can't happen, or is accepted.
    std::optional<int64_t> delete_retention_ms = {};
    base::TimestampMs created_ms = 0;           // no record was copied before
    base::TimestampMs tombstones_since_ms = 0;  // see metadata::Copy
    bool began_empty = false;                   // see metadata::CopiedPartition
};

/// A partition in the source's metadata.
struct SourceLeader {
    kafka::ErrorCode error = kafka::ErrorCode::none;
    base::TopicId topic_id = {};
    base::BrokerId broker{-1};
    base::LeaderEpoch epoch = -1;

    bool operator==(const SourceLeader&) const = default;
};

/// The source's offsets, which must be requested in this order: then `end` is a safe start if no
/// record is as late as CopyRules::start_timestamp.
struct SourceOffsets {
    base::Offset end = -1;
    base::Offset start = -1;
    base::Offset at_start_timestamp = -1;
};

struct CopyFailed {
    base::CopyFailure reason = base::CopyFailure::none;
    base::Offset offset = -1;
    std::string message;
};

/// Copies one partition while one broker leads it: decides what to request from the source, and
/// what a response means. It never truncates the log. It stores nothing, as the log end is the
/// position.
class PartitionCopy {
  public:
    /// A broker of the source with stale metadata can make a topic look deleted or truncated, so
    /// such a condition must last this long before the partition fails.
    static constexpr int64_t confirm_ms = 3000;
    /// A partition that has been behind for longer yields to those that are not.
    static constexpr int64_t catching_up_after_ms = 2000;

    enum class Need : uint8_t { nothing, leader, offsets, records };

    void set_rules(const CopyRules& rules) { rules_ = rules; }
    const CopyRules& rules() const { return rules_; }
    /// After a pause, a failure, or a change of the link's options: checks the source again.
    void restart();

    /// The next request. Nothing after a failure, and during a backoff.
    Need need(const CopyLog&, base::InstantMs now) const;
    const SourceLeader& leader() const { return leader_; }
    FetchFrom fetch_from(const CopyLog&) const;
    /// It gets no records although it is behind. A fetch of only such partitions shows why.
    bool is_starved() const { return rules_.compacted && empty_responses_ >= max_empty_responses; }
    bool is_catching_up() const { return catching_up_; }

    /// Metadata may also arrive without being needed.
    void on_leader(const SourceLeader&, CopyLog&, base::InstantMs now);
    void on_offsets(const SourceOffsets&, CopyLog&, base::InstantMs now);
    /// For a fetch at fetch_from(). Returns the bytes that were appended.
    uint64_t on_fetched(const Fetched&, CopyLog&, base::InstantMs now, base::TimestampMs wall);
    /// A request failed. Copying resumes after a backoff, with new metadata.
    void on_error(std::string message, base::InstantMs now);

    /// At least the bytes that were appended and are not committed yet.
    uint64_t uncommitted_bytes(const CopyLog&);
    /// Whether copying has begun, and neither the log nor the metadata shows that to a next leader.
    bool has_unrecorded_start(const CopyLog& log) const {
        return fetched_once_ && !rules_.began_empty && next_offset(log) == 0;
    }
    const std::optional<CopyFailed>& failure() const { return failure_; }
    /// All but the size of the log and the rate.
    kafka::CopyProgress progress(const CopyLog&, base::InstantMs now);

  private:
    static constexpr int max_empty_responses = 3;

    /// Whether the first offset is settled, so that a later start of the source means a loss.
    bool has_begun(const CopyLog& log) const {
        return fetched_once_ || rules_.began_empty || log.end() > 0;
    }
    base::Offset next_offset(const CopyLog& log) const {
        return std::max(log.end(), fetch_from(log).offset);
    }
    void count_empty_response(const Fetched&, const CopyLog&, base::InstantMs now);
    void on_fetch_error(kafka::ErrorCode, base::InstantMs now);
    storage::CopyResult store(const Fetched&, CopyLog&, base::InstantMs now);
    std::optional<CopyFailed> missed_deletion(const Fetched&, const CopyLog&, base::InstantMs now,
                                              base::TimestampMs wall) const;
    bool is_tail_compacted(const Fetched&, base::InstantMs now) const;
    void on_log_error(const storage::CopyError&, base::InstantMs now);
    void on_success(const Fetched&, CopyLog&, base::InstantMs now);
    void back_off(std::string message, base::InstantMs now);
    void suspect(CopyFailed, base::InstantMs now);

    CopyRules rules_;
    SourceLeader leader_;
    bool needs_offsets_ = false;
    storage::CopyPosition before_recheck_;
    bool fetched_once_ = false;
    std::optional<base::Offset> first_offset_;  // where an empty log begins
    base::Offset min_fetch_offset_ = 0;         // the source has nothing below it

    int retries_ = 0;
    base::InstantMs retry_at_ = 0;
    std::string error_;
    base::CopyFailure suspected_ = base::CopyFailure::none;
    base::InstantMs suspected_since_ = 0;
    std::optional<CopyFailed> failure_;

    /// Consecutive responses without records, for an offset below the same high watermark.
    int empty_responses_ = 0;
    base::InstantMs empty_since_ = 0;

    Lag lag_;
    base::TimestampMs complete_at_ = 0;  // when the log was last empty, or at the source's end
    bool catching_up_ = false;
    base::Offset source_start_ = -1;
    int64_t missed_records_ = 0;
    /// Uncommitted bytes below `older_end_`, and from there on.
    uint64_t older_bytes_ = 0;
    uint64_t newer_bytes_ = 0;
    base::Offset older_end_ = 0;
};

}  // namespace links
