#pragma once
#include <openssl/bio.h>
#include <openssl/types.h>

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/status.h"
#include "common/io/tls/context.h"

namespace io::tls {

/// A TLS session without a socket: the caller feeds it received bytes and sends its output.
class Session {
  public:
    static std::unique_ptr<Session> for_server(const Context&);
    /// `host` is the name or address that the client connected to. `protocols` are offered by ALPN.
    static std::unique_ptr<Session> for_client(const Context&, const std::string& host,
                                               std::span<const std::string> protocols = {});
    ~Session();
    Session(const Session&) = delete;
    Session& operator=(const Session&) = delete;

    /// Advances the handshake. Returns true when it is complete, false if more input is needed.
    /// After an error, take_output() may still return an alert for the peer.
    base::Result<bool> handshake();
    /// The peer's verified certificate; null if it presented none.
    identity::Certificate peer_certificate() const;
    /// That certificate and its issuers, as verified.
    std::vector<identity::Certificate> verified_chain() const;
    /// Whether the peer presented a certificate that a revocation list applies to.
    bool revocable() const;
    /// Fails with kUnauthenticated if that certificate, or an authority in its chain, has been
    /// revoked since the handshake. Requires revocable().
    base::Status check_revocation();

    /// Returns the number of decrypted bytes: 0 at end of stream, nullopt if more input is needed.
    base::Result<std::optional<size_t>> read(base::MutableView to);
    /// Encrypts all bytes. Requires a completed handshake.
    base::Status write(base::View);
    void end_writing();

    /// The buffer to receive into when more input is needed.
    base::MutableView input();
    /// Reports that `bytes` were received into input(); 0 means end of stream.
    void received(size_t bytes);
    size_t output_bytes() const { return wire_.output.size(); }
    /// Removes and returns the bytes to send to the peer.
    base::Bytes take_output();

  private:
    struct Wire {
        base::Bytes buffer;
        base::View input;  // the unconsumed part of the buffer
        bool ended = false;
        base::Bytes output;
    };
    struct Free {
        void operator()(SSL*) const;
    };
    explicit Session(const Context&);

    static BIO_METHOD* method();
    static int bio_read(BIO*, char* to, size_t capacity, size_t* bytes_read);
    static int bio_write(BIO*, const char* from, size_t size, size_t* bytes_written);
    static long control(BIO*, int command, long, void*);
    static int reject_revoked(int verified, X509_STORE_CTX*);
    base::Status failure() const;

    /// The input buffer of an idle connection. It grows while the connection is busy.
    static constexpr size_t kMinInputBytes = 4 << 10;

    Wire wire_;
    size_t next_input_ = kMinInputBytes;
    std::shared_ptr<const Revocations> revocations_;         // null: there is no list
    std::weak_ptr<const identity::RevocationList> checked_;  // the last list that the peer passed
    base::Status revoked_;  // set if the handshake rejected the peer as revoked
    std::unique_ptr<SSL, Free> ssl_;
};

}  // namespace io::tls
