#pragma once
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/kafka_client.h"
#include "cli/lab/cluster/timeouts.h"
#include "cli/lab/load/program_records.h"
#include "cli/lab/scenario/fault_action.h"
#include "cli/local/process.h"
#include "common/base/function.h"

namespace lab {

/// Runs the user's program of `moldau lab test`, and restarts it as its supervisor would. Whenever
/// an instance has ended, its sessions and transactions expire at once. A frozen one loses only its
/// sessions, which are shorter in a real cluster too.
class Program {
  public:
    struct Setup {
        std::vector<std::string> command;
        std::string log_path;
        cli::Common clients;
        std::string registry_url;
        std::string input_topic;
        std::shared_ptr<load::ProgramRecords> records;
    };

    explicit Program(Setup setup) : setup_(std::move(setup)) {}
    ~Program();
    Program(const Program&) = delete;
    Program& operator=(const Program&) = delete;

    /// Only for actions for which acts_on_program() holds.
    base::Status execute(FaultAction);
    /// Restarts a program that has exited, and then returns a sentence that says so.
    /// kInvalidArgument: it has exited before its first output.
    base::Result<std::optional<std::string>> supervise();
    /// Kills a program that hangs, and starts it again.
    base::Status restart();
    /// Aborts the transactions that were open when an instance was frozen, if they still are.
    base::Status expire_frozen_transactions();
    /// Tells records() what its group has committed. Returns the sum of those offsets, or nothing
    /// if they can't be read now.
    std::optional<int64_t> note_commits() const;

    const load::ProgramRecords& records() const { return *setup_.records; }
    /// Whether there has been output since it was last started. A start may take long.
    bool has_started() const { return records().progress().outputs > outputs_at_start_; }
    /// How often it has exited by itself, and how often restart() was needed.
    uint32_t exits() const { return exits_; }
    uint32_t hangs() const { return hangs_; }
    /// The end of its output, as lines to append to a message.
    std::string log_tail() const;

  private:
    using Clock = std::chrono::steady_clock;

    base::Status start();
    /// Ends all instances with that signal, and with SIGKILL if that takes too long.
    void end_all(int signal);
    base::Status end(int signal);
    base::Status replace();
    void resume();
    base::Status trim_input() const;
    base::Status expire_timeouts() const;
    base::Status send(base::Function<base::Status(cli::KafkaClient&)> request) const;

    const Setup setup_;
    std::optional<cli::local::Process> current_;  // unset while a fault keeps the program down
    std::vector<cli::local::Process> replaced_;   // frozen or resumed; they are never restarted
    bool has_frozen_ = false;
    Transactions frozen_transactions_;
    Clock::time_point started_at_;
    uint64_t outputs_at_start_ = 0;
    uint32_t instance_ = 0, exits_ = 0, hangs_ = 0;
};

}  // namespace lab
