#pragma once
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "client/cluster/addresses.h"
#include "client/cluster/liveness.h"
#include "common/base/bytes.h"
#include "common/base/status.h"
#include "common/kafka/errors.h"

namespace grpc {
class Channel;
class ChannelCredentials;
}  // namespace grpc

namespace client {

/// A connection to a broker.
struct Link {
    std::string address;
    std::shared_ptr<grpc::Channel> channel;
};

/// A request in flight.
class Call {
  public:
    virtual ~Call() = default;
    /// Makes the call complete soon, with an error.
    virtual void cancel() = 0;
    virtual const std::string& address() const = 0;
};

/// The connections to a cluster, opened on first use. Thread-safe.
class Links : public std::enable_shared_from_this<Links> {
  public:
    /// Null `credentials` select plaintext.
    Links(Addresses addresses, std::shared_ptr<grpc::ChannelCredentials> credentials);

    /// A connection to that broker, or to one that forwards to it; -1: to any broker.
    Link link_for(int32_t broker);
    /// A new connection to the same address for one produce stream at a time, which a shard of the
    /// broker serves itself. With TLS that can't be requested, and this returns `link`.
    Link link_for_produce_stream(const Link& link) const;
    /// Whether `address` leads to another broker although this one is directly reachable.
    bool is_detour(int32_t broker, const std::string& address);
    void update_brokers(const std::map<int32_t, std::string>& brokers);
    /// Records how a call ended. An address that could not be reached is avoided for a while.
    void record_result(const std::string& address, const base::Status&);
    /// Prefers another broker for the next request, after a response with a retriable error.
    void rotate();
    /// Whether any broker has ever responded.
    bool has_reached_any();

    /// Sends a request to any broker, without retries. `done` is called once, on a gRPC thread.
    using Done = std::function<void(base::Result<base::Bytes>)>;
    std::shared_ptr<Call> send(const char* method, const base::Bytes& request,
                               std::chrono::milliseconds timeout, Done done);

    // For Watchdog.
    struct NextProbe {
        std::optional<std::string> address;  // pass it to probe() now
        base::InstantMs next_at = 0;
    };
    NextProbe next_probe(base::InstantMs interval_ms, base::InstantMs now);
    /// `done` is called once, on a gRPC thread, with whether any address is isolated.
    std::shared_ptr<Call> probe(const std::string& address, std::function<void(bool)> done);
    std::set<std::string> isolated();

  private:
    // These require mutex_.
    Link link_to(const std::string& address);
    Addresses& addresses(base::InstantMs now);
    void probed(const std::string& address, const base::Result<base::Bytes>& response,
                base::InstantMs now);

    const std::shared_ptr<grpc::ChannelCredentials> credentials_;
    std::mutex mutex_;
    Addresses addresses_;
    Liveness liveness_;
    std::map<std::string, std::shared_ptr<grpc::Channel>> channels_;
};

/// Whether the call may succeed later or at another broker.
bool is_retriable(const base::Status&);
/// Maps a failed call to a Kafka error; a retriable status becomes network_exception.
kafka::Error error_of(const base::Status&);

}  // namespace client
