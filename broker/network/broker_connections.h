#pragma once
#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "broker/network/kafka_client.h"
#include "common/kafka_client/call.h"

namespace broker {

/// The frame of a call for KafkaClient::send(), in the newest version that the call allows.
base::Bytes encode_call(const kafka_client::Call&, const std::string& client_id);
/// Decodes the response to that frame. Its records are views into `frame`.
base::Status decode_call_response(kafka_client::Call&, base::Bytes& frame);

/// One caller's connections to the brokers of this cluster, on the KafkaClient's shard. Each
/// carries one call at a time. Calls complete even after this is destroyed.
class BrokerConnections : public std::enable_shared_from_this<BrokerConnections> {
  public:
    BrokerConnections(KafkaClient& client, KafkaClient::Caller caller, std::string client_id,
                      std::chrono::milliseconds timeout)
        : client_(client),
          caller_(std::move(caller)),
          client_id_(std::move(client_id)),
          timeout_(timeout) {}

    /// The records of a response are valid only during the call's `done`.
    void send(base::BrokerId to, kafka_client::Call);

  private:
    KafkaClient& client_;
    const KafkaClient::Caller caller_;
    const std::string client_id_;
    const std::chrono::milliseconds timeout_;
    std::map<base::BrokerId, std::vector<std::shared_ptr<KafkaClient::Connection>>> idle_;
};

}  // namespace broker
