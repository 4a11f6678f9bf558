#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "common/base/bytes.h"

/// A client's first bytes may name the server's shard that should serve the connection: in an
/// HTTP/2 setting, or with TLS in the name of an application protocol. Other servers ignore both.
/// The hint grants nothing; it only selects the code that authenticates and serves the client.
namespace transport {

/// From the range that RFC 7540 reserves for experimental use.
inline constexpr uint16_t shard_setting_id = 0xf4d0;

/// Added to the shard in the hint of a transaction stream.
inline constexpr uint32_t transaction_stream_flag = uint32_t{1} << 30;

enum class StreamKind : uint8_t { replication, transactions, produce };

struct ShardHint {
    StreamKind kind = StreamKind::replication;
    uint32_t shard = 0;  // may be out of range; a produce stream names none

    bool operator==(const ShardHint&) const = default;
};

/// The name to offer by ALPN, in addition to "h2".
std::string shard_protocol_name(uint32_t shard);

/// Whether a connection that begins with these bytes uses TLS.
bool is_tls(base::View first_bytes);
std::optional<ShardHint> find_shard_hint(base::View first_bytes);

}  // namespace transport
