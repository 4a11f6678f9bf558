#pragma once
#include <memory>
#include <utility>

#include "broker/rpc/call_handle.h"
#include "broker/rpc/message.h"
#include "broker/rpc/reactors.h"

namespace broker::rpc {

/// The life cycle of a call: it starts on its shard, finishes once, and deletes itself there. gRPC
/// calls OnDone() only after Finish(), so the call's context and buffers are valid until then.
template <class Reactor>
class ServerCall : public Reactor, protected Work {
  public:
    explicit ServerCall(AdmittedCall call,
                        MessageReader::Records records = MessageReader::Records::in_bytes)
        : Work(call.calls, std::move(call.pass)),
          client_(std::move(call.client)),
          call_(call.context),
          reader_(host().services.memory, shard(), host().services.settings.differences, records) {}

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
            auto request = parse((*message)->bytes);
            if (!request.ok()) return finish(request.status());
            handle(*std::move(request));
        });
    }
    void finish(const base::Status& status) {
        if (std::exchange(finished_, true)) return;
        reader_.cancel();
        on_finish();
        finish_call<Reactor>(*this, status);
    }
    void disconnected() { finish(absl::CancelledError("the client disconnected")); }
    void end(const base::Status& status) override { finish(status); }
    void abort(const base::Status& status) override { call_.abort(status); }

    const Client client_;
    const CallHandle call_;
    MessageReader reader_;
    bool finished_ = false;
};

}  // namespace broker::rpc
