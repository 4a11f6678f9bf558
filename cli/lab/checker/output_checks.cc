#include "cli/lab/checker/output_checks.h"

#include <algorithm>
#include <map>
#include <utility>

namespace lab {
namespace {

class OutputChecks {
  public:
    OutputChecks(std::span<const ProgramInput> inputs, std::span<const ProgramOutput> outputs)
        : inputs_(inputs), outputs_(outputs), copies_(inputs.size()) {
        for (size_t i = 0; i < outputs.size(); ++i) {
            const size_t input = outputs[i].input;
            copies_[input].push_back(i);
            size_t& first =
                first_processed_.try_emplace(inputs[input].partition, input).first->second;
            first = std::min(first, input);
        }
    }

    OutputReport run(OutputRules rules) && {
        find_missing();
        find_doubled(rules.allows_duplicates);
        if (!rules.allows_any_order) find_late();
        std::ranges::stable_sort(report_.findings, {}, [](const OutputFinding& one) {
            return std::pair(one.anomaly, one.input);
        });
        return std::move(report_);
    }

  private:
    /// An output of an input that survived the trim proves nothing about the trimmed ones.
    void find_missing() {
        // When the program first passed an input, by its partition and by whether it is trimmed.
        std::map<std::pair<int32_t, bool>, int64_t> passed_ns;
        for (size_t i = inputs_.size(); i-- > 0;) {
            const ProgramInput& input = inputs_[i];
            const std::pair key(input.partition, input.is_trimmed);
            if (!copies_[i].empty()) {
                const int64_t seen_ns = outputs_[copies_[i].front()].seen_ns;
                int64_t& passed = passed_ns.try_emplace(key, seen_ns).first->second;
                passed = std::min(passed, seen_ns);
                ++report_.checked;
            } else if (input.offset < 0) {
                continue;
            } else if (!passed_ns.contains(key) && !input.committed_ns) {
                ++(input.is_trimmed ? report_.trimmed : report_.unprocessed);
            } else if (!first_processed_.contains(input.partition) ||
                       i < first_processed_.at(input.partition)) {
                ++report_.before_start;
            } else {
                ++report_.checked;
                const int64_t passed = passed_ns.contains(key) ? passed_ns.at(key) : INT64_MAX;
                report_.findings.push_back({OutputAnomaly::missing,
                                            i,
                                            {},
                                            std::min(passed, input.committed_ns.value_or(passed))});
            }
        }
    }

    void find_doubled(bool is_allowed) {
        for (const std::vector<size_t>& copies : copies_) {
            if (copies.size() < 2) continue;
            ++report_.duplicates;
            if (!is_allowed) add(OutputAnomaly::doubled, copies[1]);
        }
    }

    void find_late() {
        // The lowest offset among the last copies of later inputs, by input and output partition.
        std::map<std::pair<int32_t, int32_t>, base::Offset> overtaken_at;
        for (size_t i = inputs_.size(); i-- > 0;) {
            if (copies_[i].empty()) continue;
            const ProgramOutput& first = outputs_[copies_[i].front()];
            base::Offset last = first.offset;
            for (const size_t copy : copies_[i])
                if (outputs_[copy].partition == first.partition) last = outputs_[copy].offset;
            base::Offset& later =
                overtaken_at.try_emplace({inputs_[i].partition, first.partition}, last)
                    .first->second;
            if (later < first.offset) add(OutputAnomaly::out_of_order, copies_[i].front());
            later = std::min(later, last);
        }
    }

    void add(OutputAnomaly anomaly, size_t output) {
        report_.findings.push_back(
            {anomaly, outputs_[output].input, output, outputs_[output].seen_ns});
    }

    std::span<const ProgramInput> inputs_;
    std::span<const ProgramOutput> outputs_;
    std::vector<std::vector<size_t>> copies_;    // the outputs of each input
    std::map<int32_t, size_t> first_processed_;  // by input partition
    OutputReport report_;
};

}  // namespace

OutputReport check_outputs(std::span<const ProgramInput> inputs,
                           std::span<const ProgramOutput> outputs, OutputRules rules) {
    return OutputChecks(inputs, outputs).run(rules);
}

}  // namespace lab
