#include "broker/peers/share_drain_calls.h"

#include <grpcpp/support/byte_buffer.h>

#include <utility>

#include "broker/peers/forwarder.h"
#include "broker/peers/proto_messages.h"
#include "common/io/transport/convert.h"
#include "proto/broker.pb.h"

namespace broker::rpc {

void call_share_drain(Forwarder& forwarder, io::Shard& from, base::BrokerId leader,
                      const share::Moves& moves, std::chrono::milliseconds timeout,
                      base::Function<void()> done) {
    moldau::broker::v1::DrainSharePartitionsRequest request;
    for (const auto& [id, epoch] : moves) {
        auto& move = *request.add_moves();
        move.set_topic_id_high(id.topic.hi);
        move.set_topic_id_low(id.topic.lo);
        move.set_partition(id.index);
        move.set_leader_epoch(epoch);
    }
    forwarder.call(
        from, leader, "/moldau.broker.v1.Broker/DrainSharePartitions",
        transport::to_grpc(request.SerializeAsString()), timeout,
        [done = std::move(done)](const base::Status&, const grpc::ByteBuffer&) mutable { done(); });
}

base::Result<share::Moves> read_share_drain_request(base::View bytes) {
    constexpr size_t max_bytes = 4 << 20;  // more than 100,000 moves
    ASSIGN_OR_RETURN(
        const auto request,
        parse_proto<moldau::broker::v1::DrainSharePartitionsRequest>(bytes, max_bytes));
    share::Moves moves;
    for (const auto& move : request.moves())
        moves[{{move.topic_id_high(), move.topic_id_low()}, move.partition()}] =
            move.leader_epoch();
    return moves;
}

}  // namespace broker::rpc
