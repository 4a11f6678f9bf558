#include "broker/rpc/broker_produce.h"

#include <grpcpp/support/byte_buffer.h>

#include <memory>
#include <utility>

#include "broker/peers/forwarder.h"
#include "broker/requests/append.h"
#include "broker/rpc/message.h"
#include "broker/rpc/produce.h"
#include "broker/rpc/replies.h"
#include "common/io/transport/convert.h"

namespace broker::rpc {

void produce_as_broker(Services& services, Local& local, const metadata::Topic& topic,
                       const metadata::Partition& partition, base::Bytes batch,
                       std::chrono::milliseconds timeout,
                       base::Function<void(const kafka::Error&)> done) {
    if (partition.leader.value < 0) return done({kafka::ErrorCode::leader_not_available, {}});
    if (partition.leader == services.settings.id) {
        AppendRequest request{
            .topic = {topic.name, {}, false}, .partition = partition.index, .timeout = timeout};
        request.from_broker = true;
        const auto bytes = std::make_shared<base::Bytes>(std::move(batch));
        return append(services, local, request, *bytes, bytes,
                      [done = std::move(done)](const AppendOutcome& outcome) mutable {
                          done(outcome.error);
                      });
    }
    ProduceAsk request;
    request.topic.id = topic.id;
    request.partition = partition.index;
    request.timeout = timeout;
    request.batch = batch;
    const base::Bytes head = encode_head(request);
    services.forwarder.call(
        local.shard, partition.leader, kProduceMethod,
        *to_grpc(head, base::Slice(std::move(batch))), timeout,
        [done = std::move(done)](const base::Status& status,
                                 const grpc::ByteBuffer& reply) mutable {
            const auto outcome =
                status.ok() ? read_produce_reply(base::as_bytes(transport::from_grpc(reply)))
                            : base::Result<AppendOutcome>(status);
            if (outcome.ok()) return done(outcome->error);
            done({kafka::ErrorCode::network_exception, base::message(outcome.status())});
        });
}

}  // namespace broker::rpc
