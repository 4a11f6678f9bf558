#pragma once
#include <chrono>
#include <memory>

#include "broker/network/kafka_client.h"
#include "broker/rpc/calls.h"
#include "broker/rpc/kafka_translation.h"
#include "broker/rpc/message.h"
#include "broker/rpc/operation.h"
#include "broker/rpc/reply_memory.h"

namespace broker::rpc {

KafkaClient::Visitor visitor_of(const Client&);

/// A call that Kafka has a request for. That is asked with the rights of the call's client, and
/// answered by the broker that leads or coordinates.
///
/// While leaders and coordinators move it is asked again, for half a minute. One that nobody waits
/// for any more counts as a call until it is answered.
class KafkaCall final : public Operation, public std::enable_shared_from_this<KafkaCall> {
  public:
    /// `message`: what it was asked by; the question takes its place in memory.
    KafkaCall(Host&, const Client&, KafkaQuestion, std::shared_ptr<Message> message,
              std::shared_ptr<const Pass>);

    void run(Done done) override;
    void cancel() override;

  private:
    void ask();
    void answered(const base::Result<base::Bytes>& response);
    bool ask_again();
    std::chrono::milliseconds left() const;
    void finish(Answer);

    const std::shared_ptr<const Pass> pass_;  // first: the rest goes before it
    Host& host_;
    const KafkaClient::Visitor visitor_;
    KafkaQuestion question_;
    const std::shared_ptr<Message> message_;
    const base::InstantMs deadline_;
    Pauses pauses_;
    Done done_;
    std::unique_ptr<io::Timer> timer_;
    ReplyRoom room_;
};

}  // namespace broker::rpc
