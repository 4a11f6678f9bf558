#pragma once
#include <unistd.h>

#include <chrono>
#include <string>

#include "base/function.h"
#include "base/status.h"

namespace cli::trial {

/// Something that people do to a cluster, because no command does it.
struct Errand {
    std::string what;                // "kill broker 2 (kafka-2.example:9092)"
    base::Function<bool()> is_done;  // as far as the lab can see
    /// It may take long until that shows, so that people had better say it.
    bool shows_late = false;
    std::chrono::minutes patience{60};
};

/// How the lab and people hear of each other.
struct Talk {
    base::Function<void(const std::string& line)> tell;
    base::Function<bool()> interrupted;
    int keyboard = STDIN_FILENO;  // a terminal; otherwise nobody can answer
};

/// Asks people for it, unless it is done already, and waits until it is. kFailedPrecondition: they
/// gave up, or did not do it in time. kCancelled: interrupted.
base::Status ask_for(Errand, Talk&);

}  // namespace cli::trial
