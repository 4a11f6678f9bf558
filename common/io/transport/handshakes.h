#pragma once
#include <string>

#include "common/base/status.h"

/// Explains failed TLS handshakes. gRPC reports them with OpenSSL's messages, which often don't say
/// what is wrong.
namespace transport {

/// Adds an explanation to gRPC's message about a failed connection attempt.
std::string explain_connect_error(const std::string& message);

/// The status of a direct call whose TLS handshake failed for that reason.
base::Status handshake_failure(const std::string& reason);
/// The status of a direct call whose connection failed before the peer had sent a frame.
base::Status early_failure(const base::Status&);

/// Whether the two sides disagree about keys, or about using TLS at all.
bool is_handshake_failure(const base::Status&);
/// Whether the peer closed the connection before sending anything. It may have stopped, may require
/// TLS, or may not trust this side's certificate.
bool closed_immediately(const base::Status&);

/// Logs why a client of a direct call was rejected, at the same limited rate as below.
void log_handshake_failure(const std::string& reason);
/// Redirects gRPC's errors from stderr to our log. On a server they are the only sign of a rejected
/// client. Each distinct failure is logged once in ten minutes. Affects the whole process.
void log_failed_handshakes();

}  // namespace transport
