#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "common/base/time.h"

namespace cli {

/// "90s", "1h30m"; the units are ms, s, m, h, d and w. Empty if `text` is not such a duration.
std::optional<int64_t> parse_duration_ms(std::string_view text);

/// A time as users write it: an age before `now` ("90s", "1h30m"; units ms, s, m, h, d, w), a date
/// ("2026-03-01"), or a date and time ("2026-03-01 14:30", RFC 3339). Without a zone it is UTC, as
/// in Kafka's tools. A time before 1970 yields 0. Empty if `text` has none of these forms.
std::optional<base::TimestampMs> parse_time(std::string_view text, base::TimestampMs now);

/// "2026-03-01T14:30:00Z"
std::string utc_text(base::TimestampMs);

}  // namespace cli
