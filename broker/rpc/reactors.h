#pragma once
#include "broker/rpc/calls.h"

namespace grpc {
class ByteBuffer;
class CallbackServerContext;
class ServerUnaryReactor;
template <class Message>
class ServerWriteReactor;
template <class Request, class Reply>
class ServerBidiReactor;
}  // namespace grpc

/// gRPC's side of the calls. Each of these owns itself until gRPC is done with it; gRPC's own
/// threads only post to the shard of `calls`, where everything else happens.
namespace broker::rpc {

using UnaryReactor = grpc::ServerUnaryReactor;
using WriteReactor = grpc::ServerWriteReactor<grpc::ByteBuffer>;
using BidiReactor = grpc::ServerBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer>;

enum class Method : uint8_t {
    produce,
    fetch,
    add_to_transaction,
    drain_share_partitions,
    metadata,
    init_producer_id,
    list_offsets,
    leave_group,
    offset_commit,
    offset_fetch,
    end_transaction,
    create_topic,
    delete_topic,
};

/// A call that has passed the gate.
struct AdmittedCall {
    Calls& calls;
    Pass pass;
    Client client;
    grpc::CallbackServerContext& context;
};

UnaryReactor* answer_one(AdmittedCall, Method, const grpc::ByteBuffer& request,
                         grpc::ByteBuffer& reply);
BidiReactor* answer_produces(AdmittedCall);
WriteReactor* answer_fetches(AdmittedCall, const grpc::ByteBuffer& request);
WriteReactor* answer_member(AdmittedCall, const grpc::ByteBuffer& request);
BidiReactor* answer_share_consumer(AdmittedCall);
WriteReactor* answer_markers(AdmittedCall, const grpc::ByteBuffer& request);
WriteReactor* answer_share_state(AdmittedCall, const grpc::ByteBuffer& request);

}  // namespace broker::rpc
