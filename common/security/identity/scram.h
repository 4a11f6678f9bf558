#pragma once
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/security/identity/crypto.h"

/// SCRAM-SHA-256 and SCRAM-SHA-512 without channel binding (RFC 5802 and 7677), as Kafka's clients
/// implement them.
namespace identity {

/// The hash of a mechanism such as "SCRAM-SHA-256"; nullopt for other mechanisms.
std::optional<Hash> scram_hash(std::string_view mechanism);

/// The iteration counts allowed for a user. Kafka's clients enforce the same minimum.
constexpr int kMinIterations = 4096;
constexpr int kMaxIterations = 16384;

/// The credential that a server stores for a user. The password can't be recovered from it.
struct ScramCredential {
    std::string salt;
    std::string stored_key;
    std::string server_key;
    int iterations = 0;

    bool operator==(const ScramCredential&) const = default;
};
ScramCredential to_credential(Hash, std::string_view password, std::string salt, int iterations);
/// Builds a credential from the salted password that AlterUserScramCredentials carries. As in
/// Kafka, any length but 0 is allowed: an empty one would let any client log in.
base::Result<ScramCredential> to_credential_of_salted(Hash, std::string_view salted_password,
                                                      std::string salt, int iterations);
/// Makes a salt in the format of Kafka's tools from at least 17 random bytes.
std::string to_salt(std::string_view random);

/// The properties of a credential that the server reveals before authentication. Unknown names must
/// resemble real users, whose iterations and salts depend on the tool that created them.
struct ScramParameters {
    int iterations = kMinIterations;
    size_t salt_size = 0;  // 0: the format of Kafka's tools; otherwise a count of random bytes

    auto operator<=>(const ScramParameters&) const = default;
};
ScramParameters scram_parameters_of(const ScramCredential&);

/// The name that a client logs in with.
struct ScramName {
    std::string name;
    /// The name is a delegation token's id, and its password is that token's HMAC in Base64.
    bool token = false;
};

/// The server side of one SCRAM exchange.
class ScramServer {
  public:
    /// Returns the credential for a name, or nullopt if there is none.
    using Lookup = std::function<std::optional<ScramCredential>(const ScramName&)>;

    /// `nonce` must be fresh, printable, free of commas, and have at least 128 random bits.
    /// `cluster_secret` derives the salts of unknown names; it must be the same on all nodes and
    /// across restarts, and unknown to clients. `parameters` are those of the mechanism's users.
    ScramServer(Hash, std::string nonce, std::string cluster_secret, Lookup,
                std::set<ScramParameters> parameters = {});

    /// Returns the response to the client's next message. An error ends the exchange; its message
    /// is safe to show to the client, and does not reveal whether the user exists.
    base::Result<std::string> respond(std::string_view message);

    /// Whether the exchange has authenticated the client.
    bool done() const { return state_ == State::done; }
    const ScramName& user() const { return user_; }

  private:
    enum class State : uint8_t { first, final, done, failed };

    base::Result<std::string> first(std::string_view message);
    base::Result<std::string> final(std::string_view message);

    Hash hash_;
    std::string nonce_;
    std::string secret_;
    Lookup lookup_;
    std::set<ScramParameters> parameters_;
    State state_ = State::first;
    ScramName user_;
    ScramCredential credential_;
    bool known_ = false;
    std::string header_;        // the client's final message must repeat it
    std::string auth_message_;  // the AuthMessage that both sides sign
};

/// The client side, for tools and for brokers that connect to other brokers.
class ScramClient {
  public:
    /// `nonce` has the same requirements as the server's.
    ScramClient(Hash, ScramName, std::string password, std::string nonce);

    std::string first() const;
    /// Returns the final message, with the proof, given the server's first message.
    base::Result<std::string> prove(std::string_view server_first);
    /// Verifies the server's signature, which proves that it has the user's credential.
    base::Status check(std::string_view server_final) const;

  private:
    std::string bare() const;

    Hash hash_;
    ScramName user_;
    std::string password_;
    std::string nonce_;
    std::string signature_;  // expected from the server; empty before prove()
};

}  // namespace identity
