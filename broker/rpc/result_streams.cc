// The calls between brokers whose results are streamed: WriteMarkers and ShareState.
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include <memory>
#include <utility>
#include <vector>

#include "broker/peers/share_state_calls.h"
#include "broker/peers/transaction_calls.h"
#include "broker/requests/share_state_links.h"
#include "broker/requests/transaction_links.h"
#include "broker/rpc/server_call.h"
#include "common/io/transport/convert.h"

namespace broker::rpc {

namespace {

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

/// Serves a WriteMarkers call.
class MarkersStream final : public ResultStream<MarkerWritten> {
  public:
    using ResultStream::ResultStream;

  private:
    void serve() override {
        read_request(request_, read_markers, [this](const auto& markers) { write(markers); });
    }

    void write(const std::vector<MarkerToWrite>& markers) {
        expect(markers.size());
        for (size_t i = 0; i < markers.size(); ++i)
            host().services.transaction_links.handle_marker(shard(), markers[i],
                                                            result_callback(i));
    }
};

/// Serves a ShareState call from another broker to the share coordinators on this one.
class ShareStateStream final : public ResultStream<ShareStateResult> {
  public:
    using ResultStream::ResultStream;

  private:
    void serve() override {
        read_request(request_, read_share_state_requests,
                     [this](auto requests) { submit(std::move(requests)); });
    }

    void submit(std::vector<share::state::Request> requests) {
        expect(requests.size());
        auto& coordinators = host().services.share_state_links.coordinators();
        for (size_t i = 0; i < requests.size(); ++i)
            coordinators.submit(shard(), std::move(requests[i]), result_callback(i));
    }
};

}  // namespace

WriteReactor* answer_markers(AdmittedCall call, const grpc::ByteBuffer& request) {
    return (new MarkersStream(std::move(call), request))->start();
}

WriteReactor* answer_share_state(AdmittedCall call, const grpc::ByteBuffer& request) {
    return (new ShareStateStream(std::move(call), request))->start();
}

}  // namespace broker::rpc
