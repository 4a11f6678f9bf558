#pragma once
#include <unistd.h>

#include <chrono>
#include <string>

#include "common/base/function.h"
#include "common/base/status.h"

namespace lab {

/// An action that the operator must perform, because there is no command for it.
struct ManualStep {
    std::string description;         // "kill broker 2 (kafka-2.example:9092)"
    base::Function<bool()> is_done;  // as far as the lab can observe
    /// The effect may take a long time to appear, so the operator can confirm it with a key.
    bool needs_confirmation = false;
    std::chrono::minutes timeout{60};
};

/// The lab's channel to the operator.
struct Console {
    base::Function<void(const std::string& line)> print;
    base::Function<bool()> interrupted;
    int keyboard = STDIN_FILENO;  // keys are read only if it is a terminal
};

/// Prompts the operator for the step, unless it is already done, and waits for it.
/// kFailedPrecondition: the operator gave up, or the step timed out. kCancelled: interrupted.
base::Status request_manual_step(ManualStep, Console&);

}  // namespace lab
