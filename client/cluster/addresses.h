#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"

namespace client {

/// At which addresses brokers are, and which of them to leave alone for a while. Any broker passes
/// on what is for another one, so that one address which answers is enough. Pure.
class Addresses {
  public:
    /// HOST:PORT, with commas between several.
    explicit Addresses(std::string_view given);
    /// What is wrong with those that were given.
    std::optional<std::string> fault() const;

    /// Those that were given, and those of the brokers in service.
    std::set<std::string> all() const;
    /// Whether the cluster is known to have no other broker than the one that was given.
    bool single() const { return given_.size() == 1 && brokers_.size() == 1; }
    /// These are used only if there is no other address: see Liveness.
    void avoid(const std::set<std::string>& isolated) { isolated_ = isolated; }

    /// Where to send what is for that broker; -1: for any.
    const std::string& of(int32_t broker, base::InstantMs now);
    /// Whether the way to that broker by `address` is a detour, as it can be reached itself.
    bool detour(int32_t broker, const std::string& address, base::InstantMs now) const;
    void learn(const std::map<int32_t, std::string>& brokers);
    void failed(const std::string& address, base::InstantMs now);
    void answered(const std::string& address);
    /// Has others asked next: the answer was of no use.
    void turn() { ++turn_; }
    /// Whether any has ever answered.
    bool reached() const { return !reached_.empty(); }

  private:
    struct Failures {
        int count = 0;
        base::InstantMs until = 0;  // others are taken
        base::InstantMs last = 0;
    };
    const std::string* own_of(int32_t broker, base::InstantMs now) const;
    const Failures& failures_of(const std::string& address) const;

    std::vector<std::string> given_;
    std::map<int32_t, std::string> brokers_;
    std::map<std::string, Failures> failures_;
    std::set<std::string> reached_;  // those that have ever answered
    std::set<std::string> isolated_;
    size_t turn_ = 0;
};

}  // namespace client
