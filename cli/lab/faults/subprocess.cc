#include "cli/lab/faults/subprocess.h"

#include <csignal>
#include <filesystem>
#include <system_error>
#include <utility>

#include "cli/local/process.h"
#include "common/base/file.h"

namespace lab {

base::Result<SubprocessResult> run_subprocess(std::vector<std::string> arguments,
                                              const std::string& log_path,
                                              std::chrono::seconds timeout) {
    std::error_code ignored;  // there may be none yet
    std::filesystem::remove(log_path, ignored);
    ASSIGN_OR_RETURN(
        const cli::local::Process process,
        cli::local::launch(
            {.arguments = std::move(arguments), .log_path = log_path, .dies_with_parent = true}));
    SubprocessResult out;
    if (cli::local::wait_until_gone(process, std::chrono::steady_clock::now() + timeout))
        out.exit_code = cli::local::exit_code_of_child(process);
    else cli::local::send_signal(process, SIGKILL).IgnoreError();  // it may have just exited
    out.output = base::read_file(log_path).value_or("");
    return out;
}

}  // namespace lab
