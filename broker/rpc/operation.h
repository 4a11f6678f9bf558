#pragma once
#include <memory>

#include "broker/requests/call.h"
#include "broker/rpc/client.h"
#include "broker/rpc/produce_queues.h"
#include "broker/services.h"
#include "common/base/backoff.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/kafka/rights.h"

namespace grpc {
class ByteBuffer;
}

namespace broker {
class KafkaClient;
}

namespace broker::rpc {

class Forwarder;

/// What the calls on one shard are worked on with.
struct Host {
    Services& services;
    Local& local;
    Forwarder& forwarder;
    KafkaClient& kafka;
    const transport::Security* security;  // of the gRPC listener; null: it is open
    size_t turn = 0;                      // of the records that have no key
    /// Shared with appends that outlive the host.
    std::shared_ptr<ProduceQueues> produce_queues = std::make_shared<ProduceQueues>();
};

/// What whoever passes on a call of its client needs, if it is not known as a node of the cluster.
inline constexpr kafka::Right to_forward{rights::Operation::cluster_action,
                                         rights::ResourceType::cluster,
                                         kafka::ErrorCode::cluster_authorization_failed};

/// Whether a forwarded call may be another broker's own. A listener that accepts connections
/// without TLS can't tell nodes from clients.
bool may_be_node(const Host&, const Principal&);

/// For what requests of the Kafka port are worked on with, too.
inline CallPtr call_of(const Host& host, const Client& client, kafka::Version version = 0) {
    return std::make_shared<Call>(Call{.services = host.services,
                                       .local = host.local,
                                       .version = version,
                                       .client_id = {},
                                       .client_host = client.host,
                                       .listener = {},
                                       .principal = client.principal,
                                       .frame = {}});
}

/// How an operation ended.
struct Answer {
    base::Status status;                      // not OK: there is no reply
    std::shared_ptr<grpc::ByteBuffer> reply;  // encoded
    io::MemoryHold hold;                      // of the reply, until it has left
    // As the reply tells:
    kafka::ErrorCode error = kafka::ErrorCode::none;
    base::Offset next_offset = 0;  // of a Fetch
};

/// One Produce or Fetch: answered here, or by the broker that leads. What is asked at a bad moment,
/// while leadership moves, is asked again until its time is over, unless that could do it twice.
/// On the shard of its host, where `done` runs too, once, now or later; not after cancel().
class Operation {
  public:
    using Done = base::Function<void(Answer)>;

    virtual ~Operation() = default;
    virtual void run(Done done) = 0;
    /// Nobody waits for it any more.
    virtual void cancel() = 0;
};

/// Starts short, as a new leader is elected within milliseconds.
inline constexpr base::Backoff retry_backoff{.initial_ms = 5, .max_ms = 200};

/// The words in which a broker that stops refuses what it has not begun to work on.
inline constexpr char not_taken[] = "the broker is not in service";

}  // namespace broker::rpc
