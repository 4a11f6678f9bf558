#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "common/base/ids.h"
#include "common/io/shard.h"
#include "replication/partitions.h"
#include "replication/streams/leader_link.h"
#include "replication/streams/options.h"
#include "replication/streams/outage_log.h"
#include "replication/streams/relayed_message.h"
#include "replication/streams/route.h"

namespace replication::streams {

/// One shard's streams to leaders, and the routes of the partitions that it follows. A route may
/// use the stream of another shard. Used on its own shard only.
class Leaders {
  public:
    /// Common to the shards of a broker.
    struct Shared {
        std::vector<Leaders*> by_shard;
        OutageLog outages;
    };
    Leaders(std::shared_ptr<Shared>, io::Shard& home, Partitions&, const Options&);

    void send(const base::TopicPartition&, base::BrokerId to, const replica::Attach&);
    void send(const base::TopicPartition&, base::BrokerId to, const replica::Acknowledgement&);
    void unfollow(const base::TopicPartition&);
    void closed(const base::TopicPartition&);

    /// HOST:PORT of each broker that can be reached.
    void set_addresses(std::map<base::BrokerId, std::string>);
    /// As Followers::set_cut.
    void set_cut(std::set<int32_t> nodes);
    /// Ends all streams.
    void close();

  private:
    struct LastAttach {
        Route route;
        replica::Attach attach;
    };

    /// Calls `work` with that shard's Leaders, unless they are closed; at once for this shard.
    template <class Work>
    void on_shard(size_t index, Work work);
    uint32_t shard_count() const { return static_cast<uint32_t>(shared_->by_shard.size()); }
    size_t home_of(const base::TopicPartition&) const;

    // On the partition's shard.
    uint32_t shards_of(base::BrokerId) const;
    void drop(const base::TopicPartition&, const Route&);
    void reroute(const base::TopicPartition&, const Route& wrong, uint32_t leader_shards);
    void deliver(const LeaderMessage&);
    void lost(const base::TopicPartition&, const Route&);

    // On the stream's shard.
    LeaderLink& link(const Route&);
    std::string address_of(base::BrokerId) const;
    void attach(const Route&, const base::TopicPartition&, const replica::Attach&, bool after_loss);
    void welcomed(const Route&, const Welcome&);
    void received(const Route&, const LeaderMessage&);
    void relay(const Route&, size_t shard, RelayedMessage);

    const std::shared_ptr<Shared> shared_;
    io::Shard& home_;
    Partitions& partitions_;
    const Options& options_;
    std::map<base::BrokerId, std::string> addresses_;
    std::set<int32_t> cut_;
    std::map<base::BrokerId, uint32_t> shards_of_;  // as they said last
    std::map<Route, std::unique_ptr<LeaderLink>> links_;
    absl::flat_hash_map<base::TopicPartition, LastAttach> last_attaches_;
    bool in_lost_ = false;
    bool closed_ = false;
};

}  // namespace replication::streams
