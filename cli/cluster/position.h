#pragma once
#include <cstdint>
#include <string>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "common/kafka_client/partitions.h"

namespace cli {

/// A position in each partition of a topic, as `consume`, `group seek` and `topic trim` accept it.
struct Position {
    /// `time`: the first record with that timestamp or a later one.
    enum class Kind : uint8_t { beginning, end, offset, before_end, time };
    Kind kind = Kind::end;
    int64_t value = 0;  // an offset, a number of offsets, or milliseconds since 1970; not negative

    /// Ages such as "-1h" count back from `now`. kInvalidArgument lists the accepted forms.
    static base::Result<Position> parse(const std::string& text, base::TimestampMs now);
    /// Also false if the order depends on the partition.
    bool comes_after(Position other) const;
    /// Whether it is an offset that may have been meant as Unix seconds or milliseconds.
    bool resembles_unix_time() const;
    bool operator==(const Position&) const = default;
};

inline constexpr const char* position_help =
    "beginning, end, an offset, -10 (before the end), -1h, 2026-03-01T14:30 (UTC), or @ and Unix "
    "seconds or milliseconds";

using kafka_client::OffsetRange;

/// The offset of `position`, limited to `range`. For a time, `offset_for_time` is the result of
/// ListOffsets: negative if no record is that recent.
base::Offset offset_in(OffsetRange range, Position position, base::Offset offset_for_time = -1);

}  // namespace cli
