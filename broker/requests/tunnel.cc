#include "broker/requests/tunnel.h"

#include <iterator>
#include <utility>

namespace broker {

namespace {

/// A fetch is answered with a batch at least, whatever its size.
constexpr uint32_t kMostAnswerBytes = 1 << 30;
/// For memory, which clients that don't read their answers may hold.
constexpr std::chrono::milliseconds kMemoryPatience{30'000};

}  // namespace

Tunnel::Tunnel(std::unique_ptr<io::Stream> stream, io::MemoryBudget& memory, Events events)
    : stream_(std::move(stream)),
      memory_(memory),
      events_(std::move(events)),
      frames_(kMostAnswerBytes, memory) {}

void Tunnel::send(std::vector<base::Slice> request, std::shared_ptr<Responder> to) {
    if (!open_) return;
    if (to != nullptr) owed_.push_back(std::move(to));
    else silent_ = true;
    std::move(request.begin(), request.end(), std::back_inserter(outbox_));
    write();
}

void Tunnel::write() {
    if (writing_ || outbox_.empty()) return;
    writing_ = true;
    stream_->write(std::exchange(outbox_, {}),
                   [self = shared_from_this()](const base::Status& status) {
                       self->writing_ = false;
                       if (!status.ok()) {
                           self->outbox_.clear();
                           self->end(base::message(status));
                       }
                       self->write();
                       if (!self->open_ && !self->writing_) self->stream_->close();
                   });
}

void Tunnel::read() {
    if (std::exchange(in_read_, true)) return;  // an answer has made room for the next one
    while (open_ && !reading_ && !memory_wait_ && events_.room()) {
        const auto state = frames_.advance();
        if (state == FrameReader::State::ready) {
            answer(frames_.take());
            continue;
        }
        if (state == FrameReader::State::need_memory) wait_for_memory();
        else if (state == FrameReader::State::bad_length)
            end("an answer of " + std::to_string(frames_.refused_length()) + " bytes");
        else {
            reading_ = true;
            stream_->read_some(frames_.space(),
                               [self = shared_from_this()](const base::Result<size_t>& count) {
                                   self->received(count);
                               });
        }
        break;
    }
    in_read_ = false;
}

void Tunnel::received(const base::Result<size_t>& count) {
    reading_ = false;
    if (!count.ok()) return end(base::message(count.status()));
    if (*count == 0) return end("the peer closed the connection");
    frames_.received(*count);
    read();
}

void Tunnel::wait_for_memory() {
    auto& shard = stream_->shard();
    memory_wait_ = memory_.wait(frames_.wanted(), shard, [this](io::MemoryHold hold) {
        const auto self = shared_from_this();
        memory_wait_.reset();
        memory_timer_.reset();
        frames_.give(std::move(hold));
        read();
    });
    memory_timer_ = shard.after(kMemoryPatience, [this] { end("no memory for a response"); });
}

void Tunnel::answer(Frame frame) {
    if (owed_.empty()) return end("a response without a request");
    const auto to = std::move(owed_.front());
    owed_.pop_front();
    to->respond(std::move(frame));
}

void Tunnel::close() {
    if (!std::exchange(open_, false)) return;
    memory_wait_.reset();
    memory_timer_.reset();
    owed_.clear();
    if (!writing_) stream_->close();
}

void Tunnel::end(const std::string& why) {
    if (!open_) return;
    const bool owed = silent_ || !owed_.empty();
    const auto self = shared_from_this();
    close();
    events_.ended(why, owed);
}

}  // namespace broker
