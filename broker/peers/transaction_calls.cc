#include "broker/peers/transaction_calls.h"

#include <grpcpp/support/byte_buffer.h>

#include <utility>

#include "broker/peers/forwarder.h"
#include "broker/peers/proto_messages.h"
#include "broker/peers/transaction_stream.h"
#include "common/base/protobuf.h"
#include "common/io/transport/convert.h"
#include "proto/broker.pb.h"

namespace broker::rpc {

namespace {

namespace v1 = moldau::broker::v1;

constexpr char kAddToTransaction[] = "/moldau.broker.v1.Broker/AddToTransaction";
constexpr char kWriteMarkers[] = "/moldau.broker.v1.Broker/WriteMarkers";

class ForwardedTransactionCalls final : public TransactionCalls {
  public:
    explicit ForwardedTransactionCalls(Forwarder& forwarder) : forwarder_(forwarder) {}

    void add_partition(io::Shard& from, base::BrokerId coordinator,
                       const AddPartitionRequest& request, std::chrono::milliseconds timeout,
                       base::Function<void(base::Result<AddPartitionResult>)> done) override {
        const auto result = std::make_shared<std::optional<base::Result<AddPartitionResult>>>();
        start(
            from, coordinator,
            {.method = TransactionStream::Method::add_to_transaction,
             .request = encode(request),
             .timeout = timeout,
             .on_reply = [result](base::View reply) { *result = read_add_partition_result(reply); },
             .on_done =
                 [result, done = std::move(done)](const base::Status& status) mutable {
                     if (!status.ok()) return done(status);
                     done(*result ? **result : malformed_message());
                 }});
    }

    void write(io::Shard& from, base::BrokerId leader, const std::vector<MarkerToWrite>& markers,
               std::chrono::milliseconds timeout,
               base::Function<void(const std::vector<MarkerWritten>&)> written,
               base::Function<void(const base::Status&)> done) override {
        start(from, leader,
              {.method = TransactionStream::Method::write_markers,
               .request = encode(markers),
               .timeout = timeout,
               .on_reply =
                   [written = std::move(written)](base::View reply) mutable {
                       if (const auto some = read_written(reply); some.ok()) written(*some);
                   },
               .on_done = std::move(done)});
    }

  private:
    void start(io::Shard& from, base::BrokerId to, TransactionStream::Call call) {
        if (auto* stream = forwarder_.transaction_stream(from, to))
            return stream->start(std::move(call));
        // On the wire, a unary call is a stream with one reply.
        const bool has_markers = call.method == TransactionStream::Method::write_markers;
        forwarder_.stream(
            from, to, has_markers ? kWriteMarkers : kAddToTransaction,
            transport::to_grpc(call.request), call.timeout,
            [on_reply = std::move(call.on_reply)](const grpc::ByteBuffer& reply) mutable {
                const auto bytes = transport::from_grpc(reply);
                on_reply(base::as_bytes(bytes));
            },
            [on_done = std::move(call.on_done)](
                const base::Status& status, const grpc::ByteBuffer&) mutable { on_done(status); });
    }

