#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include <utility>

#include "broker/rpc/produce_stream.h"
#include "broker/rpc/server_call.h"

namespace broker::rpc {

namespace {

/// A ProduceStream that gRPC's library reads and writes.
class LibraryProduceCall final : public ServerCall<BidiReactor>, private ProduceStream::Transport {
  public:
    explicit LibraryProduceCall(AdmittedCall call)
        : ServerCall(std::move(call)), stream_(host(), client_, *this) {}

    void OnReadDone(bool ok) override {
        shard().post([this, ok] { ok ? stream_.on_message(request_) : stream_.on_half_close(); });
    }
    void OnWriteDone(bool ok) override {
        shard().post([this, ok] { ok ? stream_.on_written() : disconnected(); });
    }

  private:
    void serve() override { stream_.start(); }
    void on_finish() override { stream_.stop(); }

    void start_read() override { StartRead(&request_); }
    void start_write(base::Bytes reply) override {
        reply_ = *to_grpc(reply);
        StartWrite(&reply_);
    }
    void end_stream(const base::Status& status) override { finish(status); }

    grpc::ByteBuffer request_;
    grpc::ByteBuffer reply_;
    ProduceStream stream_;
};

}  // namespace

BidiReactor* answer_produces(AdmittedCall call) {
    return (new LibraryProduceCall(std::move(call)))->start();
}

}  // namespace broker::rpc
