#pragma once
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/network/kafka_client.h"
#include "broker/rpc/calls.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/io/shard.h"
#include "common/kafka/errors.h"
#include "common/kafka/header.h"
#include "common/metadata/image.h"

/// Shared by all kinds of group members that act for a gRPC client.
namespace broker::rpc {

inline constexpr std::chrono::milliseconds member_heartbeat_interval{2000};
/// Clients abandon a broker that stalls for longer, and rejoin through another one.
inline constexpr std::chrono::milliseconds client_failover_timeout{3000};
/// How long the group waits for a member to rejoin.
inline constexpr std::chrono::milliseconds member_rebalance_timeout{60'000};
/// A join that keeps being rejected for this long fails.
inline constexpr std::chrono::milliseconds join_retry_timeout = 2 * member_rebalance_timeout;
/// For requests that wait neither for other members nor for records.
inline constexpr std::chrono::milliseconds member_request_timeout{10'000};

/// A member's view of its broker. Sends requests with the client's principal, and lives until the
/// last response arrives, which may be after the call has ended. Used on its shard.
class MemberBroker {
  public:
    virtual ~MemberBroker() = default;
    virtual io::Shard& shard() = 0;
    /// Same contract as KafkaClient's.
    virtual void send(base::Bytes request, KafkaClient::Done,
                      std::chrono::milliseconds timeout) = 0;
    /// Uses this member's connection to that broker, which carries one request at a time.
    virtual void send_to(base::BrokerId, base::Bytes request, KafkaClient::Done,
                         std::chrono::milliseconds timeout) = 0;
    /// Both return null if the topic does not exist.
    virtual std::shared_ptr<const metadata::Topic> topic(std::string_view name) const = 0;
    virtual std::shared_ptr<const metadata::Topic> topic(const base::TopicId&) const = 0;
};

/// The result counts as an active call for as long as it lives.
std::shared_ptr<MemberBroker> member_broker(Host&, const Client&, std::shared_ptr<const Pass>);

/// A random id for a member of the consumer or share protocol.
std::string new_member_id();

/// Fails with kInvalidArgument unless a member can subscribe with these names.
base::Status check_subscription(std::string_view group, const std::vector<std::string>& topics);
/// Applies the check that a Kafka consumer's Metadata request would: DESCRIBE on each topic.
std::optional<kafka::Error> check_topics_visible(const Call&,
                                                 const std::vector<std::string>& topics);

template <class Request>
base::Bytes member_frame(const Request& request, kafka::Version version) {
    return kafka::encode_request(0, "grpc", request, version).bytes;
}

/// A missing or malformed response becomes one with network_exception.
template <class Response>
Response decode_member_response(const base::Result<base::Bytes>& bytes, kafka::Version version) {
    if (bytes.ok()) {
        if (auto response = kafka::decode_response<Response>(*bytes, version); response.ok())
            return *std::move(response);
    }
    Response failed;
    failed.error_code = kafka::ErrorCode::network_exception;
    return failed;
}

}  // namespace broker::rpc
