#pragma once
#include <chrono>
#include <cstdint>
#include <map>
#include <string>

#include "common/base/status.h"

namespace cli {

/// The exit codes of `moldau`, which let scripts distinguish failures.
enum class Exit : int {
    ok = 0,
    error = 1,
    usage = 2,
    unmet = 3,  // the checked condition does not hold
    timeout = 4,
};

/// The code set by with_exit_code(), if any. Otherwise `usage` for kInvalidArgument, `timeout` for
/// kDeadlineExceeded, and `error` for any other failure.
Exit exit_code(const base::Status&);
/// Attaches an exit code to `failure`.
base::Status with_exit_code(Exit, base::Status failure);

enum class Format : uint8_t { table, json };

/// Options of every command that talks to brokers: -b, --command-config, -o, --timeout.
struct Common {
    std::string bootstrap = "localhost:9092";
    std::string command_config;  // a properties file; empty: none
    Format format = Format::table;
    double timeout_seconds = 30;
    std::map<std::string, std::string, std::less<>> properties{};  // of -X

    std::chrono::steady_clock::time_point deadline() const;
    std::chrono::milliseconds timeout() const;
};

}  // namespace cli
