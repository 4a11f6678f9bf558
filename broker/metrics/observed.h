#pragma once
#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "broker/access/certificate_status.h"
#include "broker/audit/queue.h"
#include "broker/metrics/changes.h"
#include "broker/metrics/figures.h"
#include "broker/metrics/registry_figures.h"
#include "broker/settings.h"
#include "common/base/histogram.h"
#include "common/base/time.h"
#include "common/io/process.h"
#include "common/kafka/messages/degradation.h"
#include "common/metadata/image.h"
#include "common/metadata/partition_state.h"
#include "replication/cleaning_options.h"
#include "replication/set_aside/options.h"

namespace broker::metrics {

/// An event loop, as it did when it was asked.
struct Loop {
    std::string name;
    double lag_seconds = 0;  // until it turned to the question
    /// The share of its time without work, lately. Of those that serve clients.
    std::optional<double> idle = {};
};

/// A budget of broker/shard/memory.h.
struct MemoryFigures {
    const char* budget;
    size_t bytes = 0;
    size_t used = 0;
};

/// The oldest transaction that is open in a partition, and since when, as this node has seen it.
struct OpenTransaction {
    base::Offset start = 0;
    base::InstantMs since = 0;
};

/// What metrics are made from, as it was gathered.
struct Observed {
    const Settings* settings = nullptr;
    const Changes* changes = nullptr;
    base::InstantMs now = 0;
    std::string state;    // of this node
    bool active = false;  // it is the active controller
    metadata::ImagePtr image = metadata::Image::empty();
    std::vector<MemoryFigures> memory;
    std::vector<Loop> loops;  // those that answered
    size_t silent_loops = 0;
    std::vector<ShardFiguresPtr> shards;
    absl::flat_hash_map<base::TopicPartition, OpenTransaction> open_transactions;
    std::optional<QuorumFigures> quorum;
    DisksFigures disks;
    size_t failed_dirs = 0;
    std::vector<kafka::Degradation> degradations;
    replication::CleaningStats cleaning;
    std::optional<int64_t> background_bytes_per_s;
    replication::set_aside::Stats set_aside;
    std::map<std::string, base::Histogram> failovers_ms;  // by reason
    std::vector<base::Histogram> recent_requests_us;      // by row of kafka::apis
    io::ProcessUse process;
    Logins http_logins;
    Authorizations http_authorizations;
    std::array<audit::Counts, audit::kCategories> audit_counts;
    std::vector<CertificateStatus> certificates;
    std::optional<RegistryFigures> registry;  // unset if this node is not a broker
    base::TimestampMs wall_clock = 0;
};

/// That, and what several metrics need of it.
struct Scrape : Observed {
    explicit Scrape(Observed);

    struct Led {
        const metadata::Topic* topic;
        const metadata::Partition* partition;
        metadata::PartitionState state;
    };
    std::vector<Led> led;  // the partitions that this broker leads
    metadata::PartitionCounts led_counts, all_counts;
    size_t replicas = 0;  // on this broker
    absl::flat_hash_map<base::TopicPartition, const PartitionFigures*> here;
    Traffic traffic;
    Logins logins;
    Authorizations authorizations;
    std::array<Throttling, rights::kQuotas> throttled;  // by rights::Quota
    std::map<std::string, Traffic> traffic_by_topic;
    std::vector<base::Histogram> requests_us;
    ProduceStages produce_stages;
    base::Histogram syncs_us{3};
};

/// The sum of what the shards have counted, by row of kafka::apis.
std::vector<base::Histogram> requests_of(const std::vector<ShardFiguresPtr>&);

}  // namespace broker::metrics
