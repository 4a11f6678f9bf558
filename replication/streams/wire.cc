#include "replication/streams/wire.h"

#include <google/protobuf/io/coded_stream.h>

#include <algorithm>
#include <climits>
#include <variant>

#include "common/base/protobuf.h"
#include "proto/replication.pb.h"
#include "replication/streams/short_message.h"

namespace replication::streams {

namespace {

namespace v1 = moldau::replication::v1;

using base::bytes_tag;
using base::FieldReader;
using base::TopicPartition;
using base::varint_tag;
using google::protobuf::io::CodedInputStream;
using replica::Acknowledgement;
using replica::Attach;
using replica::AttachReply;

base::Status unreadable() { return base::invalid("a message that can't be read"); }

// ---------------------------------------------------------------------------------- one partition

void put(v1::Partition& out, const TopicPartition& id) {
    out.set_topic_hi(id.topic.hi);
    out.set_topic_lo(id.topic.lo);
    out.set_index(id.index);
}

void put_partition(ShortMessage& out, uint32_t number, const TopicPartition& id) {
    ShortMessage partition;
    partition.put_fixed64(v1::Partition::kTopicHiFieldNumber, id.topic.hi);
    partition.put_fixed64(v1::Partition::kTopicLoFieldNumber, id.topic.lo);
    partition.put(v1::Partition::kIndexFieldNumber, id.index);
    out.put_message(number, partition);
}

base::Status check_partition(const TopicPartition& id) {
    if (id.topic == base::Uuid{}) return base::invalid("a partition of no topic");
    if (id.index < 0) return base::invalid("a partition below 0");
    return base::ok();
}

base::Result<TopicPartition> taken(const v1::Partition& in) {
    const TopicPartition id{{in.topic_hi(), in.topic_lo()}, in.index()};
    RETURN_IF_ERROR(check_partition(id));
    return id;
}

base::Status check_epoch(replica::LeaderEpoch epoch) {
    return epoch < 0 ? base::invalid("a negative leader epoch") : base::ok();
}

base::Status check_offsets(std::initializer_list<replica::Offset> offsets) {
    for (const auto offset : offsets)
        if (offset < 0) return base::invalid("a negative offset");
    return base::ok();
}

base::Result<Of<Attach>> taken(const v1::Attach& in, base::BrokerId from) {
    ASSIGN_OR_RETURN(const TopicPartition id, taken(in.partition()));
    RETURN_IF_ERROR(check_epoch(in.epoch()));
    RETURN_IF_ERROR(check_offsets({in.end(), in.synced(), in.compacted(), in.purged()}));
    if (in.last_epoch() < -1) return base::invalid("a negative leader epoch");
    RETURN_IF_ERROR(check_offsets({in.start()}));
    return Of<Attach>{id,
                      {.from = from,
                       .broker_epoch = in.broker_epoch(),
                       .epoch = in.epoch(),
                       .session = in.session(),
                       .end = in.end(),
                       .synced = in.synced(),
                       .last_epoch = in.last_epoch(),
                       .leaves = in.leaves(),
                       .damaged = in.damaged(),
                       .start = in.has_start() ? in.start() : replica::kNotTold,
                       .compacted = in.compacted(),
                       .purged = in.has_purged() ? in.purged() : replica::kNotTold,
                       .slow_disk = in.slow_disk()}};
}

/// Nothing if a newer version has an outcome that this one does not know.
base::Result<std::optional<Of<AttachReply>>> taken(const v1::AttachReply& in) {
    ASSIGN_OR_RETURN(const TopicPartition id, taken(in.partition()));
    RETURN_IF_ERROR(check_epoch(in.epoch()));
    AttachReply out{.epoch = in.epoch(), .session = in.session(), .outcome = {}};
    switch (in.outcome_case()) {
        case v1::AttachReply::kNotNow:
            out.outcome = replica::NotNow{};
            break;
        case v1::AttachReply::kAccepted: {
            const auto& a = in.accepted();
            RETURN_IF_ERROR(check_offsets({a.from(), a.start(), a.high_watermark()}));
            out.outcome = replica::Accepted{a.from(), a.start(), a.high_watermark()};
            break;
        }
        case v1::AttachReply::kDiverged:
            if (in.diverged().epoch() < -1 || in.diverged().end() < -1)
                return base::invalid("an end of an epoch below -1");
            out.outcome = replica::Diverged{{in.diverged().epoch(), in.diverged().end()}};
            break;
        case v1::AttachReply::kRestart:
            RETURN_IF_ERROR(check_offsets({in.restart().at()}));
            out.outcome = replica::Restart{in.restart().at()};
            break;
        case v1::AttachReply::OUTCOME_NOT_SET:
            return std::nullopt;
    }
    return Of<AttachReply>{id, out};
}

void put(v1::AttachReply& out, const replica::NotNow&) { out.mutable_not_now(); }
void put(v1::AttachReply& out, const replica::Accepted& accepted) {
    auto& body = *out.mutable_accepted();
    body.set_from(accepted.from);
    body.set_start(accepted.start);
    body.set_high_watermark(accepted.high_watermark);
}
void put(v1::AttachReply& out, const replica::Diverged& diverged) {
    out.mutable_diverged()->set_epoch(diverged.known.epoch);
    out.mutable_diverged()->set_end(diverged.known.end);
}
void put(v1::AttachReply& out, const replica::Restart& restart) {
    out.mutable_restart()->set_at(restart.at);
}

std::string encode_attaches(const std::vector<Of<Attach>>& attaches) {
    v1::FollowerMessage out;
    for (const auto& [id, attach] : attaches) {
        auto& a = *out.add_attaches();
        put(*a.mutable_partition(), id);
        a.set_broker_epoch(attach.broker_epoch);
        a.set_epoch(attach.epoch);
        a.set_session(attach.session);
        a.set_end(attach.end);
        a.set_synced(attach.synced);
        a.set_last_epoch(attach.last_epoch);
        a.set_leaves(attach.leaves);
        a.set_damaged(attach.damaged);
        a.set_slow_disk(attach.slow_disk);
        if (attach.start != replica::kNotTold) a.set_start(attach.start);
        a.set_compacted(attach.compacted);
        if (attach.purged != replica::kNotTold) a.set_purged(attach.purged);
    }
    return out.SerializeAsString();
}

/// The field of a LeaderMessage that holds `message`.
std::string field(uint32_t number, const std::string& message) {
    ShortMessage head;
    head.put_length(number, message.size());
    return std::string(head.text()) + message;
}

// ------------------------------------------------------------------------------- reading messages

/// Merges the current field into `out`. These messages have no repeated fields, so they can't take
/// much more memory than their bytes.
base::Status read_message(const FieldReader& fields, google::protobuf::MessageLite& out) {
    const base::View content = fields.bytes();
    CodedInputStream in(reinterpret_cast<const uint8_t*>(content.data()),
                        static_cast<int>(content.size()));
    return out.MergeFromCodedStream(&in) && in.ConsumedEntireMessage() ? base::ok() : unreadable();
}

template <class T>
base::Status check_count(const std::vector<T>& parts) {
    if (parts.size() < kMostParts) return base::ok();
    return base::exhausted("more than " + std::to_string(kMostParts) + " parts in a message");
}

/// Merges the content of a Partition field into `id`. False if it is malformed.
bool read_partition(base::View content, TopicPartition& id) {
    FieldReader fields(content);
    while (fields.next()) {
        if (fields.tag() == fixed64_tag(v1::Partition::kTopicHiFieldNumber))
            id.topic.hi = fixed64_of(fields.bytes());
        else if (fields.tag() == fixed64_tag(v1::Partition::kTopicLoFieldNumber))
            id.topic.lo = fixed64_of(fields.bytes());
        else if (fields.tag() == varint_tag(v1::Partition::kIndexFieldNumber))
            id.index = fields.int32();
    }
    return fields.ok();
}

base::Status read_acknowledgement(base::View content, base::BrokerId from,
                                  FollowerMessage& message) {
    using Fields = v1::Acknowledgement;
    RETURN_IF_ERROR(check_count(message.acknowledgements));
    TopicPartition id{{}, 0};
    // Absent fields are 0 in proto3.
    Acknowledgement out{.from = from,
                        .broker_epoch = 0,
                        .epoch = 0,
                        .session = 0,
                        .held = 0,
                        .synced = 0,
                        .start = replica::kNotTold,
                        .compacted = 0,
                        .purged = 0};
    bool has_start = false;
    FieldReader fields(content);
    while (fields.next()) {
        switch (fields.tag()) {
            case bytes_tag(Fields::kPartitionFieldNumber):
                if (!read_partition(fields.bytes(), id)) return unreadable();
                break;
            case varint_tag(Fields::kBrokerEpochFieldNumber):
                out.broker_epoch = fields.int64();
                break;
            case varint_tag(Fields::kEpochFieldNumber):
                out.epoch = fields.int32();
                break;
            case varint_tag(Fields::kSessionFieldNumber):
                out.session = fields.value();
                break;
            case varint_tag(Fields::kHeldFieldNumber):
                out.held = fields.int64();
                break;
            case varint_tag(Fields::kSyncedFieldNumber):
                out.synced = fields.int64();
                break;
            case varint_tag(Fields::kStartFieldNumber):
                out.start = fields.int64();
                has_start = true;
                break;
            case varint_tag(Fields::kCompactedFieldNumber):
                out.compacted = fields.int64();
                break;
            case varint_tag(Fields::kPurgedFieldNumber):
                out.purged = fields.int64();
                break;
            case varint_tag(Fields::kProbeFieldNumber):
                out.probe = fields.int64();
                break;
            default:
                break;
        }
    }
    if (!fields.ok()) return unreadable();
    RETURN_IF_ERROR(check_partition(id));
    RETURN_IF_ERROR(check_epoch(out.epoch));
    RETURN_IF_ERROR(check_offsets(
        {out.held, out.synced, has_start ? out.start : 0, out.compacted, out.purged}));
    message.acknowledgements.emplace_back(id, out);
    return base::ok();
}

base::Status read_records(base::View content, LeaderMessage& message) {
    RETURN_IF_ERROR(check_count(message.records));
    Records out{.id = {{}, 0}};
    auto& offer = out.offer;
    offer.epoch = 0;  // as proto3 has what is absent
    FieldReader fields(content);
    while (fields.next()) {
        switch (fields.tag()) {
            case bytes_tag(v1::Records::kPartitionFieldNumber):
                if (!read_partition(fields.bytes(), out.id)) return unreadable();
                break;
            case bytes_tag(v1::Records::kBatchesFieldNumber):
                out.batches = fields.bytes();
                break;
            case varint_tag(v1::Records::kEpochFieldNumber):
                offer.epoch = fields.int32();
                break;
            case varint_tag(v1::Records::kSessionFieldNumber):
                offer.session = fields.value();
                break;
            case varint_tag(v1::Records::kFromFieldNumber):
                offer.from = fields.int64();
                break;
            case varint_tag(v1::Records::kHighWatermarkFieldNumber):
                offer.high_watermark = fields.int64();
                break;
            case varint_tag(v1::Records::kStartFieldNumber):
                offer.start = fields.int64();
                break;
            case varint_tag(v1::Records::kCompactedFieldNumber):
                offer.compacted = fields.int64();
                break;
            case varint_tag(v1::Records::kPurgedFieldNumber):
                offer.purged = fields.int64();
                break;
            case varint_tag(v1::Records::kProbeFieldNumber):
                offer.probe = fields.int64();
                break;
            default:
                break;
        }
    }
    if (!fields.ok()) return unreadable();
    RETURN_IF_ERROR(check_partition(out.id));
    RETURN_IF_ERROR(check_epoch(offer.epoch));
    RETURN_IF_ERROR(check_offsets({offer.from, offer.high_watermark, offer.start, offer.purged}));
    if (offer.compacted < replica::kNotTold) return base::invalid("a negative offset");
    message.records.push_back(out);
    return base::ok();
}

}  // namespace

std::string encode(const Hello& hello) {
    v1::Hello out;
    out.set_version(hello.versions.min);
    out.set_newest_version(hello.versions.max);
    out.set_cluster_id(hello.cluster_id);
    out.set_from(hello.from.value);
    out.set_shard(hello.shard);
    out.set_wanted(hello.wanted);
    return out.SerializeAsString();
}

std::string encode(const FollowerMessage& message) {
    using Fields = v1::Acknowledgement;
    std::string out = message.attaches.empty() ? std::string() : encode_attaches(message.attaches);
    for (const auto& [id, ack] : message.acknowledgements) {
        ShortMessage body;
        put_partition(body, Fields::kPartitionFieldNumber, id);
        body.put(Fields::kBrokerEpochFieldNumber, ack.broker_epoch);
        body.put(Fields::kEpochFieldNumber, ack.epoch);
        body.put(Fields::kSessionFieldNumber, static_cast<int64_t>(ack.session));
        body.put(Fields::kHeldFieldNumber, ack.held);
        body.put(Fields::kSyncedFieldNumber, ack.synced);
        if (ack.start != replica::kNotTold)
            body.put_even_zero(Fields::kStartFieldNumber, ack.start);
        body.put(Fields::kCompactedFieldNumber, ack.compacted);
        body.put(Fields::kPurgedFieldNumber, ack.purged);
        body.put(Fields::kProbeFieldNumber, ack.probe);
        ShortMessage part;
        part.put_message(v1::FollowerMessage::kAcknowledgementsFieldNumber, body);
        out += part.text();
    }
    return out;
}

std::string encode(const Welcome& welcome) {
    v1::Welcome out;
    out.set_version(welcome.version);
    out.set_shards(welcome.shards);
    return field(v1::LeaderMessage::kWelcomeFieldNumber, out.SerializeAsString());
}

std::string encode(const Of<AttachReply>& reply) {
    v1::AttachReply out;
    put(*out.mutable_partition(), reply.first);
    out.set_epoch(reply.second.epoch);
    out.set_session(reply.second.session);
    std::visit([&out](const auto& outcome) { put(out, outcome); }, reply.second.outcome);
    return field(v1::LeaderMessage::kRepliesFieldNumber, out.SerializeAsString());
}

std::string encode_header(const TopicPartition& id, const replica::Offer& offer, size_t bytes) {
    using Fields = v1::Records;
    ShortMessage body;
    put_partition(body, Fields::kPartitionFieldNumber, id);
    body.put(Fields::kEpochFieldNumber, offer.epoch);
    body.put(Fields::kSessionFieldNumber, static_cast<int64_t>(offer.session));
    body.put(Fields::kFromFieldNumber, offer.from);
    body.put(Fields::kHighWatermarkFieldNumber, offer.high_watermark);
    body.put(Fields::kStartFieldNumber, offer.start);
    if (offer.compacted != replica::kNotTold)
        body.put_even_zero(Fields::kCompactedFieldNumber, offer.compacted);
    body.put(Fields::kPurgedFieldNumber, offer.purged);
    body.put(Fields::kProbeFieldNumber, offer.probe);
    if (bytes > 0) body.put_length(Fields::kBatchesFieldNumber, bytes);
    ShortMessage out;
    out.put_message(v1::LeaderMessage::kRecordsFieldNumber, body, bytes);
    return std::string(out.text());
}

base::Result<Hello> decode_hello(std::string_view bytes) {
    v1::Hello in;
    if (bytes.size() > INT_MAX || !in.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
        return base::invalid("a hello that can't be read");
    if (in.from() < 0) return base::invalid("a negative id");
    if (in.cluster_id().size() > kMostClusterIdBytes)
        return base::invalid("a cluster id that is too long");
    if (in.shard() >= kMostShards || in.wanted() >= kMostShards)
        return base::invalid("a shard that nobody has");
    return Hello{{in.version(), std::max(in.version(), in.newest_version())},
                 std::move(*in.mutable_cluster_id()),
                 {in.from()},
                 in.shard(),
                 in.wanted()};
}

base::Result<FollowerMessage> decode_follower(base::View bytes, base::BrokerId from) {
    if (bytes.size() > kMostFollowerBytes) return base::exhausted("a message that is too large");
    FollowerMessage out;
    FieldReader fields(bytes);
    while (fields.next()) {
        if (fields.tag() == bytes_tag(v1::FollowerMessage::kAttachesFieldNumber)) {
            v1::Attach attach;
            RETURN_IF_ERROR(check_count(out.attaches));
            RETURN_IF_ERROR(read_message(fields, attach));
            ASSIGN_OR_RETURN(auto one, taken(attach, from));
            out.attaches.push_back(std::move(one));
        } else if (fields.tag() == bytes_tag(v1::FollowerMessage::kAcknowledgementsFieldNumber)) {
            RETURN_IF_ERROR(read_acknowledgement(fields.bytes(), from, out));
        }
    }
    if (!fields.ok()) return unreadable();
    return out;
}

base::Result<LeaderMessage> decode_leader(base::View bytes) {
    if (bytes.size() > kMostLeaderBytes) return base::exhausted("a message that is too large");
    LeaderMessage out;
    FieldReader fields(bytes);
    while (fields.next()) {
        if (fields.tag() == bytes_tag(v1::LeaderMessage::kRecordsFieldNumber)) {
            RETURN_IF_ERROR(read_records(fields.bytes(), out));
        } else if (fields.tag() == bytes_tag(v1::LeaderMessage::kWelcomeFieldNumber)) {
            v1::Welcome welcome;
            RETURN_IF_ERROR(read_message(fields, welcome));
            if (welcome.shards() == 0 || welcome.shards() > kMostShards)
                return base::invalid("a number of shards that nobody has");
            out.welcome = Welcome{welcome.version(), welcome.shards()};
        } else if (fields.tag() == bytes_tag(v1::LeaderMessage::kRepliesFieldNumber)) {
            v1::AttachReply reply;
            RETURN_IF_ERROR(check_count(out.replies));
            RETURN_IF_ERROR(read_message(fields, reply));
            ASSIGN_OR_RETURN(auto one, taken(reply));
            if (one) out.replies.push_back(*std::move(one));
            else out.unsupported = "an answer of an unknown kind to a replica that attaches";
        }
    }
    if (!fields.ok()) return unreadable();
    return out;
}

}  // namespace replication::streams
