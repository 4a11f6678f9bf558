#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "base/status.h"
#include "base/time.h"
#include "security/identity/trust.h"

namespace transport {

/// gRPC verifies a certificate once, in the handshake, and knows no revocation list that can
/// change. This verifies it again, and closes the connections of one that has expired, was revoked
/// or has lost its authority. From any thread.
class PeerCertificates {
  public:
    /// A peer's certificate, and the outcome of its verification.
    struct Verdict {
        std::vector<identity::Certificate> chain;  // the peer's own first
        base::Status status;                       // kUnauthenticated, with the reason
        std::shared_ptr<const identity::Trust> trust;
        base::TimestampMs expires_ms = 0;  // of the first on its path to expire
    };
    using VerdictPtr = std::shared_ptr<const Verdict>;

    /// Null: the system's authorities are trusted, and gRPC's verification is all there is.
    void set_trust(std::shared_ptr<const identity::Trust>);
    /// `pem`: the peer's certificate, then any others that it has sent. kInvalidArgument: no PEM.
    base::Result<VerdictPtr> verify(const std::string& pem, base::TimestampMs now);

    void set_listening_port(uint16_t);
    /// A connection from `peer`, as gRPC names it ("ipv4:10.0.0.7:41234").
    void add_incoming(const std::string& peer, const VerdictPtr&);
    /// A connection to HOST:PORT.
    void add_outgoing(const std::string& address, const VerdictPtr&);

    /// Closes the connections whose certificates are not valid at `now`. Blocks.
    void close_invalid(base::TimestampMs now);

  private:
    /// Of outgoing connections: the address, and the serial number of the certificate seen there.
    using Target = std::pair<std::string, std::string>;

    VerdictPtr verify(std::vector<identity::Certificate> chain, base::TimestampMs now);
    template <class Key>
    std::map<Key, base::Status> take_invalid(std::map<Key, VerdictPtr>&, base::TimestampMs now);
    void forget_closed();

    std::mutex mutex_;
    std::shared_ptr<const identity::Trust> trust_;
    uint16_t listening_port_ = 0;
    /// From verified paths, by subject and serial number. A resumed TLS session has only the peer's
    /// own certificate.
    std::map<std::string, identity::Certificate> intermediates_;
    std::map<std::string, VerdictPtr> incoming_;
    std::map<Target, VerdictPtr> outgoing_;
    size_t open_at_last_count_ = 0;
};

}  // namespace transport
