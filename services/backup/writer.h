#pragma once
#include <atomic>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "services/backup/check_share.h"
#include "services/backup/partition_copy.h"
#include "services/backup/retention.h"
#include "services/backup/topic_draft.h"

namespace backup {

/// Takes backups of a cluster, one at a time. After a failure it keeps the chunks that it has
/// uploaded for the next try. Other writers may use the bucket at once: of two backups with the
/// same id, the first to write its manifest counts. It changes nothing unless the bucket and the
/// keys are the cluster's.
class Writer {
  public:
    struct Options {
        ChunkLimits limits = {};
        size_t threads = 4;
    };
    struct Request {
        bool full = false;                        // shares no object with earlier backups
        config::NameFilter topics = {{"*"}, {}};  // internal ones are always included
        int64_t check_interval_ms = 0;            // see CheckShare
    };
    /// Describes the current create(). Any thread may read it.
    struct Progress {
        std::atomic<int32_t> copied_partitions = 0;
        std::atomic<int32_t> partitions = 0;
        std::atomic<int32_t> damaged_partitions = 0;  // which were copied again
    };

    Writer(Cluster& cluster, Objects& objects, const Options& options)
        : cluster_(cluster), objects_(objects), options_(options) {}

    /// Blocks. Tries again, with a new cut, while leaders move or brokers fail. Partitions that
    /// stay in trouble then keep their records of the previous backup, and the manifest names them.
    base::Result<Manifest> create(const Request&);
    /// See Retention::apply().
    base::Result<size_t> apply_retention(int64_t retention_ms);
    const Progress& progress() const { return progress_; }

  private:
    /// The next backup, as far as it is copied.
    struct Draft {
        int64_t id = 0;  // 0: there is none
        uint64_t parent_nonce = 0;
        CheckShare checks = {};
        std::map<std::string, TopicDraft> topics = {};  // by topic id
    };
    struct Job {
        const metadata::Topic* topic;
        const metadata::Partition* row;
        const Ends* ends;
        TopicDraft* draft;
        std::string gap = {};  // why the copy is incomplete
    };

    base::Result<Manifest> attempt(base::InstantMs started_at);
    base::Result<metadata::ImagePtr> check_bucket();
    base::Status open_draft();
    base::Status load_parent(int64_t id, const metadata::Image&);
    bool is_tolerant() const;
    std::vector<Job> plan(const Cut&);
    base::Result<Cut> copy_cut(Manifest&);
    base::Status name_gaps(const Cut&, std::span<const Job>, Manifest&);
    base::Status copy_all(std::span<Job>, CompactionPause*);
    base::Status copy_one(Job&, CompactionPause*, Partition& copy);
    base::Result<bool> should_give_up(const Job&, const base::Status& failure);
    base::Status extend(Job&, CompactionPause*, Partition& copy);
    base::Result<bool> is_intact(const Job&, CompactionPause*, const Partition& copy);
    base::Result<Object> upload(base::Bytes, std::string_view kind);
    void add_topics(const Cut&, Manifest&);
    base::Status check_stored(const Manifest&);
    base::Status commit(const Manifest&);

    Cluster& cluster_;
    Objects& objects_;
    const Options options_;
    Retention retention_{objects_};
    Draft draft_;
    /// Those whose records were deleted before a backup had them. They are copied first.
    std::set<base::TopicId> purged_topics_;
    // These belong to the current create().
    Request request_;
    Progress progress_;
    std::atomic<uint64_t> uploaded_bytes_ = 0;
    std::atomic<bool> has_stalled_ = false;
    int failures_ = 0;
    int incomplete_attempts_ = 0;
};

}  // namespace backup
