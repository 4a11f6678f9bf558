#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "services/registry/formats/avro/types.h"

/// Dates, times and timestamps in the notation of RFC 3339. `type` must be one of them.
namespace registry::avro {

/// Whether `value` is from 00:00 to just before 24:00.
bool is_time_of_day(const Logical& type, int64_t value);

/// Nothing for a year outside 1 to 9999, or a time outside the day.
std::optional<std::string> calendar_to_text(const Logical& type, int64_t value);

/// A timestamp needs a zone, and a local one must not have any. Nothing if the value would have to
/// be rounded, or exceeds 64 bits.
std::optional<int64_t> calendar_from_text(const Logical& type, std::string_view text);

}  // namespace registry::avro
