#include "broker/rpc/asks.h"

#include <algorithm>
#include <limits>

#include "broker/peers/proto_messages.h"
#include "common/base/endian.h"
#include "common/base/protobuf.h"
#include "common/base/utf8.h"
#include "common/kafka/records/batch.h"
#include "common/kafka/records/partitioner.h"
#include "proto/broker.pb.h"

namespace broker::rpc {

namespace {

using base::bytes_tag;
using base::put_field;
using base::varint_tag;
namespace v1 = moldau::broker::v1;
using std::chrono::milliseconds;
using v1::ProduceRequest;

// A name may have 249 bytes; what is longer is no topic's.
constexpr size_t kMostNameBytes = 1024;
constexpr size_t kMostHeaders = 10'000;
constexpr milliseconds kMostTimeout{600'000};
// Of a message without records: nothing in it is long.
constexpr size_t kMostFetchBytes = 16 << 10;
constexpr uint32_t kDefaultMaxBytes = 1 << 20;
constexpr milliseconds kDefaultTimeout{30'000};

template <class Message>
base::Result<TopicName> topic_of(const Message& name, const base::View& id) {
    TopicName out;
    if (name.empty() == id.empty()) return base::invalid("topic or topic_id is required");
    if (name.size() > kMostNameBytes || !base::valid_utf8(name))
        return base::invalid("invalid topic name");
    if (!id.empty() && id.size() != kUuidBytes) return base::invalid("topic_id must have 16 bytes");
    out.name = std::string(name);
    if (!id.empty())
        out.id = {base::load_be<uint64_t>(id.data()), base::load_be<uint64_t>(id.data() + 8)};
    return out;
}

base::Result<int16_t> acks_of(uint64_t value) {
    switch (value) {
        case v1::ACKS_ALL:
            return int16_t{-1};
        case v1::ACKS_LEADER:
            return int16_t{1};
        case v1::ACKS_NONE:
            return int16_t{0};
        default:
            return base::invalid("acks must be ACKS_ALL, ACKS_LEADER or ACKS_NONE");
    }
}

milliseconds timeout_of(int32_t ms) { return std::min(kMostTimeout, milliseconds(ms)); }

/// The same bytes as `part`, which lies in it.
base::MutableView within(base::MutableView message, base::View part) {
    return message.subspan(static_cast<size_t>(part.data() - message.data()), part.size());
}

/// Whether its records would outlive an abort of the transaction that it names. A batch without a
/// whole header is refused later, as on the Kafka port.
bool bypasses_transaction(const ProduceAsk& ask) {
    if (ask.transactional_id.empty()) return false;
    if (!ask.has_batch) return true;
    return ask.batch.size() >= kafka::batch_header_size &&
           !kafka::BatchView(ask.batch).transactional();
}

/// FetchRequest and FetchStreamRequest have most fields in common.
template <class Request>
base::Result<FetchAsk> parse_fetch(const Request& in) {
    FetchAsk out;
    ASSIGN_OR_RETURN(out.topic, topic_of(in.topic(), base::as_bytes(in.topic_id())));
    out.partition = in.partition();
    out.offset = in.offset();
    if (out.offset < FetchAsk::oldest)
        return base::invalid("offset must be at least -2, the oldest record");
    if (in.max_bytes() < 0) return base::invalid("max_bytes must not be negative");
    out.max_bytes = in.max_bytes() == 0 ? kDefaultMaxBytes : static_cast<uint32_t>(in.max_bytes());
    if (!v1::Isolation_IsValid(in.isolation())) return base::invalid("unknown isolation");
    out.isolation = static_cast<int8_t>(in.isolation());
    if (!v1::Form_IsValid(in.form())) return base::invalid("unknown form");
    out.form = in.form() == v1::BATCHES ? Form::batches : Form::records;
    return out;
}

}  // namespace

base::Result<ProduceAsk> read_produce(base::MutableView message) {
    constexpr int topic = ProduceRequest::kTopicFieldNumber,
                  topic_id = ProduceRequest::kTopicIdFieldNumber,
                  partition = ProduceRequest::kPartitionFieldNumber,
                  acks = ProduceRequest::kAcksFieldNumber,
                  timeout = ProduceRequest::kTimeoutMsFieldNumber,
                  batch = ProduceRequest::kBatchFieldNumber,
                  records = ProduceRequest::kRecordsFieldNumber,
                  forwarded = ProduceRequest::kForwardedFieldNumber,
                  forwarded_for = ProduceRequest::kForwardedForFieldNumber,
                  transactional_id = ProduceRequest::kTransactionalIdFieldNumber;
    if (message.size() > static_cast<size_t>(std::numeric_limits<int32_t>::max()))
        return malformed_message();
    ProduceAsk out;
    out.message = message;
    std::string_view name;
    base::View id;
    bool has_records = false;
    base::FieldReader fields(message);
    while (fields.next()) {
        switch (fields.tag()) {
            case bytes_tag(topic):
                name = fields.text();
                break;
            case bytes_tag(topic_id):
                id = fields.bytes();
                break;
            case varint_tag(partition):
                out.partition = fields.int32();
                break;
            case varint_tag(acks): {
                ASSIGN_OR_RETURN(out.acks, acks_of(fields.value()));
                break;
            }
            case varint_tag(timeout):
                out.timeout = timeout_of(fields.int32());
                break;
            case bytes_tag(batch):
                out.batch = within(message, fields.bytes());
                out.has_batch = true;
                break;
            case bytes_tag(records):
                has_records = true;
                break;
            case varint_tag(forwarded):
                out.forwarded = fields.value() != 0;
                break;
            case varint_tag(forwarded_for):
                out.from_previous_leader = true;
                break;
            case bytes_tag(transactional_id):
                if (!base::valid_utf8(fields.text()))
                    return base::invalid("invalid transactional_id");
                out.transactional_id = std::string(fields.text());
                break;
            default:
                break;
        }
    }
    if (!fields.ok()) return malformed_message();
    ASSIGN_OR_RETURN(out.topic, topic_of(name, id));
    if (out.partition && *out.partition == -1) out.partition.reset();
    if (!out.forwarded) out.from_previous_leader = false;
    if (out.timeout.count() < 0) return base::invalid("timeout_ms must not be negative");
    if (out.timeout.count() == 0) out.timeout = kDefaultTimeout;
    if (out.has_batch == has_records) return base::invalid("batch or records is required");
    if (out.has_batch && !out.partition)
        return base::invalid("a batch requires a partition: its keys are not read");
    if (bypasses_transaction(out))
        return base::invalid("transactional_id requires a batch with the transactional bit");
    return out;
}

base::Result<ProduceAsks> read_produces(base::MutableView message) {
    ProduceAsks out;
    bool other_fields = false;
    base::FieldReader fields(message);
    while (fields.next()) {
        if (fields.tag() != bytes_tag(ProduceRequest::kBundleFieldNumber)) {
            // Unknown ones are passed over, as everywhere.
            other_fields =
                other_fields || fields.tag() < varint_tag(ProduceRequest::kBundleFieldNumber);
            continue;
        }
        if (out.all.size() == ProduceAsks::most)
            return base::invalid("a bundle has at most " + std::to_string(ProduceAsks::most) +
                                 " requests");
        ASSIGN_OR_RETURN(auto ask, read_produce(within(message, fields.bytes())));
        // No memory was reserved to make one.
        if (!ask.has_batch) return base::invalid("each request of a bundle requires a batch");
        out.all.push_back(std::move(ask));
    }
    if (!fields.ok()) return malformed_message();
    out.bundled = !out.all.empty();
    if (out.bundled && other_fields) return base::invalid("a bundle must be the only field");
    if (out.bundled) return out;
    ASSIGN_OR_RETURN(auto ask, read_produce(message));
    out.all.push_back(std::move(ask));
    return out;
}

bool RecordsIn::next() {
    while (ok_ && fields_.next())
        if (fields_.tag() == bytes_tag(ProduceRequest::kRecordsFieldNumber))
            return ok_ = read(fields_.bytes());
    return false;
}

base::Status RecordsIn::status() const {
    return ok_ && fields_.ok() ? base::ok() : base::invalid("malformed record");
}

bool RecordsIn::read(base::View bytes) {
    record_ = {};
    headers_.clear();
    base::FieldReader fields(bytes);
    while (fields.next()) {
        switch (fields.tag()) {
            case bytes_tag(v1::Record::kKeyFieldNumber):
                record_.key = fields.bytes();
                break;
            case bytes_tag(v1::Record::kValueFieldNumber):
                record_.value = fields.bytes();
                break;
            case varint_tag(v1::Record::kTimestampMsFieldNumber):
                record_.timestamp = fields.int64();
                break;
            case bytes_tag(v1::Record::kHeadersFieldNumber):
                if (!read_header(fields.bytes())) return false;
                break;
            default:
                break;
        }
    }
    record_.headers = headers_;
    return fields.ok();
}

bool RecordsIn::read_header(base::View bytes) {
    if (headers_.size() == kMostHeaders) return false;
    auto& header = headers_.emplace_back();
    base::FieldReader fields(bytes);
    while (fields.next()) {
        switch (fields.tag()) {
            case bytes_tag(v1::Header::kKeyFieldNumber):
                header.key = fields.text();
                break;
            case bytes_tag(v1::Header::kValueFieldNumber):
                header.value = fields.bytes();
                break;
            default:
                break;
        }
    }
    return fields.ok() && base::valid_utf8(header.key);
}

base::Result<base::Bytes> batch_of(base::View message, base::TimestampMs now) {
    kafka::BatchBuilder builder;
    RecordsIn records(message);
    while (records.next()) {
        if (builder.size() > kMostBatchBytes)
            return base::invalid("the records make a batch of more than " +
                                 std::to_string(kMostBatchBytes) +
                                 " bytes; send them in several requests");
        auto record = records.record();
        if (record.timestamp < 0) record.timestamp = now;
        builder.add(record);
    }
    RETURN_IF_ERROR(records.status());
    return std::move(builder).build();
}

base::Result<std::optional<base::PartitionIndex>> partition_of(base::View message, int32_t count) {
    std::optional<base::PartitionIndex> out;
    RecordsIn records(message);
    for (bool first = true; records.next(); first = false) {
        std::optional<base::PartitionIndex> at;
        if (const auto& key = records.record().key) at = kafka::partition_of_key(*key, count);
        if (!first && at != out)
            return base::invalid(
                "the keys of the records belong to different partitions; send a request for each "
                "key");
        out = at;
    }
    RETURN_IF_ERROR(records.status());
    return out;
}

base::Result<FetchAsk> read_fetch(base::View message) {
    ASSIGN_OR_RETURN(const auto in, parse_proto<v1::FetchRequest>(message, kMostFetchBytes));
    ASSIGN_OR_RETURN(auto out, parse_fetch(in));
    if (in.min_bytes() < 0) return base::invalid("min_bytes must not be negative");
    out.min_bytes = std::max(1, in.min_bytes());
    if (in.max_wait_ms() < 0) return base::invalid("max_wait_ms must not be negative");
    out.max_wait = timeout_of(in.max_wait_ms());
    out.forwarded = in.forwarded();
    out.any_replica = in.any_replica();
    return out;
}

base::Result<FetchAsk> read_fetch_stream(base::View message) {
    ASSIGN_OR_RETURN(const auto in, parse_proto<v1::FetchStreamRequest>(message, kMostFetchBytes));
    return parse_fetch(in);
}

base::Bytes encode(const FetchAsk& ask) {
    v1::FetchRequest out;
    const auto id = uuid_bytes(ask.topic.id);
    out.set_topic_id(id.data(), id.size());
    out.set_partition(ask.partition);
    out.set_offset(ask.offset);
    out.set_max_bytes(static_cast<int32_t>(ask.max_bytes));
    out.set_min_bytes(ask.min_bytes);
    out.set_max_wait_ms(static_cast<int32_t>(ask.max_wait.count()));
    out.set_isolation(static_cast<v1::Isolation>(ask.isolation));
    out.set_form(ask.form == Form::batches ? v1::BATCHES : v1::RECORDS);
    out.set_forwarded(true);
    out.set_any_replica(ask.any_replica);
    return serialize_proto(out);
}

base::Bytes encode_head(const ProduceAsk& ask) {
    base::Bytes out;
    put_field(out, ProduceRequest::kTopicIdFieldNumber, uuid_bytes(ask.topic.id));
    put_field(out, ProduceRequest::kPartitionFieldNumber, ask.partition.value_or(-1));
    put_field(out, ProduceRequest::kAcksFieldNumber,
              ask.acks == -1  ? v1::ACKS_ALL
              : ask.acks == 1 ? v1::ACKS_LEADER
                              : v1::ACKS_NONE);
    put_field(out, ProduceRequest::kTimeoutMsFieldNumber, ask.timeout.count());
    put_field(out, ProduceRequest::kForwardedFieldNumber, 1);
    if (!ask.transactional_id.empty())
        put_field(out, ProduceRequest::kTransactionalIdFieldNumber, ask.transactional_id);
    base::put_bytes_head(out, ProduceRequest::kBatchFieldNumber, ask.batch.size());
    return out;
}

}  // namespace broker::rpc
