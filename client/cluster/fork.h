#pragma once

namespace client {

/// A forked child has neither gRPC's threads nor ours, and any locks that they held stay locked.
/// Objects that were in use before the fork must therefore be neither used nor destroyed in it.

/// Whether this process was forked after gRPC was first used.
bool forked();
/// Call before each use of gRPC. Throws moldau::Error if forked().
void note_use_of_grpc();

}  // namespace client
