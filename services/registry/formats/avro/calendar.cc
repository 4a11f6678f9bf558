#include "services/registry/formats/avro/calendar.h"

#include <fmt/core.h>

#include "absl/numeric/int128.h"
#include "absl/strings/ascii.h"
#include "absl/time/civil_time.h"

namespace registry::avro {
namespace {

constexpr int64_t kSecondsPerDay = 86'400;
constexpr absl::CivilDay kEpochDay(1970, 1, 1);

int64_t units_per_second(const Logical& type) {
    int64_t units = 1;
    for (int32_t i = 0; i < type.scale; ++i) units *= 10;
    return units;
}

std::optional<std::string> date_text(int64_t days) {
    const absl::CivilDay day = kEpochDay + days;
    if (day.year() < 1 || day.year() > 9999) return std::nullopt;
    return fmt::format("{:04}-{:02}-{:02}", day.year(), day.month(), day.day());
}

std::string time_of_day_text(const Logical& type, int64_t value) {
    const int64_t seconds = value / units_per_second(type);
    return fmt::format("{:02}:{:02}:{:02}.{:0{}}", seconds / 3600, seconds / 60 % 60, seconds % 60,
                       value % units_per_second(type), type.scale);
}

/// Each function consumes one part. After an error their results mean nothing.
class CalendarReader {
  public:
    explicit CalendarReader(std::string_view text) : rest_(text) {}

    bool succeeded() const { return ok_ && rest_.empty(); }

    void expect(std::string_view choices) { ok_ &= accept(choices); }

    int64_t days() {
        const int year = number(4, 9999);
        expect("-");
        const int month = number(2, 12);
        expect("-");
        const int day = number(2, 31);
        const absl::CivilDay date(year, month, day);
        ok_ &= date.month() == month && date.day() == day;
        return date - kEpochDay;
    }

    /// In units with `scale` digits after the second.
    int64_t time_of_day(int32_t scale) {
        int64_t value = hours_and_minutes();
        expect(":");
        value += number(2, 59);
        const bool has_fraction = accept(".");
        ok_ &= !has_fraction || at_digit();
        for (int32_t i = 0; i < scale; ++i)
            value = 10 * value + (has_fraction && at_digit() ? number(1, 9) : 0);
        while (has_fraction && at_digit()) number(1, 0);
        return value;
    }

    int64_t seconds_ahead_of_utc() {
        if (accept("Zz")) return 0;
        if (accept("-")) return -hours_and_minutes();
        expect("+");
        return hours_and_minutes();
    }

  private:
    bool at_digit() const { return !rest_.empty() && absl::ascii_isdigit(rest_.front()); }

    bool accept(std::string_view choices) {
        if (rest_.find_first_of(choices) != 0) return false;
        rest_.remove_prefix(1);
        return true;
    }

    int number(int digits, int max) {
        int value = 0;
        for (; digits > 0 && at_digit(); --digits, rest_.remove_prefix(1))
            value = 10 * value + (rest_.front() - '0');
        ok_ &= digits == 0 && value <= max;
        return value;
    }

    /// In seconds.
    int64_t hours_and_minutes() {
        const int hours = number(2, 23);
        expect(":");
        return 3600 * hours + 60 * number(2, 59);
    }

    std::string_view rest_;
    bool ok_ = true;
};

absl::int128 read_timestamp(const Logical& type, CalendarReader& reader) {
    int64_t seconds = reader.days() * kSecondsPerDay;
    reader.expect("Tt ");
    const int64_t time = reader.time_of_day(type.scale);
    if (type.kind == LogicalKind::Timestamp) seconds -= reader.seconds_ahead_of_utc();
    return absl::int128(seconds) * units_per_second(type) + time;
}

}  // namespace

bool is_time_of_day(const Logical& type, int64_t value) {
    return value >= 0 && value < kSecondsPerDay * units_per_second(type);
}

std::optional<std::string> calendar_to_text(const Logical& type, int64_t value) {
    if (type.kind == LogicalKind::Date) return date_text(value);
    if (type.kind == LogicalKind::Time) {
        if (!is_time_of_day(type, value)) return std::nullopt;
        return time_of_day_text(type, value);
    }
    const int64_t units_per_day = kSecondsPerDay * units_per_second(type);
    const int64_t time = (value % units_per_day + units_per_day) % units_per_day;
    const auto date = date_text(value / units_per_day - (value % units_per_day < 0 ? 1 : 0));
    if (!date) return std::nullopt;
    return fmt::format("{}T{}{}", *date, time_of_day_text(type, time),
                       type.kind == LogicalKind::Timestamp ? "Z" : "");
}

std::optional<int64_t> calendar_from_text(const Logical& type, std::string_view text) {
    CalendarReader reader(text);
    absl::int128 value = 0;
    if (type.kind == LogicalKind::Date) value = reader.days();
    else if (type.kind == LogicalKind::Time) value = reader.time_of_day(type.scale);
    else value = read_timestamp(type, reader);
    if (!reader.succeeded() || value < INT64_MIN || value > INT64_MAX) return std::nullopt;
    return static_cast<int64_t>(value);
}

}  // namespace registry::avro
