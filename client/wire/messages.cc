#include "client/wire/messages.h"

#include <utility>

#include "client/wire/fields.h"
#include "common/base/endian.h"
#include "common/base/protobuf.h"

namespace client {

namespace {

using base::FieldReader;
using base::put_bytes_head;
using base::put_field;

constexpr size_t kUuidBytes = 16;

void put_field(base::Bytes& out, uint32_t number, const base::Uuid& id) {
    const size_t at = out.size() + 2;
    put_bytes_head(out, number, kUuidBytes);
    out.resize(at + kUuidBytes);
    base::store_be(out.data() + at, id.hi);
    base::store_be(out.data() + at + 8, id.lo);
}

base::Uuid uuid_in(base::View bytes) {
    if (bytes.size() != kUuidBytes) return {};
    return {base::load_be<uint64_t>(bytes.data()), base::load_be<uint64_t>(bytes.data() + 8)};
}

int32_t leader_in(base::View message) {
    int32_t id = 0;  // proto3 omits a zero
    const bool valid = each_field(message, [&](const FieldReader& f) {
        if (f.number() == 1) id = f.int32();
    });
    return valid ? id : -1;
}

/// This and the following parsers return false if the message is malformed.
bool parse_broker(base::View message, Metadata& out) {
    int32_t id = 0;
    std::string address;
    const bool valid = each_field(message, [&](const FieldReader& f) {
        if (f.number() == 1) id = f.int32();
        if (f.number() == 2) address = f.text();
    });
    out.brokers[id] = address;
    return valid;
}

bool parse_partition(base::View message, Metadata& out) {
    // Bounds the allocation. No real broker reports more.
    constexpr size_t max_partitions = 1'000'000;
    size_t index = 0;
    int32_t leader = -1;
    const bool valid = each_field(message, [&](const FieldReader& f) {
        if (f.number() == 1) index = static_cast<size_t>(f.int64());
        if (f.number() == 2) leader = leader_in(f.bytes());
    });
    if (!valid || index >= max_partitions) return false;
    if (index >= out.leaders.size()) out.leaders.resize(index + 1, -1);
    out.leaders[index] = leader;
    return true;
}

bool parse_topic(base::View message, Metadata& out) {
    bool valid = true;
    const bool complete = each_field(message, [&](const FieldReader& f) {
        if (f.number() == 2) out.id = uuid_in(f.bytes());
        if (f.number() == 3) out.error.code = code_in(f);
        if (f.number() == 4) out.error.message = f.text();
        if (f.number() == 5) valid = valid && parse_partition(f.bytes(), out);
    });
    return complete && valid;
}

bool parse_aborted(base::View message, std::vector<AbortedTransaction>& out) {
    AbortedTransaction row{.producer_id = 0, .first_offset = 0};
    const bool valid = each_field(message, [&](const FieldReader& f) {
        if (f.number() == 1) row.producer_id = f.int64();
        if (f.number() == 2) row.first_offset = f.int64();
    });
    out.push_back(row);
    return valid;
}

bool parse_offset(base::View message, std::vector<GroupOffset>& out) {
    GroupOffset row{.topic = {}, .partition = 0, .offset = 0};
    const bool valid = each_field(message, [&](const FieldReader& f) {
        if (f.number() == 1) row.topic = f.text();
        if (f.number() == 2) row.partition = f.int32();
        if (f.number() == 3) row.offset = f.int64();
        if (f.number() == 4) row.error.code = code_in(f);
        if (f.number() == 5) row.error.message = f.text();
    });
    out.push_back(std::move(row));
    return valid;
}

void put_offsets(base::Bytes& out, uint32_t number, const std::vector<GroupOffset>& rows) {
    for (const auto& row : rows) {
        base::Bytes one;
        put_field(one, 1, row.topic);
        put_field(one, 2, row.partition);
        put_field(one, 3, row.offset);
        put_field(out, number, one);
    }
}

bool parse_produce_reply(base::View message, std::vector<ProduceReply>& out) {
    auto& reply = out.emplace_back(ProduceReply{.error = {}, .base_offset = 0, .leader = -1});
    return each_field(message, [&](const FieldReader& f) {
        parse_error(f, reply.error);
        if (f.number() == 4) reply.base_offset = f.int64();
        if (f.number() == 7) reply.leader = leader_in(f.bytes());
    });
}

}  // namespace

base::Bytes produce_head(const ProduceTarget& to, size_t batch_bytes) {
    base::Bytes out;
    out.reserve(to.transactional_id.size() + 64);
    put_field(out, 2, to.topic);
    put_field(out, 3, to.partition);
    put_field(out, 5, to.timeout_ms);
    if (!to.transactional_id.empty()) put_field(out, 9, to.transactional_id);
    put_bytes_head(out, 6, batch_bytes);
    return out;
}

void add_to_bundle(base::Bytes& bundle, base::View head, base::View rest) {
    put_bytes_head(bundle, 10, head.size() + rest.size());
    bundle.insert(bundle.end(), head.begin(), head.end());
    bundle.insert(bundle.end(), rest.begin(), rest.end());
}

base::Result<ProduceReplies> read_produce_replies(base::View message) {
    ProduceReplies out;
    bool valid = true;
    const bool complete = each_field(message, [&](const FieldReader& f) {
        if (f.number() == 10) valid = valid && parse_produce_reply(f.bytes(), out.all);
        if (f.number() == 11) out.takes_bundles = f.int64() != 0;
    });
    if (out.all.empty()) valid = valid && parse_produce_reply(message, out.all);
    if (!complete || !valid) return unreadable();
    return out;
}

base::Bytes encode(const FetchParams& from) {
    base::Bytes out;
    put_field(out, 2, from.topic);
    put_field(out, 3, from.partition);
    put_field(out, 4, from.offset);
    put_field(out, 5, static_cast<int64_t>(from.max_bytes));
    put_field(out, 6, from.committed ? 1 : 0);
    put_field(out, 7, 1);  // BATCHES
    return out;
}

base::Result<FetchReply> read_fetch_reply(const Pieces& message) {
    FetchReply out{.error = {}, .leader = -1, .next_offset = 0, .batches = {}, .aborted = {}};
    bool valid = true;
    const bool complete = each_field(message, [&](const FieldReader& f) {
        parse_error(f, out.error);
        if (f.number() == 6) out.leader = leader_in(f.bytes());
        if (f.number() == 7) out.next_offset = f.int64();
        if (f.number() == 8) out.batches = f.content();
        if (f.number() == 10) valid = valid && parse_aborted(f.bytes(), out.aborted);
    });
    if (!complete || !valid) return unreadable();
    return out;
}

base::Bytes metadata_request(std::string_view topic, bool create) {
    base::Bytes out;
    put_field(out, 1, topic);
    put_field(out, 2, create ? 1 : 0);
    return out;
}

base::Result<Metadata> read_metadata(base::View message) {
    Metadata out;
    bool valid = true;
    const bool complete = each_field(message, [&](const FieldReader& f) {
        if (f.number() == 1) valid = valid && parse_broker(f.bytes(), out);
        if (f.number() == 2) valid = valid && parse_topic(f.bytes(), out);
    });
    if (!complete || !valid) return unreadable();
    return out;
}

kafka::Error first_error(const Metadata& metadata) {
    if (metadata.error.code != kafka::ErrorCode::none || !metadata.leaders.empty())
        return metadata.error;
    return {kafka::ErrorCode::unknown_topic_or_partition, "it has no partitions"};
}

base::Bytes producer_request(std::string_view transactional_id, int32_t timeout_ms) {
    base::Bytes out;
    if (transactional_id.empty()) return out;
    put_field(out, 1, transactional_id);
    put_field(out, 2, timeout_ms);
    return out;
}

base::Bytes end_request(const TransactionRef& transaction, bool commit) {
    base::Bytes out;
    put_field(out, 1, transaction.transactional_id);
    put_field(out, 2, transaction.producer_id);
    put_field(out, 3, transaction.producer_epoch);
    put_field(out, 4, commit ? 1 : 0);
    return out;
}

base::Result<ProducerId> read_producer_id(base::View message) {
    ProducerId out{.error = {}, .id = 0, .epoch = 0};
    const bool valid = each_field(message, [&](const FieldReader& f) {
        parse_error(f, out.error);
        if (f.number() == 3) out.id = f.int64();
        if (f.number() == 4) out.epoch = static_cast<int16_t>(f.int64());
    });
    if (!valid) return unreadable();
    return out;
}

base::Bytes offset_request(std::string_view topic, int32_t partition, int64_t timestamp_ms,
                           bool committed) {
    base::Bytes out;
    put_field(out, 1, topic);
    put_field(out, 2, partition);
    put_field(out, 3, timestamp_ms);
    put_field(out, 4, committed ? 1 : 0);
    return out;
}

base::Result<OffsetAt> read_offset(base::View message) {
    OffsetAt out{.error = {}, .offset = 0};
    const bool valid = each_field(message, [&](const FieldReader& f) {
        parse_error(f, out.error);
        if (f.number() == 3) out.offset = f.int64();
    });
    if (!valid) return unreadable();
    return out;
}

base::Bytes join_request(std::string_view group, const std::vector<std::string>& topics,
                         const Member& member, const std::vector<GroupOffset>& owned) {
    base::Bytes out;
    put_field(out, 1, group);
    for (const auto& topic : topics) put_field(out, 2, topic);
    put_field(out, 3, member.id);
    put_field(out, 4, 1);  // incremental
    put_field(out, 5, member.generation);
    put_offsets(out, 6, owned);
    return out;
}

base::Result<JoinReply> read_join_reply(base::View message) {
    JoinReply out;
    out.member.generation = 0;
    bool valid = true;
    const bool complete = each_field(message, [&](const FieldReader& f) {
        parse_error(f, out.error);
        if (f.number() == 3) out.member.id = f.text();
        if (f.number() == 4) out.member.generation = f.int32();
        if (f.number() == 5) valid = valid && parse_offset(f.bytes(), out.partitions);
        if (f.number() == 6) out.revoked = f.int64() != 0;
        if (f.number() == 7) out.incremental = f.int64() != 0;
    });
    if (!complete || !valid) return unreadable();
    return out;
}

base::Bytes leave_request(std::string_view group, std::string_view member_id) {
    base::Bytes out;
    put_field(out, 1, group);
    put_field(out, 2, member_id);
    return out;
}

base::Bytes encode(const GroupPositions& positions, const TransactionRef& transaction) {
    base::Bytes out;
    put_field(out, 1, positions.group);
    put_offsets(out, 2, positions.offsets);
    if (!positions.member.id.empty()) {
        put_field(out, 3, positions.member.id);
        put_field(out, 4, positions.member.generation);
    }
    if (!transaction.transactional_id.empty()) {
        put_field(out, 5, transaction.transactional_id);
        put_field(out, 6, transaction.producer_id);
        put_field(out, 7, transaction.producer_epoch);
    }
    return out;
}

base::Result<std::vector<GroupOffset>> read_commit_reply(base::View message) {
    std::vector<GroupOffset> out;
    bool valid = true;
    const bool complete = each_field(message, [&](const FieldReader& f) {
        if (f.number() == 1) valid = valid && parse_offset(f.bytes(), out);
    });
    if (!complete || !valid) return unreadable();
    return out;
}

kafka::Error first_error(const std::vector<GroupOffset>& offsets) {
    kafka::Error out;
    for (const GroupOffset& row : offsets) {
        // Callers may ignore unknown_topic_or_partition, so it must not hide another error.
        const bool has_error = out.code != kafka::ErrorCode::none &&
                               out.code != kafka::ErrorCode::unknown_topic_or_partition;
        if (!has_error && row.error.code != kafka::ErrorCode::none) out = row.error;
    }
    return out;
}

base::Result<Committed> read_committed(base::View message) {
    Committed out;
    bool valid = true;
    const bool complete = each_field(message, [&](const FieldReader& f) {
        parse_error(f, out.error);
        if (f.number() == 3) valid = valid && parse_offset(f.bytes(), out.offsets);
    });
    if (!complete || !valid) return unreadable();
    return out;
}

kafka::Error first_error(const Committed& committed) {
    if (committed.error.code != kafka::ErrorCode::none) return committed.error;
    return first_error(committed.offsets);
}

base::Bytes create_request(std::string_view topic, int32_t partitions, int32_t replicas,
                           const std::map<std::string, std::string>& configs) {
    base::Bytes out;
    put_field(out, 1, topic);
    put_field(out, 2, partitions);
    put_field(out, 3, replicas);
    for (const auto& [name, value] : configs) {
        base::Bytes one;
        put_field(one, 1, name);
        put_field(one, 2, value);
        put_field(out, 4, one);
    }
    return out;
}

base::Bytes delete_request(std::string_view topic) {
    base::Bytes out;
    put_field(out, 1, topic);
    return out;
}

base::Result<StatusReply> read_status_reply(base::View message) {
    StatusReply out;
    const bool valid =
        each_field(message, [&](const FieldReader& f) { parse_error(f, out.error); });
    if (!valid) return unreadable();
    return out;
}

}  // namespace client
