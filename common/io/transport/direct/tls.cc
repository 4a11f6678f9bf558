#include "common/io/transport/direct/tls.h"

#include <grpc/grpc_security.h>
#include <grpc/support/alloc.h>

#include <span>
#include <utility>
#include <vector>

#include "common/io/host.h"
#include "common/io/tls/stream.h"
#include "common/io/transport/direct/shard_hint.h"
#include "common/io/transport/handshakes.h"
#include "common/io/transport/sockets.h"
#include "common/security/identity/certificate.h"

namespace transport {

namespace {

std::vector<char*> c_strings(std::vector<std::string>& texts) {
    std::vector<char*> out;
    out.reserve(texts.size());
    for (std::string& text : texts) out.push_back(text.data());
    return out;
}

/// Uses gRPC's verifier, so that a certificate is valid for all connections to a node or for none.
base::Status verify_host_name(const X509& certificate, const std::string& address) {
    auto names = identity::alternative_names_of(certificate);
    const std::string common_name = identity::common_name_of(certificate);
    auto dns = c_strings(names.dns);
    auto ips = c_strings(names.addresses);
    grpc_tls_custom_verification_check_request request{};
    request.target_name = address.c_str();
    request.peer_info.common_name = common_name.empty() ? nullptr : common_name.c_str();
    request.peer_info.san_names = {.dns_names = dns.data(),
                                   .dns_names_size = dns.size(),
                                   .ip_names = ips.data(),
                                   .ip_names_size = ips.size()};
    grpc_status_code code = GRPC_STATUS_OK;
    char* details = nullptr;
    auto* const verifier = grpc_tls_certificate_verifier_host_name_create();
    const bool decided = grpc_tls_certificate_verifier_verify(verifier, &request, nullptr, nullptr,
                                                              &code, &details) != 0;
    grpc_tls_certificate_verifier_release(verifier);
    gpr_free(details);
    if (decided && code == GRPC_STATUS_OK) return base::ok();
    return base::unavailable("Hostname Verification Check failed");
}

base::Status verify_server(const io::tls::Secured& server, const Security& security,
                           const std::string& address) {
    if (server.chain.empty()) return base::unavailable("the other side shows no certificate");
    if (security.checks_names()) RETURN_IF_ERROR(verify_host_name(*server.peer, address));
    return security.certificates().admit_server(identity::to_pem(server.chain), address);
}

base::Status admit_client(const io::tls::Secured& client, const Security& security,
                          const char* method) {
    if (client.chain.empty()) return absl::UnauthenticatedError("no certificate");
    const std::string own = identity::to_pem(std::span(client.chain).first(1));
    const std::string others = identity::to_pem(std::span(client.chain).subspan(1));
    RETURN_IF_ERROR(security.admit({own, others}, method));
    // Records the connection, so that it is closed when its certificate stops being valid.
    const auto socket = socket_at(client.stream->descriptor());
    if (!socket) return base::unavailable("the connection has ended");
    return security.identify({own, others}, socket->peer).status();
}

}  // namespace

void secure_as_client(std::unique_ptr<io::Stream> stream, std::shared_ptr<const Security> security,
                      const std::string& address, std::optional<uint32_t> shard,
                      std::chrono::milliseconds timeout, SecuredCallback done) {
    const auto context = security->tls_context();
    if (!context.ok()) return done(handshake_failure(base::message(context.status())));
    std::vector<std::string> protocols{"h2"};
    if (shard) protocols.push_back(shard_protocol_name(*shard));
    io::tls::connect(
        **context, std::move(stream), io::host_of(address), timeout,
        [security = std::move(security), address,
         done = std::move(done)](base::Result<io::tls::Secured> server) mutable {
            if (!server.ok()) return done(early_failure(server.status()));
            const auto verified = verify_server(*server, *security, address);
            if (!verified.ok()) return done(handshake_failure(base::message(verified)));
            done(std::move(server->stream));
        },
        protocols);
}

void secure_as_server(
    std::unique_ptr<io::Stream> stream, std::shared_ptr<const Security> security,
    const char* method, std::chrono::milliseconds timeout,
    base::Function<void(base::Result<std::unique_ptr<io::Stream>>, const base::Status&)> done) {
    const auto context = security->tls_context();
    auto on_handshake = [security = std::move(security), method,
                         done = std::move(done)](base::Result<io::tls::Secured> client) mutable {
        if (!client.ok()) {
            log_handshake_failure(base::message(client.status()));
            return done(client.status(), client.status());
        }
        const auto admitted = admit_client(*client, *security, method);
        done(std::move(client->stream), admitted);
    };
    if (!context.ok()) return on_handshake(context.status());
    io::tls::accept(**context, std::move(stream), timeout, std::move(on_handshake));
}

}  // namespace transport
