#include "common/io/transport/server.h"

#include <grpcpp/health_check_service_interface.h>
#include <grpcpp/impl/service_type.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/server.h>
#include <grpcpp/server_builder.h>
#include <grpcpp/server_context.h>
#include <grpcpp/support/server_interceptor.h>

#include "common/io/connect.h"
#include "common/io/transport/acceptor.h"
#include "common/io/transport/connection.h"
#include "common/io/transport/direct/service.h"
#include "common/io/transport/direct/shard_hint.h"
#include "common/io/transport/handshakes.h"
#include "common/io/transport/security.h"
#include "common/io/transport/server_credentials.h"

namespace transport {

namespace {

// A peer opens one stream on a connection of its own, but its calls share one.
constexpr int kMostStreamsOfConnection = 256;
// What comes before the first message is read is no more than this. A relay's headers have its
// client's groups: up to 200 of them, with 12 KiB of names.
constexpr int kMostHeaderBytes = 40 << 10;

void configure(grpc::ServerBuilder& builder, const Server::Options& options) {
    const auto set = [&builder](const char* name, int64_t value) {
        builder.AddChannelArgument(name, static_cast<int>(value));
    };
    builder.SetMaxReceiveMessageSize(static_cast<int>(options.most_message_bytes));
    // Nobody compresses here, and a bound on what is decompressed would be one more to keep.
    set(GRPC_ARG_ENABLE_PER_MESSAGE_DECOMPRESSION, 0);
    // Two processes on one port would share its connections.
    set(GRPC_ARG_ALLOW_REUSEPORT, 0);
    set(GRPC_ARG_MAX_METADATA_SIZE, kMostHeaderBytes);
    // A producer's batch comes in few pieces.
    set(GRPC_ARG_HTTP2_MAX_FRAME_SIZE, bulk_frame_bytes);
    set(GRPC_ARG_MAX_CONCURRENT_STREAMS, kMostStreamsOfConnection);
    set(GRPC_ARG_SERVER_HANDSHAKE_TIMEOUT_MS, options.handshake_timeout.count());
    set(GRPC_ARG_MAX_CONNECTION_IDLE_MS, options.most_idle.count());
    set(GRPC_ARG_KEEPALIVE_TIME_MS, options.keepalive_time.count());
    set(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, options.keepalive_timeout.count());
    set(GRPC_ARG_HTTP2_MAX_PING_STRIKES, 0);
    for (const auto& [name, value] : connection_arguments()) set(name, value);
}

/// Puts the connection of each stream on record, as a stream may outlive its certificate. It
/// creates no interceptor, so that messages pay nothing for it.
class StreamRecorder final : public grpc::experimental::ServerInterceptorFactoryInterface {
  public:
    explicit StreamRecorder(std::shared_ptr<const Security> security)
        : security_(std::move(security)) {}

    grpc::experimental::Interceptor* CreateServerInterceptor(
        grpc::experimental::ServerRpcInfo* call) override {
        if (call->type() != grpc::experimental::ServerRpcInfo::Type::UNARY)
            peer_of(*call->server_context(), security_.get());
        return nullptr;
    }

  private:
    const std::shared_ptr<const Security> security_;
};

void record_streams(grpc::ServerBuilder& builder, std::shared_ptr<const Security> security) {
    std::vector<std::unique_ptr<grpc::experimental::ServerInterceptorFactoryInterface>> factories;
    factories.push_back(std::make_unique<StreamRecorder>(std::move(security)));
    builder.experimental().SetInterceptorCreators(std::move(factories));
}

/// Gives each accepted connection to a DirectService or to gRPC's library.
class Dispatcher {
  public:
    Dispatcher(grpc::ServerBuilder& builder, const Server::Options& options,
               const std::shared_ptr<grpc::ServerCredentials>& credentials,
               const std::vector<grpc::Service*>& services)
        : security_(options.security), keepalive_timeout_(options.keepalive_timeout) {
        const auto add = [&builder](const std::shared_ptr<grpc::ServerCredentials>& with) {
            return builder.experimental().AddExternalConnectionAcceptor(
                grpc::ServerBuilder::experimental_type::ExternalConnectionType::FROM_FD, with);
        };
        if (security_ != nullptr) with_tls_ = add(credentials);
        if (security_ == nullptr || security_->mixed())
            without_tls_ = add(grpc::InsecureServerCredentials());
        for (auto* service : services)
            if (auto* direct = dynamic_cast<DirectService*>(service)) direct_.push_back(direct);
    }

