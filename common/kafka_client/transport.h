// Opens the byte stream to a broker, and words its errors.
#pragma once
#include <memory>

#include "common/base/status.h"
#include "common/io/connect.h"
#include "common/kafka_client/endpoint.h"
#include "common/kafka_client/settings.h"

namespace kafka_client {

/// Connects by TCP, and by TLS if the settings have it. `done` runs on the shard, never inside this
/// call, and not after the result is destroyed. The caller bounds the time. Fails with
/// kUnavailable, or with kUnauthenticated if the TLS handshake is rejected.
[[nodiscard]] std::unique_ptr<io::Connecting> open_stream(io::Shard&, const Endpoint& to,
                                                          const Settings&,
                                                          io::ConnectCallback done);

/// kUnavailable, for a failed read or write.
base::Status broken_error(const Endpoint& peer, const base::Status& cause);
/// kUnavailable, for the end of the stream.
base::Status closed_error(const Endpoint& peer);
/// kDeadlineExceeded.
base::Status timeout_error(const Endpoint& peer);
/// kDataLoss.
base::Status unreadable_error(const Endpoint& peer, const std::string& reason);

}  // namespace kafka_client
