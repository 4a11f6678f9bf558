#include "broker/peers/forwarder.h"

#include <grpcpp/support/byte_buffer.h>

#include <utility>

#include "broker/peers/dialler.h"
#include "io/transport/caller.h"

namespace broker::rpc {

namespace {

// A reply holds at least one batch, whatever its size.
constexpr size_t kMostMessageBytes = 128 << 20;

}  // namespace

/// One shard's connections to other brokers. Used only on that shard.
struct Forwarder::Line {
    Line(io::Shard& at, const std::shared_ptr<const transport::Security>& security)
        : shard(at),
          caller(at, {.most_message_bytes = kMostMessageBytes, .security = security}),
          dialler(at, security) {}

    io::Shard& shard;
    transport::Caller caller;
    Dialler dialler;
    std::map<base::BrokerId, std::string> addresses;
};

Forwarder::Forwarder(io::Shards& shards,
                     const std::shared_ptr<const transport::Security>& security) {
    for (size_t i = 0; i < shards.count(); ++i)
        lines_.push_back(std::make_unique<Line>(shards.at(i), security));
}

Forwarder::~Forwarder() = default;

Forwarder::Line& Forwarder::line(base::BrokerId to) {
    return *lines_[static_cast<uint32_t>(to.value) % lines_.size()];
}

template <class Call>
void Forwarder::with_caller(base::BrokerId to, Done done, Call call) {
    auto& way = line(to);
    way.shard.run([&way, to, done = std::move(done), call = std::move(call)]() mutable {
        const auto address = way.addresses.find(to);
        if (address != way.addresses.end())
            return call(way.caller, address->second, std::move(done));
        grpc::ByteBuffer none;
        done(base::unavailable("failed to connect: broker " + std::to_string(to.value) +
                               " has no known address"),
             none);
    });
}

void Forwarder::call(io::Shard& from, base::BrokerId to, const char* method,
                     const grpc::ByteBuffer& request, std::chrono::milliseconds timeout,
                     Done done) {
    auto back = [&from, done = std::move(done)](const base::Status& status,
                                                grpc::ByteBuffer& reply) mutable {
        from.run([status, reply, done = std::move(done)]() mutable { done(status, reply); });
    };
    with_caller(to, std::move(back),
                [to, method, request, timeout](transport::Caller& caller,
                                               const std::string& address, Done done) {
                    caller.call(address, to.value, method, request, timeout, std::move(done));
                });
}

void Forwarder::stream(io::Shard& from, base::BrokerId to, const char* method,
                       const grpc::ByteBuffer& request, std::chrono::milliseconds timeout,
                       Each each, Done done) {
    auto taker = std::make_shared<Each>(std::move(each));
    auto back = [&from, taker, done = std::move(done)](const base::Status& status,
                                                       grpc::ByteBuffer& reply) mutable {
        from.run([status, reply, taker, done = std::move(done)]() mutable {
            *taker = nullptr;  // destroy it on the shard that uses it
            done(status, reply);
        });
    };
    auto pass_on = [&from, taker](grpc::ByteBuffer& reply) {
        from.run([taker, reply]() mutable { (*taker)(reply); });
    };
    with_caller(to, std::move(back),
                [to, method, request, timeout, pass_on = std::move(pass_on)](
                    transport::Caller& caller, const std::string& address, Done done) mutable {
                    caller.stream(address, to.value, method, request, timeout, std::move(pass_on),
                                  std::move(done));
                });
}

std::unique_ptr<io::Stream> Forwarder::relay(io::Shard& from, base::BrokerId to,
                                             const RelayedClient& client) {
    auto& way = *lines_[from.index()];
    const auto address = way.addresses.find(to);
    if (address == way.addresses.end()) return nullptr;
    return way.dialler.dial(address->second, to.value, client);
}

const std::map<base::BrokerId, std::string>& Forwarder::addresses(const io::Shard& from) const {
    return lines_[from.index()]->addresses;
}

void Forwarder::set_addresses(const std::map<base::BrokerId, std::string>& addresses) {
    for (auto& way : lines_)
        way->shard.run([&way = *way, addresses] {
            way.addresses = addresses;
            way.dialler.redial();
        });
}

void Forwarder::set_cut(const std::set<int32_t>& nodes) {
    for (auto& way : lines_)
        way->shard.run([&way = *way, nodes] {
            way.caller.set_cut(nodes);
            way.dialler.set_cut(nodes);
        });
}

void Forwarder::stop() {
    for (auto& way : lines_) {
        way->caller.stop();
        way->dialler.stop();
    }
}

}  // namespace broker::rpc
