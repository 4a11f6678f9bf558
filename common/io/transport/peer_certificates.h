#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/base/time.h"
#include "common/security/identity/trust.h"

namespace transport {

/// gRPC verifies a certificate only during the handshake, and can't reload a revocation list. This
/// class verifies certificates again, and closes the connections of any that has expired, was
/// revoked or has lost its authority. Thread-safe.
class PeerCertificates {
  public:
    /// A peer's certificate, and the outcome of its verification.
    struct Verdict {
        std::vector<identity::Certificate> chain;  // the peer's own first
        base::Status status;                       // kUnauthenticated, with the reason
        std::shared_ptr<const identity::Trust> trust;
        base::TimestampMs expires_ms = 0;  // the earliest expiry in the chain
    };
    using VerdictPtr = std::shared_ptr<const Verdict>;

    /// With null, the system's authorities are trusted and only gRPC verifies certificates.
    void set_trust(std::shared_ptr<const identity::Trust>);
    /// `pem` has the peer's certificate, then any others it sent. kInvalidArgument if it is not
    /// PEM.
    base::Result<VerdictPtr> verify(const std::string& pem, base::TimestampMs now);

    void set_listening_port(uint16_t);
    /// Records a connection from `peer`, in gRPC's notation ("ipv4:10.0.0.7:41234").
    void add_incoming(const std::string& peer, const VerdictPtr&);
    /// Verifies the certificates of the server at HOST:PORT now, and records the connection.
    base::Status admit_server(const std::string& pem, const std::string& address);

    /// Closes the connections whose certificates are not valid at `now`. Blocks.
    void close_invalid(base::TimestampMs now);

  private:
    /// Identifies outgoing connections: the address and the serial number of its certificate.
    using Target = std::pair<std::string, std::string>;

    VerdictPtr verify(std::vector<identity::Certificate> chain, base::TimestampMs now);
    template <class Key>
    std::map<Key, base::Status> take_invalid(std::map<Key, VerdictPtr>&, base::TimestampMs now);
    void forget_closed();

    std::mutex mutex_;
    std::shared_ptr<const identity::Trust> trust_;
    uint16_t listening_port_ = 0;
    /// Intermediate certificates of verified chains, by subject and serial number. A resumed TLS
    /// session has only the peer's own certificate.
    std::map<std::string, identity::Certificate> intermediates_;
    std::map<std::string, VerdictPtr> incoming_;
    std::map<Target, VerdictPtr> outgoing_;
    size_t open_at_last_count_ = 0;
};

}  // namespace transport
