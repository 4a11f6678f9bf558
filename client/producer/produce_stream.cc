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

/// Up to this size, copying a payload into a bundle is cheaper than a separate message.
constexpr size_t kMaxBundledPayloadBytes = 16 << 10;
constexpr size_t kMaxBundleBytes = 256 << 10;
/// With this many messages in flight, small requests accumulate into a bundle. A busy broker reads
/// one message at a time, so more messages would only queue there.
constexpr size_t kMaxInFlightMessages = 4;

struct QueuedRequest {
    base::Bytes head;
    std::shared_ptr<const void> owner;
    base::View payload;

    bool is_small() const { return payload.size() <= kMaxBundledPayloadBytes; }
    /// A large request fills a message by itself.
    size_t share_of_bundle() const { return is_small() ? payload.size() : kMaxBundleBytes; }
};

/// Replies are posted to the loop. Queued writes start directly on gRPC's thread, since a trip
/// through the loop would idle the connection after each batch. No operation may start after
/// OnDone, so the hold delays it until a failed read has shown the loop that the call has ended.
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
        waiting_bytes_ += waiting_.back().share_of_bundle();
        write();
    }
    void allow_bundles() override {
        const std::scoped_lock lock(mutex_);
        bundles_ = true;
    }
    void acknowledge(size_t requests) override {
        const std::scoped_lock lock(mutex_);
        acknowledged_ += requests;
        while (!unacknowledged_.empty() && unacknowledged_.front() <= acknowledged_)
            unacknowledged_.pop_front();
        write();
    }
    void cancel() override { context_.TryCancel(); }

    void OnReadDone(bool ok) override {
        loop_->post([this, ok] { read(ok); });
    }
    void OnWriteDone(bool ok) override {
        outgoing_.Clear();
        const std::scoped_lock lock(mutex_);
        writing_ = !ok;  // no write may follow a failed one
        write();
    }
    void OnDone(const grpc::Status& grpc_status) override {
        const auto loop = loop_;  // this object may be destroyed before post() returns
        loop->post([this, status = status_of(grpc_status)] { done(status); });
    }

  private:
    void read(bool ok) {
        if (!ok) {
            {
                const std::scoped_lock lock(mutex_);
                finished_ = true;
            }
            return RemoveHold();
        }
        const auto reply = received(reply_).whole();
        reply_.Clear();
        StartRead(&reply_);
        events_.replied(reply);
    }
    /// Requires mutex_, as do the following functions up to but excluding done().
    void write() {
        if (writing_ || finished_ || waiting_.empty() || should_accumulate()) return;
        writing_ = true;
        auto message = may_bundle(0) && may_bundle(1) ? take_bundle() : take_one();
        unacknowledged_.push_back(taken_);
        outgoing_.Swap(&message);
        StartWrite(&outgoing_);
    }
    bool should_accumulate() const {
        return unacknowledged_.size() >= kMaxInFlightMessages && bundles_ &&
               waiting_.size() < max_bundle_requests && waiting_bytes_ < kMaxBundleBytes;
    }
    bool may_bundle(size_t index) const {
        return bundles_ && index < waiting_.size() && waiting_[index].is_small();
    }
    QueuedRequest take() {
        QueuedRequest first = std::move(waiting_.front());
        waiting_.pop_front();
        waiting_bytes_ -= first.share_of_bundle();
        ++taken_;
        return first;
    }
    grpc::ByteBuffer take_one() {
        QueuedRequest first = take();
        return buffer_of(first.head, std::move(first.owner), first.payload);
    }
    grpc::ByteBuffer take_bundle() {
        const auto bundle = std::make_shared<base::Bytes>();
        for (size_t count = 0;
             count < max_bundle_requests && bundle->size() < kMaxBundleBytes && may_bundle(0);
             ++count) {
            const QueuedRequest next = take();
            add_to_bundle(*bundle, next.head, next.payload);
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
    grpc::ByteBuffer outgoing_;  // owned by the pending write

    std::mutex mutex_;
    std::deque<QueuedRequest> waiting_;
    size_t waiting_bytes_ = 0;               // as share_of_bundle() counts them
    uint64_t taken_ = 0, acknowledged_ = 0;  // requests
    std::deque<uint64_t> unacknowledged_;    // per message: taken_ after its last request
    bool bundles_ = false;
    bool writing_ = false;
    bool finished_ = false;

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
