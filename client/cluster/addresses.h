#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/time.h"

namespace client {

/// Tracks broker addresses and backs off from those that fail. Every broker forwards requests meant
/// for another, so one reachable address is enough. Pure.
class Addresses {
  public:
    /// A comma-separated list of HOST:PORT.
    explicit Addresses(std::string_view bootstrap);
    /// Why the bootstrap list is invalid, if it is.
    std::optional<std::string> validation_error() const;

    /// The bootstrap addresses and those of the brokers in service.
    std::set<std::string> all() const;
    /// Whether there is one bootstrap address and the cluster is known to have one broker.
    bool is_single_broker() const { return bootstrap_.size() == 1 && brokers_.size() == 1; }
    /// Isolated addresses are used only as a last resort: see Liveness.
    void avoid(const std::set<std::string>& isolated) { isolated_ = isolated; }

    /// Where to send requests for that broker; -1: for any broker.
    const std::string& address_for(int32_t broker, base::InstantMs now);
    /// Whether `address` leads to another broker although this one is directly reachable.
    bool is_detour(int32_t broker, const std::string& address, base::InstantMs now) const;
    void update_brokers(const std::map<int32_t, std::string>& brokers);
    void failed(const std::string& address, base::InstantMs now);
    void responded(const std::string& address);
    /// Prefers another address for the next request, after a response with a retriable error.
    void rotate() { ++rotation_; }
    /// Whether any address has ever responded.
    bool has_reached_any() const { return !reached_.empty(); }

  private:
    struct Failures {
        int count = 0;
        base::InstantMs until = 0;  // other addresses are preferred until then
        base::InstantMs last = 0;
    };
    const std::string* direct_address(int32_t broker, base::InstantMs now) const;
    const Failures& failures_of(const std::string& address) const;

    std::vector<std::string> bootstrap_;
    std::map<int32_t, std::string> brokers_;
    std::map<std::string, Failures> failures_;
    std::set<std::string> reached_;  // addresses that have ever responded
    std::set<std::string> isolated_;
    size_t rotation_ = 0;
};

}  // namespace client
