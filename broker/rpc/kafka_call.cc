#include "broker/rpc/kafka_call.h"

#include <grpcpp/support/byte_buffer.h>

#include <algorithm>
#include <utility>

#include "common/io/host.h"

namespace broker::rpc {

using std::chrono::milliseconds;

namespace {

/// The first limits a whole call whose client sets no deadline, the second one attempt.
constexpr milliseconds kCallTimeout{30'000}, kAttemptTimeout{10'000};
/// No attempt starts with less time left.
constexpr milliseconds kMinAttemptTime{1000};

}  // namespace

KafkaClient::Caller client_info_of(const Client& client) {
    return {client.principal, io::host_port(client.host, 0)};
}

KafkaCall::KafkaCall(Host& host, const Client& client, TranslatedRequest request,
                     std::shared_ptr<Message> message, std::shared_ptr<const Pass> pass)
    : pass_(std::move(pass)),
      host_(host),
      client_info_(client_info_of(client)),
      request_(std::move(request)),
      message_(std::move(message)),
      deadline_(host.local.shard.now() + kCallTimeout.count()),
      reservation_(host.services.memory, host.local.shard) {
    message_->memory.reset();
}

void KafkaCall::run(Done done) {
    done_ = std::move(done);
    send();
}

void KafkaCall::cancel() {
    timer_.reset();
    reservation_.cancel();
    done_ = nullptr;
}

milliseconds KafkaCall::time_left() const {
    return milliseconds(deadline_ - host_.local.shard.now());
}

void KafkaCall::send() {
    host_.kafka.send(
        client_info_, request_.frame,
        [self = shared_from_this()](const base::Result<base::Bytes>& response) {
            self->on_response(response);
        },
        request_.idempotent ? std::min(time_left(), kAttemptTimeout) : time_left());
}

void KafkaCall::on_response(const base::Result<base::Bytes>& response) {
    if (done_ == nullptr) return;
    auto translated = response.ok() ? request_.translate_response(*response)
                                    : base::Result<TranslatedReply>(response.status());
    const bool is_retriable = translated.ok()
                                  ? translated->retriable_error != kafka::ErrorCode::none
                                  : request_.idempotent && absl::IsUnavailable(translated.status());
    if (is_retriable && schedule_retry()) return;
    if (!translated.ok()) return finish({.status = translated.status()});
    const size_t bytes = translated->reply.size();
    reservation_.reserve_or_reject(
        bytes, [this, reply = std::move(translated->reply)](base::Result<io::MemoryHold> hold) {
            if (!hold.ok()) return finish({.status = hold.status()});
            finish({.status = base::ok(), .reply = to_grpc(reply), .hold = *std::move(hold)});
        });
}

/// Returns false if too little time is left.
bool KafkaCall::schedule_retry() {
    const milliseconds pause(retry_backoff.delay_ms(retries_++));
    if (time_left() < pause + kMinAttemptTime) return false;
    timer_ = host_.local.shard.after(pause, [this] {
        if (!request_.coordinator) return send();
        host_.kafka.send(
            client_info_, find_coordinator_frame(*request_.coordinator),
            [self = shared_from_this()](const base::Result<base::Bytes>&) {
                if (self->done_ != nullptr) self->send();
            },
            std::min(time_left() - kMinAttemptTime, kAttemptTimeout));
    });
    return true;
}

void KafkaCall::finish(Answer result) {
    if (auto done = std::exchange(done_, nullptr)) done(std::move(result));
}

}  // namespace broker::rpc
