#pragma once
#include <chrono>
#include <memory>

#include "broker/access/principal.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/io/shard.h"
#include "common/kafka/messages/report_copies.h"
#include "common/kafka/messages/sync_link.h"
#include "common/kafka_client/cluster.h"
#include "controller/service/service.h"

namespace broker::linking {

using kafka_client::SendCall;

/// The other processes that links call: the source, this cluster's brokers and its controller.
/// Callbacks run on the caller's shard, and never inline.
class Peers {
  public:
    using Synced = kafka::Outcome<controller::Service::Answered<kafka::SyncLinkResponse>>;

    /// The client's address in the audit trail, for changes of this cluster.
    static constexpr char client_id[] = "moldau-link";
    static constexpr char client_host[] = "127.0.0.1";

    virtual ~Peers() = default;

    virtual std::unique_ptr<kafka_client::Client> connect_source(io::Shard&,
                                                                 kafka_client::Settings) = 0;
    /// Only on the first shard. Calls complete even after the result is destroyed.
    virtual SendCall connect_home(std::shared_ptr<const Principal>,
                                  std::chrono::milliseconds timeout) = 0;

    virtual void sync_link(kafka::SyncLinkRequest, std::chrono::milliseconds timeout, io::Shard&,
                           base::Function<void(Synced)> done) = 0;
    /// `done` also runs after an error.
    virtual void report_copies(kafka::ReportCopiesRequest, std::chrono::milliseconds timeout,
                               io::Shard&, base::Function<void()> done) = 0;
};

}  // namespace broker::linking
