#pragma once
#include <chrono>
#include <memory>
#include <string>

#include "io/socket.h"
#include "io/tls/context.h"

namespace io::tls {

/// A stream whose handshake is done.
struct Secured {
    std::unique_ptr<Stream> stream;
    identity::Certificate peer;  // what the peer has proved to own; null: it has shown none
};
using Shaken = base::Function<void(base::Result<Secured>)>;

/// Secures a stream as a server, or as the client of `host`, within `patience`. `done` is called
/// once, on the stream's shard and not inside this call. Errors: kUnavailable, with the reason.
/// From accept() kCancelled instead if the peer sent nothing at all.
/// Work that is left when the shards stop is destroyed without a call.
void accept(const Context&, std::unique_ptr<Stream>, std::chrono::milliseconds patience,
            Shaken done);
void connect(const Context&, std::unique_ptr<Stream>, const std::string& host,
             std::chrono::milliseconds patience, Shaken done);

}  // namespace io::tls
