#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/kafka/fault_rule.h"

namespace broker {

struct ArmedRule {
    uint32_t id = 0;
    std::string text;
    kafka::FaultRule rule;
};

/// The files that the brokers of a local cluster share: one with the armed rules, as "ID RULE" on a
/// line, and two counters for each rule. A counter's value is the size of its file, so that all
/// brokers can add to it without a lock, and it outlives a broker that a rule kills.
class RuleFiles {
  public:
    /// A broker logs this before a rule kills it.
    static constexpr std::string_view kKillMessage = "an aimed fault kills this broker";

    /// `faults_file` is the option local.faults.file.
    explicit RuleFiles(const std::string& faults_file) : path_(faults_file + ".aimed") {}

    const std::string& path() const { return path_; }
    /// Leaves out lines that are no rule.
    static std::vector<ArmedRule> parse(const std::string& text);
    static std::string serialize(const std::vector<ArmedRule>&);

    /// Returns an id that no rule of this cluster has had, and creates its counters.
    base::Result<uint32_t> reserve_id() const;
    /// Both return the counter's new value, or 0 if it can't be written.
    uint64_t count_match(uint32_t id) const;
    uint64_t count_hit(uint32_t id) const;
    uint64_t hits(uint32_t id) const;

  private:
    std::string counter_path(uint32_t id, const char* name) const;

    std::string path_;
};

}  // namespace broker
