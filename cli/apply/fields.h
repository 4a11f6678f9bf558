#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/apply/problems.h"
#include "cli/apply/resources.h"
#include "cli/apply/yaml.h"

namespace cli::apply {

using Names = std::vector<std::string_view>;

/// Typed access to a YAML map. A getter returns nothing if the key is absent, or if its value is
/// invalid, which it records as a problem. The constructor's arguments must outlive it.
class Fields {
  public:
    Fields(const yaml::Node& map, const std::string& file, Problems& problems)
        : map_(map), file_(file), problems_(problems) {}

    /// Rejects all other keys, except those that begin with "x-". Returns whether there are none.
    bool allow_only(const Names& known) const;
    /// Returns whether all keys are present.
    bool require(const Names& keys) const;
    bool has(std::string_view key) const { return find(key) != nullptr; }

    std::optional<std::string> text(std::string_view key) const;
    /// A list, or one value.
    std::vector<std::string> texts(std::string_view key) const;
    /// Ignores case, '-' and '_', and returns the spelling in `known`.
    std::optional<std::string> choice(std::string_view key, const Names& known) const;
    /// A list of such values.
    std::vector<std::string> choices(std::string_view key, const Names& known) const;
    std::optional<int32_t> count(std::string_view key, int32_t max = INT32_MAX) const;
    /// A relative path starts at the file's folder.
    std::optional<std::string> path(std::string_view key) const;
    std::optional<Fields> map(std::string_view key) const;
    std::vector<Fields> maps(std::string_view key) const;

    /// The place of the key, or of the map if it has no such key.
    Source source(std::string_view key = "") const;
    void reject(std::string_view key, const std::string& text) const;
    /// Records a failure. Returns whether `status` is OK.
    bool check(std::string_view key, const base::Status& status) const;

    /// Adds `spec` unless another entry has declared that name.
    template <class Name, class Spec>
    void declare(std::map<Name, Spec>& all, const Name& name, Spec spec) const {
        spec.source = source();
        const auto [entry, is_new] = all.emplace(name, std::move(spec));
        if (!is_new) reject("", "already declared at " + entry->second.source + "; merge the two");
    }

  private:
    const yaml::Node* find(std::string_view key) const;
    Source source_of(const yaml::Node&) const;
    std::optional<std::string> scalar(std::string_view key, const yaml::Node&) const;

    const yaml::Node& map_;
    const std::string& file_;
    Problems& problems_;
};

/// Rewrites a whole number such as 1_000_000, or 6.048e+08 as Helm prints it, in plain digits.
/// Returns any other text unchanged.
std::string plain_integer(const std::string& text);

}  // namespace cli::apply
