#include "security/identity/mechanism.h"

#include <utility>

namespace identity {
namespace {

class Plain final : public Mechanism {
  public:
    Plain(const JaasLogin& listener, bool cluster_users)
        : listener_(listener), cluster_users_(cluster_users) {}

    base::Result<std::string> answer(std::string_view message) override {
        if (proven_) return base::invalid("PLAIN has one message");
        ASSIGN_OR_RETURN(const PlainLogin login, parse_plain(message));
        if (!knows(listener_, login)) return base::invalid(kWrongPassword);
        proven_ = Proven{.name = login.user};
        return std::string();
    }
    std::optional<Proven> proven() const override { return proven_; }
    std::optional<PlainLogin> deferred(std::string_view message) const override {
        constexpr size_t max_bytes = 4 << 10;  // many of them may wait in memory
        if (!cluster_users_ || message.size() > max_bytes) return std::nullopt;
        auto login = parse_plain(message);
        if (!login.ok() || knows(listener_, *login)) return std::nullopt;
        return *std::move(login);
    }

  private:
    const JaasLogin& listener_;
    const bool cluster_users_;
    std::optional<Proven> proven_;
};

class Scram final : public Mechanism {
  public:
    Scram(ScramServer server, TokenOwner owner)
        : server_(std::move(server)), owner_(std::move(owner)) {}

    base::Result<std::string> answer(std::string_view message) override {
        ASSIGN_OR_RETURN(std::string answered, server_.answer(message));
        if (!server_.done()) return answered;
        const ScramName& who = server_.who();
        if (!who.token) proven_ = Proven{.name = who.name, .cluster_user = true};
        else if (owner_) proven_ = owner_(who.name);
        if (!proven_) return base::invalid("the delegation token was deleted");
        return answered;
    }
    std::optional<Proven> proven() const override { return proven_; }

  private:
    ScramServer server_;
    TokenOwner owner_;
    std::optional<Proven> proven_;
};

class Bearer final : public Mechanism {
  public:
    explicit Bearer(BearerServer server) : server_(std::move(server)) {}

    base::Result<std::string> answer(std::string_view message) override {
        return server_.answer(message);
    }
    std::optional<Proven> proven() const override {
        if (!server_.done()) return std::nullopt;
        const Token& token = server_.token();
        return Proven{.name = token.principal, .until = token.expires, .groups = token.groups};
    }

  private:
    BearerServer server_;
};

}  // namespace

std::unique_ptr<Mechanism> plain(const JaasLogin& listener, bool cluster_users) {
    return std::make_unique<Plain>(listener, cluster_users);
}
std::unique_ptr<Mechanism> scram(ScramServer server, TokenOwner owner) {
    return std::make_unique<Scram>(std::move(server), std::move(owner));
}
std::unique_ptr<Mechanism> bearer(BearerServer server) {
    return std::make_unique<Bearer>(std::move(server));
}

}  // namespace identity
