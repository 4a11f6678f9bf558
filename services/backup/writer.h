#pragma once
#include <atomic>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "services/backup/partition_copy.h"

namespace backup {

/// Takes backups of a cluster, one at a time. After a failure it keeps the chunks that it has
/// uploaded for the next try. Other writers may use the bucket at once: of two backups with the
/// same id, the first to write its manifest counts.
class Writer {
  public:
    struct Options {
        ChunkLimits limits = {};
        size_t threads = 4;
    };
    /// Of the current create(). Readable from any thread.
    struct Progress {
        std::atomic<int32_t> copied_partitions = 0;
        std::atomic<int32_t> partitions = 0;
    };

    Writer(Cluster& cluster, Objects& objects, const Options& options)
        : cluster_(cluster), objects_(objects), options_(options) {}

    /// Blocks. Tries again, with a new cut, while leaders move or brokers fail. A `full` backup
    /// shares no object with earlier ones.
    base::Result<Manifest> create(bool full);
    const Progress& progress() const { return progress_; }

  private:
    struct TopicDraft {
        TopicIndex index;
        Object stored = {};  // the index as it was written last
        std::string stored_digest = {};
    };
    /// The next backup, as far as it is copied.
    struct Draft {
        int64_t id = 0;  // 0: there is none
        uint64_t parent_nonce = 0;
        std::map<std::string, TopicDraft> topics = {};  // by topic id
    };
    struct Job {
        const metadata::Topic* topic;
        const metadata::Partition* row;
        const Ends* ends;
        Partition* copy;
        bool is_complete = true;

        bool is_compacted() const { return ends->is_compacted; }
    };

    base::Result<Manifest> attempt(bool full, int failures, base::InstantMs started_at);
    base::Status open_draft(bool full);
    base::Status load_parent(int64_t id, const metadata::Image&);
    base::Result<std::set<std::string>> list_data();
    std::vector<Job> plan(const Cut&);
    base::Result<Cut> copy_cut(int failures, Manifest&);
    base::Status copy(std::span<Job>, CompactionPause*);
    base::Result<Object> upload(base::Bytes, std::string_view kind);
    base::Status write_indexes(const Cut&, Manifest&);
    base::Status check_stored(const Manifest&);
    base::Status commit(const Manifest&);

    Cluster& cluster_;
    Objects& objects_;
    const Options options_;
    Draft draft_;
    std::set<std::string> stored_;  // the names in `data_folder` when the attempt began
    // Of the current create().
    Progress progress_;
    std::atomic<uint64_t> uploaded_bytes_ = 0;
    int incomplete_attempts_ = 0;
};

}  // namespace backup
