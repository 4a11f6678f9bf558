#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/base/ids.h"

// Checks that a user's program has written one output record for each input record.
namespace lab {

struct ProgramInput {
    std::string id;
    int32_t partition = 0;
    base::Offset offset = -1;  // -1: it was not acknowledged
    bool is_trimmed = false;   // the lab has deleted it, perhaps before the program could read it
    std::optional<int64_t> committed_ns{};  // when the lab saw its group's offset beyond it
};

/// A committed record of the output topic.
struct ProgramOutput {
    size_t input = 0;  // the index of the input with the same id
    int32_t partition = 0;
    base::Offset offset = 0;
    int64_t seen_ns = 0;
};

struct OutputRules {
    bool allows_duplicates = false;
    bool allows_any_order = false;
};

enum class OutputAnomaly : uint8_t { missing, doubled, out_of_order };

struct OutputFinding {
    OutputAnomaly anomaly = OutputAnomaly::missing;
    size_t input = 0;
    std::optional<size_t> output{};  // the second copy, or the late record
    int64_t at_ns = 0;               // when the output first showed the anomaly

    bool operator==(const OutputFinding&) const = default;
};

struct OutputReport {
    uint64_t checked = 0;  // inputs that have an output, or are missing
    /// Inputs without a verdict: those before the first that the program has processed in their
    /// partition, those that were trimmed before it got to them, and those after its last.
    uint64_t before_start = 0, trimmed = 0, unprocessed = 0;
    uint64_t duplicates = 0;  // inputs with several outputs, even if the rules allow them
    std::vector<OutputFinding> findings;
};

/// The inputs are in the order in which they were sent, and the outputs of a partition in the order
/// of their offsets. An input is missing only if the program has processed a later one of its
/// partition, or has committed an offset beyond it. Order counts only between records that share
/// their input and their output partition. Replays may repeat records, so one is late only if all
/// copies of a later one precede it.
OutputReport check_outputs(std::span<const ProgramInput>, std::span<const ProgramOutput>,
                           OutputRules);

}  // namespace lab
