#pragma once
#include <openssl/ssl.h>

#include <memory>
#include <string>

#include "common/io/socket_fixture.h"
#include "common/io/tls/context.h"

namespace io::tls {

/// OpenSSL's own client on a blocking socket.
class SecureClient {
  public:
    SecureClient(uint16_t port, const Context& context) : ssl_(SSL_new(context.get())) {
        socket_.connect(port);
        SSL_set_fd(ssl_.get(), socket_.descriptor());
        EXPECT_EQ(SSL_connect(ssl_.get()), 1);
    }
    void send(const std::string& text) {
        EXPECT_EQ(SSL_write(ssl_.get(), text.data(), static_cast<int>(text.size())),
                  static_cast<int>(text.size()));
    }
    /// Reads `max` bytes; fewer only if the peer closes the connection.
    std::string receive(size_t max) {
        std::string text(max, ' ');
        size_t done = 0, part = 0;
        while (done < max && SSL_read_ex(ssl_.get(), text.data() + done, max - done, &part) == 1)
            done += part;
        text.resize(done);
        return text;
    }

    /// Whether the server agrees to renegotiate. Only for TLS 1.2: later versions can't.
    bool renegotiates() {
        SSL_clear_options(ssl_.get(), SSL_OP_NO_RENEGOTIATION);
        EXPECT_EQ(SSL_renegotiate(ssl_.get()), 1);
        return SSL_do_handshake(ssl_.get()) == 1;
    }

  private:
    struct Free {
        void operator()(SSL* ssl) const { SSL_free(ssl); }
    };
    Client socket_;
    std::unique_ptr<SSL, Free> ssl_;
};

}  // namespace io::tls
