#pragma once
#include <cstddef>
#include <string>
#include <string_view>

#include "common/base/status.h"

/// The status of a call: the percent-encoding of the trailer grpc-message, and HTTP's errors.
namespace transport {

/// Longer messages are truncated: a byte may take three, and peers accept 8 KiB of trailers.
inline constexpr size_t max_status_message_bytes = 1024;

std::string encode_status_message(std::string_view);
/// Keeps invalid escapes as they are, as gRPC requires.
std::string decode_status_message(std::string_view);

/// The status of a call whose response is not gRPC's, such as a proxy's error page.
base::Status http_failure(std::string_view http_status);
/// Whether the call failed because its connection was refused, here or behind a proxy.
bool is_connection_refused(const base::Status&);

}  // namespace transport
