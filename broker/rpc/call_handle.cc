#include "broker/rpc/call_handle.h"

#include <grpc/grpc.h>
#include <grpcpp/server_context.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include "broker/rpc/reactors.h"
#include "common/io/transport/convert.h"

namespace broker::rpc {

CallHandle::CallHandle(grpc::CallbackServerContext& context) : call_(context.c_call()) {
    grpc_call_ref(call_);
}

CallHandle::~CallHandle() { grpc_call_unref(call_); }

void CallHandle::abort(const base::Status& status) const {
    const auto out = transport::to_grpc(status);
    grpc_call_cancel_with_status(call_, static_cast<grpc_status_code>(out.error_code()),
                                 out.error_message().c_str(), nullptr);
}

template <class Reactor>
void finish_call(Reactor& reactor, const base::Status& status) {
    reactor.Finish(transport::to_grpc(status));
}
template void finish_call(UnaryReactor&, const base::Status&);
template void finish_call(WriteReactor&, const base::Status&);
template void finish_call(BidiReactor&, const base::Status&);

}  // namespace broker::rpc
