#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/bytes.h"

/// A decimal is an `unscaled` integer, in big-endian two's complement, divided by ten to the power
/// of its scale.
namespace registry::avro {

/// False if `unscaled` is empty. Above 300 digits it compares only the number of bytes.
bool fits_precision(base::View unscaled, int64_t precision);

/// A JSON number with `scale` digits after the point. Nothing if `unscaled` is empty or has more
/// than 300 digits, because the conversion takes quadratic time.
std::optional<std::string> decimal_to_text(base::View unscaled, int64_t scale);

/// The shortest unscaled integer of a number's `literal`. Nothing if it would have to be rounded,
/// or has more than 300 digits.
std::optional<base::Bytes> decimal_from_text(std::string_view literal, int64_t scale);

}  // namespace registry::avro
