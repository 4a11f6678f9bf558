#pragma once
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include <memory>
#include <utility>
#include <vector>

#include "broker/rpc/server_call.h"
#include "io/transport/convert.h"

namespace broker::rpc {

/// Serves a call whose request has many independent parts. No part waits for another, and results
/// that are ready together are sent in one message: `encode(std::vector<Result>)`.
template <class Result>
class ResultStream : public ServerCall<WriteReactor> {
  public:
    ResultStream(AdmittedCall call, const grpc::ByteBuffer& request)
        : ServerCall(std::move(call)), request_(request) {}

    void OnWriteDone(bool ok) override {
        shard().post([this, ok] {
            if (finished_) return;
            if (!ok) return disconnected();
            sending_ = false;
            if (!results_.empty()) send();
            else if (pending_ == 0) finish(base::ok());
        });
    }

  protected:
    /// The call ends after that many results.
    void expect(size_t results) {
        pending_ = results;
        if (pending_ == 0) finish(base::ok());
    }
    /// A callback for the result of the part at `index`. It may outlive the call.
    auto result_callback(size_t index) {
        return [this, active = active_, index](auto outcome) {
            if (*active) add({index, std::move(outcome)});
        };
    }

    grpc::ByteBuffer request_;

  private:
    void add(Result result) {
        results_.push_back(std::move(result));
        --pending_;
        // Results that are ready by the time this runs go into the same message.
        if (!std::exchange(sending_, true))
            shard().post([this, active = active_] {
                if (*active) send();
            });
    }

    void send() {
        sending_ = true;
        reply_ = transport::to_grpc(encode(std::exchange(results_, {})));
        StartWrite(&reply_);
    }

    void on_finish() override { *active_ = false; }

    size_t pending_ = 0;           // parts without a result
    std::vector<Result> results_;  // not sent yet
    grpc::ByteBuffer reply_;
    bool sending_ = false;
    const std::shared_ptr<bool> active_ = std::make_shared<bool>(true);  // false once finished
};

}  // namespace broker::rpc
