#include "broker/monitor/visitors.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "io/host.h"
#include "security/identity/crypto.h"

namespace broker::monitor {

namespace {

constexpr std::string_view kProbes[] = {"/livez", "/startedz", "/readyz"};

http::Response log_in(const char* why) {
    return {.status = 401,
            .body = std::string(why) + "\n",
            .challenge = "Basic realm=\"Moldau\", charset=\"UTF-8\""};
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

Visitors::Visitors(const Settings& settings, const Access& access, io::Shards& own)
    : settings_(settings),
      access_(access),
      passwords_(own, {.max_waiting = 256, .max_per_address = 4}) {
    if (settings.authorizer) authorizer_.emplace(*settings.authorizer, nullptr);
}

void Visitors::take(const metadata::ImagePtr& image) {
    image_ = image;
    if (authorizer_) authorizer_->use(image->acls());
}

bool Visitors::open_to_all(const std::string& path) const {
    return !authorizer_ || std::ranges::find(kProbes, path) != std::end(kProbes) ||
           (path == "/metrics" && settings_.http->open_metrics);
}

std::optional<http::Response> Visitors::refusal(const std::string& principal,
                                                const std::string& peer) const {
    const auto decision =
        authorizer_->decide({principal, io::host_of(peer)}, rights::Operation::describe,
                            rights::ResourceType::cluster, rights::kClusterName);
    if (decision) return std::nullopt;
    return http::Response{
        403, principal + " may not describe the cluster: " + rights::to_string(decision) + "\n"};
}

void Visitors::admit(const http::Request& request, Done done) {
    if (open_to_all(request.target.path)) return done(std::nullopt);
    identify(request, [this, peer = request.peer, done = std::move(done)](Identity who) mutable {
        done(who.ok() ? refusal((*who)->principal, peer) : who.error());
    });
}

void Visitors::identify(const http::Request& request, base::Function<void(Identity)> done) {
    if (!authorizer_) return done(std::make_shared<const Who>());
    if (request.certificate != nullptr) {
        auto who = access_.owner(HttpSettings::kListener, request.certificate);
        if (!who.ok()) return done(http::Response{403, base::message(who.status()) + "\n"});
        return done(std::make_shared<const Who>(*std::move(who)));
    }
    auto login = basic_login(request.authorization);
    if (!login) return done(log_in("log in by the name and the password of a user"));
    passwords_.check(
        {io::host_of(request.peer), image_->scram_users(), login->name, std::move(login->password)},
        [name = login->name, done = std::move(done)](Passwords::Verdict verdict) mutable {
            if (verdict == Passwords::Verdict::busy)
                return done(http::Response{429, "too many log in at once; try again\n"});
            if (verdict == Passwords::Verdict::wrong)
                return done(log_in("the name or the password is wrong"));
            done(std::make_shared<const Who>(Who{.principal = "User:" + name, .known = true}));
        });
}

}  // namespace broker::monitor
