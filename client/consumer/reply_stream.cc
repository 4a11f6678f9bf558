#include "client/consumer/reply_stream.h"

#include <grpcpp/channel.h>
#include <grpcpp/client_context.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/client_callback.h>

#include <deque>
#include <mutex>
#include <utility>

#include "client/cluster/clock.h"

namespace client {

namespace {

constexpr size_t kMaxPrefetchedReplies = 2;

/// The hold delays OnDone while no read is pending, because take() may start the next read.
class ReplyCall final : public ReplyStream,
                        public grpc::ClientBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer> {
  public:
    ReplyCall(Link link, std::shared_ptr<Notifier> notifier)
        : link_(std::move(link)), notifier_(std::move(notifier)) {}

    void start(std::shared_ptr<ReplyCall> self, const char* method,
               const base::Bytes* only_request) {
        self_ = std::move(self);
        grpc::GenericStub(link_.channel).PrepareBidiStreamingCall(&context_, method, {}, this);
        AddHold();
        if (only_request != nullptr) {
            request_ = buffer_of(*only_request);
            StartWriteLast(&request_, {});
        }
        reading_ = true;
        StartRead(&incoming_);
        StartCall();
    }

    void send(const base::Bytes& request) override {
        const std::scoped_lock lock(mutex_);
        unsent_.push_back(buffer_of(request));
        write();
    }
    void end_requests() override {
        const std::scoped_lock lock(mutex_);
        ends_requests_ = true;
        write();
    }
    std::optional<Received> take() override {
        grpc::ByteBuffer next;
        {
            const std::scoped_lock lock(mutex_);
            if (arrived_.empty()) return std::nullopt;
            next.Swap(&arrived_.front());
            arrived_.pop_front();
            read();
        }
        return received(next);
    }
    std::optional<base::Status> ended() const override {
        const std::scoped_lock lock(mutex_);
        return arrived_.empty() ? ended_ : std::optional<base::Status>();
    }
    void close() override {
        context_.TryCancel();
        const std::scoped_lock lock(mutex_);
        closed_ = true;
        arrived_.clear();
        if (!reading_) release();
    }

    void OnWriteDone(bool ok) override {
        const std::scoped_lock lock(mutex_);
        writing_ = !ok;
        write();
    }
    void OnReadDone(bool ok) override {
        {
            const std::scoped_lock lock(mutex_);
            reading_ = false;
            if (!ok || closed_) {
                release();
            } else {
                arrived_.emplace_back().Swap(&incoming_);
                read();
            }
        }
        notifier_->notify();
    }
    void OnDone(const grpc::Status& grpc_status) override {
        std::shared_ptr<ReplyCall> self;
        {
            const std::scoped_lock lock(mutex_);
            ended_ = status_of(grpc_status);
            self.swap(self_);
        }
        notifier_->notify();
    }

  private:
    void read() {
        if (reading_ || released_ || closed_ || arrived_.size() >= kMaxPrefetchedReplies) return;
        reading_ = true;
        StartRead(&incoming_);
    }
    void write() {
        if (writing_ || released_ || (unsent_.empty() && !ends_requests_)) return;
        writing_ = true;
        if (unsent_.empty()) return StartWritesDone();
        request_.Swap(&unsent_.front());
        unsent_.pop_front();
        StartWrite(&request_);
    }
    void release() {
        if (!std::exchange(released_, true)) RemoveHold();
    }

    const Link link_;
    const std::shared_ptr<Notifier> notifier_;
    grpc::ClientContext context_;
    grpc::ByteBuffer request_;
    grpc::ByteBuffer incoming_;

    mutable std::mutex mutex_;
    std::deque<grpc::ByteBuffer> arrived_;
    std::optional<base::Status> ended_;
    std::deque<grpc::ByteBuffer> unsent_;
    bool ends_requests_ = false;
    bool writing_ = false;  // stays set once nothing more can be written
    bool reading_ = false;
    bool closed_ = false;
    bool released_ = false;
    std::shared_ptr<ReplyCall> self_;
};

}  // namespace

ReplyStreams::~ReplyStreams() {
    while (true) {
        const auto seen = notifier_->count();
        if (all_ended()) return;
        notifier_->wait(seen, monotonic_ms() + 1000);
    }
}

bool ReplyStreams::all_ended() {
    std::erase_if(closed_, [](const auto& stream) { return stream->ended().has_value(); });
    return closed_.empty();
}

std::shared_ptr<ReplyStream> ReplyStreams::open(const Link& link, const char* method,
                                                const base::Bytes& request) {
    all_ended();
    const auto call = std::make_shared<ReplyCall>(link, notifier_);
    call->start(call, method, &request);
    return call;
}

std::shared_ptr<ReplyStream> ReplyStreams::open(const Link& link, const char* method) {
    all_ended();
    const auto call = std::make_shared<ReplyCall>(link, notifier_);
    call->start(call, method, nullptr);
    return call;
}

void ReplyStreams::close(std::shared_ptr<ReplyStream>& stream) {
    if (stream == nullptr) return;
    stream->close();
    closed_.push_back(std::exchange(stream, nullptr));
}

}  // namespace client
