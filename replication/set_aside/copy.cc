#include "replication/set_aside/copy.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "storage/read_errors.h"
#include "storage/scan.h"

namespace replication::set_aside {

namespace {

constexpr uint32_t max_read_bytes = 1U << 30;
constexpr uint64_t copy_chunk_bytes = 1U << 20;

std::string topic_of(const storage::Log& log, base::PartitionIndex index) {
    const std::string& name = log.name();
    const std::string suffix = absl::StrCat("-", index);
    return name.ends_with(suffix) ? name.substr(0, name.size() - suffix.size()) : name;
}

/// Keeps the first error, unless a later one is worth another attempt.
void note_error(base::Status& first, const base::Status& read) {
    if (first.ok() || storage::is_temporary(read)) first = read;
}

/// The planned contents of a file.
struct Plan {
    Header header;
    std::vector<storage::FileSlice> slices = {};
    base::Status unreadable = {};

    /// Adds the batches of a slice that begin `skip` bytes into it or later.
    void add(const storage::FileSlice& slice, uint64_t skip, const Tail& tail) {
        storage::Scan scan(*slice.file, slice.position, slice.position + slice.size,
                           storage::Scan::Depth::headers);
        bool begins_run = true;
        auto more = scan.next();
        for (; more.ok() && *more; more = scan.next()) {
            if (scan.position() < slice.position + skip) continue;
            if (tail.reversal && !tail.reversal->loses(scan.header())) {
                begins_run = true;
                continue;
            }
            if (slices.empty()) header.first = scan.header().base_offset();
            if (std::exchange(begins_run, false))
                slices.push_back({slice.file, scan.position(), 0});
            slices.back().size += scan.size();
            count(scan.header(), tail.high_watermark);
        }
        note_error(unreadable, more.status());
    }

    void count(const kafka::BatchView& batch, base::Offset high_watermark) {
        header.end = batch.next_offset();
        if (batch.control()) return;
        header.records += batch.count();
        if (batch.base_offset() < high_watermark) header.committed_records += batch.count();
    }
};

base::Status append_slice(io::File& to, const storage::FileSlice& slice) {
    base::Bytes buffer(std::min<uint64_t>(slice.size, copy_chunk_bytes));
    for (uint64_t done = 0; done < slice.size;) {
        const auto chunk =
            base::MutableView(buffer).first(std::min<uint64_t>(buffer.size(), slice.size - done));
        ASSIGN_OR_RETURN(const size_t read, slice.file->read_at(slice.position + done, chunk));
        if (read < chunk.size()) return base::data_loss(slice.file->path() + " ends too early");
        const base::View bytes = chunk;
        RETURN_IF_ERROR(to.append({&bytes, 1}));
        done += read;
        // A large sync at the end would delay the syncs that producers wait for.
        if (done < slice.size) RETURN_IF_ERROR(to.write_back(to.size() - read, read));
    }
    return base::ok();
}

base::Status write_plan(io::Disk& disk, const std::string& path, const Plan& plan) {
    ASSIGN_OR_RETURN(const auto file, disk.open(path, io::Open::create_new));
    const std::string header = serialize(plan.header);
    const base::View bytes = base::as_bytes(header);
    RETURN_IF_ERROR(file->append({&bytes, 1}));
    for (const auto& slice : plan.slices) RETURN_IF_ERROR(append_slice(*file, slice));
    return file->sync();
}

}  // namespace

base::Offset Reversal::first() const {
    base::Offset out = offset;
    for (const auto& [producer, first_offset] : torn) out = std::min(out, first_offset);
    return out;
}

bool Reversal::loses(const kafka::BatchView& batch) const {
    if (batch.next_offset() > offset) return true;
    if (batch.producer_id().value < 0) return false;
    // Not by the transactional bit, which compaction clears.
    auto found = torn.find(batch.producer_id().value);
    if (found == torn.end()) found = torn.find(-1);
    return found != torn.end() && batch.base_offset() >= found->second;
}

uint64_t file_bytes(const Tail& tail) {
    uint64_t bytes = serialize(Header{.id = tail.id, .topic = tail.topic}).size();
    for (const auto& slice : tail.slices) bytes += slice.size;
    return bytes;
}

Tail tail_of(const storage::Log& log, const base::TopicPartition& id, base::Offset from,
             base::Offset high_watermark) {
    Tail out{id, topic_of(log, id.index), from, log.end(), log.last_epoch(), high_watermark};
    while (from < out.end) {
        const auto read = log.read(from, out.end, max_read_bytes, true);
        if (read.ok() && read->next > from) {
            out.slices.insert(out.slices.end(), read->slices.begin(), read->slices.end());
            from = read->next;
            continue;
        }
        note_error(out.unreadable, read.status());
        out.unreadable.Update(base::data_loss(absl::StrCat("no batch at offset ", from)));
        // The segments after a corrupt one may be intact.
        const auto corrupt = log.repair().closed_segment(from, out.end);
        from = corrupt ? corrupt->end : out.end;
    }
    return out;
}

base::Result<Copy> write_copy(io::Disk& disk, const std::string& path, const Tail& tail,
                              const SizeLimit& size_limit, base::TimestampMs now) {
    Plan plan{.header = {.id = tail.id, .topic = tail.topic, .written_at = now},
              .unreadable = tail.unreadable};
    const uint64_t bytes = file_bytes(tail);
    if (tail.reversal && bytes > size_limit.bytes)
        return absl::ResourceExhaustedError(size_limit.limit);
    uint64_t excess = bytes - std::min(bytes, size_limit.bytes);
    for (const auto& slice : tail.slices) {
        if (excess < slice.size) plan.add(slice, excess, tail);
        excess -= std::min<uint64_t>(excess, slice.size);
    }
    if (storage::is_temporary(plan.unreadable)) return plan.unreadable;
    Copy out{
        .path = path,
        .shortfall = bytes > size_limit.bytes ? size_limit.limit : base::message(plan.unreadable)};
    if (plan.slices.empty()) return out;

    plan.header.complete = out.shortfall.empty();
    const std::string unfinished = path + std::string(unfinished_suffix);
    base::Status written = write_plan(disk, unfinished, plan);
    if (written.ok()) written = disk.rename(unfinished, path);
    if (!written.ok()) {
        disk.remove(unfinished).IgnoreError();  // the first error is the one to report
        return written;
    }
    out.header = std::move(plan.header);
    out.created = true;
    return out;
}

}  // namespace replication::set_aside
