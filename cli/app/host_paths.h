#pragma once

namespace app {

/// Corrects paths that are compiled into libraries: the tarball and the wheel take Debian's
/// libraries to other systems. Call it before any thread starts.
void adapt_to_host_paths();

}  // namespace app
