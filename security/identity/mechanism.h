#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "base/time.h"
#include "security/identity/bearer.h"
#include "security/identity/jaas.h"
#include "security/identity/plain.h"
#include "security/identity/scram.h"

namespace identity {

/// A client that has proved who it is.
struct Proven {
    std::string name;  // of the principal, without "User:"
    /// When the proof ends; nothing: never.
    std::optional<base::TimestampMs> until;
    std::string token = {};  // the id of the delegation token that was shown; empty: none
    std::vector<std::string> groups = {};  // without "Group:"
    bool cluster_user = false;             // by the password of one of the cluster's users
};

/// The server's side of one log-in by one mechanism of SASL.
class Mechanism {
  public:
    virtual ~Mechanism() = default;
    /// The answer to the client's next message. An error ends the log-in; its text may be shown to
    /// the client, and does not tell whether a user exists.
    virtual base::Result<std::string> answer(std::string_view message) = 0;
    /// Nothing: the client has to say more.
    virtual std::optional<Proven> proven() const = 0;
    /// The name and password in the client's next message, if only the cluster's users can prove
    /// them. That takes too long for answer(), so the caller checks them instead.
    virtual std::optional<PlainLogin> deferred(std::string_view) const { return std::nullopt; }
};
using BeginMechanism = std::function<std::unique_ptr<Mechanism>()>;

/// How PLAIN fails, whether or not the user exists.
inline constexpr char kWrongPassword[] = "the user or the password is wrong";
/// PLAIN, with the users of the listener's sasl.jaas.config. `cluster_users`: every other log-in is
/// deferred.
std::unique_ptr<Mechanism> plain(const JaasLogin& listener, bool cluster_users = false);
/// Whom a delegation token proves, by its id; nothing: there is none.
using TokenOwner = std::function<std::optional<Proven>(const std::string& id)>;
std::unique_ptr<Mechanism> scram(ScramServer, TokenOwner = {});
std::unique_ptr<Mechanism> bearer(BearerServer);

}  // namespace identity
