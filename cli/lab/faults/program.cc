#include "cli/lab/faults/program.h"

#include <sys/wait.h>

#include <csignal>
#include <utility>

#include "cli/cluster/topics.h"
#include "cli/lab/checker/history_files.h"
#include "cli/lab/cluster/offsets.h"
#include "cli/local/folder.h"
#include "cli/terminal/record_text.h"

namespace lab {
namespace {

constexpr std::chrono::seconds program_stop_timeout{10};
constexpr std::chrono::seconds program_request_timeout{20};
/// A program that exits at once is not restarted more often.
constexpr std::chrono::seconds min_restart_interval{1};

/// The group outlives its first process, as when a script has started the program.
void signal_group(const cli::local::Process& process, int signal) { ::kill(-process.pid, signal); }

/// Returns " with exit code 1", or nothing if another part of the lab has collected the status.
std::string collect_ending(const cli::local::Process& process) {
    int status = 0;
    if (::waitpid(process.pid, &status, WNOHANG) != process.pid) return "";
    return " with " + cli::local::ending_text(status);
}

}  // namespace

Program::~Program() { end_all(SIGKILL); }

base::Status Program::execute(FaultAction action) {
    switch (action) {
        case FaultAction::kill_program:
            return end(SIGKILL);
        case FaultAction::stop_program:
            return end(SIGTERM);
        case FaultAction::restart_program:
            RETURN_IF_ERROR(end(SIGTERM));
            return start();
        case FaultAction::replace_program:
            return replace();
        case FaultAction::resume_program:
            resume();
            return base::ok();
        case FaultAction::expire_sessions:
            return send(expire_sessions);
        case FaultAction::trim_input:
            return trim_input();
        default:
            return current_ ? base::ok() : start();
    }
}

base::Status Program::start() {
    // The shell searches PATH, and reports a missing program in the log.
    cli::local::Launch how{.arguments = {"/bin/sh", "-c", "exec \"$@\"", "sh"},
                           .log_path = setup_.log_path,
                           .dies_with_parent = true,
                           .environment = {"KAFKA_BOOTSTRAP_SERVERS=" + setup_.clients.bootstrap,
                                           "SCHEMA_REGISTRY_URL=" + setup_.registry_url,
                                           "LAB_INSTANCE=" + std::to_string(instance_)}};
    how.arguments.insert(how.arguments.end(), setup_.command.begin(), setup_.command.end());
    ASSIGN_OR_RETURN(current_, cli::local::launch(how));
    started_at_ = Clock::now();
    outputs_at_start_ = records().progress().outputs;
    return base::ok();
}

void Program::end_all(int signal) {
    std::vector<cli::local::Process> all = std::exchange(replaced_, {});
    if (current_) all.push_back(*std::exchange(current_, std::nullopt));
    has_frozen_ = false;
    for (const cli::local::Process& process : all) {
        signal_group(process, signal);
        signal_group(process, SIGCONT);
        cli::local::wait_until_gone(process, Clock::now() + program_stop_timeout);
        signal_group(process, SIGKILL);
        cli::local::wait_until_gone(process, Clock::now() + program_stop_timeout);
        collect_ending(process);
    }
}

base::Status Program::end(int signal) {
    end_all(signal);
    return expire_timeouts();
}

base::Status Program::restart() {
    ++hangs_;
    RETURN_IF_ERROR(end(SIGKILL));
    return start();
}

base::Status Program::replace() {
    if (!current_) return base::precondition("the program can't be replaced while it is down");
    signal_group(*current_, SIGSTOP);
    cli::local::wait_until_paused(*current_, Clock::now() + program_stop_timeout);
    replaced_.push_back(*std::exchange(current_, std::nullopt));
    has_frozen_ = true;
    ++instance_;
    RETURN_IF_ERROR(send(expire_sessions));
    RETURN_IF_ERROR(send([this](cli::KafkaClient& client) -> base::Status {
        ASSIGN_OR_RETURN(frozen_transactions_, ongoing_transactions(client));
        return base::ok();
    }));
    return start();
}

base::Status Program::expire_frozen_transactions() {
    if (frozen_transactions_.empty()) return base::ok();
    return send([open = std::exchange(frozen_transactions_, {})](cli::KafkaClient& client) {
        return expire_transactions(client, open);
    });
}

std::optional<int64_t> Program::note_commits() const {
    constexpr std::chrono::seconds timeout{2};
    auto client = cli::KafkaClient::connect(setup_.clients, Clock::now() + timeout);
    if (!client.ok()) return std::nullopt;
    const auto offsets = committed_offsets(*client, setup_.input_topic);
    if (!offsets.ok()) return std::nullopt;
    setup_.records->note_commits(*offsets, monotonic_ns());
    int64_t sum = 0;
    for (const auto& [partition, offset] : *offsets) sum += offset;
    return sum;
}

void Program::resume() {
    for (const cli::local::Process& process : replaced_) signal_group(process, SIGCONT);
    has_frozen_ = false;
}

base::Result<std::optional<std::string>> Program::supervise() {
    if (!current_ || cli::local::look(*current_) ||
        Clock::now() < started_at_ + min_restart_interval)
        return std::nullopt;
    std::string what = "the program exited" + collect_ending(*current_);
    // An overloaded machine would be taken as the reason for a failed precondition.
    if (records().progress().outputs == 0)
        return base::invalid(what + " before its first output" + log_tail());
    ++exits_;
    // It may need a port or a directory that the frozen instance holds.
    what += has_frozen_ ? " beside its frozen instance, so that was killed" : "";
    RETURN_IF_ERROR(end(SIGKILL));
    RETURN_IF_ERROR(start());
    return what + "; it was started again";
}

base::Status Program::trim_input() const {
    return send([this](cli::KafkaClient& client) -> base::Status {
        ASSIGN_OR_RETURN(const Offsets ends, end_offsets(client, setup_.input_topic));
        cli::TopicOffsets before;
        for (size_t i = 0; i < ends.size(); ++i)
            before[{setup_.input_topic, static_cast<int32_t>(i)}] = ends[i];
        setup_.records->trim(ends);
        ASSIGN_OR_RETURN(const auto errors, cli::delete_records(client, before));
        return errors.empty() ? base::ok() : base::precondition(errors.begin()->second);
    });
}

base::Status Program::expire_timeouts() const {
    RETURN_IF_ERROR(send(expire_sessions));
    return send([](cli::KafkaClient& client) { return expire_transactions(client); });
}

/// A failure makes the run inconclusive, as it is neither the program's nor proof of a broken
/// cluster.
base::Status Program::send(base::Function<base::Status(cli::KafkaClient&)> request) const {
    auto client = cli::KafkaClient::connect(setup_.clients, Clock::now() + program_request_timeout);
    const base::Status sent =
        client.ok() ? client->retry([&] { return request(*client); }) : client.status();
    return sent.ok() ? sent : base::precondition(base::message(sent));
}

std::string Program::log_tail() const {
    constexpr size_t lines = 15;
    const std::string tail = cli::local::tail_of(setup_.log_path, 0, lines);
    return tail.empty() ? "" : "\nIts last lines:" + cli::displayable_lines(tail);
}

}  // namespace lab
