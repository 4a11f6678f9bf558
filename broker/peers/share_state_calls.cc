#include "broker/peers/share_state_calls.h"

#include <grpcpp/support/byte_buffer.h>

#include <utility>

#include "broker/peers/forwarder.h"
#include "broker/peers/proto_messages.h"
#include "common/base/protobuf.h"
#include "common/io/transport/convert.h"
#include "common/kafka/api.h"
#include "proto/broker.pb.h"

namespace broker::rpc {

namespace {

namespace v1 = moldau::broker::v1;

constexpr char kShareState[] = "/moldau.broker.v1.Broker/ShareState";

void put_share_state(const share::StateSummary& summary,
                     const std::vector<share::StateBatch>& batches, v1::SharePartitionState& out) {
    out.set_state_epoch(summary.state_epoch);
    out.set_leader_epoch(summary.leader_epoch);
    out.set_start_offset(summary.start_offset);
    out.set_delivery_complete_count(summary.delivery_complete_count);
    for (const auto& batch : batches) {
        auto& to = *out.add_batches();
        to.set_first_offset(batch.first_offset);
        to.set_last_offset(batch.last_offset);
        to.set_delivery_state(static_cast<int32_t>(batch.state));
        to.set_delivery_count(batch.delivery_count);
    }
}

share::State share_state_of(const v1::SharePartitionState& in) {
    share::State state{
        {in.state_epoch(), in.leader_epoch(), in.start_offset(), in.delivery_complete_count()}, {}};
    for (const auto& batch : in.batches())
        state.batches.push_back({batch.first_offset(), batch.last_offset(),
                                 static_cast<share::DeliveryState>(batch.delivery_state()),
                                 static_cast<int16_t>(batch.delivery_count())});
    return state;
}

/// Fills in a request's arguments, and returns its API key.
struct ShareOperationWriter {
    kafka::ApiKey operator()(const share::InitializeRequest& r) const {
        put_share_state({.state_epoch = r.state_epoch, .start_offset = r.start_offset}, {}, out);
        return kafka::ApiKey::initialize_share_group_state;
    }
    kafka::ApiKey operator()(const share::ReadRequest& r) const {
        out.set_leader_epoch(r.leader_epoch);
        return kafka::ApiKey::read_share_group_state;
    }
    kafka::ApiKey operator()(const share::WriteRequest& r) const {
        put_share_state({r.state_epoch, r.leader_epoch, r.start_offset, r.delivery_complete_count},
                        r.batches, out);
        return kafka::ApiKey::write_share_group_state;
    }
    kafka::ApiKey operator()(const share::DeleteRequest&) const {
        return kafka::ApiKey::delete_share_group_state;
    }
    kafka::ApiKey operator()(const share::SummaryRequest&) const {
        return kafka::ApiKey::read_share_group_state_summary;
    }

    v1::SharePartitionState& out;
};

base::Result<share::state::Request> share_request_of(const v1::ShareStateOperation& in) {
    using share::state::Request;
    share::Key key{in.group_id(), {{in.topic_id_high(), in.topic_id_low()}, in.partition()}};
    auto state = share_state_of(in.state());
    switch (static_cast<kafka::ApiKey>(in.api_key())) {
        case kafka::ApiKey::initialize_share_group_state:
            return Request(
                share::InitializeRequest{std::move(key), state.state_epoch, state.start_offset});
        case kafka::ApiKey::read_share_group_state:
            return Request(share::ReadRequest{std::move(key), state.leader_epoch});
        case kafka::ApiKey::write_share_group_state:
            return Request(share::WriteRequest{
                std::move(key), state.state_epoch, state.leader_epoch, state.start_offset,
                state.delivery_complete_count, std::move(state.batches)});
        case kafka::ApiKey::delete_share_group_state:
            return Request(share::DeleteRequest{std::move(key)});
        case kafka::ApiKey::read_share_group_state_summary:
            return Request(share::SummaryRequest{std::move(key)});
        default:
            return absl::UnimplementedError("operation " + std::to_string(in.api_key()) +
                                            " needs a newer version of the share coordinator");
    }
}

}  // namespace

void call_share_coordinator(Forwarder& forwarder, io::Shard& from, base::BrokerId coordinator,
                            const std::vector<const share::state::Request*>& requests,
                            std::chrono::milliseconds timeout,
                            base::Function<void(std::vector<ShareStateResult>)> on_results,
                            base::Function<void(const base::Status&)> done) {
    forwarder.stream(
        from, coordinator, kShareState, transport::to_grpc(encode(requests)), timeout,
        [on_results = std::move(on_results)](const grpc::ByteBuffer& reply) mutable {
            const auto bytes = transport::from_grpc(reply);
            if (auto results = read_share_state_results(base::as_bytes(bytes)); results.ok())
                on_results(*std::move(results));
        },
        [done = std::move(done)](const base::Status& status, const grpc::ByteBuffer&) mutable {
            done(status);
        });
}

std::string encode(const std::vector<const share::state::Request*>& requests) {
    v1::ShareStateRequest out;
    for (const auto* request : requests) {
        const auto& key = share::state::key_of(*request);
        auto& to = *out.add_operations();
        to.set_group_id(key.group);
        to.set_topic_id_high(key.partition.topic.hi);
        to.set_topic_id_low(key.partition.topic.lo);
        to.set_partition(key.partition.index);
        to.set_api_key(
            static_cast<int32_t>(std::visit(ShareOperationWriter{*to.mutable_state()}, *request)));
    }
    return out.SerializeAsString();
}

/// Parses one operation at a time to enforce the limit early.
base::Result<std::vector<share::state::Request>> read_share_state_requests(base::View bytes) {
    constexpr size_t max_operation_bytes = 1 << 20;
    std::vector<share::state::Request> out;
    base::FieldReader fields(bytes);
    while (fields.next()) {
        if (fields.tag() != base::bytes_tag(v1::ShareStateRequest::kOperationsFieldNumber))
            continue;
        if (out.size() == max_share_state_requests)
            return base::invalid("too many operations in one message");
        ASSIGN_OR_RETURN(const auto operation,
                         parse_proto<v1::ShareStateOperation>(fields.bytes(), max_operation_bytes));
        ASSIGN_OR_RETURN(auto request, share_request_of(operation));
        out.push_back(std::move(request));
    }
    if (!fields.ok()) return malformed_message();
    return out;
}

std::string encode(const std::vector<ShareStateResult>& results) {
    v1::ShareStateReply out;
    for (const auto& [index, response] : results) {
        auto& to = *out.add_results();
        to.set_index(static_cast<int32_t>(index));
        to.set_error_code(static_cast<int32_t>(response.error.code));
        to.set_error_message(response.error.message);
        put_share_state(response.state, response.state.batches, *to.mutable_state());
    }
    return out.SerializeAsString();
}

base::Result<std::vector<ShareStateResult>> read_share_state_results(base::View bytes) {
    ASSIGN_OR_RETURN(const auto in, parse_proto<v1::ShareStateReply>(bytes));
    std::vector<ShareStateResult> out;
    for (const auto& one : in.results())
        out.push_back({static_cast<size_t>(one.index()),
                       {{static_cast<kafka::ErrorCode>(one.error_code()), one.error_message()},
                        share_state_of(one.state())}});
    return out;
}

}  // namespace broker::rpc
