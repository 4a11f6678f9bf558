#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include "broker/rpc/fetch.h"
#include "broker/rpc/reply_memory.h"
#include "broker/rpc/server_call.h"

namespace broker::rpc {

namespace {

// Of one round; then the next one begins, in silence.
constexpr std::chrono::milliseconds kMaxWait{20'000};
// A stream has no deadline but its client's.
constexpr std::chrono::milliseconds kFetchStreamTimeout = std::chrono::hours(1);

/// One Fetch after the other: the next is begun only when the reply before has left, so that a slow
/// reader holds one.
class FetchStream final : public ServerCall<WriteReactor> {
  public:
    FetchStream(AdmittedCall call, const grpc::ByteBuffer& request)
        : ServerCall(std::move(call)),
          request_(request),
          reply_memory_(host().services.memory.responses, shard(), call_) {}

    void OnWriteDone(bool ok) override {
        shard().post([this, ok] {
            if (finished_) return;
            reply_.Clear();
            reply_memory_.sent();
            if (!ok) return disconnected();
            // What can't be mended was told.
            if (failed_) return finish(base::ok());
            next();
        });
    }

  private:
    void serve() override {
        read_request(request_, read_fetch_stream, [this](FetchAsk ask) {
            ask_ = std::move(ask);
            ask_.max_wait = kMaxWait;
            next();
        });
    }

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
        start_write(reply_);
    }

    void on_finish() override {
        if (fetch_) fetch_->cancel();
    }

    grpc::ByteBuffer request_;
    FetchAsk ask_;
    std::shared_ptr<Fetch> fetch_;
    grpc::ByteBuffer reply_;
    ReplyMemory reply_memory_;
    bool failed_ = false;
};

}  // namespace

WriteReactor* answer_fetches(AdmittedCall call, const grpc::ByteBuffer& request) {
    return (new FetchStream(std::move(call), request))->start();
}

}  // namespace broker::rpc
