#include <grpcpp/server_context.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include <utility>

#include "broker/peers/transaction_calls.h"
#include "broker/requests/transaction_links.h"
#include "broker/rpc/call_handle.h"
#include "broker/rpc/message.h"
#include "broker/rpc/reactors.h"
#include "io/transport/convert.h"

namespace broker::rpc {

namespace {

using kafka::ErrorCode;

/// Serves a WriteMarkers call. No partition waits for another, and results that are ready together
/// are sent in one message.
class MarkersStream final : public grpc::ServerWriteReactor<grpc::ByteBuffer>, private Work {
  public:
    MarkersStream(Calls& calls, Pass pass, grpc::CallbackServerContext& context,
                  const grpc::ByteBuffer& request)
        : Work(calls, std::move(pass)),
          call_(context),
          request_(request),
          reader_(calls.host.services.memory, shard()) {}

    void start() {
        shard().post([this] {
            if (!begin()) return finish(base::unavailable(not_taken));
            reader_.read(request_, [this](const auto& message) {
                if (!message.ok()) return finish(message.status());
                const auto markers = read_markers((*message)->bytes);
                if (!markers.ok()) return finish(markers.status());
                write(*markers);
            });
        });
    }

    void OnWriteDone(bool ok) override {
        shard().post([this, ok] {
            if (finished_) return;
            if (!ok) return finish(absl::CancelledError("the other broker is gone"));
            sending_ = false;
            if (!written_.empty()) send();
            else if (pending_ == 0) finish(base::ok());
        });
    }
    void OnCancel() override {
        shard().post([this] { finish(absl::CancelledError("the other broker is gone")); });
    }
    void OnDone() override {
        shard().post([self = std::unique_ptr<MarkersStream>(this)] {});
    }

  private:
    void end(const base::Status& status) override { finish(status); }
    void abort(const base::Status& status) override { call_.abort(status); }

    void write(const std::vector<MarkerToWrite>& markers) {
        pending_ = markers.size();
        if (pending_ == 0) return finish(base::ok());
        auto& writer = host().services.transaction_links.writer();
        for (size_t i = 0; i < markers.size(); ++i) {
            const auto topic = host().local.newest->topic(markers[i].partition.topic);
            if (!topic) {
                on_marker_written(i, ErrorCode::unknown_topic_or_partition);
                continue;
            }
            writer.write(shard(), topic->name, markers[i],
                         [this, active = active_, i](ErrorCode error) {
                             if (*active) on_marker_written(i, error);
                         });
        }
    }

    void on_marker_written(size_t index, ErrorCode error) {
        written_.push_back({index, error});
        --pending_;
        // Results that are ready by the time this runs go into the same message.
        if (!std::exchange(sending_, true))
            shard().post([this] {
                if (!finished_) send();
            });
    }

    void send() {
        sending_ = true;
        reply_ = transport::to_grpc(encode(std::exchange(written_, {})));
        StartWrite(&reply_);
    }

    void finish(const base::Status& status) {
        if (std::exchange(finished_, true)) return;
        *active_ = false;
        reader_.cancel();
        Finish(transport::to_grpc(status));
    }

    const CallHandle call_;
    grpc::ByteBuffer request_;
    MessageReader reader_;
    size_t pending_ = 0;                  // markers without a result
    std::vector<MarkerWritten> written_;  // results not sent yet
    grpc::ByteBuffer reply_;
    bool sending_ = false;
    const std::shared_ptr<bool> active_ = std::make_shared<bool>(true);  // false once finished
    bool finished_ = false;
};

}  // namespace

grpc::ServerWriteReactor<grpc::ByteBuffer>* answer_markers(Calls& calls, Pass pass,
                                                           grpc::CallbackServerContext& context,
                                                           const grpc::ByteBuffer& request) {
    auto* call = new MarkersStream(calls, std::move(pass), context, request);
    call->start();
    return call;
}

}  // namespace broker::rpc
