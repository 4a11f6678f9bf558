#pragma once
#include <optional>
#include <string>
#include <vector>

#include "cli/cluster/offsets.h"
#include "cli/terminal/record_text.h"
#include "common/base/regex.h"
#include "common/base/status.h"

// Selects the topics and records that `moldau consume` prints. Pure.
namespace cli {

/// A record must meet all conditions that are set.
struct FilterOptions {
    std::optional<std::string> key{};           // equals the key
    std::vector<std::string> headers{};         // NAME is present, or NAME=VALUE equals a header
    std::optional<std::string> value{};         // a pattern, searched in the value
    std::optional<std::string> grep{};          // a pattern, searched in key, value and headers
    bool ignore_case = false;                   // applies to the patterns
    bool fixed_strings = false;                 // the patterns are not regular expressions
    std::optional<base::TimestampMs> since{};   // the timestamp is this or later
    std::optional<base::TimestampMs> before{};  // the timestamp is earlier
};

class RecordFilter {
  public:
    /// kInvalidArgument: a pattern is not a regular expression.
    static base::Result<RecordFilter> compile(const FilterOptions& options);

    bool has_conditions() const;
    bool matches(const RecordView& record) const;

  private:
    FilterOptions options_;
    std::optional<base::Regex> value_, grep_;
};

/// The topics whose whole name matches one of the regular expressions. kNotFound: none does.
base::Result<std::vector<Topic>> matching_topics(std::vector<Topic> topics,
                                                 const std::vector<std::string>& patterns,
                                                 bool match_internal = false);

}  // namespace cli
