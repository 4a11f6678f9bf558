#include <grpcpp/server_context.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include "broker/rpc/fetch.h"
#include "broker/rpc/message.h"
#include "broker/rpc/reactors.h"
#include "broker/rpc/reply_memory.h"
#include "io/transport/convert.h"

namespace broker::rpc {

namespace {

// Of one round; then the next one begins, in silence.
constexpr std::chrono::milliseconds kMaxWait{20'000};
// A stream has no deadline but its client's.
constexpr std::chrono::milliseconds kFetchStreamTimeout = std::chrono::hours(1);

/// One Fetch after the other: the next is begun only when the reply before has left, so that a slow
/// reader holds one.
class FetchStream final : public grpc::ServerWriteReactor<grpc::ByteBuffer>, private Work {
  public:
    FetchStream(Calls& calls, Pass pass, Client client, grpc::CallbackServerContext& context,
                const grpc::ByteBuffer& request)
        : Work(calls, std::move(pass)),
          client_(std::move(client)),
          call_(context),
          request_(request),
          reader_(calls.host.services.memory, shard()),
          reply_memory_(calls.host.services.memory.responses, shard(), call_) {}

    void start() {
        shard().post([this] {
            if (!begin()) return finish(base::unavailable(not_taken));
            reader_.read(request_, [this](const auto& message) {
                if (!message.ok()) return finish(message.status());
                auto ask = read_fetch_stream((*message)->bytes);
                if (!ask.ok()) return finish(ask.status());
                ask_ = *std::move(ask);
                ask_.max_wait = kMaxWait;
                next();
            });
        });
    }

    void OnWriteDone(bool ok) override {
        shard().post([this, ok] {
            if (finished_) return;
            reply_.Clear();
            reply_memory_.sent();
            if (!ok) return finish(absl::CancelledError("the client disconnected"));
            // What can't be mended was told.
            if (failed_) return finish(base::ok());
            next();
        });
    }
    void OnCancel() override {
        shard().post([this] { finish(absl::CancelledError("the client disconnected")); });
    }
    void OnDone() override {
        shard().post([self = std::unique_ptr<FetchStream>(this)] {});
    }

  private:
    void end(const base::Status& status) override { finish(status); }
    void abort(const base::Status& status) override { call_.abort(status); }

    void next() {
        fetch_ = std::make_shared<Fetch>(host(), client_, ask_, kFetchStreamTimeout);
        fetch_->run([this](Answer answer) { answered(std::move(answer)); });
    }

    void answered(Answer answer) {
        if (!answer.status.ok()) return finish(answer.status);
        const bool moved = answer.next_offset != ask_.offset;
        failed_ = answer.error != kafka::ErrorCode::none;
        ask_.offset = answer.next_offset;
        if (!moved && !failed_) {
            // Nothing came in that time. Later, as it may be answered within the call.
            shard().post([this] {
                if (!finished_) next();
            });
            return;
        }
        reply_ = *answer.reply;
        reply_memory_.sending(std::move(answer.hold), reply_.Length());
        StartWrite(&reply_);
    }

    void finish(const base::Status& status) {
        if (std::exchange(finished_, true)) return;
        reader_.cancel();
        if (fetch_) fetch_->cancel();
        Finish(transport::to_grpc(status));
    }

    const Client client_;
    const CallHandle call_;
    grpc::ByteBuffer request_;
    MessageReader reader_;
    FetchAsk ask_;
    std::shared_ptr<Fetch> fetch_;
    grpc::ByteBuffer reply_;
    ReplyMemory reply_memory_;
    bool failed_ = false;
    bool finished_ = false;
};

}  // namespace

grpc::ServerWriteReactor<grpc::ByteBuffer>* answer_fetches(Calls& calls, Pass pass, Client client,
                                                           grpc::CallbackServerContext& context,
                                                           const grpc::ByteBuffer& request) {
    auto* call = new FetchStream(calls, std::move(pass), std::move(client), context, request);
    call->start();
    return call;
}

}  // namespace broker::rpc
