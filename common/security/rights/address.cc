#include "common/security/rights/address.h"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>

namespace rights {

namespace {

constexpr std::array<uint8_t, 12> kMappedPrefix{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
constexpr unsigned kMappedBits = 96;
constexpr unsigned kAddressBits = 128;

std::optional<unsigned> parse_prefix_length(std::string_view text, unsigned max) {
    unsigned bits = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), bits);
    if (error != std::errc() || end != text.data() + text.size() || bits > max) return std::nullopt;
    return bits;
}

}  // namespace

std::optional<AddressRange> AddressRange::parse(std::string_view text) {
    const size_t slash = text.find('/');
    const std::string_view address = text.substr(0, slash);
    std::array<char, INET6_ADDRSTRLEN> terminated{};
    if (address.size() >= terminated.size() || address.find('\0') != std::string_view::npos)
        return std::nullopt;
    address.copy(terminated.data(), address.size());

    AddressRange out;
    const bool ipv4 = address.find(':') == std::string_view::npos;
    const unsigned implied_bits = ipv4 ? kMappedBits : 0;
    std::ranges::copy(kMappedPrefix, out.bytes_.begin());
    if (inet_pton(ipv4 ? AF_INET : AF_INET6, terminated.data(), &out.bytes_[implied_bits / 8]) != 1)
        return std::nullopt;
    const unsigned max_bits = kAddressBits - implied_bits;
    const std::optional<unsigned> bits =
        slash == std::string_view::npos ? max_bits
                                        : parse_prefix_length(text.substr(slash + 1), max_bits);
    if (!bits) return std::nullopt;
    out.prefix_bits_ = static_cast<uint8_t>(implied_bits + *bits);
    return out;
}

bool AddressRange::is_ipv4() const {
    return prefix_bits_ >= kMappedBits &&
           std::equal(kMappedPrefix.begin(), kMappedPrefix.end(), bytes_.begin());
}

bool AddressRange::contains(const AddressRange& other) const {
    if (other.prefix_bits_ < prefix_bits_ || is_ipv4() != other.is_ipv4()) return false;
    const size_t whole_bytes = prefix_bits_ / 8U;
    const unsigned extra_bits = prefix_bits_ % 8U;
    if (!std::equal(bytes_.data(), bytes_.data() + whole_bytes, other.bytes_.data())) return false;
    return extra_bits == 0 ||
           ((bytes_[whole_bytes] ^ other.bytes_[whole_bytes]) >> (8 - extra_bits)) == 0;
}

}  // namespace rights
