#include "cli/partitions/set_aside_records.h"

#include "common/kafka/records/compression.h"
#include "common/kafka/records/markers.h"
#include "common/kafka/records/records.h"

namespace cli {
namespace {

constexpr size_t max_decompressed_bytes = size_t{1} << 30;

std::optional<std::string_view> nullable_text(const std::optional<base::View>& bytes) {
    return bytes ? std::optional(base::as_text(*bytes)) : std::nullopt;
}

}  // namespace

base::Status SetAsideRecords::read(const replication::set_aside::Reader& file) {
    Markers markers;
    base::Status status = file.each_batch([&](const kafka::BatchView& batch) {
        if (const auto marker = kafka::parse_marker(batch))
            markers[{marker->producer, batch.base_offset()}] = marker->committed;
    });
    const base::Status read = file.each_batch([&](const kafka::BatchView& batch) {
        if (should_visit(file.header().id, batch, markers))
            status.Update(visit_records(file.header(), batch));
    });
    status.Update(read);
    return status;
}

bool SetAsideRecords::should_visit(const base::TopicPartition& id, const kafka::BatchView& batch,
                                   const Markers& markers) {
    base::Offset& visited_to = visited_to_[{id, batch.leader_epoch()}];
    if (batch.control() || batch.base_offset() < visited_to) return false;
    visited_to = batch.next_offset();
    if (!batch.transactional()) return true;
    const auto marker = markers.upper_bound({batch.producer_id(), batch.base_offset()});
    if (marker == markers.end() || marker->first.first != batch.producer_id()) {
        undecided_ += batch.count();
        return true;
    }
    if (!marker->second) aborted_ += batch.count();
    return marker->second;
}

base::Status SetAsideRecords::visit_records(const replication::set_aside::Header& header,
                                            const kafka::BatchView& batch) const {
    const std::string context = "the batch at offset " + std::to_string(batch.base_offset());
    const auto codec = batch.codec();
    if (!codec) return base::data_loss(context + " has an unknown codec");
    ASSIGN_OR_RETURN(const auto records,
                     kafka::decompress(*codec, batch.records(), max_decompressed_bytes));
    kafka::RecordReader reader(batch, records.bytes());
    while (reader.next()) {
        const kafka::Record& record = reader.record();
        RecordView view{.topic = header.topic,
                        .partition = header.id.index,
                        .offset = record.offset,
                        .timestamp = record.timestamp,
                        .key = nullable_text(record.key),
                        .value = nullable_text(record.value),
                        .headers = {}};
        for (const auto& record_header : record.headers)
            view.headers.push_back({record_header.key, nullable_text(record_header.value)});
        visit_(view);
    }
    return reader.ok() ? base::ok() : base::data_loss(context + ": " + std::string(reader.error()));
}

}  // namespace cli
