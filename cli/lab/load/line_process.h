#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "cli/local/process.h"
#include "common/base/status.h"
#include "common/io/descriptor.h"

namespace lab::load {

/// A child process that exchanges lines of text with this one over a socket, which is its standard
/// input. It is killed when this is destroyed, or when the thread that started it ends.
class LineProcess {
  public:
    /// Its standard output and error are appended to the log. If it can't be started, it is not
    /// open, and error() says why.
    LineProcess(std::vector<std::string> arguments, const std::string& log_path);
    ~LineProcess();
    LineProcess(const LineProcess&) = delete;

    /// False once the child has closed its end, as it does when it exits.
    bool is_open() const { return socket_.has_value(); }
    const base::Status& error() const { return error_; }

    /// Appends the line feed. Blocks while the socket is full.
    void write(std::string line);
    /// Without the line feed. Nothing after the timeout, or at the end of the child's lines.
    std::optional<std::string> read(std::chrono::milliseconds timeout);

  private:
    std::optional<io::Descriptor> socket_;
    std::optional<cli::local::Process> child_;
    base::Status error_;
    std::string received_;
};

}  // namespace lab::load
