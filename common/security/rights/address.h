#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace rights {

/// One IP address, or a range of them in CIDR notation (KIP-1276). An IPv4-mapped IPv6 address,
/// which is how a dual-stack socket reports an IPv4 client, counts as IPv4.
class AddressRange {
  public:
    /// "10.0.0.7", "10.0.0.0/8", "2001:db8::/32". Bits beyond the prefix are ignored, as in Kafka.
    /// Returns nullopt for any other text; host names are never resolved.
    static std::optional<AddressRange> parse(std::string_view);

    /// No IPv6 range contains an IPv4 address, not even "::/0".
    bool contains(const AddressRange&) const;
    bool operator==(const AddressRange&) const = default;

  private:
    bool is_ipv4() const;

    std::array<uint8_t, 16> bytes_{};  // IPv4 in its mapped form
    uint8_t prefix_bits_ = 0;          // out of 128, also for IPv4
};

}  // namespace rights
