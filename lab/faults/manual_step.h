#pragma once
#include <unistd.h>

#include <chrono>
#include <string>

#include "base/function.h"
#include "base/status.h"

namespace cli::trial {

/// An action that the operator must perform, because there is no command for it.
struct Errand {
    std::string what;                // "kill broker 2 (kafka-2.example:9092)"
    base::Function<bool()> is_done;  // as far as the lab can observe
    /// The effect may take a long time to appear, so the operator can confirm it with a key.
    bool shows_late = false;
    std::chrono::minutes patience{60};
};

/// The lab's channel to the operator.
struct Talk {
    base::Function<void(const std::string& line)> tell;
    base::Function<bool()> interrupted;
    int keyboard = STDIN_FILENO;  // keys are read only if it is a terminal
};

/// Prompts the operator for the step, unless it is already done, and waits for it.
/// kFailedPrecondition: the operator gave up, or the step timed out. kCancelled: interrupted.
base::Status ask_for(Errand, Talk&);

}  // namespace cli::trial
