// The broker options that decide durability or deletion. A cluster has one value of each.
#pragma once
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "common/config/dynamic_configs.h"

namespace config {

struct SharedOption {
    /// Which of two values risks fewer records.
    enum class Safer : uint8_t {
        larger,  // a negative number is unlimited
        smaller,
        disabled,  // false
        common,    // the items that both lists have
    };

    std::string_view name;
    Safer safer = Safer::larger;

    /// Both values must be valid and normalized. Returns `a` if they are equally safe.
    std::string safer_value(const std::string& a, const std::string& b) const;
    /// The valid entries that set this option, also under a synonym such as log.retention.hours.
    Configs entries_in(const Configs&) const;
    /// The value that a file with these entries has, with that cluster's built-in defaults.
    std::string value_of(const Configs&, const DynamicConfigs& cluster) const;
};

std::span<const SharedOption> shared_options();
/// Whether the name is that of a shared option, or of a synonym of one.
bool is_shared(std::string_view name);
/// The valid entries that set any shared option.
Configs shared_entries(const Configs&);

}  // namespace config
