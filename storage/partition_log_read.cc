#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "common/kafka/records/compression.h"
#include "common/kafka/records/records.h"
#include "storage/partition_log.h"
#include "storage/read_ahead.h"

namespace storage {

namespace {

/// Bounds the files that one read opens, however small the segments are. A fetch may read
/// thousands of partitions, and in Kafka gets one segment of each.
constexpr size_t max_segments_per_read = 4;

/// Calls `see` with each record of the batch and its leader epoch, until it returns false.
/// kResourceExhausted if the records decompress to more than `max_record_bytes`.
template <class See>
base::Status each_record(const FileSlice& at, size_t max_record_bytes, See see) {
    ASSIGN_OR_RETURN(const base::Bytes bytes, read_batch(*at.file, at.position, at.size));
    const kafka::BatchView batch(bytes);
    const auto where = [&] {
        return at.file->path() + " at byte " + std::to_string(at.position) + ": ";
    };
    const auto codec = batch.codec();
    if (!codec) return base::data_loss(where() + "unknown codec");
    kafka::Decompressed unpacked;
    base::View records = batch.records();
    if (batch.compressed()) {
        auto done = kafka::decompress(*codec, records, max_record_bytes);
        if (absl::IsResourceExhausted(done.status())) return done.status();
        if (!done.ok()) return base::data_loss(where() + base::message(done.status()));
        unpacked = *std::move(done);
        records = unpacked.bytes();
    }
    kafka::RecordReader reader(batch, records);
    while (reader.next()) {
        if (!see(reader.record(), batch.leader_epoch())) return base::ok();
    }
    return reader.ok() ? base::ok() : base::data_loss(where() + std::string(reader.error()));
}

FileSlice slice_of(const Segment& segment, const Scan& at) {
    return {segment.file(), at.position(), at.size()};
}

template <class See>
base::Status each_record(const Segment& segment, const Scan& at, See see) {
    return each_record(slice_of(segment, at), TimestampSearch::max_bytes,
                       [&](const kafka::Record& record, base::LeaderEpoch) { return see(record); });
}

/// More records than there are offsets before `from`: one of them is there or later.
bool surely_has_record(base::Offset from, base::Offset first, int32_t count) {
    return count > std::max<base::Offset>(from - first, 0);
}

/// The records are read only where the header leaves it open.
base::Result<bool> has_record(const Segment& segment, const Scan& at, base::Offset from) {
    const auto& header = at.header();
    bool found = surely_has_record(from, header.base_offset(), header.count());
    if (found || header.count() == 0) return found;
    RETURN_IF_ERROR(each_record(segment, at, [&](const kafka::Record& record) {
        found = record.offset >= from;
        return !found;
    }));
    return found;
}

}  // namespace

base::Result<LogRead> PartitionLog::read(base::Offset from, base::Offset limit, uint32_t max_bytes,
                                         bool at_least_one) const {
    CHECK(from >= start_ && from <= end()) << " offset " << from;
    LogRead out;
    out.next = from;
    limit = std::min(limit, end());
    if (from >= limit) return out;
    size_t i = segments_.index_of(from);
    const Segment& holder = segments_[i];
    if (holder.damaged()) return base::data_loss(holder.file()->path() + " is known to be damaged");
    ASSIGN_OR_RETURN(const BatchPlace first, holder.find(from));
    out.has_record = surely_has_record(from, first.first, first.count);
    uint64_t position = first.position;
    for (; i < segments_.size(); ++i, position = 0) {
        const Segment& s = segments_[i];
        if (s.base() >= limit || s.damaged()) break;
        const bool whatever_size = at_least_one && out.slices.empty();
        ASSIGN_OR_RETURN(const SegmentCut cut,
                         s.run(position, limit, max_bytes - out.bytes, whatever_size));
        if (cut.bytes == position) break;
        const auto size = static_cast<uint32_t>(cut.bytes - position);
        out.slices.push_back({s.file(), position, size});
        out.bytes += size;
        out.may_have_empty_batches |= position < s.empty_batches_end();
        out.next = cut.end;
        if (cut.bytes < s.bytes() || out.bytes >= max_bytes) break;
        if (out.slices.size() == max_segments_per_read) break;
    }
    return out;
}

void PartitionLog::plan_read(base::Offset from, uint32_t max_bytes, ReadAhead& to) const {
    if (from < start_ || from >= end()) return;
    size_t i = segments_.index_of(from);
    const size_t last = std::min(i + max_segments_per_read, segments_.size());
    const ReadRest rest = segments_[i].plan_read(from, max_bytes, to);
    for (uint64_t left = rest.bytes; left > 0 && ++i < last;) {
        const Segment& segment = segments_[i];
        if (rest.is_upper_bound && segment.bytes() > 0)
            to.add_if_missing(segment.file(), 0, std::min(left, segment.bytes()));
        left = segment.plan_read(from, left, to).bytes;
    }
}

NextRecord PartitionLog::find_record(base::Offset from, base::Offset limit) const {
    limit = std::min(limit, end());
    base::Offset last = from;  // the batch before the one that is looked at
    base::Offset here = from;
    while (here < limit) {
        const Segment& s = segments_[segments_.index_of(here)];
        if (s.damaged()) return {here, false};
        const auto first = s.find(here);
        if (!first.ok()) return {here, false};
        Scan scan(*s.file(), first->position, s.bytes(), Scan::Depth::headers);
        while (here < s.end()) {
            const auto more = scan.next();
            if (!more.ok() || !*more) return {here, false};
            const base::Offset next = scan.header().next_offset();
            if (next > limit) return {last, false};
            const auto found = has_record(s, scan, from);
            if (!found.ok() || *found) return {here, found.ok()};
            last = std::exchange(here, next);
        }
    }
    return {last, false};
}

base::Result<std::optional<TimestampOffset>> TimestampSearch::run(size_t max_record_bytes) const {
    if (batch.size > max_record_bytes) return base::exhausted("the batch is too large");
    std::optional<TimestampOffset> found;
    RETURN_IF_ERROR(each_record(batch, max_record_bytes,
                                [&](const kafka::Record& record, base::LeaderEpoch epoch) {
                                    if (record.offset >= limit) return false;
                                    if (record.offset < start || record.timestamp < target)
                                        return true;
                                    found = TimestampOffset{record.timestamp, record.offset, epoch};
                                    return false;
                                }));
    return found;
}

base::Result<base::TimestampMs> TimestampSearch::largest() const {
    base::TimestampMs out = target;
    RETURN_IF_ERROR(
        each_record(batch, max_bytes, [&](const kafka::Record& record, base::LeaderEpoch) {
            if (record.offset >= limit) return false;
            if (record.offset >= start) out = std::max(out, record.timestamp);
            return true;
        }));
    return out;
}

base::Result<std::optional<TimestampOffset>> PartitionLog::find_timestamp(
    base::TimestampMs target, base::Offset limit, PostponedSearches* postponed) const {
    limit = std::min(limit, end());
    std::optional<TimestampOffset> found;
    const auto may_match = [&](const SegmentOutline& s) {
        return s.base < limit && s.end > start_ && s.newest >= target;
    };
    for (size_t i = 0; (i = segments_.find_if(i, may_match)) < segments_.size(); ++i) {
        ASSIGN_OR_RETURN(const bool is_over,
                         find_in(segments_[i], target, limit, postponed, found));
        if (is_over) break;
    }
    return found;
}

base::Result<bool> PartitionLog::find_in(const Segment& segment, base::TimestampMs target,
                                         base::Offset limit, PostponedSearches* postponed,
                                         std::optional<TimestampOffset>& found) const {
    ASSIGN_OR_RETURN(const uint64_t from, segment.search_from(target));
    Scan scan(*segment.file(), from, segment.bytes(), Scan::Depth::headers);
    while (!found) {
        ASSIGN_OR_RETURN(const bool more, scan.next());
        const auto& header = scan.header();
        if (!more || header.base_offset() >= limit) return false;
        if (header.max_timestamp() < target || header.next_offset() <= start_) continue;
        const TimestampSearch search{slice_of(segment, scan), target, start_, limit};
        auto result = postponed ? search.run(TimestampSearch::max_inline_bytes) : search.run();
        if (postponed && absl::IsResourceExhausted(result.status())) {
            postponed->push_back(search);
            // Otherwise its newest record may be one that is deleted.
            if (header.base_offset() >= start_) return true;
            continue;
        }
        ASSIGN_OR_RETURN(found, std::move(result));
    }
    return true;
}

base::Result<std::optional<TimestampOffset>> PartitionLog::max_timestamp(
    base::Offset limit, PostponedSearches* postponed) const {
    limit = std::min(limit, end());
    base::TimestampMs newest = -1;
    segments_.for_each([&](const SegmentOutline& s) {
        if (s.base >= start_ && s.end <= limit) newest = std::max(newest, s.newest);
    });
    // Only the segments that hold the log start and the limit can have records outside of them.
    const auto may_be_newer = [&](const SegmentOutline& s) {
        return s.base < limit && s.end > start_ && s.newest > newest;
    };
    for (size_t i = 0; (i = segments_.find_if(i, may_be_newer)) < segments_.size(); ++i) {
        ASSIGN_OR_RETURN(const base::TimestampMs here, newest_in(segments_[i], limit));
        newest = std::max(newest, here);
    }
    if (newest < 0) return std::optional<TimestampOffset>();
    return find_timestamp(newest, limit, postponed);
}

/// The largest timestamp of the records in [start, limit) of a segment.
base::Result<base::TimestampMs> PartitionLog::newest_in(const Segment& segment,
                                                        base::Offset limit) const {
    SegmentCut before{0, segment.base(), -1};
    if (segment.base() >= start_) {
        ASSIGN_OR_RETURN(before, segment.prefix(limit));
    } else {
        ASSIGN_OR_RETURN(before, segment.prefix(start_));
        before.newest = -1;
    }
    base::TimestampMs newest = before.newest;
    Scan scan(*segment.file(), before.bytes, segment.bytes(), Scan::Depth::headers);
    while (true) {
        ASSIGN_OR_RETURN(const bool more, scan.next());
        const auto& header = scan.header();
        if (!more || header.base_offset() >= limit) return newest;
        if (header.max_timestamp() <= newest) continue;
        if (header.base_offset() >= start_ && header.next_offset() <= limit) {
            newest = header.max_timestamp();
            continue;
        }
        const TimestampSearch search{slice_of(segment, scan), newest, start_, limit};
        ASSIGN_OR_RETURN(newest, search.largest());
    }
}

}  // namespace storage
