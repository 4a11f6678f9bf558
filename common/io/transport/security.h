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

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/io/transport/peer_certificates.h"
#include "common/security/identity/node_identity.h"

namespace grpc {
class ChannelCredentials;
class ServerContextBase;
}  // namespace grpc

namespace io::tls {
class Context;
}

namespace transport {

/// A process's key and certificates, and the authorities it trusts, in PEM.
struct Keys {
    std::string key;           // unencrypted; empty: no certificate is presented
    std::string certificates;  // its own first, then its issuers
    std::string trusted;       // empty: the system's trust store (not for servers)

    bool operator==(const Keys&) const = default;
};

/// The identity of a caller.
struct Peer {
    std::string principal = "User:ANONYMOUS";
    bool known = false;        // it presented a certificate
    bool node = false;         // it is a verified node of this cluster
    std::string address = {};  // as gRPC names it: "ipv4:10.0.0.7:41234"
};

/// Mutual TLS between nodes, and with clients of their gRPC services. One instance serves all
/// connections of a node; without one, connections are plaintext. Thread-safe.
class Security {
  public:
    struct Settings {
        /// Maps a caller's certificate to a principal such as "User:CN=ann". Needed by servers.
        std::function<base::Result<std::string>(const X509&)> principal_of;
        std::set<std::string, std::less<>> super_users;
        bool check_names = true;  // verify the server's host name
        /// While a cluster migrates to or from TLS, servers also accept plaintext (`mixed`), and
        /// `dials_tls` selects the mode of outgoing connections.
        bool mixed = false;
        bool dials_tls = true;
        std::set<std::string, std::less<>> node_identities = {};  // see identity::NodeCriteria
        std::string own_address = {};       // HOST:PORT of this node's controller listener
        std::set<std::string> voters = {};  // HOST:PORT from controller.quorum.voters
    };
    /// The certificates that a caller has sent, in PEM.
    struct PeerChain {
        std::string_view own;
        std::string_view others;
    };

    /// Fails with kInvalidArgument if its own or a trusted certificate can't be parsed.
    static base::Result<std::shared_ptr<Security>> make(Settings, Keys);
    /// A copy with different keys.
    base::Result<std::shared_ptr<Security>> with_keys(Keys) const;

    /// New connections use these keys, and new calls are checked against them. `revoked` may be
    /// null. Does nothing if both are those in use.
    base::Status renew(Keys, std::shared_ptr<const identity::RevocationList> revoked = nullptr);
    /// The number of key changes so far. Owners of a channel replace it when this changes.
    uint64_t renewals() const;
    Keys keys() const;

    bool mixed() const { return settings_.mixed; }
    bool dials_tls() const { return settings_.dials_tls; }
    bool checks_names() const { return settings_.check_names; }

    /// Sets HOST:PORT of the controller listeners in the metadata log.
    void set_members(const std::map<base::BrokerId, std::string>& addresses);
    /// The addresses of all members and voters except this node.
    std::set<std::string> other_nodes() const;

    /// Authorizes a call to "/package.Service/Method". Fails with kUnauthenticated if the caller's
    /// certificate is no longer valid, or with kPermissionDenied and the remedy.
    base::Status admit(PeerChain, std::string_view method) const;
    /// Identifies an admitted caller, and records its connection in certificates().
    base::Result<Peer> identify(PeerChain, const std::string& address) const;
    PeerCertificates& certificates() const { return *certificates_; }

    /// Credentials for one channel to HOST:PORT.
    std::shared_ptr<grpc::ChannelCredentials> for_channel(const std::string& address) const;
    /// The current keys for direct calls, on either side. It does not verify host names.
    base::Result<std::shared_ptr<const io::tls::Context>> tls_context() const;

  private:
    /// Replaced as a whole, along with everything derived from it.
    struct State {
        Keys keys;
        std::shared_ptr<const X509> own;  // null if there is no key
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
    base::Result<std::shared_ptr<const Holder>> holder_of(PeerChain) const;

    const Settings settings_;
    const std::shared_ptr<PeerCertificates> certificates_ = std::make_shared<PeerCertificates>();
    mutable std::mutex mutex_;
    std::shared_ptr<const State> state_ = std::make_shared<State>();
    uint64_t renewals_ = 0;
    mutable std::shared_ptr<const io::tls::Context> tls_context_;  // made on first use
    /// Caches the certificates that are valid under `state_`, as every call needs its caller's.
    mutable std::map<std::string, std::shared_ptr<const Holder>, std::less<>> holders_;
};

/// Returns 0 for plaintext connections.
inline uint64_t renewals(const std::shared_ptr<const Security>& security) {
    return security == nullptr ? 0 : security->renewals();
}

/// Identifies the caller. On a plaintext connection it is anonymous.
Peer peer_of(const grpc::ServerContextBase&, const Security*);

}  // namespace transport
