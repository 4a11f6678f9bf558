#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/io/memory_disk.h"
#include "storage/cleaner/sim_workload.h"
#include "storage/store/memory_store.h"

namespace storage::cleaner {

/// Three replicas that compact at different times. They crash, lose their logs, are reassigned away
/// and back with their old logs, are elected cleanly and uncleanly, and repair segments from each
/// other. After every event, each affected log's rows are checked against its bytes, and a
/// consumer's view of it against the model. Deterministic for a seed.
class ReplicaSetSim : Workload {
  public:
    ReplicaSetSim(uint64_t seed, Fault);
    /// Returns the failure and its trace, or an empty string.
    std::string run();

  private:
    struct Node {
        std::string name;
        KeyMap map;
        std::unique_ptr<io::MemoryDisk> disk = nullptr;
        std::unique_ptr<MemoryStore> store = nullptr;
        std::unique_ptr<PartitionLog> log = nullptr;
        bool member = true;     // is assigned the partition; if not, its broker is down
        bool attached = false;  // it leads, or the leader has accepted it
        bool touched = false;   // by this event
        base::Offset high_watermark = 0;
        base::Offset all_cleaned = -1;  // as last reported by the leader; -1: unknown
        /// The model when an election left it behind; null: its log is a prefix of the current one.
        std::shared_ptr<const Model> history = nullptr;
    };

    // sim_set.cc
    void step();
    Node& any() { return nodes_[below(nodes_.size())]; }
    bool expect(const Node&, const base::Status&);
    static Log::Place place_of(const Node&);
    void open(Node&);
    void check_touched();
    void check_table(const Node&);
    void finish();

    void append(Model::Batch);
    void commit();
    void advance_start();
    void follow(Node&);
    void attach(Node&);
    bool truncate_diverged(Node&);
    bool must_copy_again(const Node&) const;
    void detach(Node&);
    void exchange_offsets();

    // sim_set_events.cc
    void clean(Node&);
    void repair(Node&);
    bool repair_last(Node&);
    void crash(Node&);
    void restart(Node&);
    void lose_log(Node&);
    void reassign(Node&);
    void elect_cleanly();
    void elect_uncleanly();
    void elect(Node&);
    void end_all_transactions();

    const Fault fault_;
    LogConfig config_;
    std::vector<Node> nodes_;
    Node* leader_ = nullptr;
    base::LeaderEpoch recovery_epoch_ = -1;  // of the last unclean election
};

}  // namespace storage::cleaner
