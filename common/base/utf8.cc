#include "common/base/utf8.h"

#include <cstdint>
#include <cstring>

namespace base {
namespace {

/// What stands at one place of a text.
struct Piece {
    size_t size = 1;
    bool valid = false;  // one character, and not a malformed part of one
};

/// The piece that starts at `p` with a byte above 0x7f. A malformed one has all bytes that might
/// begin a character; surrogates are taken as a whole, as Java does.
Piece piece_at(const unsigned char* p, size_t left) {
    const unsigned lead = p[0];
    const size_t size = lead < 0xc2 ? 0 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : lead < 0xf5 ? 4 : 0;
    if (size == 0 || left == 1) return {};
    const unsigned second = p[1];
    const bool overlong = (lead == 0xe0 && second < 0xa0) || (lead == 0xf0 && second < 0x90);
    const bool too_large = lead == 0xf4 && second >= 0x90;
    if (overlong || too_large) return {};
    size_t found = 1;
    while (found < size && found < left && (p[found] & 0xc0) == 0x80) ++found;
    const bool surrogate = lead == 0xed && second >= 0xa0;
    return {found, found == size && !surrogate};
}

}  // namespace

bool valid_utf8(std::string_view text) {
    const auto* p = reinterpret_cast<const unsigned char*>(text.data());
    size_t left = text.size();
    while (left > 0) {
        if (uint64_t eight; left >= sizeof eight) {
            std::memcpy(&eight, p, sizeof eight);
            if ((eight & 0x8080808080808080u) == 0) {
                p += sizeof eight;
                left -= sizeof eight;
                continue;
            }
        }
        const Piece piece = *p < 0x80 ? Piece{1, true} : piece_at(p, left);
        if (!piece.valid) return false;
        p += piece.size;
        left -= piece.size;
    }
    return true;
}

std::string to_utf8(std::string_view bytes) {
    std::string out;
    while (!bytes.empty()) {
        const auto* p = reinterpret_cast<const unsigned char*>(bytes.data());
        const Piece piece = *p < 0x80 ? Piece{1, true} : piece_at(p, bytes.size());
        out += piece.valid ? bytes.substr(0, piece.size) : "\xef\xbf\xbd";
        bytes.remove_prefix(piece.size);
    }
    return out;
}

size_t utf16_length(std::string_view text) {
    size_t units = 0;
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if ((byte & 0xc0) != 0x80) units += byte >= 0xf0 ? 2 : 1;
    }
    return units;
}

std::string_view utf8_prefix(std::string_view text, size_t bytes) {
    if (text.size() <= bytes) return text;
    while (bytes > 0 && (text[bytes] & 0xc0) == 0x80) --bytes;
    return text.substr(0, bytes);
}

}  // namespace base
