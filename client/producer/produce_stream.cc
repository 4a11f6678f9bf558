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
/// Behind so many unanswered messages small requests gather. A busy broker reads one message at a
/// time: more of them would only wait there, one by one.
constexpr size_t kMostUnanswered = 4;

struct Request {
    base::Bytes head;
    std::shared_ptr<const void> owner;
    base::View payload;

    bool small() const { return payload.size() <= kMostBundledPayload; }
    /// Any other fills a message.
    size_t share_of_bundle() const { return small() ? payload.size() : kMostBundleBytes; }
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
        waiting_bytes_ += waiting_.back().share_of_bundle();
        write();
    }
    void allow_bundles() override {
        const std::scoped_lock lock(mutex_);
        bundles_ = true;
    }
    void answered(size_t requests) override {
        const std::scoped_lock lock(mutex_);
        answered_ += requests;
        while (!unanswered_.empty() && unanswered_.front() <= answered_) unanswered_.pop_front();
        write();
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
    /// Under the mutex, as all up to done().
    void write() {
        if (writing_ || over_ || waiting_.empty() || gathers()) return;
        writing_ = true;
        auto message = may_bundle(0) && may_bundle(1) ? take_bundle() : take_one();
        unanswered_.push_back(taken_);
        outgoing_.Swap(&message);
        StartWrite(&outgoing_);
    }
    bool gathers() const {
        return unanswered_.size() >= kMostUnanswered && bundles_ &&
               waiting_.size() < most_bundled && waiting_bytes_ < kMostBundleBytes;
    }
    bool may_bundle(size_t index) const {
        return bundles_ && index < waiting_.size() && waiting_[index].small();
    }
    Request take() {
        Request first = std::move(waiting_.front());
        waiting_.pop_front();
        waiting_bytes_ -= first.share_of_bundle();
        ++taken_;
        return first;
    }
    grpc::ByteBuffer take_one() {
        Request first = take();
        return buffer_of(first.head, std::move(first.owner), first.payload);
    }
    grpc::ByteBuffer take_bundle() {
        const auto bundle = std::make_shared<base::Bytes>();
        for (size_t count = 0;
             count < most_bundled && bundle->size() < kMostBundleBytes && may_bundle(0); ++count) {
            const Request next = take();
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
    grpc::ByteBuffer outgoing_;  // of who writes

    std::mutex mutex_;
    std::deque<Request> waiting_;
    size_t waiting_bytes_ = 0;           // as share_of_bundle() counts them
    uint64_t taken_ = 0, answered_ = 0;  // requests
    std::deque<uint64_t> unanswered_;    // for each message, how many were taken up to its end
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
