#pragma once
#include <compare>
#include <cstdint>
#include <string>
#include <vector>

#include <chrono>
#include "broker/faults/rule_files.h"
#include "cli/local/folder.h"
#include "common/base/status.h"

namespace cli::local {

/// Two brokers that are kept from reaching each other.
struct Cut {
    int32_t a = 0;  // the lower id
    int32_t b = 0;

    static Cut between(int32_t one, int32_t other);
    bool of(int32_t id) const { return a == id || b == id; }
    int32_t other(int32_t id) const { return a == id ? b : a; }
    auto operator<=>(const Cut&) const = default;
};

/// What DIR/faults says: the pairs that `moldau local cut` has cut, as `A B` on a line, in order.
/// Every broker of the cluster has the file as its local.faults.file, and reads it as it changes.
class Faults {
  public:
    explicit Faults(const std::string& cluster_path) : path_(cluster_path + "/faults") {}

    const std::string& path() const { return path_; }
    /// Lines that are no pair are left out: people may have edited the file.
    std::vector<Cut> read() const;
    /// Whether that changed anything.
    base::Result<bool> cut(Cut which) const;
    base::Result<bool> heal(Cut which) const;
    /// Also disarms all rules.
    base::Status heal_all() const;

    /// The aimed faults, which lie in a file beside this one.
    broker::RuleFiles rule_files() const { return broker::RuleFiles(path_); }
    std::vector<broker::ArmedRule> armed() const;
    /// Returns the rule's id. kInvalidArgument: see kafka::parse_fault_rule().
    base::Result<uint32_t> arm(const std::string& rule) const;
    /// Releases the requests that the rule holds.
    base::Status disarm(uint32_t id) const;

    /// Waits until these brokers have applied both files, except those that are paused or down.
    base::Status wait_until_applied(const std::vector<BrokerFolder>&,
                                    std::chrono::steady_clock::time_point deadline) const;

  private:
    static bool is_pending_at(const BrokerFolder&, const std::string& file);
    base::Status write(const std::vector<Cut>& cuts) const;

    std::string path_;
};

}  // namespace cli::local