    Forwarder& forwarder_;
};

}  // namespace

std::unique_ptr<TransactionCalls> transaction_calls(Forwarder& forwarder) {
    return std::make_unique<ForwardedTransactionCalls>(forwarder);
}

std::string encode(const AddPartitionRequest& request) {
    v1::AddToTransactionRequest out;
    out.set_transactional_id(request.transactional_id);
    out.set_producer_id(request.producer.id);
    out.set_producer_epoch(request.producer.epoch);
    out.set_client_version(request.client_version);
    out.set_topic(request.partition.topic);
    out.set_partition(request.partition.index);
    return out.SerializeAsString();
}

base::Result<AddPartitionRequest> read_add_partition_request(base::View bytes) {
    ASSIGN_OR_RETURN(auto in, parse_proto<v1::AddToTransactionRequest>(bytes));
    return AddPartitionRequest{
        .transactional_id = std::move(*in.mutable_transactional_id()),
        .producer = {in.producer_id(), static_cast<int16_t>(in.producer_epoch())},
        .client_version = static_cast<int16_t>(in.client_version()),
        .partition = {std::move(*in.mutable_topic()), in.partition()}};
}

std::string encode(const AddPartitionResult& result) {
    v1::AddToTransactionReply out;
    out.set_error_code(static_cast<int32_t>(result.error));
    out.set_coordinator_epoch(result.coordinator_epoch);
    out.set_markers_sent(result.markers_sent);
    return out.SerializeAsString();
}

base::Result<AddPartitionResult> read_add_partition_result(base::View bytes) {
    ASSIGN_OR_RETURN(const auto in, parse_proto<v1::AddToTransactionReply>(bytes));
    return AddPartitionResult{.error = static_cast<kafka::ErrorCode>(in.error_code()),
                              .coordinator_epoch = in.coordinator_epoch(),
                              .markers_sent = in.markers_sent()};
}

std::string encode(const std::vector<MarkerToWrite>& markers) {
    v1::WriteMarkersRequest out;
    for (const auto& one : markers) {
        auto& to = *out.add_markers();
        to.set_topic_id_high(one.partition.topic.hi);
        to.set_topic_id_low(one.partition.topic.lo);
        to.set_partition(one.partition.index);
        to.set_producer_id(one.marker.producer.value);
        to.set_producer_epoch(one.marker.producer_epoch);
        to.set_coordinator_epoch(one.marker.coordinator_epoch);
        to.set_commit(one.marker.committed);
        to.set_transaction_version(one.transaction_version);
        if (one.leader_epoch >= 0) to.set_leader_epoch(one.leader_epoch);
        to.set_number(one.number);
    }
    return out.SerializeAsString();
}

/// Parses one marker at a time to enforce the limit early: a parsed marker is larger than its
/// encoding.
base::Result<std::vector<MarkerToWrite>> read_markers(base::View bytes) {
    std::vector<MarkerToWrite> out;
    base::FieldReader fields(bytes);
    while (fields.next()) {
        if (fields.tag() != base::bytes_tag(v1::WriteMarkersRequest::kMarkersFieldNumber)) continue;
        if (out.size() == max_markers) return base::invalid("too many markers in one message");
        ASSIGN_OR_RETURN(const auto one, parse_proto<v1::Marker>(fields.bytes()));
        out.push_back({.partition = {{one.topic_id_high(), one.topic_id_low()}, one.partition()},
                       .marker = {.producer = {one.producer_id()},
                                  .producer_epoch = static_cast<int16_t>(one.producer_epoch()),
                                  .coordinator_epoch = one.coordinator_epoch(),
                                  .committed = one.commit()},
                       .transaction_version = static_cast<int16_t>(one.transaction_version()),
                       .leader_epoch = one.has_leader_epoch() ? one.leader_epoch() : -1,
                       .number = one.number()});
    }
    if (!fields.ok()) return malformed_message();
    return out;
}

std::string encode(const std::vector<MarkerWritten>& written) {
    v1::WriteMarkersReply out;
    for (const auto& one : written) {
        auto& to = *out.add_written();
        to.set_index(static_cast<int32_t>(one.index));
        to.set_error_code(static_cast<int32_t>(one.error));
    }
    return out.SerializeAsString();
}

base::Result<std::vector<MarkerWritten>> read_written(base::View bytes) {
    ASSIGN_OR_RETURN(const auto in, parse_proto<v1::WriteMarkersReply>(bytes));
    std::vector<MarkerWritten> out;
    for (const auto& one : in.written())
        out.push_back(
            {static_cast<size_t>(one.index()), static_cast<kafka::ErrorCode>(one.error_code())});
    return out;
}

}  // namespace broker::rpc
