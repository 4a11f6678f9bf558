#include "client/producer/produce_stream.h"

#include <grpcpp/channel.h>
#include <grpcpp/client_context.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/client_callback.h>

#include <deque>
#include <mutex>
#include <utility>

#include "client/cluster/buffers.h"
#include "client/wire/messages.h"
#include "client/wire/methods.h"

namespace client {

namespace {

/// To copy so much into a bundle costs less than a message of its own.
constexpr size_t kMostBundledPayload = 16 << 10;
constexpr size_t kMostBundleBytes = 256 << 10;

struct Request {
    base::Bytes head;
    std::shared_ptr<const void> owner;
    base::View payload;
};

/// What has come is posted to the loop. What waits to leave follows what has left on gRPC's thread:
/// over the loop, the connection would be idle after each batch. The hold keeps gRPC from OnDone,
/// after which nothing may be begun, until a read has told the loop that the call is over.
class ProduceCall final : public ProduceStream,
                          public grpc::ClientBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer> {
  public:
    ProduceCall(std::shared_ptr<Loop> loop, Link link, ProduceStreamEvents events)
        : loop_(std::move(loop)), link_(std::move(link)), events_(std::move(events)) {}

    void start(std::shared_ptr<ProduceCall> self) {
        self_ = std::move(self);
        grpc::GenericStub(link_.channel)
            .PrepareBidiStreamingCall(&context_, method::produce_stream, {}, this);
        AddHold();
        StartRead(&reply_);
        StartCall();
    }

    void send(base::Bytes head, std::shared_ptr<const void> owner, base::View payload) override {
        const std::scoped_lock lock(mutex_);
        waiting_.push_back({std::move(head), std::move(owner), payload});
        write();
    }
    void allow_bundles() override {
        const std::scoped_lock lock(mutex_);
        bundles_ = true;
    }
    void cancel() override { context_.TryCancel(); }

    void OnReadDone(bool ok) override {
        loop_->post([this, ok] { read(ok); });
    }
    void OnWriteDone(bool ok) override {
        outgoing_.Clear();
        const std::scoped_lock lock(mutex_);
        writing_ = !ok;  // then nothing more may be written
        write();
    }
    void OnDone(const grpc::Status& how) override {
        const auto loop = loop_;  // this may be gone before post() has returned
        loop->post([this, status = status_of(how)] { done(status); });
    }

  private:
    void read(bool ok) {
        if (!ok) {
            {
                const std::scoped_lock lock(mutex_);
                over_ = true;
            }
            return RemoveHold();
        }
        const auto reply = received(reply_).whole();
        reply_.Clear();
        StartRead(&reply_);
        events_.replied(reply);
    }
    /// Under the mutex, as the next three.
    void write() {
        if (writing_ || over_ || waiting_.empty()) return;
        writing_ = true;
        auto message = may_bundle(0) && may_bundle(1) ? take_bundle() : take_one();
        outgoing_.Swap(&message);
        StartWrite(&outgoing_);
    }
    bool may_bundle(size_t index) const {
        return bundles_ && index < waiting_.size() &&
               waiting_[index].payload.size() <= kMostBundledPayload;
    }
    grpc::ByteBuffer take_one() {
        Request first = std::move(waiting_.front());
        waiting_.pop_front();
        return buffer_of(first.head, std::move(first.owner), first.payload);
    }
    grpc::ByteBuffer take_bundle() {
        const auto bundle = std::make_shared<base::Bytes>();
        for (size_t count = 0;
             count < most_bundled && bundle->size() < kMostBundleBytes && may_bundle(0); ++count) {
            add_to_bundle(*bundle, waiting_.front().head, waiting_.front().payload);
            waiting_.pop_front();
        }
        return buffer_of({}, bundle, *bundle);
    }
    void done(const base::Status& status) {
        const auto self = std::exchange(self_, nullptr);
        events_.ended(status);
    }

    const std::shared_ptr<Loop> loop_;
    const Link link_;
    const ProduceStreamEvents events_;
    grpc::ClientContext context_;
    grpc::ByteBuffer reply_;
    grpc::ByteBuffer outgoing_;  // of who writes

    std::mutex mutex_;
    std::deque<Request> waiting_;
    bool bundles_ = false;
    bool writing_ = false;
    bool over_ = false;

    std::shared_ptr<ProduceCall> self_;
};

}  // namespace

std::shared_ptr<ProduceStream> open_produce_stream(std::shared_ptr<Loop> loop, const Link& link,
                                                   ProduceStreamEvents events) {
    const auto call = std::make_shared<ProduceCall>(std::move(loop), link, std::move(events));
    call->start(call);
    return call;
}

}  // namespace client
