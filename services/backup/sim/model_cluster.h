#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <string>

#include "common/base/sim/world.h"
#include "common/metadata/bucket.h"
#include "services/backup/cluster.h"
#include "services/backup/sim/model_log.h"

namespace backup::sim {

/// Broken promises of the brokers and the store, which the simulation must notice.
enum class Planted : uint8_t {
    none,
    commits_are_not_held,
    commits_are_not_drained,
    compaction_is_not_paused,
    a_lost_pause_is_extended,
    purged_offset_is_hidden,
    an_unclean_election_keeps_its_epoch,
    local_start_is_hidden,
    store_ignores_if_absent,
    bucket_is_not_in_the_metadata,
};

/// Two brokers whose clients transfer amounts in transactions, consume, and update a compacted
/// topic. Things happen before each call, which may also fail. A third broker has no replicas.
class ModelCluster final : public Cluster {
  public:
    /// Each topic has one partition, and this index plus one as its id.
    enum Topic : uint8_t { debits, credits, table, events, offsets, transactions };
    static constexpr size_t topic_count = 6;

    ModelCluster(base::sim::World&, Planted);

    base::Result<metadata::ImagePtr> newest_image() override;
    base::Result<kafka::CutBackupResponse> call(base::BrokerId, kafka::CutBackupRequest) override;
    base::Result<Fetched> fetch(const metadata::Topic&, const metadata::Partition&, base::Offset,
                                Isolation) override;
    base::Status sleep(std::chrono::milliseconds) override;
    base::InstantMs now() override { return now_; }
    base::TimestampMs trusted_time() override { return now_; }
    uint64_t random() override { return world_.draw(); }

    /// Lets some time pass.
    void advance();
    /// As the controller takes a broker's report.
    void report(base::BrokerId, const metadata::BucketView&);
    /// It has no leader until then.
    void take_offline(Topic, base::InstantMs until);
    static Topic topic_named(const std::string&);
    /// The partition's records when its end was first read after that time; null if it never was.
    const Contents* contents_at(Topic, base::TimestampMs) const;

    bool has_faults = true;
    int out_of_range_fetches = 0;
    int commit_holds = 0;

  private:
    struct Transaction {
        /// Writes the debit, the credit, its decision and two markers.
        int step = 0;
        int64_t amount = 0;
        bool commits = false;
    };
    struct Lease {
        base::Uuid id;
        base::InstantMs end = 0;
    };

    void step();
    void step_transaction(int64_t producer);
    void step_events(int64_t value);
    void inject_fault();
    void elect(Topic);
    bool is_held() const { return now_ < hold_.end; }
    bool is_paused(base::BrokerId) const;
    kafka::CutBackupResponse handle(base::BrokerId, const kafka::CutBackupRequest&);
    kafka::CutBackupResponse::Ends ends_of(base::BrokerId, Topic, base::LeaderEpoch);
    kafka::CutBackupResponse change_hold(base::BrokerId, const kafka::CutBackupRequest&);
    kafka::CutBackupResponse change_pause(base::BrokerId, const kafka::CutBackupRequest&);

    base::sim::World& world_;
    const Planted planted_;
    const bool are_events_tiered_ = world_.chance(50);
    base::InstantMs now_ = 1;
    std::array<ModelLog, topic_count> logs_;
    std::array<Transaction, 3> transactions_;
    Lease hold_;
    metadata::Bucket bucket_;
    std::map<Topic, base::InstantMs> offline_until_;
    std::array<std::map<base::Uuid, base::InstantMs>, 2> pauses_;  // by broker
    metadata::ImagePtr image_;                                     // null: it has changed
    std::array<std::map<base::InstantMs, Contents>, topic_count> snapshots_;
};

}  // namespace backup::sim
