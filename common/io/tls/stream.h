#pragma once
#include <chrono>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "common/io/socket.h"
#include "common/io/tls/context.h"

namespace io::tls {

/// A stream whose handshake is done.
struct Secured {
    std::unique_ptr<Stream> stream;
    identity::Certificate peer;  // the peer's verified certificate; null if it presented none
    std::vector<identity::Certificate> chain;  // that certificate, then its issuers
};
using HandshakeCallback = base::Function<void(base::Result<Secured>)>;

/// Performs the handshake as a server, or as a client of `host`, within `timeout`. `done` is called
/// once, on the stream's shard and never inside this call. Fails with kUnavailable and the reason;
/// accept() fails with kCancelled instead if the peer sent nothing. If the shards stop first,
/// `done` is destroyed without being called. A client offers `protocols` by ALPN.
void accept(const Context&, std::unique_ptr<Stream>, std::chrono::milliseconds timeout,
            HandshakeCallback done);
void connect(const Context&, std::unique_ptr<Stream>, const std::string& host,
             std::chrono::milliseconds timeout, HandshakeCallback done,
             std::span<const std::string> protocols = {});

}  // namespace io::tls
