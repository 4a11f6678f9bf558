#pragma once
#include <string>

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

enum class Method : uint8_t {
    produce,
    fetch,
    add_to_transaction,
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

grpc::ServerUnaryReactor* answer_one(Method, Calls&, Pass, Client, grpc::CallbackServerContext&,
                                     const grpc::ByteBuffer& request, grpc::ByteBuffer& reply);
grpc::ServerBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer>* answer_produces(
    Calls&, Pass, Client, grpc::CallbackServerContext&);
grpc::ServerWriteReactor<grpc::ByteBuffer>* answer_fetches(Calls&, Pass, Client,
                                                           grpc::CallbackServerContext&,
                                                           const grpc::ByteBuffer& request);
grpc::ServerWriteReactor<grpc::ByteBuffer>* answer_member(Calls&, Pass, Client,
                                                          grpc::CallbackServerContext&,
                                                          const grpc::ByteBuffer& request);
grpc::ServerWriteReactor<grpc::ByteBuffer>* answer_markers(Calls&, Pass,
                                                           grpc::CallbackServerContext&,
                                                           const grpc::ByteBuffer& request);

}  // namespace broker::rpc
