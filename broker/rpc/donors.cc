#include "broker/rpc/donors.h"

#include <grpcpp/support/byte_buffer.h>

#include <utility>

#include "broker/peers/forwarder.h"
#include "broker/rpc/asks.h"
#include "broker/rpc/broker_fetch.h"
#include "broker/rpc/fetch.h"
#include "broker/rpc/message.h"
#include "common/kafka/errors.h"

namespace broker::rpc {

namespace {

constexpr std::chrono::milliseconds kRepairFetchTimeout{10'000};

base::Result<base::Bytes> parse_fetched_batches(grpc::ByteBuffer& buffer) {
    auto fetched = parse_fetched(buffer);
    if (!fetched.ok()) return base::unavailable(std::string(kafka::name(fetched.error().code)));
    return std::move(fetched->batches);
}

}  // namespace

void Donors::fetch(io::Shard& on, const base::TopicPartition& id, base::BrokerId from,
                   base::Offset offset, uint32_t max_bytes, Done done) {
    FetchAsk ask;
    ask.topic.id = id.topic;
    ask.partition = id.index;
    ask.offset = offset;
    ask.max_bytes = max_bytes;
    ask.form = Form::batches;
    ask.any_replica = true;
    forwarder_.call(
        on, from, kFetchMethod, *to_grpc(encode(ask)), kRepairFetchTimeout,
        [done = std::move(done)](const base::Status& status, grpc::ByteBuffer& reply) mutable {
            if (status.ok()) done(parse_fetched_batches(reply));
            else done(status);
        });
}

}  // namespace broker::rpc
