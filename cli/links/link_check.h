#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/links/source_survey.h"

namespace cli {

/// The verdict of `moldau link check`.
struct LinkCheck {
    enum class Level : uint8_t { blocker, warning, note };
    struct Finding {
        Level level = Level::note;
        std::string text;
        std::string remedy;
    };

    int64_t partitions = 0;
    int64_t records = 0;
    std::optional<int64_t> bytes;             // of one replica
    std::optional<int64_t> bytes_per_second;  // the measured rate, or the link's limit
    std::optional<int64_t> duration_ms;
    std::vector<Finding> findings;  // the most severe first

    int64_t blockers() const;
};

/// Without a `target`, only the source is judged.
LinkCheck check_link(const SourceSurvey&, const std::optional<TargetSurvey>& target,
                     const config::LinkSettings&);

}  // namespace cli
