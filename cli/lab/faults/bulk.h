#pragma once
#include <cstdint>
#include <string>

#include "cli/terminal/common.h"
#include "common/base/function.h"
#include "common/base/status.h"

namespace lab {

/// Both functions produce with acks=all to a new topic, check that every record is stored once, and
/// delete the topic. kOutOfRange: a record was not acknowledged, or was stored twice. kCancelled:
/// interrupted.

/// Sends `bytes` to one partition in a single burst, from a librdkafka producer with default
/// settings.
base::Status send_bulk(const cli::Common& clients, const std::string& topic, uint64_t bytes,
                       base::Function<bool()>& interrupted);

/// Overwrites the whole journal of each replica with values that look like journal frames.
base::Status send_imitations(const cli::Common& clients, const std::string& topic,
                             base::Function<bool()>& interrupted);

}  // namespace lab
