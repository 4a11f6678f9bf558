#include "cli/terminal/common.h"

#include <string>

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"

namespace cli {

namespace {

constexpr const char* exit_key = "moldau/exit";

}  // namespace

base::Status with_exit_code(Exit code, base::Status failure) {
    // Not from a temporary string: clang names that constructor differently from the library.
    failure.SetPayload(exit_key, absl::Cord(absl::AlphaNum(static_cast<int>(code)).Piece()));
    return failure;
}

Exit exit_code(const base::Status& status) {
    if (const auto code = status.GetPayload(exit_key))
        return static_cast<Exit>(std::stoi(std::string(*code)));
    switch (status.code()) {
        case absl::StatusCode::kOk:
            return Exit::ok;
        case absl::StatusCode::kInvalidArgument:
            return Exit::usage;
        case absl::StatusCode::kDeadlineExceeded:
            return Exit::timeout;
        default:
            return Exit::error;
    }
}

std::chrono::milliseconds Common::timeout() const {
    return std::chrono::milliseconds(static_cast<int64_t>(timeout_seconds * 1000));
}

std::chrono::steady_clock::time_point Common::deadline() const {
    return std::chrono::steady_clock::now() + timeout();
}

}  // namespace cli
