#include "broker/monitor/http_auth.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "common/io/host.h"
#include "common/kafka/printable.h"
#include "common/security/identity/crypto.h"
#include "spdlog/spdlog.h"

namespace broker::monitor {

namespace {

constexpr std::string_view kProbes[] = {"/livez", "/startedz", "/readyz"};

http::Response unauthorized(const char* why) {
    return {.status = 401,
            .body = std::string(why) + "\n",
            .challenge = "Basic realm=\"Moldau\", charset=\"UTF-8\""};
}

std::string times_suffix(uint64_t times) {
    return times > 1 ? fmt::format("; {} times since it was last logged", times) : "";
}

}  // namespace

std::optional<BasicLogin> basic_login(std::string_view authorization) {
    constexpr std::string_view scheme = "basic ";
    if (absl::AsciiStrToLower(std::string(authorization.substr(0, scheme.size()))) != scheme)
        return std::nullopt;
    const auto text = identity::from_base64(authorization.substr(scheme.size()));
    const size_t colon = text ? text->find(':') : std::string::npos;
    if (colon == std::string::npos) return std::nullopt;
    return BasicLogin{text->substr(0, colon), text->substr(colon + 1)};
}

HttpAuth::HttpAuth(const Settings& settings, const Access& access, io::Shards& shards,
                   const Options& options)
    : settings_(settings),
      access_(access),
      options_(options),
      passwords_(shards, options.passwords) {
    if (settings.authorizer) authorizer_.emplace(*settings.authorizer, nullptr);
}

void HttpAuth::set_image(const metadata::ImagePtr& image) {
    image_ = image;
    if (authorizer_) authorizer_->use(image->acls());
}

bool HttpAuth::is_public(const std::string& path) const {
    return !authorizer_ || std::ranges::find(kProbes, path) != std::end(kProbes) ||
           (path == "/metrics" && settings_.http->open_metrics);
}

void HttpAuth::admit(const http::Request& request, Done done) {
    if (is_public(request.target.path)) return done(std::nullopt);
    identify(request, [this, peer = request.peer, path = request.target.path,
                       done = std::move(done)](Identity principal) mutable {
        if (!principal.ok()) return done(principal.error());
        const std::string& name = (*principal)->name;
        const auto decision =
            authorizer_->decide({name, io::host_of(peer)}, rights::Operation::describe,
                                rights::ResourceType::cluster, rights::kClusterName);
        if (decision) return done(std::nullopt);
        note_denial(name, peer, path);
        done(http::Response{
            403, name + " may not describe the cluster: " + rights::to_string(decision) + "\n"});
    });
}

void HttpAuth::identify(const http::Request& request, base::Function<void(Identity)> done) {
    if (!authorizer_ && !options_.requires_login) return done(std::make_shared<const Principal>());
    if (request.certificate != nullptr) {
        auto principal = access_.owner(options_.listener, request.certificate);
        if (!principal.ok()) {
            note_failed_login({}, request.peer, "TLS", base::message(principal.status()));
            return done(http::Response{403, base::message(principal.status()) + "\n"});
        }
        note_login(principal->name, request.peer, "TLS");
        return done(std::make_shared<const Principal>(*std::move(principal)));
    }
    auto login = basic_login(request.authorization);
    if (!login) return done(unauthorized("log in by the name and the password of a user"));
    passwords_.check(
        {io::host_of(request.peer), image_->scram_users(), login->name, std::move(login->password)},
        [this, name = login->name, peer = request.peer,
         done = std::move(done)](Passwords::Verdict verdict) mutable {
            if (verdict == Passwords::Verdict::busy)
                return done(http::Response{429, "too many log in at once; try again\n"});
            if (verdict == Passwords::Verdict::wrong) {
                constexpr const char* wrong = "the name or the password is wrong";
                note_failed_login(name, peer, "Basic", wrong);
                return done(unauthorized(wrong));
            }
            note_login("User:" + name, peer, "Basic");
            done(std::make_shared<const Principal>(
                Principal{.name = "User:" + name, .authenticated = true}));
        });
}

audit::Client HttpAuth::http_client(const std::string& principal, const std::string& peer) const {
    return {principal, io::host_of(peer), options_.listener};
}

void HttpAuth::note_login(const std::string& principal, const std::string& peer,
                          const char* mechanism, audit::Details details) {
    auto event = audit::login_succeeded(http_client(principal, peer), mechanism);
    std::ranges::move(details, std::back_inserter(event.details));
    record(std::move(event));
}

void HttpAuth::note_failed_login(const std::string& user, const std::string& peer,
                                 const char* mechanism, const std::string& reason) {
    ++failed_logins_;
    const bool exists = image_->scram_users().contains(user);
    const auto client = http_client(exists ? "User:" + user : "", peer);
    record(audit::login_failed(client, mechanism, reason));
    const std::string line = fmt::format("[listener {}] log-in by {} from {} failed: {}",
                                         options_.listener, mechanism, client.address, reason);
    if (const auto times = log_limiter_.should_log(line, io::monotonic_clock()))
        spdlog::warn("{}{}", line, times_suffix(*times));
}

void HttpAuth::note_denial(const std::string& principal, const std::string& peer,
                           const std::string& path) {
    ++denials_;
    const auto client = http_client(principal, peer);
    record({.client = client,
            .operation = "Http",
            .resource_type = "path",
            .resource = path,
            .outcome = audit::Outcome::denied});
    const std::string line =
        fmt::format("authorization failed, {} from {}: HTTP request for {}",
                    kafka::printable(principal), client.address, kafka::printable(path));
    if (const auto times = log_limiter_.should_log(line, io::monotonic_clock()))
        spdlog::info("{}{}", line, times_suffix(*times));
}

void HttpAuth::record(audit::Event event) {
    if (!audit_) return;
    event.time = io::wall_clock();
    audit_->record(*image_, std::move(event), io::monotonic_clock());
}

}  // namespace broker::monitor
