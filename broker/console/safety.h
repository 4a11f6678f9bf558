#pragma once
#include <optional>
#include <string>
#include <vector>

#include "io/http/server.h"

/// What keeps other sites, open in the same browser, from reading or writing here. Pure.
namespace broker::console {

/// For each answer: a page runs nothing but its own files, asks nobody else, and is in no frame.
http::Response guarded(http::Response);

/// Whether a browser can only have come to this Host (a header, with or without a port) because its
/// user meant to. A name that somebody else owns may lead here too (DNS rebinding), so it has to be
/// an address, a name that is not for sale, or one of `known`. Needed where nobody logs in.
bool is_own_name(const std::string& host, const std::vector<std::string>& known);

/// Why nobody reads messages or changes anything from `peer` (ADDRESS:PORT) without a log-in;
/// nothing: they may. `to_all`: console.messages. The port for probes and metrics often is open to
/// more than clients.
std::optional<std::string> too_far_for_messages(const std::string& peer, bool to_all);

/// Why a request that writes may be another site's doing; nothing: it is not.
std::optional<std::string> forged(const http::Request&);

}  // namespace broker::console
