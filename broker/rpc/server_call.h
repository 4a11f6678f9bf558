#pragma once
#include <memory>
#include <optional>
#include <utility>

#include "broker/requests/worker_job.h"
#include "broker/rpc/call_handle.h"
#include "broker/rpc/message.h"
#include "broker/rpc/reactors.h"

namespace broker::rpc {

/// The life cycle of a call: it starts on its shard, finishes once, and deletes itself there. gRPC
/// calls OnDone() only after Finish(), so the call's context and buffers are valid until then.
template <class Reactor>
class ServerCall : public Reactor, protected Work {
  public:
    explicit ServerCall(AdmittedCall call)
        : Work(call.calls, std::move(call.pass)),
          client_(std::move(call.client)),
          call_(call.context),
          reader_(host().services.memory, shard(), host().services.settings.differences) {}

    Reactor* start() {
        shard().post([this] { begin() ? serve() : finish(base::unavailable(not_taken)); });
        return this;
    }
    void OnCancel() override {
        shard().post([this] { disconnected(); });
    }
    /// gRPC calls this last, so the tasks that the other reactions posted run first.
    void OnDone() override {
        shard().post([self = std::unique_ptr<ServerCall>(this)] {});
    }

  protected:
    virtual void serve() = 0;
    /// Cancels pending work, just before the status is sent.
    virtual void on_finish() = 0;

    /// Passes the parsed request to `handle`, or finishes the call with the error.
    template <class Parse, class Handle>
    void read_request(grpc::ByteBuffer& from, Parse parse, Handle handle) {
        reader_.read(from, [this, parse, handle](const auto& message) {
            if (!message.ok()) return finish(message.status());
            if ((*message)->bytes.size() <= kMaxDecodedBytesOnShard)
                return deliver(parse((*message)->bytes), handle);
            ++jobs_;
            run_on_worker(call_of(host(), client_), [this, parse, handle, message = *message] {
                return [this, handle, request = parse(message->bytes)]() mutable {
                    if (!finished_) deliver(std::move(request), handle);
                    end_job();
                };
            });
        });
    }
    /// `reply` must stay as it is until OnWriteDone().
    template <class Reply>
    void start_write(const Reply& reply) {
        if (reply.Length() <= kMaxSentBytesOnShard) return this->StartWrite(&reply);
        ++jobs_;
        host().services.shards.block([this, &reply, &home = shard()] {
            this->StartWrite(&reply);
            home.post([this] { end_job(); });
        });
    }
    /// `reply_bytes`: of a unary call, whose reply is sent with the status.
    void finish(const base::Status& status, size_t reply_bytes = 0) {
        if (std::exchange(finished_, true)) return;
        reader_.cancel();
        on_finish();
        if (jobs_ > 0) deferred_status_ = status;
        else if (reply_bytes <= kMaxSentBytesOnShard) finish_call<Reactor>(*this, status);
        else host().services.shards.block([this, status] { finish_call<Reactor>(*this, status); });
    }
    void disconnected() { finish(absl::CancelledError("the client disconnected")); }
    void end(const base::Status& status) override { finish(status); }
    void abort(const base::Status& status) override { call_.abort(status); }

    const Client client_;
    const CallHandle call_;
    MessageReader reader_;
    bool finished_ = false;

  private:
    /// gRPC encrypts and sends on the calling thread, for as long as the socket takes bytes.
    static constexpr size_t kMaxSentBytesOnShard = 8 << 20;

    template <class Request, class Handle>
    void deliver(base::Result<Request> request, const Handle& handle) {
        if (!request.ok()) return finish(request.status());
        handle(*std::move(request));
    }
    void end_job() {
        if (--jobs_ == 0 && deferred_status_) finish_call<Reactor>(*this, *deferred_status_);
    }

    int jobs_ = 0;  // on other threads; Finish() waits for them, as it leads to the deletion
    std::optional<base::Status> deferred_status_;
};

}  // namespace broker::rpc
