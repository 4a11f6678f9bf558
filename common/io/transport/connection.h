#pragma once
#include <chrono>
#include <span>
#include <utility>

#include "common/base/status.h"

namespace transport {

/// What both ends of every connection are set to, by gRPC's names of its arguments.
std::span<const std::pair<const char*, int>> connection_arguments();

/// GRPC_ARG_HTTP2_MAX_FRAME_SIZE of who receives long messages. Each frame ends a piece of them,
/// and gRPC's own size is 16 KiB.
inline constexpr int bulk_frame_bytes = 4 << 20;

/// GRPC_ARG_HTTP2_HPACK_TABLE_SIZE_DECODER of a plaintext channel that carries one ProduceStream
/// and nothing else. gRPC's library sends no custom settings, so this odd size is its shard hint.
inline constexpr int produce_stream_table_bytes = 4173;

/// The C++ client pings a broker that has been silent for this long.
inline constexpr std::chrono::milliseconds client_keepalive_time{2000};

/// Whether a call that failed with this can have had no effect, as no connection was there.
bool never_sent(const base::Status&);

}  // namespace transport
