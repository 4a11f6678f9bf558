#include "broker/registry/listener.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "broker/faults/aimed_faults.h"
#include "common/io/descriptors.h"
#include "common/io/host.h"
#include "common/io/run_on.h"
#include "spdlog/spdlog.h"

namespace broker::schemas {

namespace {

/// Escaping in JSON, or base64, makes a body larger than the largest schema.
constexpr uint32_t kMaxBodyBytes = 4 << 20;

/// Converts an error whose body is plain text to the form that the registry's clients parse.
http::Response as_registry_error(http::Response plain) {
    const int code = plain.status * 100 + 1;
    const std::string message(absl::StripAsciiWhitespace(plain.body));
    http::Response out = to_http(registry::api::error_response(code, message));
    out.challenge = std::move(plain.challenge);
    return out;
}

/// A page of any site can make a browser send a POST, and the registry may have no log-in.
bool is_cross_site_change(const http::Request& request) {
    if (request.origin.empty() || request.method == http::Method::get ||
        request.method == http::Method::head)
        return false;
    return request.origin != "http://" + request.host &&
           request.origin != "https://" + request.host;
}

}  // namespace

Listener::Listener(const Settings& settings, const Access& access, Service& service,
                   std::shared_ptr<audit::Trail> trail)
    : service_(service),
      shards_(io::Shards::start(1, 1)),
      logins_(std::make_unique<Logins>(settings, access, *shards_, std::move(trail))) {}

base::Result<std::unique_ptr<Listener>> Listener::start(const Settings& settings,
                                                        const Access& access, Service& service,
                                                        std::shared_ptr<audit::Trail> trail,
                                                        const AimedFaults* faults) {
    const auto at = settings.registry_listener.value_or(RegistryListenerSettings{});
    std::unique_ptr<Listener> out(new Listener(settings, access, service, std::move(trail)));
    out->faults_ = faults;
    http::Server::Options options;
    // Leaves most descriptors to the Kafka port.
    options.most_connections =
        io::connections_within(at.max_connections, io::descriptor_limit() / 4);
    out->max_requests_ = options.most_connections;
    options.most_header_bytes = 32 << 10;  // bearer tokens with many groups are long
    options.has_route = [](http::Method, std::string_view) { return true; };
    options.most_body_bytes = kMaxBodyBytes;
    options.max_total_response_bytes = size_t{256} << 20;
    options.accepts_chunked_bodies = true;
    options.format_rejection = as_registry_error;
    if (uses_tls(at.protocol))
        options.tls = [keys = access.keys(RegistryListenerSettings::kListener)] {
            return keys->context();
        };
    auto server = http::Server::start(
        *out->shards_, at.host, at.port, options,
        [&self = *out](const http::Request& request, http::Server::Reply reply) {
            self.on_request(request, std::move(reply));
        });
    if (!server.ok())
        return base::precondition("schema.registry.listener: " + base::message(server.status()));
    out->server_ = *std::move(server);
    spdlog::info("the schema registry is served at {}://{}",
                 uses_tls(at.protocol) ? "https" : "http",
                 io::host_port(at.host.empty() ? "localhost" : at.host, out->port()));
    if (registry_requires_login(settings) && !uses_tls(at.protocol))
        spdlog::warn(
            "schema.registry.listener has no TLS, so its clients send their passwords in clear "
            "text: use https://");
    return out;
}

Listener::~Listener() { stop(); }

void Listener::stop() {
    if (!logins_) return;
    server_.reset();
    io::run_on(shards_->at(0), [this] {
        logins_.reset();
        replies_.clear();
    });
    shards_->stop();
}

void Listener::on_request(const http::Request& request, http::Server::Reply reply) {
    if (!service_.is_serving())
        return reply(as_registry_error({503, "the broker is starting or stopping"}));
    if (const auto status = faults_ ? faults_->fail_registry_request(request.peer) : std::nullopt)
        return reply(as_registry_error({*status, "an aimed fault fails this request"}));
    if (is_cross_site_change(request))
        return reply(as_registry_error({403, "pages of other sites can't change the registry"}));
    if (replies_.size() >= max_requests_)
        return reply(as_registry_error({503, "too many requests are waiting; try again"}));
    const uint64_t id = next_id_++;
    replies_.emplace(id, std::move(reply));
    logins_->set_image(service_.image());
    logins_->identify(request, [this, id, request](Logins::Identity identity) {
        if (!identity.ok()) {
            const bool tried = !request.authorization.empty() || request.certificate != nullptr;
            if (tried) service_.count_failed_login();
            return respond(id, as_registry_error(identity.error()));
        }
        service_.handle(request, *std::move(identity), [this, id](http::Response response) {
            shards_->at(0).run([this, id, response = std::move(response)]() mutable {
                respond(id, std::move(response));
            });
        });
    });
}

void Listener::respond(uint64_t id, http::Response response) {
    if (auto reply = replies_.extract(id)) reply.mapped()(std::move(response));
}

}  // namespace broker::schemas
