#pragma once
#include <openssl/bio.h>
#include <openssl/types.h>

#include <cstddef>
#include <memory>
#include <optional>
#include <string>

#include "base/bytes.h"
#include "base/status.h"
#include "io/tls/context.h"

namespace io::tls {

/// TLS without a socket: what the peer sends is put in, what it shall get is taken out.
class Session {
  public:
    static std::unique_ptr<Session> of_server(const Context&);
    /// `host` is the name or address that was dialled.
    static std::unique_ptr<Session> of_client(const Context&, const std::string& host);
    ~Session();
    Session(const Session&) = delete;
    Session& operator=(const Session&) = delete;

    /// Whether the handshake is done; if not, the peer has to send more. After an error there may
    /// still be output(), which tells the peer why.
    base::Result<bool> shake_hands();
    /// The certificate that the peer has proved to own; null: it has shown none.
    identity::Certificate peer_certificate() const;
    /// Whether the peer has shown a certificate that a revocation list applies to.
    bool revocable() const;
    /// kUnauthenticated if that certificate, or an authority above it, has been revoked since the
    /// handshake. Only if revocable().
    base::Status check_revocation();

    /// How many bytes there are; 0: the peer sends no more; nothing: it has to send more first.
    base::Result<std::optional<size_t>> read(base::MutableView to);
    /// Encrypts them all. After the handshake.
    base::Status write(base::View);
    void end_writing();

    /// Where to put what the peer sends, whenever it has to send more.
    base::MutableView input();
    /// So many bytes are there; 0: it sends no more.
    void received(size_t bytes);
    size_t output_bytes() const { return wire_.output.size(); }
    /// What the peer shall get by now.
    base::Bytes take_output();

  private:
    struct Wire {
        base::Bytes buffer;
        base::View input;  // the part of the buffer that was not taken yet
        bool ended = false;
        base::Bytes output;
    };
    struct Free {
        void operator()(SSL*) const;
    };
    explicit Session(const Context&);

    static BIO_METHOD* method();
    static int give(BIO*, char* to, size_t most, size_t* given);
    static int take(BIO*, const char* from, size_t size, size_t* taken);
    static long control(BIO*, int command, long, void*);
    static int refuse_revoked(int verified, X509_STORE_CTX*);
    base::Status failure() const;

    /// A connection that waits keeps the least, one that is busy gets more.
    static constexpr size_t kLeastInput = 4 << 10;

    Wire wire_;
    size_t next_input_ = kLeastInput;
    std::shared_ptr<const Revocations> revocations_;         // null: there is no list
    std::weak_ptr<const identity::RevocationList> checked_;  // the last that the peer has passed
    base::Status revoked_;  // why the handshake refused the peer, if by the list
    std::unique_ptr<SSL, Free> ssl_;
};

}  // namespace io::tls
