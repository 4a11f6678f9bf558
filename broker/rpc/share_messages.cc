#include "broker/rpc/share_messages.h"

#include <algorithm>
#include <utility>

#include "broker/peers/proto_messages.h"
#include "broker/rpc/member_broker.h"
#include "common/base/protobuf.h"
#include "common/kafka/records/batch.h"
#include "common/kafka/records/compression.h"
#include "common/kafka/records/records.h"
#include "proto/broker.pb.h"

namespace broker::rpc {

namespace {

namespace v1 = moldau::broker::v1;

constexpr size_t kMaxShareRequestBytes = 1 << 20;
constexpr int32_t kMaxShareWaitMs = 30'000;

base::Result<Acknowledgement> read_acknowledgement(const v1::Acknowledgement& in) {
    if (in.type() == v1::ACKNOWLEDGE_UNSPECIFIED || !v1::AcknowledgeType_IsValid(in.type()))
        return base::invalid("an acknowledgement needs a type: accept, release, reject or renew");
    if (in.first_offset() < 0 || in.last_offset() < in.first_offset())
        return base::invalid("an acknowledgement needs 0 <= first_offset <= last_offset");
    return Acknowledgement{.topic = in.topic(),
                           .partition = in.partition(),
                           .first = in.first_offset(),
                           .last = in.last_offset(),
                           .type = static_cast<Acknowledgement::Type>(in.type())};
}

/// Decodes acquired records into a reply until that is full.
class AcquiredDecoder {
  public:
    AcquiredDecoder(Acquired& acquired, int32_t max_records, const RenderRoom& room)
        : acquired_(acquired), max_records_(max_records), room_(room) {}

    base::Result<base::Bytes> run() {
        base::Status status;
        while (status.ok() && !acquired_.partitions.empty() && !is_full()) {
            status = add_batch();
            if (!partition().ranges.empty()) continue;
            end_run();
            acquired_.partitions.pop_front();
        }
        end_run();
        // After some records, the next call reports the error.
        if (count_ == 0) RETURN_IF_ERROR(status);
        return std::move(out_);
    }

  private:
    Acquired::Partition& partition() { return acquired_.partitions.front(); }
    bool is_full() const {
        return count_ >= max_records_ || (count_ > 0 && out_.size() + run_.size() >= room_.reply);
    }

    /// Leaves the batch in the partition unless all its acquired records fit.
    base::Status add_batch() {
        base::View rest = partition().batches;
        const auto batch = kafka::take_batch(rest);
        if (!batch) {
            skip_to(partition().ranges.back().last + 1);
            return base::ok();
        }
        if (!batch->control() && batch->next_offset() > partition().ranges.front().first) {
            // A corrupt offset would pass for a gap, which is never delivered again.
            if (!batch->crc_ok()) return base::data_loss("the checksum of a batch is wrong");
            const auto codec = batch->codec();
            if (!codec) return base::data_loss("unknown compression codec in a batch");
            if (*codec == kafka::Codec::none) {
                RETURN_IF_ERROR(add_records(*batch, batch->records()));
            } else {
                const auto records = kafka::decompress(*codec, batch->records(), room_.batch);
                RETURN_IF_ERROR(records.status());
                RETURN_IF_ERROR(add_records(*batch, records->bytes()));
            }
        }
        if (!is_full()) partition().batches = rest;
        return base::ok();
    }

    base::Status add_records(const kafka::BatchView& batch, base::View records) {
        auto& ranges = partition().ranges;
        kafka::RecordReader reader(batch, records);
        while (!is_full() && reader.next()) {
            const auto& record = reader.record();
            skip_to(record.offset);
            if (ranges.empty()) break;
            auto& range = ranges.front();
            if (record.offset < range.first) continue;
            if (range.delivery_count != delivery_count_) end_run();
            delivery_count_ = range.delivery_count;
            put_record(run_, v1::AcquiredRecords::kRecordsFieldNumber, record, scratch_);
            ++count_;
            if (range.first++ == range.last) ranges.pop_front();
        }
        return reader.ok() ? base::ok() : base::data_loss(std::string(reader.error()));
    }

    /// The acquired offsets before this one have no record.
    void skip_to(base::Offset offset) {
        auto& ranges = partition().ranges;
        while (!ranges.empty() && ranges.front().first < offset) {
            auto& range = ranges.front();
            acquired_.gaps.push_back({partition().topic, partition().index, range.first,
                                      std::min(range.last, offset - 1),
                                      Acknowledgement::Type::gap});
            range.first = offset;
            if (range.first > range.last) ranges.pop_front();
        }
    }

    /// Completes the AcquiredRecords message of the records in `run_`.
    void end_run() {
        if (run_.empty()) return;
        using Run = v1::AcquiredRecords;
        base::put_field(run_, Run::kTopicFieldNumber, partition().topic);
        base::put_field(run_, Run::kPartitionFieldNumber, partition().index);
        base::put_field(run_, Run::kDeliveryCountFieldNumber, delivery_count_);
        base::put_field(out_, v1::ShareConsumeReply::kAcquiredFieldNumber, run_);
        run_.clear();
    }

    Acquired& acquired_;
    const int32_t max_records_;
    const RenderRoom room_;
    base::Bytes out_;
    base::Bytes run_;  // records of the first partition with the same delivery count
    base::Bytes scratch_;
    int32_t delivery_count_ = 0;
    int32_t count_ = 0;
};

}  // namespace

base::Result<ShareConsumeRequest> read_share_consume(base::View message, bool first) {
    ASSIGN_OR_RETURN(const auto in,
                     parse_proto<v1::ShareConsumeRequest>(message, kMaxShareRequestBytes));
    if (in.max_records() < 0) return base::invalid("max_records must not be negative");
    if (in.max_wait_ms() < 0 || in.max_wait_ms() > kMaxShareWaitMs)
        return base::invalid("max_wait_ms must be from 0 to " + std::to_string(kMaxShareWaitMs));
    ShareConsumeRequest out;
    out.max_records = in.max_records();
    out.max_wait = std::chrono::milliseconds(in.max_wait_ms());
    for (const auto& row : in.acknowledgements()) {
        ASSIGN_OR_RETURN(auto acknowledgement, read_acknowledgement(row));
        out.acknowledgements.push_back(std::move(acknowledgement));
    }
    if (!first) return out;
    if (in.group_id().empty()) return base::invalid("group_id is required");
    out.group = in.group_id();
    out.topics.assign(in.topics().begin(), in.topics().end());
    RETURN_IF_ERROR(check_subscription(out.group, out.topics));
    return out;
}

base::Result<base::Bytes> take_records(Acquired& acquired, int32_t max_records,
                                       const RenderRoom& room) {
    return AcquiredDecoder(acquired, max_records, room).run();
}

base::Bytes encode(const ShareReplyHead& head) {
    v1::ShareConsumeReply out;
    set_reply_error(out, head.error.code, head.error.message);
    for (const auto& result : head.results)
        set_reply_error(*out.add_results(), result.code, result.message);
    out.set_lock_timeout_ms(head.lock_timeout_ms);
    return serialize_proto(out);
}

}  // namespace broker::rpc
