#include "cli/local/process.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <iterator>
#include <sstream>
#include <thread>

#include "absl/strings/numbers.h"
#include "common/base/contains.h"
#include "common/base/file.h"
#include "common/io/descriptor.h"
#include "common/io/host.h"
#include "common/io/watchdog.h"

namespace cli::local {
namespace {

/// The parts of /proc/PID/stat that matter here: see proc(5).
struct Stat {
    char state = '?';
    int64_t threads = 0;
    uint64_t start_ticks = 0;
    int64_t resident_pages = 0;

    /// A process whose first thread has ended is called a zombie from then on, though others may
    /// still run, and hold its files and ports.
    bool gone() const { return state == 'X' || (state == 'Z' && threads <= 1); }
};

std::optional<Stat> read_stat(pid_t pid) {
    const auto text = base::read_file("/proc/" + std::to_string(pid) + "/stat").value_or("");
    // The program's name, in brackets, may hold anything: go on after the last bracket.
    const size_t name_end = text.rfind(')');
    if (name_end == std::string::npos) return std::nullopt;
    std::istringstream rest(text.substr(name_end + 1));
    std::vector<std::string> fields{std::istream_iterator<std::string>(rest), {}};
    // Fields 3, 20, 22 and 24 of the man page.
    constexpr size_t state = 0, threads = 17, start = 19, resident = 21;
    if (fields.size() <= resident) return std::nullopt;
    return Stat{fields[state][0], std::stoll(fields[threads]), std::stoull(fields[start]),
                std::stoll(fields[resident])};
}

/// Threads stop one by one; /proc/PID/stat shows only the first.
bool all_threads_stopped(pid_t pid) {
    std::error_code error;
    for (std::filesystem::directory_iterator task("/proc/" + std::to_string(pid) + "/task", error),
         end;
         !error && task != end; task.increment(error))
        if (const auto stat = read_stat(std::stoi(task->path().filename().string()));
            stat && stat->state != 'T')
            return false;
    return true;
}

/// A descriptor that stands for the process; not open if it is gone.
io::Descriptor handle_of(const Process& process) {
    // glibc has wrappers for the pidfd calls only since 2.36.
    io::Descriptor handle(static_cast<int>(::syscall(SYS_pidfd_open, process.pid, 0)));
    if (handle.is_open() && Process::running(process.pid) != process) return io::Descriptor(-1);
    return handle;
}

bool wait_for_exit(const Process& process, std::chrono::steady_clock::time_point deadline) {
    const io::Descriptor handle = handle_of(process);
    if (!handle.is_open()) return true;
    for (;;) {
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(
            deadline - std::chrono::steady_clock::now());
        pollfd ends{handle.get(), POLLIN, 0};
        const int ready = poll(&ends, 1, static_cast<int>(std::max<int64_t>(0, left.count())));
        if (ready > 0) return true;
        if (ready == 0) return false;
    }
}

/// The watchdog of a launched process that has ended. It ends too as soon as it is scheduled.
std::optional<Process> orphaned_watchdog_of(const Process& ended) {
    if (Process::running(ended.pid)) return std::nullopt;  // the number has been reused
    for (const auto& proc : process_directories()) {
        const pid_t pid = std::stoi(proc.filename().string());
        if (getpgid(pid) == ended.pid && is_watchdog(proc)) return Process::running(pid);
    }
    return std::nullopt;
}

/// In the child, between fork and exec: only async-signal-safe calls. Returns on failure only.
void become(char* const* arguments, char* const* environment, int log, int input,
            bool dies_with_parent, pid_t parent) {
    if (dies_with_parent) {
        setpgid(0, 0);
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (getppid() != parent) _exit(1);  // it died before the line above
    } else {
        setsid();
    }
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, nullptr);
    if (dup2(input, 0) < 0 || dup2(log, 1) < 0 || dup2(log, 2) < 0) return;
    // A broker that stays must not keep the locks and pipes of whoever started it.
    close_range(3, ~0u, CLOSE_RANGE_CLOEXEC);
    execve(arguments[0], arguments, environment);
}

/// Pointers into the texts, with a null at the end, as exec wants them.
std::vector<char*> pointers_to(const std::vector<std::string>& texts) {
    std::vector<char*> out;
    for (const std::string& text : texts) out.push_back(const_cast<char*>(text.c_str()));
    out.push_back(nullptr);
    return out;
}

std::vector<std::string> environment_of(const Launch& how) {
    std::vector<std::string> out = how.environment;
    for (char** one = environ; *one != nullptr; ++one) {
        const std::string text = *one;
        const std::string name = text.substr(0, text.find('='));
        const auto replaces = [&](const std::string& own) { return own.starts_with(name + "="); };
        if (!base::contains(how.unset, name) && std::ranges::none_of(how.environment, replaces))
            out.push_back(text);
    }
    return out;
}

}  // namespace

std::optional<Process> Process::running(pid_t pid) {
    const auto stat = read_stat(pid);
    if (!stat || stat->gone()) return std::nullopt;
    return Process{pid, stat->start_ticks, io::boot_id()};
}

std::string Process::text() const {
    return std::to_string(pid) + " " + std::to_string(start_ticks) + " " + boot + "\n";
}

