#include "replication/streams/follower_call.h"

#include <memory>
#include <string>
#include <utility>

#include "common/base/text_slice.h"
#include "common/io/transport/direct/call.h"
#include "replication/streams/call_options.h"
#include "replication/streams/wire.h"

namespace replication::streams {

void FollowerCall::open(Hello hello) {
    hello_ = std::move(hello);
    if (auto refused = home_.followers.enter(*this); !refused.ok()) return end(refused);
    send({base::slice_of(encode(Welcome{version(), home_.shard_count}))});
    if (hello_.wanted >= home_.shard_count) end(base::ok());
}

void FollowerCall::receive(base::View bytes) {
    if (ended_) return;
    const auto message = decode_follower(bytes, hello_.from);
    if (!message.ok()) return end(message.status());
    if (cut_ == nullptr) home_.followers.receive(*this, *message);
}

/// Posts the write, so that one message carries everything from this turn of the event loop.
void FollowerCall::wake() {
    if (std::exchange(woken_, true)) return;
    home_.shard.post([this] {
        woken_ = false;
        write();
    });
}

void FollowerCall::write() {
    if (ended_ || cut_ != nullptr) return;
    while (feed_->more() && writable()) {
        auto message = feed_->take();
        if (message.empty()) return;
        send(std::move(message));
    }
}

void FollowerCall::end(const base::Status& why) {
    if (std::exchange(ended_, true)) return;
    home_.followers.leave(*this);
    finish(why);
}

namespace {

class DirectFollowerCall final : public FollowerCall, private transport::DirectCall::Events {
  public:
    DirectFollowerCall(Home home, transport::DirectSocket socket)
        : FollowerCall(std::move(home)),
          call_(home_.shard, *this, call_options(home_.followers.options(), kMostFollowerBytes),
                std::move(socket)) {
        home_.followers.expect(*this);
    }

  private:
    void on_hello(const std::string& bytes) override {
        auto hello = decode_hello(bytes);
        if (!hello.ok()) return end(hello.status());
        if (hello->wanted % home_.shard_count != home_.shard.index())
            return end(base::invalid("the hello names another shard than the connection"));
        open(*std::move(hello));
    }
    void on_message(base::View message) override { receive(message); }
    void on_writable() override { write(); }
    void on_closed(const base::Status& why) override {
        end(why);
        home_.shard.post([self = std::unique_ptr<FollowerCall>(this)] {});
    }

    bool writable() override { return call_.writable(); }
    void send(std::vector<base::Slice> message) override { call_.write(std::move(message)); }
    void finish(const base::Status& why) override { call_.finish(why); }

    transport::DirectCall call_;
};

}  // namespace

void serve_directly(FollowerCall::Home home, transport::DirectSocket socket) {
    // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): it deletes itself.
    new DirectFollowerCall(std::move(home), std::move(socket));
}

}  // namespace replication::streams
