#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "cli/lab/checker/output_checks.h"
#include "cli/lab/load/record_match.h"

namespace lab::load {

/// Makes the input of a user's program, and collects its output. Inputs are indexed from 0, and {n}
/// is that index plus one. Thread-safe.
class ProgramRecords {
  public:
    struct Setup {
        RecordMatch match{};
        /// Lines as of `moldau produce --input json`, which are used in turn. Empty: the default
        /// record.
        std::vector<std::string> templates{};
        std::string output_topic{};
        int32_t partitions = 1;  // of each topic
    };
    struct Seen {
        std::vector<ProgramInput> inputs;
        std::vector<ProgramOutput> outputs;
    };
    struct Progress {
        uint64_t inputs = 0, outputs = 0;
        uint64_t unmatched = 0;  // outputs without the id of an input
        std::string first_unmatched{};
    };

    /// kInvalidArgument names the first template that is no record, or whose id lacks {n}.
    static base::Result<std::shared_ptr<ProgramRecords>> make(Setup);
    explicit ProgramRecords(Setup setup) : setup_(std::move(setup)) {}

    const Setup& setup() const { return setup_; }
    /// Its partition is set, and is the one that Java's producer would choose for its key.
    cli::InputRecord input(uint64_t index) const;
    /// Registers the next input, and returns its partition.
    int32_t add_input();
    void acknowledge(uint64_t index, base::Offset);
    std::optional<uint64_t> find_input(const cli::RecordView&) const;
    /// The inputs below these offsets, by partition, have been deleted.
    void trim(const std::vector<base::Offset>& starts);

    void add_output(const cli::RecordView&, int64_t now_ns);
    /// Whether the program has reached or passed, in each partition, the last of that many inputs.
    bool has_processed(uint64_t inputs) const;
    Progress progress() const;
    Seen seen() const;

  private:
    base::Result<cli::InputRecord> render(uint64_t index) const;
    base::Status check_template(size_t line) const;

    const Setup setup_;
    mutable std::mutex mutex_;  // guards the members below
    Seen seen_;
    absl::flat_hash_map<std::string, uint64_t> indexes_;  // of the inputs, by id
    std::map<int32_t, uint64_t> newest_processed_;        // by input partition
    std::vector<base::Offset> starts_;                    // after the last trim
    uint64_t unmatched_ = 0;
    std::string first_unmatched_;
};

}  // namespace lab::load
