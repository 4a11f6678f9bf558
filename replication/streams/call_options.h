#pragma once
#include <cstddef>

#include "common/io/transport/direct/call.h"
#include "replication/streams/options.h"
#include "replication/streams/wire.h"

namespace replication::streams {

/// For either side of a Follow call.
inline transport::DirectCall::Options call_options(const Options& options,
                                                   size_t max_message_bytes) {
    return {.method = kMethod,
            .hello_key = kHelloKey,
            .max_message_bytes = max_message_bytes,
            .handshake_timeout = options.handshake_timeout,
            .keepalive_time = options.keepalive_time,
            .keepalive_timeout = options.keepalive_timeout,
            .has_open_window = true};
}

}  // namespace replication::streams
