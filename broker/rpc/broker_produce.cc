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

namespace {

/// A call that fails ends with NETWORK_EXCEPTION.
void call_produce(Forwarder& forwarder, io::Shard& from, base::BrokerId leader,
                  const ProduceAsk& request, const base::Slice& batch,
                  std::chrono::milliseconds timeout, base::Function<void(AppendOutcome)> done) {
    forwarder.call(
        from, leader, kProduceMethod, *to_grpc(encode_head(request), batch), timeout,
        [done = std::move(done)](const base::Status& status,
                                 const grpc::ByteBuffer& reply) mutable {
            auto outcome = status.ok()
                               ? read_produce_reply(base::as_bytes(transport::from_grpc(reply)))
                               : base::Result<AppendOutcome>(status);
            if (outcome.ok()) return done(*std::move(outcome));
            done({.error = {kafka::ErrorCode::network_exception, base::message(outcome.status())},
                  .not_appended = never_reached_log(status)});
        });
}

}  // namespace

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
    request.batch = batch;  // only its size is read
    call_produce(
        services.forwarder, local.shard, partition.leader, request, base::Slice(std::move(batch)),
        timeout,
        [done = std::move(done)](const AppendOutcome& outcome) mutable { done(outcome.error); });
}

void send_forwarded_batch(Forwarder& forwarder, io::Shard& from, base::BrokerId leader,
                          const ForwardedBatch& batch, ProduceForwarding::Done done) {
    ProduceAsk request;
    request.topic.id = batch.partition.topic;
    request.partition = batch.partition.index;
    request.acks = batch.acks;
    request.timeout = batch.timeout;
    request.forwarded_for = batch.client;
    request.batch = batch.bytes;
    call_produce(forwarder, from, leader, request, base::Slice(batch.owner, batch.bytes),
                 batch.timeout + kProduceGrace, std::move(done));
}

}  // namespace broker::rpc
