#include "services/registry/formats/avro/decimal.h"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

#include "services/registry/formats/json_text.h"

namespace registry::avro {
namespace {

constexpr size_t kMaxDecimalDigits = 300;
/// Enough for that many digits.
constexpr size_t kMaxDecimalBytes = 125;

bool has_sign_bit(std::byte byte) { return (byte & std::byte{0x80}) != std::byte{0}; }

/// Without the leading bytes that only repeat the sign.
base::View significant_bytes(base::View unscaled) {
    while (unscaled.size() > 1 && unscaled[0] == std::byte(has_sign_bit(unscaled[1]) ? 0xFF : 0))
        unscaled = unscaled.subspan(1);
    return unscaled;
}

/// Multiplies a big-endian integer by `factor` and adds `carry`, modulo its size.
void multiply_add(base::Bytes& number, unsigned factor, unsigned carry) {
    for (size_t i = number.size(); i-- > 0; carry >>= 8) {
        carry += std::to_integer<unsigned>(number[i]) * factor;
        number[i] = static_cast<std::byte>(carry & 0xFF);
    }
}

void negate(base::Bytes& number) {
    for (std::byte& byte : number) byte = ~byte;
    multiply_add(number, 1, 1);
}

/// Returns the digits of the absolute value.
std::string decimal_digits(base::View unscaled) {
    constexpr uint64_t kGroup = 1'000'000'000;
    base::Bytes magnitude(unscaled.begin(), unscaled.end());
    if (has_sign_bit(unscaled[0])) negate(magnitude);
    std::vector<uint64_t> groups = {0};  // least significant first
    for (const std::byte byte : magnitude) {
        auto carry = std::to_integer<uint64_t>(byte);
        for (uint64_t& group : groups) {
            carry += group << 8;
            group = carry % kGroup;
            carry /= kGroup;
        }
        if (carry > 0) groups.push_back(carry);
    }
    std::string digits = std::to_string(groups.back());
    for (size_t i = groups.size() - 1; i-- > 0;) digits += fmt::format("{:09}", groups[i]);
    return digits;
}

/// Counts the digits of the absolute value, which has at most 8 bytes.
int64_t count_small_digits(base::View unscaled) {
    const bool negative = has_sign_bit(unscaled[0]);
    uint64_t bits = negative ? ~uint64_t{0} : 0;
    for (const std::byte byte : unscaled) bits = bits << 8 | std::to_integer<uint64_t>(byte);
    int64_t count = 0;
    for (uint64_t rest = negative ? -bits : bits; rest > 0; rest /= 10) ++count;
    return count;
}

}  // namespace

bool fits_precision(base::View unscaled, int64_t precision) {
    if (unscaled.empty()) return false;
    unscaled = significant_bytes(unscaled);
    if (unscaled.size() <= sizeof(uint64_t)) return count_small_digits(unscaled) <= precision;
    // A digit takes between 3.3219 and 3.3220 bits.
    const int64_t bits = 8 * std::ssize(unscaled) - 1;
    if (bits * 10'000 <= precision * 33'219) return true;
    if ((bits - 8) * 10'000 > precision * 33'220) return false;
    return unscaled.size() > kMaxDecimalBytes || std::ssize(decimal_digits(unscaled)) <= precision;
}

std::optional<std::string> decimal_to_text(base::View unscaled, int64_t scale) {
    constexpr int64_t kMaxPlainScale = 100;
    unscaled = significant_bytes(unscaled);
    if (unscaled.empty() || unscaled.size() > kMaxDecimalBytes) return std::nullopt;
    std::string text = decimal_digits(unscaled);
    if (text.size() > kMaxDecimalDigits) return std::nullopt;
    if (scale < 0 || scale > kMaxPlainScale) {
        text += fmt::format("E{}", -scale);
    } else if (const auto fraction = static_cast<size_t>(scale); fraction > 0) {
        text.insert(0, fraction + 1 - std::min(text.size(), fraction + 1), '0');
        text.insert(text.size() - fraction, ".");
    }
    return has_sign_bit(unscaled[0]) ? "-" + text : text;
}

std::optional<base::Bytes> decimal_from_text(std::string_view literal, int64_t scale) {
    const std::optional<std::string> digits = scaled_digits(literal, scale, kMaxDecimalDigits);
    if (!digits) return std::nullopt;
    base::Bytes number(digits->size() / 2 + 1);
    for (const char digit : *digits) multiply_add(number, 10, static_cast<unsigned>(digit - '0'));
    if (literal.starts_with('-')) negate(number);
    const base::View shortest = significant_bytes(number);
    return base::Bytes(shortest.begin(), shortest.end());
}

}  // namespace registry::avro