std::optional<Process> Process::parse(const std::string& text) {
    std::istringstream in(text);
    Process out;
    if (!(in >> out.pid >> out.start_ticks >> out.boot) || out.pid <= 0) return std::nullopt;
    return out;
}

std::optional<Look> look(const Process& process) {
    const auto stat = read_stat(process.pid);
    if (!stat || stat->gone() || stat->start_ticks != process.start_ticks ||
        io::boot_id() != process.boot)
        return std::nullopt;
    Look out;
    out.paused = stat->state == 'T';
    const auto ticks = static_cast<double>(sysconf(_SC_CLK_TCK));
    double since_boot_seconds = 0;
    std::istringstream(base::read_file("/proc/uptime").value_or("")) >> since_boot_seconds;
    out.uptime_seconds =
        std::max(0.0, since_boot_seconds - static_cast<double>(stat->start_ticks) / ticks);
    out.resident_bytes = stat->resident_pages * sysconf(_SC_PAGESIZE);
    return out;
}

std::vector<std::filesystem::path> process_directories() {
    std::vector<std::filesystem::path> out;
    std::error_code error;
    for (std::filesystem::directory_iterator entry("/proc", error), end; !error && entry != end;
         entry.increment(error))
        if (pid_t pid = 0; absl::SimpleAtoi(entry->path().filename().string(), &pid))
            out.push_back(entry->path());
    return out;
}

bool is_watchdog(const std::filesystem::path& proc_directory) {
    return base::read_file(proc_directory / "comm").value_or("") ==
           std::string(io::Watchdog::kProcessName) + "\n";
}

base::Status send_signal(const Process& process, int signal) {
    const io::Descriptor handle = handle_of(process);
    if (handle.is_open() && ::syscall(SYS_pidfd_send_signal, handle.get(), signal, nullptr, 0) == 0)
        return base::ok();
    if (!handle.is_open() || errno == ESRCH)
        return base::not_found("process " + std::to_string(process.pid) + " is gone");
    return base::internal("can't signal process " + std::to_string(process.pid) + ": " +
                          std::strerror(errno));
}

base::Status send_signal_to_group(const Process& process, int signal) {
    RETURN_IF_ERROR(send_signal(process, signal));
    // It fails only if no other process is left in the group.
    kill(-process.pid, signal);
    return base::ok();
}

bool wait_until_gone(const Process& process, std::chrono::steady_clock::time_point deadline) {
    if (!wait_for_exit(process, deadline)) return false;
    const auto watchdog = orphaned_watchdog_of(process);
    return !watchdog || wait_for_exit(*watchdog, deadline);
}

bool wait_until_paused(const Process& process, std::chrono::steady_clock::time_point deadline) {
    for (auto now = look(process); now; now = look(process)) {
        if (now->paused && all_threads_stopped(process.pid)) return true;
        if (std::chrono::steady_clock::now() >= deadline) break;
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    return false;
}

base::Result<Process> launch(const Launch& how) {
    const std::vector<char*> arguments = pointers_to(how.arguments);
    const std::vector<std::string> variables = environment_of(how);
    const std::vector<char*> environment = pointers_to(variables);
    const int log = open(how.log_path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
    if (log < 0)
        return base::internal("can't open the log " + how.log_path + ": " + std::strerror(errno));
    const int null = open("/dev/null", O_RDONLY | O_CLOEXEC);
    int failed[2];  // the child writes why exec failed; exec itself closes it
    if (null < 0 || pipe2(failed, O_CLOEXEC) != 0)
        return base::internal(std::string("can't start a process: ") + std::strerror(errno));

    const pid_t parent = getpid();
    const pid_t pid = fork();
    if (pid == 0) {
        become(arguments.data(), environment.data(), log, how.input >= 0 ? how.input : null,
               how.dies_with_parent, parent);
        const int error = errno;
        _exit(write(failed[1], &error, sizeof error) == sizeof error ? 127 : 126);
    }
    int error = pid < 0 ? errno : 0;
    close(log);
    close(null);
    close(failed[1]);
    if (pid > 0 && read(failed[0], &error, sizeof error) != sizeof error) error = 0;
    close(failed[0]);
    if (error != 0)
        return base::internal("can't start " + how.arguments[0] + ": " + std::strerror(error));
    // A process that has ended already is named all the same: it shows as gone.
    return Process::running(pid).value_or(Process{pid, 0, io::boot_id()});
}

std::optional<int> exit_code_of_child(const Process& process) {
    int status = 0;
    if (waitpid(process.pid, &status, WNOHANG) != process.pid || !WIFEXITED(status))
        return std::nullopt;
    return WEXITSTATUS(status);
}

std::vector<std::pair<pid_t, int>> reap_children() {
    std::vector<std::pair<pid_t, int>> out;
    int status = 0;
    for (pid_t pid; (pid = waitpid(-1, &status, WNOHANG)) > 0;) out.emplace_back(pid, status);
    return out;
}

std::string ending_text(int wait_status) {
    if (WIFSIGNALED(wait_status)) {
        const int signal = WTERMSIG(wait_status);
        return "signal " + std::to_string(signal) + " (" + strsignal(signal) + ")";
    }
    return "exit code " + std::to_string(WEXITSTATUS(wait_status));
}

}  // namespace cli::local
