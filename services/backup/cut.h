#pragma once
#include <atomic>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "services/backup/cluster.h"

namespace backup {

using Ends = kafka::CutBackupResponse::Ends;

/// A moment of a cluster. Every transaction has either all of its commit markers below the ends, or
/// none. No group's position lies past an end, and every record's schema is registered.
struct Cut {
    metadata::ImagePtr image;
    base::TimestampMs time_ms = 0;
    /// All topics but __transaction_state have these. An end that could not be read has an error.
    std::map<base::TopicId, std::vector<Ends>> ends;
    /// The partitions of __transaction_state whose commits may be torn.
    std::set<int32_t> unsettled_coordinators;
};

struct CutRules {
    std::chrono::milliseconds max_hold{};
    /// Whether it goes on without the partitions and coordinators that are in trouble. Otherwise it
    /// fails, if possible before it holds a commit.
    bool is_tolerant = false;
    /// The ends of these topics are read after the cut, and may have errors.
    std::function<bool(const metadata::Topic&)> is_excluded = [](const auto&) { return false; };
};

/// Holds back commits while it reads the ends: for a few milliseconds, and at most for `max_hold`.
/// See docs/decisions/0062-a-backup-is-a-cut-that-one-broker-copies.md.
base::Result<Cut> take_cut(Cluster&, const CutRules&);
/// Why the partition's end in a cut has an error.
std::string unread_end_reason(const metadata::Partition&, const Ends&);

/// Those of one partition as they are now.
base::Result<Ends> read_ends(Cluster&, const metadata::Topic&, const metadata::Partition&);
/// Has the leader check and repair the segment with this offset, if it responds.
void report_corruption(Cluster&, const metadata::Topic&, const metadata::Partition&, base::Offset);

/// Keeps the brokers from beginning to compact, which could remove a value in favour of one that
/// lies past a cut, and delays their DeleteRecords. A broker ends the pause by itself unless it is
/// extended. Thread-safe.
class CompactionPause {
  public:
    /// Pauses the active brokers that respond.
    CompactionPause(Cluster&, const metadata::Image&);
    ~CompactionPause();
    CompactionPause(const CompactionPause&) = delete;
    CompactionPause& operator=(const CompactionPause&) = delete;

    void extend_if_due();
    /// kAborted unless the broker has paused all along.
    base::Status confirm(base::BrokerId);

  private:
    base::Status send(base::BrokerId, kafka::CutBackupRequest::Action);

    Cluster& cluster_;
    const base::Uuid id_;
    std::vector<base::BrokerId> brokers_;
    std::atomic<base::InstantMs> extended_at_;
};

/// Like orders-3.
std::string partition_name(const metadata::Topic&, base::PartitionIndex);

}  // namespace backup
