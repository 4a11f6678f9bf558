#include "common/base/unicode.h"

#include <optional>

namespace base {

namespace {

enum class Order : uint8_t { little, big };

/// The byte order of UTF-16 text; nullopt for other encodings.
std::optional<Order> order_of(std::string_view file) {
    if (file.size() < 2) return std::nullopt;
    if (file.starts_with("\xff\xfe") || (file[0] != 0 && file[1] == 0)) return Order::little;
    if (file.starts_with("\xfe\xff") || (file[0] == 0 && file[1] != 0)) return Order::big;
    return std::nullopt;
}

}  // namespace

void append_utf8(std::string& out, uint32_t c) {
    auto put = [&](uint32_t byte) { out += static_cast<char>(byte); };
    if (c < 0x80) {
        put(c);
    } else if (c < 0x800) {
        put(0xc0 | c >> 6);
        put(0x80 | (c & 0x3f));
    } else if (c < 0x10000) {
        put(0xe0 | c >> 12);
        put(0x80 | (c >> 6 & 0x3f));
        put(0x80 | (c & 0x3f));
    } else {
        put(0xf0 | c >> 18);
        put(0x80 | (c >> 12 & 0x3f));
        put(0x80 | (c >> 6 & 0x3f));
        put(0x80 | (c & 0x3f));
    }
}

bool is_utf16(std::string_view file) { return order_of(file).has_value(); }

std::string as_utf8(std::string_view file) {
    constexpr uint32_t mark = 0xfeff;
    if (file.starts_with("\xef\xbb\xbf")) return std::string(file.substr(3));
    const auto order = order_of(file);
    if (!order) return std::string(file);
    const auto unit = [&](size_t at) {
        const auto first = static_cast<uint8_t>(file[at]);
        const auto second = static_cast<uint8_t>(file[at + 1]);
        return *order == Order::big ? uint32_t{first} << 8 | second : uint32_t{second} << 8 | first;
    };
    std::string out;
    for (size_t at = 0; at + 1 < file.size(); at += 2) {
        const uint32_t high = unit(at);
        const bool is_pair = high >= 0xd800 && high <= 0xdbff && at + 3 < file.size() &&
                             unit(at + 2) >= 0xdc00 && unit(at + 2) <= 0xdfff;
        if (at == 0 && high == mark) continue;
        append_utf8(out,
                    is_pair ? 0x10000 + ((high - 0xd800) << 10) + (unit(at + 2) - 0xdc00) : high);
        if (is_pair) at += 2;
    }
    if (file.size() % 2 != 0) out += '\xff';
    return out;
}

}  // namespace base
