// The leader and the follower for transports that deliver messages to a shard.
#pragma once
#include <memory>
#include <vector>

#include "bench/baselines/streams.h"
#include "common/base/check.h"
#include "common/base/status.h"
#include "common/io/event_loop.h"
#include "common/io/shard.h"

namespace bench {

/// One end of a stream. It always sends the same message, and is used on its shard only.
class Stream {
  public:
    virtual ~Stream() = default;
    virtual void send() = 0;
};

/// The leader or a follower, on its process's only shard. It lives until the process ends.
class Node {
  public:
    virtual ~Node() = default;
    io::Shard& shard() { return shards_->at(0); }
    virtual size_t message_bytes() const = 0;
    virtual void on_open(Stream&) {}
    virtual void on_message(Stream&) = 0;
    virtual void on_closed(const base::Status&) = 0;

  private:
    const std::unique_ptr<io::Shards> shards_ = io::Shards::start(1, 1);
};

class Leader final : public Node {
  public:
    explicit Leader(Measurement& measurement) : measurement_(measurement) {}

    size_t message_bytes() const override { return batch_bytes; }
    void on_open(Stream& stream) override {
        followers_.push_back(&stream);
        if (followers_.size() == follower_count) schedule();
    }
    void on_message(Stream&) override {
        if (--missing_acks_ > 0) return;
        measurement_.round_trips.end();
        if (measurement_.round_trips.done()) measurement_.finish();
        schedule();
    }
    void on_closed(const base::Status& status) override {
        CHECK(false) << "a follower's stream ended: " << status;
    }

  private:
    void schedule() {
        // Shard::after() counts whole milliseconds.
        timer_ = shard().loop().at(measurement_.round_trips.due(), [this] {
            measurement_.round_trips.begin();
            missing_acks_ = followers_.size();
            for (Stream* follower : followers_) follower->send();
        });
    }

    Measurement& measurement_;
    std::unique_ptr<io::Timer> timer_;
    std::vector<Stream*> followers_;
    size_t missing_acks_ = 0;
};

class Follower final : public Node {
  public:
    size_t message_bytes() const override { return ack_bytes; }
    void on_message(Stream& stream) override {
        has_received_ = true;
        stream.send();
    }
    void on_closed(const base::Status& status) override {
        CHECK(has_received_) << "can't connect: " << status;
        std::_Exit(0);
    }

  private:
    bool has_received_ = false;
};

/// Blocks the main thread. The shard ends the process.
[[noreturn]] inline void leave_to_shard() {
    for (;;) pause();
}

}  // namespace bench
