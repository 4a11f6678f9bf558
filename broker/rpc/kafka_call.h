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

KafkaClient::Caller client_info_of(const Client&);

/// Serves a gRPC call by sending the equivalent Kafka request with the client's principal. The
/// partition's leader or the coordinator responds.
///
/// Retries for up to 30 seconds while leaders and coordinators move. A cancelled call still counts
/// as active until its response arrives.
class KafkaCall final : public Operation, public std::enable_shared_from_this<KafkaCall> {
  public:
    /// `message` is the gRPC request. Its bytes are freed, and its memory reservation covers the
    /// translated request instead.
    KafkaCall(Host&, const Client&, TranslatedRequest, std::shared_ptr<Message> message,
              std::shared_ptr<const Pass>);

    void run(Done done) override;
    void cancel() override;

  private:
    void send();
    void on_response(const base::Result<base::Bytes>& response);
    bool schedule_retry();
    std::chrono::milliseconds time_left() const;
    void finish(Answer);

    const std::shared_ptr<const Pass> pass_;  // declared first, so destroyed last
    Host& host_;
    const KafkaClient::Caller client_info_;
    TranslatedRequest request_;
    const std::shared_ptr<Message> message_;
    const base::InstantMs deadline_;
    int64_t retries_ = 0;
    Done done_;
    std::unique_ptr<io::Timer> timer_;
    ReplyReservation reservation_;
};

}  // namespace broker::rpc
