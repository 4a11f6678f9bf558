#include "storage/cleaner/pass.h"

#include <algorithm>
#include <array>
#include <span>

#include "common/kafka/records/records.h"
#include "storage/cleaner/writer.h"

namespace storage::cleaner {

struct Pass::Copying {
    Copying(const Source& source, const Group& group)
        : writer(source, group), next(group.first), end(group.first + group.count) {}

    Writer writer;
    size_t next;  // segment to be read
    const size_t end;
    std::optional<BatchStream> stream;
    Copy copy;
};

Pass::Pass(Source source, const Dirty& dirty, KeyMap& map)
    : source_(std::move(source)),
      dirty_(dirty),
      map_(map),
      bounds_{.end = dirty.to, .settled = source_.settled},
      aborts_(std::move(source_.aborted)) {
    map_.clear(dirty_.from);
    if (!source_.facts.segments.empty()) bounds_.last = source_.facts.segments.back().end - 1;
}

Pass::~Pass() = default;

base::Result<Pass::Step> Pass::advance(uint64_t max_bytes) {
    const uint64_t goal = bytes_ + max_bytes;
    while (bytes_ < goal) {
        if (!filter_) {
            ASSIGN_OR_RETURN(const bool more, read_keys());
            if (!more) begin_copies();
            continue;
        }
        if (!copying_ && !begin_next_copy()) return Step::done;
        RETURN_IF_ERROR(copy_step());
        if (copy_) return Step::copied;
    }
    return Step::more;
}

bool Pass::discard_copy_across(base::Offset log_start) {
    if (copy_->sources.size() == 1 || log_start <= copy_->segment->base()) return false;
    take_copy().discard();
    // Everything copied earlier lies below the new start, and so is skipped.
    source_.facts.start = log_start;
    plan_groups();
    return true;
}

base::Offset Pass::current_segment() const {
    const size_t at = copying_ ? copying_->next : segment_;
    return at < source_.facts.segments.size() ? source_.facts.segments[at].base : dirty_.to;
}

base::Result<bool> Pass::read_keys() {
    const auto& segments = source_.facts.segments;
    if (!stream_) {
        while (segment_ < segments.size() && segments[segment_].end <= dirty_.from) ++segment_;
        if (segment_ == segments.size() || segments[segment_].end > dirty_.to) return false;
        stream_.emplace(*source_.files[segment_], 0, segments[segment_].bytes);
    }
    ASSIGN_OR_RETURN(const bool more, stream_->next());
    if (!more) {
        stream_.reset();
        ++segment_;
        return true;
    }
    const kafka::BatchView& batch = stream_->batch();
    bytes_ += batch.size();
    return batch.next_offset() <= dirty_.from ? true : map_keys(batch);
}

/// The clean part has no aborted records left. The dirty part may begin within a batch, as the log
/// start may lie there.
base::Result<bool> Pass::aborted(const kafka::BatchView& batch) {
    const bool may_be = batch.transactional() && !batch.control() &&
                        batch.next_offset() > dirty_.from && batch.base_offset() < bounds_.end;
    return may_be ? aborts_.is_aborted(batch) : false;
}

base::Result<bool> Pass::map_keys(const kafka::BatchView& batch) {
    ASSIGN_OR_RETURN(const bool was_aborted, aborted(batch));
    dirty_unchanged_ =
        dirty_unchanged_ && !batch.control() && !batch.transactional() && batch.count() != 0;
    if (batch.control() || batch.count() == 0 || was_aborted) return true;
    ASSIGN_OR_RETURN(const Unpacked unpacked, unpack(batch));
    kafka::RecordReader reader(batch, unpacked.records);
    for (bool more = true; more;) {
        std::array<std::pair<KeyMap::Place, base::Offset>, KeyMap::prefetch_keys> found;
        size_t count = 0;
        while (count < found.size() && (more = reader.next())) {
            const kafka::Record& record = reader.record();
            dirty_unchanged_ = dirty_unchanged_ && record.key && record.value;
            if (record.offset < dirty_.from || !record.key) continue;
            found[count++] = {map_.locate(*record.key), record.offset};
        }
        for (const auto& [place, offset] : std::span(found).first(count)) {
            if (!map_.put(place, offset)) {
                bounds_.end = offset;
                return false;
            }
            ++mapped_records_;
        }
    }
    if (reader.ok()) return true;
    return base::data_loss(source_.directory + ", offset " + std::to_string(batch.base_offset()) +
                           ": " + std::string(reader.error()));
}

void Pass::begin_copies() {
    stream_.reset();
    producers_ = std::exchange(source_.producers, nullptr)();
    filter_.emplace(map_, producers_, bounds_);
    plan_groups();
}

void Pass::plan_groups() {
    next_group_ = 0;
    const auto& segments = source_.facts.segments;
    // A segment that ends past the dirty part may still grow or be truncated, so it is skipped.
    const auto whole =
        std::ranges::find_if(segments, [&](const auto& s) { return s.end > dirty_.to; });
    groups_ =
        group_segments({segments.begin(), whole}, source_.facts.start, bounds_.end, source_.limits);
}

bool Pass::begin_next_copy() {
    while (true) {
        if (next_group_ > 0) release_files(groups_[next_group_ - 1]);
        if (next_group_ == groups_.size()) return false;
        const Group& group = groups_[next_group_++];
        const SegmentFacts& first = source_.facts.segments[group.first];
        // Segments below the log start are left to retention.
        if (first.end <= source_.facts.start) continue;
        // If all dirty keys are distinct, as in a first load of a table, only clean segments
        // change.
        const bool stays =
            dirty_unchanged_ && mapped_records_ == map_.size() && first.base >= dirty_.from;
        if (stays && group.count == 1) continue;
        copying_ = std::make_unique<Copying>(source_, group);
        return true;
    }
}

/// A replaced segment takes disk space until its file is closed. That may block, so it is done
/// here, and not on the shard when the copy is handed over.
void Pass::release_files(const Group& group) {
    for (auto& file : std::span(source_.files).subspan(group.first, group.count)) file.reset();
}

/// Does one step of the current copy, usually one batch.
base::Status Pass::copy_step() {
    Copying& c = *copying_;
    if (c.writer.is_behind()) {
        ASSIGN_OR_RETURN(const uint64_t copied, c.writer.catch_up());
        bytes_ += 2 * copied;
        return base::ok();
    }
    if (!c.stream) {
        if (c.next == c.end) return finish_copy();
        const uint64_t bytes = source_.facts.segments[c.next].bytes;
        c.stream.emplace(*source_.files[c.next], 0, bytes);
        c.copy.sources.push_back(source_.files[c.next]);
        c.copy.source_bytes += bytes;
        return c.copy.sources.size() > 1 ? c.writer.begin() : base::ok();
    }
    ASSIGN_OR_RETURN(const bool more, c.stream->next());
    if (!more) {
        c.stream.reset();
        return ++c.next == c.end ? c.writer.close_gap() : base::ok();
    }
    const kafka::BatchView& batch = c.stream->batch();
    ASSIGN_OR_RETURN(const bool was_aborted, aborted(batch));
    ASSIGN_OR_RETURN(const base::View kept, filter_->keep(batch, was_aborted));
    bytes_ += batch.size() + kept.size();
    return c.writer.add(batch, kept);
}

/// Yields no copy if the segment is unchanged.
base::Status Pass::finish_copy() {
    const auto copying = std::exchange(copying_, nullptr);
    ASSIGN_OR_RETURN(copying->copy.segment, copying->writer.finish());
    copying->copy.term = source_.term;
    copying->copy.forgotten = filter_->take_forgotten();
    if (copying->copy.segment) copy_ = std::move(copying->copy);
    return base::ok();
}

}  // namespace storage::cleaner
