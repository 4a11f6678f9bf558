#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <type_traits>

#include "broker/network/kafka_client.h"
#include "broker/registry/log.h"
#include "broker/rpc/operation.h"

namespace broker::schemas {

/// The Log in the cluster's topic, which the first append creates. It has at most one call of each
/// kind in flight. Runs on the shard of `local`, which it must outlive.
class TopicLog final : public Log {
  public:
    TopicLog(Services&, Local& local);

    void read(base::Offset from, base::LeaderEpoch generation,
              base::Function<void(base::Result<Chunk>)> done) override;
    void find_end(base::Function<void(base::Result<base::Offset>)> done) override;
    void append(base::Bytes batch, base::Function<void(base::Status)> done) override;

    /// Call after the shard has a new image. If the leader has changed, the calls in flight fail:
    /// the previous leader may never respond.
    void on_image();
    /// No callback runs afterwards, and later calls start nothing.
    void stop();

  private:
    /// A call in flight.
    template <class Result>
    struct Slot {
        uint64_t id = 0;  // increases when it ends, so that a late result is ignored
        base::Function<void(Result)> done;
        std::shared_ptr<rpc::Operation> fetch;
    };
    template <class Result>
    void complete(Slot<Result>&, uint64_t id, std::type_identity_t<Result>);

    void fetch_end(const metadata::Topic&, uint64_t id);
    void create_topic(base::Bytes batch, uint64_t id);
    void produce(const metadata::Topic&, base::Bytes batch, uint64_t id);
    /// For a cluster without the registry's topic: whether it can be created.
    base::Status check_creatable() const;

    Local& local_;
    KafkaClient kafka_;
    rpc::Host host_;
    const CallPtr call_;  // the broker's own context for requests
    Slot<base::Result<Chunk>> read_;
    Slot<base::Result<base::Offset>> end_;
    Slot<base::Status> append_;
    std::optional<base::LeaderEpoch> leader_epoch_;  // unset while there is no topic
    base::LeaderEpoch reversal_epoch_ = -1;          // as of the last read from the start
    bool stopped_ = false;
};

}  // namespace broker::schemas
