#pragma once

namespace cli {

/// From now on, a failure to allocate memory or start a thread, on any thread, prints the limits to
/// check and exits with code 1. There is no clean shutdown, as that needs memory and threads. Other
/// uncaught exceptions still abort.
void exit_when_exhausted();

}  // namespace cli