    void operator()(io::Descriptor socket, base::View first_bytes) const {
        const bool tls = is_tls(first_bytes);
        const auto& matching = tls ? with_tls_ : without_tls_;
        const auto hint = find_shard_hint(first_bytes);
        DirectSocket accepted{std::move(socket), hint.value_or(ShardHint()),
                              tls ? security_ : nullptr};
        if (matching && hint)
            for (auto* service : direct_) {
                service->offer(accepted);
                if (!accepted.socket.is_open()) return;
            }
        grpc::experimental::ExternalConnectionAcceptor::NewConnectionParameters connection;
        connection.fd = accepted.socket.release();
        // Current versions of gRPC require a valid descriptor here, but never use it.
        connection.listener_fd = connection.fd;
        // gRPC's keepalive does not cover a write that the peer never takes, and neither a call nor
        // the server can end before that write.
        io::set_tcp_timeout(connection.fd, keepalive_timeout_);
        // The other kind rejects the connection, and logs why.
        (matching ? matching : tls ? without_tls_ : with_tls_)->HandleNewConnection(&connection);
    }

  private:
    std::shared_ptr<const Security> security_;
    std::chrono::milliseconds keepalive_timeout_;
    // Null for a kind of connection that is not allowed.
    std::unique_ptr<grpc::experimental::ExternalConnectionAcceptor> with_tls_;
    std::unique_ptr<grpc::experimental::ExternalConnectionAcceptor> without_tls_;
    std::vector<DirectService*> direct_;
};

}  // namespace

base::Result<std::unique_ptr<Server>> Server::start(const Options& options,
                                                    const std::vector<grpc::Service*>& services) {
    ASSIGN_OR_RETURN(const auto credentials, server_credentials(options.security));
    if (options.security != nullptr) log_failed_handshakes();
    grpc::EnableDefaultHealthCheckService(true);
    grpc::ServerBuilder builder;
    configure(builder, options);
    if (options.security != nullptr) record_streams(builder, options.security);
    Dispatcher dispatcher(builder, options, credentials, services);
    for (auto* service : services) builder.RegisterService(service);
    std::unique_ptr<Server> out(new Server(builder.BuildAndStart()));
    if (out->server_ == nullptr) return base::precondition("can't listen on " + options.address);
    out->set_serving(false);
    auto acceptor = Acceptor::start(
        {.address = options.address,
         .timeout = options.handshake_timeout,
         .warns_of_plaintext = options.security != nullptr && options.security->mixed(),
         .handler = std::move(dispatcher)});
    if (!acceptor.ok())
        return base::precondition("can't listen on " + options.address + ": " +
                                  base::message(acceptor.status()));
    out->acceptor_ = *std::move(acceptor);
    out->port_ = out->acceptor_->port();
    if (options.security != nullptr)
        options.security->certificates().set_listening_port(out->port_);
    return out;
}

Server::Server(std::unique_ptr<grpc::Server> server) : server_(std::move(server)) {}

Server::~Server() { stop(); }

void Server::set_serving(bool serving) {
    if (server_ != nullptr) server_->GetHealthCheckService()->SetServingStatus(serving);
}

void Server::stop() {
    if (server_ == nullptr) return;
    acceptor_.reset();
    // The deadline has passed: calls that last for ever are not waited for, but cancelled.
    server_->Shutdown(std::chrono::system_clock::now());
    server_->Wait();
    server_.reset();
}

}  // namespace transport
