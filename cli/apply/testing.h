#pragma once
#include <gmock/gmock.h>

#include "absl/strings/str_join.h"
#include "cli/apply/manifest.h"
#include "cli/apply/plan.h"

namespace cli::apply {

using ::testing::HasSubstr;

inline std::string lines(const std::vector<std::string>& texts) {
    return absl::StrJoin(texts, "\n");
}

/// The text must be valid. Its file is named "f".
inline Manifest manifest_of(const std::string& text) {
    Manifest out;
    Problems problems;
    parse_manifest(text, "f", out, problems);
    EXPECT_EQ(lines(problems.lines), "");
    return out;
}

/// The problems, or else the changes: "~orders partitions:1>2; -old".
inline std::string outline(const Plan& plan) {
    if (!plan.problems.lines.empty()) return lines(plan.problems.lines);
    std::vector<std::string> out;
    for (const Change& change : plan.changes) {
        out.push_back("+~-"[static_cast<size_t>(change.action)] + change.name);
        for (const auto& [name, from, to] : change.fields)
            out.back() += " " + name + ":" + from.value_or("") + ">" + to.value_or("");
    }
    return absl::StrJoin(out, "; ");
}

}  // namespace cli::apply
