#pragma once
#include <chrono>
#include <memory>

#include "broker/link/peers.h"
#include "broker/network/kafka_client.h"
#include "broker/services.h"

namespace broker::linking {

class NetworkPeers final : public Peers {
  public:
    NetworkPeers(Services& services, Local& first) : services_(services), home_(services, first) {}

    std::unique_ptr<kafka_client::Client> connect_source(io::Shard&,
                                                         kafka_client::Settings) override;
    SendCall connect_home(std::shared_ptr<const Principal>,
                          std::chrono::milliseconds timeout) override;
    void sync_link(kafka::SyncLinkRequest, std::chrono::milliseconds timeout, io::Shard&,
                   base::Function<void(Synced)> done) override;
    void report_copies(kafka::ReportCopiesRequest, std::chrono::milliseconds timeout, io::Shard&,
                       base::Function<void()> done) override;

    /// Fails the calls to this cluster's brokers. Blocks; must not be called on a shard.
    void stop() { home_.stop(); }

  private:
    Services& services_;
    KafkaClient home_;
};

}  // namespace broker::linking
