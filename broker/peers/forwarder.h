#pragma once
#include <chrono>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "broker/peers/relayed_client.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/io/shard.h"
#include "common/io/socket.h"

namespace grpc {
class ByteBuffer;
}
namespace transport {
class Caller;
class Security;
}  // namespace transport

namespace broker::rpc {

class TransactionStream;

/// Makes gRPC calls to other brokers, each over its own one connection, which lives on one of the
/// shards, and opens Relays to them. What it carries is the caller's business. From any shard.
class Forwarder {
  public:
    /// `security`: null: in the clear.
    Forwarder(io::Shards&, const std::shared_ptr<const transport::Security>& security);
    ~Forwarder();

    /// As transport::Caller's, but on the shard that asks. Fails as a Caller does, and with what
    /// transport::never_sent() knows where no address of the broker is known.
    using Done = base::Function<void(const base::Status&, grpc::ByteBuffer& reply)>;
    void call(io::Shard& from, base::BrokerId to, const char* method,
              const grpc::ByteBuffer& request, std::chrono::milliseconds timeout, Done done);
    using Each = base::Function<void(grpc::ByteBuffer& reply)>;
    void stream(io::Shard& from, base::BrokerId to, const char* method,
                const grpc::ByteBuffer& request, std::chrono::milliseconds timeout, Each each,
                Done done);

    /// A connection to that broker as if the client had come to it, on the shard that asks. Null if
    /// no address of the broker is known, or after stop(); all else shows when it is used.
    std::unique_ptr<io::Stream> relay(io::Shard& from, base::BrokerId to, const RelayedClient&);

    /// The calling shard's stream to that broker, if it can take a call now.
    TransactionStream* transaction_stream(io::Shard& from, base::BrokerId to);

    /// Where the brokers are, as the shard that asks knows it.
    const std::map<base::BrokerId, std::string>& addresses(const io::Shard& from) const;

    /// Where the brokers are, HOST:PORT; and to which of them the cable is cut.
    void set_addresses(const std::map<base::BrokerId, std::string>&);
    void set_cut(const std::set<int32_t>&);

    /// As transport::Caller::stop(): nobody is answered any more. Relays end.
    void stop();

  private:
    struct Line;
    Line& line(base::BrokerId);
    /// Runs `call` with the caller of that broker, and its address, on their shard.
    template <class Call>
    void with_caller(base::BrokerId to, Done done, Call call);

    std::vector<std::unique_ptr<Line>> lines_;  // by shard
    bool is_stopped_ = false;
};

}  // namespace broker::rpc
