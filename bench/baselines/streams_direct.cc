// transport::DirectCall: gRPC's wire protocol on a socket that the shard reads and writes.
#include <array>
#include <memory>
#include <string>
#include <utility>

#include "bench/baselines/posix.h"
#include "bench/baselines/streams_shard.h"
#include "common/io/run_on.h"
#include "common/io/transport/direct/call.h"

namespace bench {
namespace {

class DirectStream final : public Stream, public transport::DirectCall::Events {
  public:
    /// `peer` is a DirectSocket, or a Target and a hello.
    template <class... Peer>
    explicit DirectStream(Node& node, Peer... peer)
        : node_(node),
          out_(base::Bytes(node.message_bytes())),
          call_(node.shard(), *this,
                {.method = follow_method,
                 .hello_key = "moldau-follow-bin",
                 .max_message_bytes = 1 << 20},
                std::move(peer)...) {}

    void send() override {
        if (call_.writable()) call_.write({out_});
    }

  private:
    void on_hello(const std::string&) override { node_.on_open(*this); }
    void on_message(base::View) override { node_.on_message(*this); }
    void on_writable() override { send(); }
    void on_closed(const base::Status& status) override { node_.on_closed(status); }

    Node& node_;
    const base::Slice out_;
    transport::DirectCall call_;
};

}  // namespace

void lead_directly(Measurement& measurement) {
    Leader leader(measurement);
    const int listener = listen_anywhere();
    measurement.announce(port_of(listener));
    std::array<std::unique_ptr<DirectStream>, follower_count> streams;
    for (auto& stream : streams) {
        const int fd = accept_one(listener);
        stream = io::run_on(leader.shard(), [&] {
            return std::make_unique<DirectStream>(
                leader, transport::DirectSocket{io::Descriptor(fd), {}, nullptr});
        });
    }
    leave_to_shard();
}

void follow_directly(uint16_t port) {
    Follower follower;
    const auto stream = io::run_on(follower.shard(), [&] {
        return std::make_unique<DirectStream>(
            follower, transport::DirectCall::Target{.address = address_of(port)}, "hello");
    });
    leave_to_shard();
}

}  // namespace bench
