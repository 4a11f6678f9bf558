#pragma once
#include <map>
#include <memory>
#include <vector>

#include "broker/membership/controller_link.h"
#include "broker/replicas/deleted_space.h"
#include "broker/replicas/traffic_rates.h"
#include "broker/settings.h"
#include "common/io/disk.h"
#include "common/io/shard.h"
#include "replication/partitions.h"

namespace broker {

/// Sends this broker's disk usage and traffic to the balancer every few seconds, and at once when
/// it is cordoned or no longer is. Lives on the home shard, and must outlive the work of `shards`.
class LoadReporter : public std::enable_shared_from_this<LoadReporter> {
  public:
    struct Dependencies {
        const Settings& settings;
        io::Shard& home;
        io::Shards& shards;  // of the partitions
        io::Disk& disk;
        const replication::Partitions& partitions;
        ControllerLink& controller;
    };
    /// Gets the bytes per second that producers have lately written to each partition.
    using OnInflows =
        base::Function<void(const metadata::Image&, std::map<base::TopicPartition, int64_t>)>;

    LoadReporter(const Dependencies&, OnInflows);

    /// Each image, in order. Reports begin with the first.
    void update(metadata::ImagePtr);
    void stop();

  private:
    struct Round;

    bool can_report() const;
    bool is_cordoned() const;
    void report_if_cordon_changed();
    void begin_round();
    void sample_shard(Round, size_t shard);
    void add_disks(Round&);
    void send(Round);
    void schedule(size_t replicas);

    const Dependencies deps_;
    OnInflows on_inflows_;
    TrafficRates rates_;
    DeletedSpace deleted_space_;  // used on the pool, by one round at a time
    metadata::ImagePtr image_;
    std::unique_ptr<io::Timer> timer_;  // null during a round
    bool reported_cordoned_ = false;
    bool stopped_ = false;
};

}  // namespace broker
