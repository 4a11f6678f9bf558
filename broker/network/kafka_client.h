#pragma once
#include <chrono>
#include <memory>
#include <set>
#include <string>

#include "broker/access/principal.h"
#include "broker/services.h"
#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/status.h"

namespace broker {

/// An in-process Kafka client of this broker. Requests for other leaders and coordinators are
/// forwarded through a Relay. Callers therefore get exactly the responses and the permissions of an
/// ordinary client. Runs on one shard, which it must outlive.
class KafkaClient {
  public:
    /// The client on whose behalf a request is sent.
    struct Caller {
        std::shared_ptr<const Principal> principal;
        std::string address;  // ADDRESS:PORT
    };
    /// Receives the response without its size prefix, or an error.
    using Done = base::Function<void(base::Result<base::Bytes>)>;

    /// A lasting connection to one broker, for requests whose session ends with their connection.
    /// It carries one request at a time, is reopened after a failure, and is destroyed on the
    /// shard.
    struct Connection;
    static std::shared_ptr<Connection> connect(base::BrokerId);

    KafkaClient(Services&, Local&);
    ~KafkaClient();

    /// `request` is a whole frame. `done` is called once, never inline, on the shard. Thread-safe.
    /// Without a connection, the request determines the broker.
    void send(const Caller&, base::Bytes request, Done done,
              std::chrono::milliseconds timeout = std::chrono::seconds(10),
              std::shared_ptr<Connection> = nullptr);
    /// Fails all pending and future requests. Blocks; must not be called on the shard.
    void stop();

  private:
    class PendingRequest;

    Services& services_;
    Local& local_;
    std::set<std::shared_ptr<PendingRequest>> pending_;  // on the shard
    bool stopped_ = false;                               // on the shard
};

}  // namespace broker
