#include "broker/rpc/message.h"

#include <grpcpp/support/byte_buffer.h>

#include <algorithm>
#include <array>
#include <limits>
#include <span>
#include <utility>

#include "broker/rpc/asks.h"
#include "common/base/pieces.h"
#include "common/base/protobuf.h"
#include "common/kafka/records/batch.h"
#include "proto/broker.pb.h"

namespace broker::rpc {

namespace {

/// Messages up to this size reserve no memory, as on the Kafka port.
constexpr size_t kSmallBytes = 16 << 10;
/// Records are used where they were received if their pieces have so much on average. gRPC reads
/// into blocks, each of which stays as long as one of its pieces is used.
constexpr size_t kLeastPiece = 4 << 10;
/// Under Difference::request_limits. Large messages are handled in a few turns, each of which
/// visits every field.
constexpr size_t kMaxFields = 120'000;

/// Where a field is: its tag, and what it holds.
struct Place {
    size_t tag = 0;
    size_t content = 0;
    size_t end = 0;
};

struct Needs {
    bool forwarded = false;
    size_t field_count = 0;
    size_t batch_bytes = 0;  // at most, for its records
    Place batch;             // the last one
};

/// Goes through the fields of a Produce where they are. What can't be read is refused later.
base::Result<Needs> needs_of(const base::Pieces& message, size_t max_fields) {
    using Produce = moldau::broker::v1::ProduceRequest;
    // What a record takes in a batch beside its own bytes.
    constexpr size_t most = 24;
    base::FieldReader fields(message);
    Needs out;
    const auto at = [&] { return message.size() - fields.remaining(); };
    for (size_t begin = 0; fields.next(); begin = at()) {
        if (++out.field_count > max_fields)
            return base::invalid("the request has more than " + std::to_string(max_fields) +
                                 " records or other entries; send them in several requests");
        const size_t size = fields.content().size();
        if (fields.tag() == base::bytes_tag(Produce::kRecordsFieldNumber)) {
            out.batch_bytes += size + most;
        } else if (fields.tag() == base::bytes_tag(Produce::kBatchFieldNumber)) {
            out.batch = {begin, at() - size, at()};
        } else if (fields.tag() == base::varint_tag(Produce::kForwardedFieldNumber)) {
            out.forwarded = fields.value() != 0;
        }
    }
    out.batch_bytes = std::min(out.batch_bytes, kMostBatchBytes);
    return out;
}

void put_bytes(const base::Pieces& from, Message& to) {
    to.memory = std::make_unique_for_overwrite<std::byte[]>(from.size());
    to.bytes = {to.memory.get(), from.size()};
    from.copy(to.bytes);
}

/// Copies all but the records of the batch that ends the message. False: all is to be copied, as
/// there is no such batch, it lies in too many pieces, or is looked at as a whole anyway.
bool copy_but_records(Message& message, const Place& batch) {
    const auto& pieces = message.received.pieces();
    const size_t size = batch.end - batch.content;
    base::Pieces rest{std::span(pieces)};
    if (batch.end != rest.size() || size <= kSmallBytes || pieces.size() * kLeastPiece > size)
        return false;
    const base::Pieces fields = rest.take(batch.tag);
    rest.take(batch.content - batch.tag);
    std::array<std::byte, kafka::batch_header_size> header;
    rest.take(header.size()).copy(header);
    const bool whole = kafka::peek_batch(header).size == size;
    if (!whole || kafka::BatchView(header).compressed()) return false;
    base::Bytes head(fields.size());
    fields.copy(head);
    base::put_field(head, moldau::broker::v1::ProduceRequest::kBatchFieldNumber, header);
    put_bytes(base::View(head), message);
    for (; !rest.empty(); rest.take(rest.first().size())) message.records.push_back(rest.first());
    return true;
}

/// `batch`: whose records may stay where they are; none: an empty place.
std::shared_ptr<Message> take_out(std::shared_ptr<Message> message, io::MemoryHold hold,
                                  const Place& batch = {}) {
    message->hold = std::move(hold);
    if (copy_but_records(*message, batch)) return message;
    put_bytes(base::Pieces(std::span(message->received.pieces())), *message);
    message->received.clear();
    return message;
}

}  // namespace

MessageReader::MessageReader(Memory& memory, io::Shard& shard,
                             const config::Differences& differences, Records where)
    : memory_(memory),
      shard_(shard),
      max_fields_(differences.applies(config::Difference::request_limits)
                      ? kMaxFields
                      : std::numeric_limits<size_t>::max()),
      where_(where) {}

void MessageReader::read(grpc::ByteBuffer& from, Done done) {
    const size_t size = from.Length();
    auto message = std::make_shared<Message>();
    if (const auto status = message->received.take(from); !status.ok()) return done(status);
    if (size <= kSmallBytes) return done(take_out(std::move(message), {}));
    const auto needs = needs_of(base::Pieces(std::span(message->received.pieces())), max_fields_);
    if (!needs.ok()) return done(needs.status());
    message->field_count = needs->field_count;
    auto& budget = needs->forwarded ? memory_.forwarded : memory_.requests;
    const size_t bytes = size + needs->batch_bytes;
    const Place batch = where_ == Records::where_received ? needs->batch : Place();
    if (auto hold = budget.reserve(bytes))
        return done(take_out(std::move(message), std::move(hold), batch));
    received_ = memory_.received.reserve(size);
    if (!received_)
        return done(base::exhausted("too many large requests wait for memory; retry later"));
    waiting_ = std::move(message);
    wait_ = budget.wait(bytes, shard_,
                        [this, batch, done = std::move(done)](io::MemoryHold hold) mutable {
                            wait_.reset();
                            auto ready = take_out(std::move(waiting_), std::move(hold), batch);
                            received_ = {};
                            done(std::move(ready));
                        });
}

void MessageReader::cancel() {
    wait_.reset();
    waiting_.reset();
    received_ = {};
}

std::shared_ptr<grpc::ByteBuffer> to_grpc(const base::Bytes& head, const base::Slice& payload) {
    std::vector<grpc::Slice> slices;
    slices.emplace_back(head.data(), head.size());
    if (!payload.empty()) {
        // gRPC only reads it.
        auto* bytes = const_cast<std::byte*>(payload.bytes().data());
        const auto let_go = [](void* owner) { delete static_cast<base::Slice*>(owner); };
        slices.emplace_back(bytes, payload.size(), let_go, new base::Slice(payload));
    }
    return std::make_shared<grpc::ByteBuffer>(slices.data(), slices.size());
}

}  // namespace broker::rpc
