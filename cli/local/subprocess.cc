#include "cli/local/subprocess.h"

#include <csignal>
#include <filesystem>
#include <system_error>
#include <utility>

#include "cli/local/process.h"
#include "common/base/file.h"

namespace cli::local {

base::Result<SubprocessResult> run_subprocess(std::vector<std::string> arguments,
                                              const std::string& log_path,
                                              std::chrono::seconds timeout,
                                              const std::function<bool()>& is_cancelled) {
    using Clock = std::chrono::steady_clock;
    constexpr std::chrono::milliseconds poll_interval{100};
    std::error_code ignored;  // there may be none yet
    std::filesystem::remove(log_path, ignored);
    ASSIGN_OR_RETURN(const Process process, launch({.arguments = std::move(arguments),
                                                    .log_path = log_path,
                                                    .dies_with_parent = true}));
    const auto deadline = Clock::now() + timeout;
    bool has_exited = false;
    while (!has_exited && Clock::now() < deadline && !(is_cancelled && is_cancelled()))
        has_exited = wait_until_gone(process, Clock::now() + poll_interval);
    SubprocessResult out;
    if (has_exited) out.exit_code = exit_code_of_child(process);
    else send_signal(process, SIGKILL).IgnoreError();  // it may have just exited
    out.output = base::read_file(log_path).value_or("");
    return out;
}

base::Result<std::string> own_program() {
    std::error_code error;
    std::string path = std::filesystem::read_symlink("/proc/self/exe", error);
    if (error) return base::internal("can't find this program's own file: " + error.message());
    return path;
}

base::Result<std::string> find_shim(const std::string& kind) {
    const std::string name = "libmoldau_" + kind + "_shim.so";
    ASSIGN_OR_RETURN(const std::string program, own_program());
    const auto here = std::filesystem::path(program).parent_path();
    std::error_code unseen;
    // LD_PRELOAD can't quote blanks in a path, but the loader expands $ORIGIN after splitting it.
    for (const std::string& relative : {name, "../lib/moldau/" + name})
        if (std::filesystem::exists(here / relative, unseen)) return "$ORIGIN/" + relative;
    return base::not_found(name + ", which the faults need, is neither in " + here.string() +
                           " nor in ../lib/moldau");
}

}  // namespace cli::local
