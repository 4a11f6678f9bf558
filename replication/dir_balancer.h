#pragma once
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/io/disk.h"
#include "common/io/shard.h"
#include "replication/dir_plan.h"
#include "replication/move_options.h"

namespace replication {

class DirMoves;
class Partitions;

/// Empties this broker's cordoned log directories and evens out the others: collects the input of
/// dir_plan::next_move() whenever no replica is moving. It lives on the first shard, and must
/// outlive the shards' work.
class DirBalancer {
  public:
    DirBalancer(io::Shards&, io::Disk&, Partitions&, DirMoves&);

    /// Thread-safe.
    void set_options(const MoveOptions&);
    /// Call on the first shard.
    void stop();

  private:
    struct Moved {
        dir_plan::Move move;
        base::InstantMs at = 0;
        bool failed = false;
    };

    bool enabled() const { return options_.balance && !stopped_; }
    void schedule(std::chrono::milliseconds);
    void scan();
    std::vector<dir_plan::Replica> scan_shard(const io::Shard&) const;
    void on_replicas(const std::vector<dir_plan::Replica>&);
    /// Blocks.
    std::vector<dir_plan::Dir> measure() const;
    void plan(std::vector<dir_plan::Dir>);
    void apply_history(std::vector<dir_plan::Dir>&);
    void report_stalls(const std::vector<dir_plan::Dir>&);

    io::Shards& shards_;
    io::Shard& home_;
    io::Disk& disk_;
    Partitions& partitions_;
    DirMoves& moves_;

    MoveOptions options_;
    bool busy_ = false;  // from the timer until the next one is set
    bool stopped_ = false;
    std::unique_ptr<io::Timer> timer_;
    size_t pending_shards_ = 0;
    std::vector<dir_plan::Replica> replicas_;
    std::optional<dir_plan::Move> proposed_;  // its outcome shows in the next scan
    std::map<base::TopicPartition, Moved> history_;
    std::vector<bool> stalled_;  // by log directory, as logged
};

}  // namespace replication
