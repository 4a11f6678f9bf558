#pragma once
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/io/shard.h"
#include "common/kafka/messages/metadata.h"
#include "common/kafka_client/call.h"
#include "common/kafka_client/settings.h"

namespace kafka_client {

/// The calls to a Kafka cluster. It is created, used and destroyed on one shard.
///
/// A callback runs once, on the shard, and never inside the call that set it. Destroying the
/// Client, even from a callback, destroys the remaining callbacks without calling them. So they
/// may capture the Client's owner by reference.
class Client {
  public:
    virtual ~Client() = default;

    /// `client.call<kafka::FetchResponse>(leader, std::move(request), callback, {.lane = 1})`.
    /// The broker must be in the last metadata(). Calls to one broker and lane complete in order.
    template <class Response, class Request>
    void call(base::BrokerId to, Request request, Callback<Response> done,
              const CallOptions& options = {}) {
        send(to, make_call<Response>(std::move(request), std::move(done), options));
    }

    /// The same for a call from make_call().
    virtual void send(base::BrokerId to, Call) = 0;
    SendCall sender() {
        return [this](base::BrokerId to, Call call) { send(to, std::move(call)); };
    }

    /// Requests the leaders of these topics, or of all topics for nullopt, and learns the brokers.
    /// Never creates a topic. Topic ids are zero before Kafka 2.8.
    virtual void metadata(const std::optional<std::vector<std::string>>& topics,
                          base::Function<void(base::Result<kafka::MetadataResponse>)> done) = 0;
};

/// A client of a Kafka cluster, version 2.1 or later. It connects on demand, logs in again before a
/// session expires, and delays requests for a broker's throttle_time_ms.
///
/// A call to a specific broker is not retried. After a connection has failed, the next call to that
/// broker first waits for Settings::reconnect_backoff. call.h lists the errors.
class Cluster final : public Client {
  public:
    Cluster(io::Shard&, Settings);
    ~Cluster() override;
    Cluster(const Cluster&) = delete;
    Cluster& operator=(const Cluster&) = delete;

    void send(base::BrokerId to, Call) override;
    void metadata(const std::optional<std::vector<std::string>>& topics,
                  base::Function<void(base::Result<kafka::MetadataResponse>)> done) override;

    /// Empty until it is known.
    const std::string& cluster_id() const;

  private:
    class State;

    std::unique_ptr<State> state_;
};

}  // namespace kafka_client
