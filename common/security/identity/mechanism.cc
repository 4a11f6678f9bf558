#include "common/security/identity/mechanism.h"

#include <utility>

namespace identity {
namespace {

class PlainMechanism final : public Mechanism {
  public:
    PlainMechanism(const JaasLogin& listener, bool cluster_users)
        : listener_(listener), cluster_users_(cluster_users) {}

    base::Result<std::string> respond(std::string_view message) override {
        if (user_) return base::invalid("PLAIN has one message");
        ASSIGN_OR_RETURN(const PlainLogin login, parse_plain(message));
        if (!has_password(listener_, login)) return base::invalid(kWrongPassword);
        user_ = AuthenticatedUser{.name = login.user};
        return std::string();
    }
    std::optional<AuthenticatedUser> authenticated_user() const override { return user_; }
    std::optional<PlainLogin> deferred(std::string_view message) const override {
        constexpr size_t max_bytes = 4 << 10;  // many of them may wait in memory
        if (!cluster_users_ || message.size() > max_bytes) return std::nullopt;
        auto login = parse_plain(message);
        if (!login.ok() || has_password(listener_, *login)) return std::nullopt;
        return *std::move(login);
    }

  private:
    const JaasLogin& listener_;
    const bool cluster_users_;
    std::optional<AuthenticatedUser> user_;
};

class ScramMechanism final : public Mechanism {
  public:
    ScramMechanism(ScramServer server, TokenOwner owner)
        : server_(std::move(server)), owner_(std::move(owner)) {}

    base::Result<std::string> respond(std::string_view message) override {
        ASSIGN_OR_RETURN(std::string response, server_.respond(message));
        if (!server_.done()) return response;
        const ScramName& user = server_.user();
        if (!user.token) user_ = AuthenticatedUser{.name = user.name, .cluster_user = true};
        else if (owner_) user_ = owner_(user.name);
        if (!user_) return base::invalid("the delegation token was deleted");
        return response;
    }
    std::optional<AuthenticatedUser> authenticated_user() const override { return user_; }

  private:
    ScramServer server_;
    TokenOwner owner_;
    std::optional<AuthenticatedUser> user_;
};

class BearerMechanism final : public Mechanism {
  public:
    explicit BearerMechanism(BearerServer server) : server_(std::move(server)) {}

    base::Result<std::string> respond(std::string_view message) override {
        return server_.respond(message);
    }
    std::optional<AuthenticatedUser> authenticated_user() const override {
        if (!server_.done()) return std::nullopt;
        const Token& token = server_.token();
        return AuthenticatedUser{
            .name = token.principal, .until = token.expires, .groups = token.groups};
    }

  private:
    BearerServer server_;
};

}  // namespace

std::unique_ptr<Mechanism> plain(const JaasLogin& listener, bool cluster_users) {
    return std::make_unique<PlainMechanism>(listener, cluster_users);
}
std::unique_ptr<Mechanism> scram(ScramServer server, TokenOwner owner) {
    return std::make_unique<ScramMechanism>(std::move(server), std::move(owner));
}
std::unique_ptr<Mechanism> bearer(BearerServer server) {
    return std::make_unique<BearerMechanism>(std::move(server));
}

}  // namespace identity
