#pragma once
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/status.h"
#include "client/cluster/addresses.h"
#include "client/cluster/liveness.h"
#include "kafka/errors.h"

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

/// A question that a broker has not answered yet.
class Call {
  public:
    virtual ~Call() = default;
    /// Has it answered soon, with an error.
    virtual void cancel() = 0;
    virtual const std::string& address() const = 0;
};

/// The connections to a cluster, which are opened when they are used. From any thread.
class Links : public std::enable_shared_from_this<Links> {
  public:
    /// `credentials`: null: in the clear.
    Links(Addresses addresses, std::shared_ptr<grpc::ChannelCredentials> credentials);

    /// To that broker, or to one that passes on what is for it; -1: to any.
    Link to(int32_t broker);
    /// Whether that broker can be reached itself, and not only over the one at `address`.
    bool detour(int32_t broker, const std::string& address);
    void learn(const std::map<int32_t, std::string>& brokers);
    /// What became of a call. After one that did not reach its broker, others are taken for a
    /// while.
    void ended(const std::string& address, const base::Status&);
    /// Has another broker asked next: the answer was of no use.
    void turn();
    /// Whether any broker has ever answered.
    bool reached();

    /// Asks any broker, once. `done` is called once, on a thread of gRPC's.
    using Done = std::function<void(base::Result<base::Bytes>)>;
    std::shared_ptr<Call> ask(const char* method, const base::Bytes& request,
                              std::chrono::milliseconds within, Done done);

    // For Watchdog.
    struct NextProbe {
        std::optional<std::string> address;  // to be given to probe() now
        base::InstantMs next_at = 0;
    };
    NextProbe next_probe(base::InstantMs interval_ms, base::InstantMs now);
    /// `done` is called once, on a thread of gRPC's, with whether any address is isolated.
    std::shared_ptr<Call> probe(const std::string& address, std::function<void(bool)> done);
    std::set<std::string> isolated();

  private:
    // Under the mutex.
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

/// Another broker, or another moment, may do better.
bool worth_another_try(const base::Status&);
/// How a call failed, in Kafka's words. network_exception: it can be tried again.
kafka::Error error_of(const base::Status&);

}  // namespace client
