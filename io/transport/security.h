#pragma once
#include <openssl/types.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/ids.h"
#include "base/status.h"
#include "io/transport/peer_certificates.h"
#include "security/identity/node_identity.h"

namespace grpc {
class ChannelCredentials;
class ServerContextBase;
}  // namespace grpc

namespace transport {

/// What a process shows to others, and whom it trusts, in PEM.
struct Keys {
    std::string key;           // not encrypted; empty: it has nothing to show
    std::string certificates;  // its own first, then those that sign it
    std::string trusted;       // empty: those that the system trusts, which is not for servers

    bool operator==(const Keys&) const = default;
};

/// Who calls.
struct Peer {
    std::string principal = "User:ANONYMOUS";
    bool known = false;        // it has shown a certificate
    bool node = false;         // it has proved to be one of this cluster
    std::string address = {};  // as gRPC names it: "ipv4:10.0.0.7:41234"
};

/// TLS between nodes, and with clients of their gRPC services: both sides show a certificate. One
/// for all connections of a node; where there is none, they are open. From any thread.
class Security {
  public:
    struct Settings {
        /// "User:CN=ann" for a certificate; for servers, who are called by others.
        std::function<base::Result<std::string>(const X509&)> principal_of;
        std::set<std::string, std::less<>> super_users;
        bool check_names = true;  // that a certificate is for the address that was dialled
        /// While a cluster changes to TLS, or back: servers take connections without it too, and
        /// what this process dials is the one or the other.
        bool mixed = false;
        bool dials_tls = true;
        std::set<std::string, std::less<>> node_identities = {};  // see identity::NodeCriteria
        std::string own_address = {};       // HOST:PORT of this node's controller listener
        std::set<std::string> voters = {};  // the same of controller.quorum.voters
    };
    /// The certificates that a caller has sent, in PEM.
    struct Shown {
        std::string_view own;
        std::string_view others;
    };

    /// kInvalidArgument: its own certificate, or a trusted one, can't be read.
    static base::Result<std::shared_ptr<Security>> make(Settings, Keys);
    /// The same as this one, but for its keys.
    base::Result<std::shared_ptr<Security>> with_keys(Keys) const;

    /// New connections use these keys, and new calls are checked against them. `revoked` may be
    /// null. Does nothing if both are those in use.
    base::Status renew(Keys, std::shared_ptr<const identity::RevocationList> revoked = nullptr);
    /// How often the keys have changed: whoever keeps a channel replaces it then.
    uint64_t renewals() const;
    Keys keys() const;

    bool mixed() const { return settings_.mixed; }

    /// HOST:PORT of the controller listeners in the metadata log.
    void set_members(const std::map<base::BrokerId, std::string>& addresses);
    /// Those and the voters, without this node.
    std::set<std::string> other_nodes() const;

    /// Whether the caller may call "/package.Service/Method". kUnauthenticated: its certificate is
    /// no longer valid. kPermissionDenied says what to do.
    base::Status admit(Shown, std::string_view method) const;
    /// Who an admitted caller is. Puts its connection on record in certificates().
    base::Result<Peer> identify(Shown, const std::string& address) const;
    PeerCertificates& certificates() const { return *certificates_; }

    /// For one channel to HOST:PORT.
    std::shared_ptr<grpc::ChannelCredentials> for_channel(const std::string& address) const;

  private:
    /// Replaced as a whole, along with all that was derived from it.
    struct State {
        Keys keys;
        std::shared_ptr<const X509> own;  // null: it has nothing to show
        std::shared_ptr<const identity::RevocationList> revoked;
        std::set<std::string> members;
    };
    struct Holder {
        PeerCertificates::VerdictPtr verdict;
        std::string principal;
        base::Status is_node;
        bool super_user = false;
    };

    explicit Security(Settings settings) : settings_(std::move(settings)) {}
    std::shared_ptr<const State> state() const;
    identity::NodeCriteria criteria(const State&) const;
    base::Result<std::shared_ptr<const Holder>> holder_of(Shown) const;

    const Settings settings_;
    const std::shared_ptr<PeerCertificates> certificates_ = std::make_shared<PeerCertificates>();
    mutable std::mutex mutex_;
    std::shared_ptr<const State> state_ = std::make_shared<State>();
    uint64_t renewals_ = 0;
    /// Valid certificates under `state_`: each call of a connection looks its own up.
    mutable std::map<std::string, std::shared_ptr<const Holder>, std::less<>> holders_;
};

/// 0 where connections are open.
inline uint64_t renewals(const std::shared_ptr<const Security>& security) {
    return security == nullptr ? 0 : security->renewals();
}

/// Who calls. Where connections are open, nobody has proved anything.
Peer peer_of(const grpc::ServerContextBase&, const Security*);

}  // namespace transport
