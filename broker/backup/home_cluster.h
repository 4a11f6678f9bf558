#pragma once
#include <atomic>
#include <memory>

#include "absl/synchronization/notification.h"
#include "broker/network/broker_connections.h"
#include "broker/services.h"
#include "services/backup/cluster.h"

namespace broker {

/// This broker's cluster, reached through an in-process client on the first shard.
class HomeCluster final : public backup::Cluster {
  public:
    HomeCluster(Services&, Local& first);

    base::Result<metadata::ImagePtr> newest_image() override;
    base::Result<kafka::CutBackupResponse> call(base::BrokerId, kafka::CutBackupRequest) override;
    base::Result<backup::Fetched> fetch(const metadata::Topic&, const metadata::Partition&,
                                        base::Offset, backup::Isolation) override;
    base::Status check_is_no_copy() override { return bucket_figures().copy_status; }
    base::Status sleep(std::chrono::milliseconds) override;
    base::InstantMs now() override;
    base::TimestampMs wall_time() override { return io::wall_clock(); }
    base::TimestampMs trusted_time() override;
    uint64_t random() override;

    /// As this broker knows it now.
    metadata::ImagePtr image() const;
    BucketFigures bucket_figures() const;
    /// Fetches yield to this broker's produces until then.
    void yield_until(base::InstantMs end) { yields_until_ = end; }
    /// Has the other active brokers list the backups again, and waits for them.
    void announce_backup();
    /// Ends the calls in progress, and fails later ones. Not from a shard.
    void stop();

  private:
    /// `extract` turns the response into the result, while its records are valid.
    template <class T, class Response, class Request, class Extract>
    base::Result<T> send(base::BrokerId, Request, Extract);

    Services& services_;
    Local& first_;
    KafkaClient client_;
    std::shared_ptr<BrokerConnections> connections_;  // on the first shard; null once stopped
    absl::Notification stopped_;
    std::atomic<base::InstantMs> yields_until_ = 0;
};

}  // namespace broker
