#include "broker/peers/forwarder.h"

#include <grpcpp/support/byte_buffer.h>

#include <utility>

#include "broker/peers/dialler.h"
#include "broker/peers/transaction_stream.h"
#include "common/io/run_on.h"
#include "common/io/transport/caller.h"

namespace broker::rpc {

namespace {

// A reply holds at least one batch, whatever its size.
constexpr size_t kMaxForwardedBytes = 128 << 20;

}  // namespace

/// One shard's connections to other brokers. Used only on that shard.
struct Forwarder::Line {
    Line(io::Shard& at, const std::shared_ptr<const transport::Security>& security)
        : shard(at),
          caller(at, {.most_message_bytes = kMaxForwardedBytes, .security = security}),
          dialler(at, security),
          stream_security(security) {}

    /// Empty for a broker that is unknown or cut off. The library's calls then fail as they should.
    std::string stream_address(base::BrokerId to) const {
        const auto found = addresses.find(to);
        return found == addresses.end() || cut.contains(to.value) ? "" : found->second;
    }
    void update_stream_addresses() {
        for (auto& [to, stream] : transaction_streams) stream.set_address(stream_address(to));
    }

    io::Shard& shard;
    transport::Caller caller;
    Dialler dialler;
    const std::shared_ptr<const transport::Security> stream_security;
    std::map<base::BrokerId, std::string> addresses;
    std::set<int32_t> cut;
    std::map<base::BrokerId, TransactionStream> transaction_streams;
    bool is_stopped = false;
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
    auto& route = line(to);
    route.shard.run([&route, to, done = std::move(done), call = std::move(call)]() mutable {
        const auto address = route.addresses.find(to);
        if (address != route.addresses.end())
            return call(route.caller, address->second, std::move(done));
        grpc::ByteBuffer none;
        done(base::unavailable("failed to connect: broker " + std::to_string(to.value) +
                               " has no known address"),
             none);
    });
}

void Forwarder::call(io::Shard& from, base::BrokerId to, const char* method,
                     const grpc::ByteBuffer& request, std::chrono::milliseconds timeout,
                     Done done) {
    auto on_done = [&from, done = std::move(done)](const base::Status& status,
                                                   grpc::ByteBuffer& reply) mutable {
        from.run([status, reply, done = std::move(done)]() mutable { done(status, reply); });
    };
    with_caller(to, std::move(on_done),
                [to, method, request, timeout](transport::Caller& caller,
                                               const std::string& address, Done done) {
                    caller.call(address, to.value, method, request, timeout, std::move(done));
                });
}

void Forwarder::stream(io::Shard& from, base::BrokerId to, const char* method,
                       const grpc::ByteBuffer& request, std::chrono::milliseconds timeout,
                       Each each, Done done) {
    auto callback = std::make_shared<Each>(std::move(each));
    auto on_done = [&from, callback, done = std::move(done)](const base::Status& status,
                                                             grpc::ByteBuffer& reply) mutable {
        from.run([status, reply, callback, done = std::move(done)]() mutable {
            *callback = nullptr;  // destroy it on the shard that uses it
            done(status, reply);
        });
    };
    auto on_reply = [&from, callback](grpc::ByteBuffer& reply) {
        from.run([callback, reply]() mutable { (*callback)(reply); });
    };
    with_caller(to, std::move(on_done),
                [to, method, request, timeout, on_reply = std::move(on_reply)](
                    transport::Caller& caller, const std::string& address, Done done) mutable {
                    caller.stream(address, to.value, method, request, timeout, std::move(on_reply),
                                  std::move(done));
                });
}

std::unique_ptr<io::Stream> Forwarder::relay(io::Shard& from, base::BrokerId to,
                                             const RelayedClient& client) {
    auto& route = *lines_[from.index()];
    const auto address = route.addresses.find(to);
    if (address == route.addresses.end()) return nullptr;
    return route.dialler.dial(address->second, to.value, client);
}

TransactionStream* Forwarder::transaction_stream(io::Shard& from, base::BrokerId to) {
    auto& route = *lines_[from.index()];
    if (route.is_stopped) return nullptr;
    const auto [entry, is_new] =
        route.transaction_streams.try_emplace(to, from, route.stream_security);
    TransactionStream& stream = entry->second;
    if (is_new) stream.set_address(route.stream_address(to));
    return stream.prepare() ? &stream : nullptr;
}

const std::map<base::BrokerId, std::string>& Forwarder::addresses(const io::Shard& from) const {
    return lines_[from.index()]->addresses;
}

void Forwarder::set_addresses(const std::map<base::BrokerId, std::string>& addresses) {
    for (auto& route : lines_)
        route->shard.run([&route = *route, addresses] {
            route.addresses = addresses;
            route.dialler.redial();
            route.update_stream_addresses();
        });
}

void Forwarder::set_cut(const std::set<int32_t>& nodes) {
    for (auto& route : lines_)
        route->shard.run([&route = *route, nodes] {
            route.caller.set_cut(nodes);
            route.dialler.set_cut(nodes);
            route.cut = nodes;
            route.update_stream_addresses();
        });
}

void Forwarder::stop() {
    if (std::exchange(is_stopped_, true)) return;
    for (auto& route : lines_) {
        io::run_on(route->shard, [&] {
            route->is_stopped = true;
            route->transaction_streams.clear();
        });
        route->caller.stop();
        route->dialler.stop();
    }
}

}  // namespace broker::rpc
