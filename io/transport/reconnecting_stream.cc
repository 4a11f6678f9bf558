#include "io/transport/reconnecting_stream.h"

#include <grpcpp/channel.h>
#include <grpcpp/client_context.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/support/client_callback.h>

#include <utility>

#include "io/transport/convert.h"
#include "io/transport/write_turn.h"

namespace transport {

/// One attempt. gRPC's callbacks post to the home shard, which starts each next operation. No
/// operation may start after OnDone, so a hold delays it until the shard has seen the last read.
class ReconnectingStream::Call final
    : public grpc::ClientBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer> {
  public:
    Call(ReconnectingStream& stream, const std::string& address, const std::string& hello,
         std::unique_ptr<Reader> reader, CallTracker::Token token)
        : token_(std::move(token)),
          home_(stream.home_),
          stream_(&stream),
          reader_(std::move(reader)),
          stub_(transport::connect(address, stream.options_.channel)) {
        context_.AddMetadata(stream.options_.hello_key, hello);
        stub_.PrepareBidiStreamingCall(&context_, stream.options_.method, {}, this);
        AddHold();
        StartRead(&in_);
        StartCall();
    }

    void OnReadDone(bool ok) override {
        if (ok && reader_->parse(in_)) home_.post([this] { on_read(); });
        else home_.post([this] { on_reads_done(); });
    }
    void OnWriteDone(bool) override {
        // If the write failed, so does the pending read.
        if (turn_.end()) home_.post([this] { on_written(); });
    }
    void OnDone(const grpc::Status& status) override {
        home_.post([self = std::unique_ptr<Call>(this), status = from_grpc(status)] {
            if (self->stream_ == nullptr) return;
            self->stream_->call_ = nullptr;
            self->stream_->owner_.on_closed(self->reason_.ok() ? status : self->reason_);
        });
    }

    // The rest runs on the home shard.

    bool writable() { return !turn_.taken(); }
    void write(grpc::ByteBuffer& message) {
        if (reads_done_) return;
        out_.Swap(&message);
        turn_.begin();
        StartWrite(&out_);
    }
    void cancel(const base::Status& reason) {
        reason_ = reason;
        context_.TryCancel();
    }
    void abandon() {
        stream_ = nullptr;
        context_.TryCancel();
    }

  private:
    void on_read() {
        if (stream_ != nullptr) reader_->deliver();
        // Even if no more messages are expected: only a read notices the end of the stream.
        StartRead(&in_);
    }
    void on_reads_done() {
        reads_done_ = true;
        RemoveHold();
    }
    void on_written() {
        turn_.told();
        if (stream_ != nullptr) stream_->owner_.write();
    }

    const CallTracker::Token token_;  // first, so that it is released last
    io::Shard& home_;
    ReconnectingStream* stream_;  // null once abandoned
    const std::unique_ptr<Reader> reader_;
    grpc::GenericStub stub_;
    grpc::ClientContext context_;
    grpc::ByteBuffer in_;
    grpc::ByteBuffer out_;
    WriteTurn turn_;
    bool reads_done_ = false;
    base::Status reason_;  // of cancel()
};

ReconnectingStream::ReconnectingStream(io::Shard& home, Owner& owner, Options options)
    : home_(home), owner_(owner), options_(std::move(options)), random_(options_.jitter_seed) {}

void ReconnectingStream::connect(const std::string& address, const std::string& hello,
                                 std::unique_ptr<Reader> reader, CallTracker::Token token) {
    timed_out_ = false;
    set_timer(options_.channel.handshake_timeout, [this] {
        timed_out_ = true;
        cancel(options_.timeout_error);
    });
    call_ = new Call(*this, address, hello, std::move(reader), std::move(token));
}

void ReconnectingStream::set_open() {
    cancel_timer();
    open_ = true;
    opened_at_ = home_.now();
}

void ReconnectingStream::cancel(const base::Status& reason) { call_->cancel(reason); }

void ReconnectingStream::abandon() {
    if (call_ != nullptr) std::exchange(call_, nullptr)->abandon();
}

bool ReconnectingStream::writable() { return open_ && call_ != nullptr && call_->writable(); }

void ReconnectingStream::write(grpc::ByteBuffer&& message) { call_->write(message); }

std::chrono::milliseconds ReconnectingStream::next_delay(Retry retry) {
    // A stream that ends as soon as it opens counts as a failed attempt. Any other break may mean
    // that the peer died, and failover waits for the refused connection that proves it.
    if (open_ && home_.now() - opened_at_ >= options_.backoff.initial_ms) reset_backoff();
    const int earlier = failures_++;
    if (retry == Retry::immediately || (retry == Retry::backoff && earlier == 0))
        return std::chrono::milliseconds(0);
    const int64_t delay_ms =
        retry == Retry::slowly ? options_.backoff.max_ms : options_.backoff.delay_ms(earlier - 1);
    std::uniform_int_distribution<int64_t> jitter(delay_ms / 2, delay_ms);
    return std::chrono::milliseconds(jitter(random_));
}

void ReconnectingStream::reconnect_after(std::chrono::milliseconds delay) {
    open_ = false;
    set_timer(delay, [this] {
        cancel_timer();
        owner_.dial();
    });
}

void ReconnectingStream::set_timer(std::chrono::milliseconds delay, base::Function<void()> work) {
    timer_ = home_.after(delay, std::move(work));
}

}  // namespace transport
