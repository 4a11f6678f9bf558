#pragma once
#include "common/base/status.h"

struct grpc_call;
namespace grpc {
class CallbackServerContext;
}

namespace broker::rpc {

/// Aborts a call even if its client has stopped reading. A reactor's Finish() can't do that: it
/// queues the status behind earlier messages, which wait until the client reads them. The handle
/// may outlive gRPC's context.
class CallHandle {
  public:
    explicit CallHandle(grpc::CallbackServerContext&);
    CallHandle(const CallHandle&) = delete;
    ~CallHandle();

    /// Discards unsent messages and gives the client the status. The reactor must still call
    /// Finish().
    void abort(const base::Status&) const;

  private:
    grpc_call* const call_;
};

/// Calls the Finish() of a reactor from reactors.h, for headers, which can't include gRPC's.
template <class Reactor>
void finish_call(Reactor&, const base::Status&);

}  // namespace broker::rpc
