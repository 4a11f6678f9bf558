#include "storage/cleaner/table_reader.h"

#include <set>

#include "common/kafka/records/markers.h"
#include "storage/cleaner/filter.h"

namespace storage::cleaner {

bool TableReader::fetch(const PartitionLog& log, base::Offset high_watermark, uint32_t max_bytes) {
    const auto read = log.read(position_, log.last_stable_offset(high_watermark), max_bytes, true);
    if (!read.ok()) return false;
    const auto aborted = log.aborted(position_, read->next).run();
    if (!aborted.ok()) return false;
    auto next = aborted->begin();
    std::set<base::ProducerId> skipped;
    for (const auto& slice : read->slices) {
        base::Bytes bytes(slice.size);
        if (!slice.file->read_at(slice.position, bytes).ok()) return false;
        base::View rest = bytes;
        while (const auto batch = kafka::take_batch(rest)) {
            for (; next != aborted->end() && next->first <= batch->last_offset(); ++next)
                skipped.insert(next->producer);
            const auto marker = kafka::parse_marker(*batch);
            if (marker && !marker->committed) skipped.erase(marker->producer);
            const bool visible = !batch->control() && !(batch->transactional() &&
                                                        skipped.contains(batch->producer_id()));
            if (visible) apply(*batch);
        }
    }
    position_ = std::max(position_, read->next);
    return true;
}

void TableReader::apply(const kafka::BatchView& batch) {
    const auto unpacked = unpack(batch);
    kafka::RecordReader reader(batch, unpacked->records);
    while (reader.next()) {
        const kafka::Record& record = reader.record();
        if (record.offset < position_) continue;
        const std::string key(base::as_text(*record.key));
        if (record.value) values_[key] = base::as_text(*record.value);
        else values_.erase(key);
    }
}

}  // namespace storage::cleaner
