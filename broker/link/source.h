#pragma once
#include <map>
#include <memory>
#include <vector>

#include "broker/link/fetcher.h"
#include "broker/link/led_copy.h"
#include "common/kafka_client/cluster.h"
#include "common/kafka_client/offsets.h"

namespace broker::linking {

/// One shard's use of a link's source: finds the leaders and offsets that the partitions need, and
/// assigns them to fetchers. Destroying it closes the connections and drops all responses.
class Source {
  public:
    struct Dependencies {
        io::Shard& shard;
        replication::Partitions& partitions;
        RateLimits& rate_limits;
    };

    Source(const Dependencies&, const base::Uuid& link_id, int64_t max_bytes_per_second,
           std::unique_ptr<kafka_client::Client>);

    void assign(LedCopies);

  private:
    /// The ListOffsets requests that fill links::SourceOffsets, one field after the other.
    struct Listing {
        LedCopies copies;
        std::vector<links::SourceOffsets> offsets;
        size_t step = 0;
    };

    void step();
    void find_leaders(LedCopies);
    void set_leaders(const LedCopies&, const kafka::MetadataResponse&);
    void list_offsets(Listing);
    void add_offsets(const Listing&, const std::vector<base::Result<kafka_client::ListedOffset>>&);
    void finish_listing(const Listing&);

    const std::unique_ptr<kafka_client::Client> client_;
    const Fetcher::Dependencies deps_;
    LedCopies copies_;
    std::map<Fetcher::Lane, Fetcher> fetchers_;
    bool finding_leaders_ = false;
    bool listing_offsets_ = false;
    base::InstantMs refreshed_at_;  // the leaders of all partitions
    std::unique_ptr<io::Timer> timer_;
};

}  // namespace broker::linking
