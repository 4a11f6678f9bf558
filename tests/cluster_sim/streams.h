#pragma once
#include <functional>
#include <map>
#include <memory>

#include "replication/exchange.h"
#include "replication/streams/feed.h"
#include "replication/streams/wire.h"
#include "tests/cluster_sim/network.h"

namespace cluster_sim {

/// Carries one broker's replication over the simulated network, in place of gRPC. Leaders send
/// through the real Feed.
class Streams final : public replication::Exchange {
  public:
    /// The simulated records are small to save time. On the network each byte counts as this many.
    static constexpr size_t kBytesScale = 100;

    /// `find` returns the streams of the broker's current process, or null.
    Streams(Network&, int self, io::Shards&, replication::Partitions&,
            std::function<Streams*(int)> find);
    /// Closes all connections.
    ~Streams() override;

    void opened(const base::TopicPartition&) override {}
    void closed(const base::TopicPartition&) override {}
    void send(const base::TopicPartition&, base::BrokerId to, const replica::Message&) override;
    void appended(const base::TopicPartition&, const kafka::BatchBytes&) override {}
    void grown(const base::TopicPartition&) override;
    void detach(const base::TopicPartition&, base::BrokerId follower) override;
    void unfollow(const base::TopicPartition&) override;

  private:
    struct ToLeader {
        std::shared_ptr<Connection> connection;
        std::map<base::TopicPartition, replica::Attach> attached;
        std::unique_ptr<io::Timer> backoff;
    };
    struct ToFollower {
        std::weak_ptr<Connection> connection;
        std::unique_ptr<replication::streams::Feed> feed;
        bool is_writing = false;
    };

    /// Runs `work` on the shard of a broker, if it is running.
    static void post(const std::function<Streams*(int)>& find, int broker,
                     base::Function<void(Streams&)> work);
    replication::Partition* partition(const base::TopicPartition&);

    // As a follower.
    void send_to_leader(const base::TopicPartition&, int leader, const replica::Message&);
    void leader_closed(int leader);
    void receive_from_leader(const std::string& bytes);

    // As a leader.
    void receive_from_follower(int follower, const std::shared_ptr<Connection>&,
                               const base::TopicPartition&, const replica::Message&);
    void write_soon(int follower);
    void write(int follower);
    void drop_follower(int follower);

    Network& network_;
    const int self_;
    const std::function<Streams*(int)> find_;
    replication::streams::Quotas quotas_;
    replication::streams::FeedWorld feeds_;
    std::map<int, ToLeader> leaders_;
    std::map<int, ToFollower> followers_;
};

}  // namespace cluster_sim
