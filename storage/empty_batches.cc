#include "storage/empty_batches.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "storage/scan.h"

namespace storage {

namespace {

/// Consecutive batches with records.
struct RecordRun {
    uint64_t position = 0;  // in the segment file
    uint32_t size = 0;
    uint32_t joined_at = 0;  // the sum of the sizes of the runs before it
};

/// Presents runs of a segment file as one read-only file. A compacted segment may have thousands
/// per megabyte; sent one by one, each would cost a system call and a packet.
class JoinedRuns final : public io::File {
  public:
    /// `runs`: in order, at least one.
    JoinedRuns(std::shared_ptr<const io::File> file, std::vector<RecordRun> runs)
        : file_(std::move(file)), runs_(std::move(runs)) {}

    base::Result<size_t> read_at(uint64_t position, base::MutableView to) const override {
        size_t done = 0;
        while (done < to.size() && position + done < size()) {
            ASSIGN_OR_RETURN(const size_t count, read_some(position + done, to.subspan(done)));
            if (count == 0) break;
            done += count;
        }
        return done;
    }
    uint64_t size() const override { return runs_.back().joined_at + runs_.back().size; }
    const std::string& path() const override { return file_->path(); }

    base::Status append(std::span<const base::View>) override { return read_only(); }
    base::Status write_at(uint64_t, base::View) override { return read_only(); }
    base::Status sync() override { return read_only(); }
    base::Status truncate(uint64_t) override { return read_only(); }

  private:
    /// Does one read of the segment file, then closes the gaps between the runs in the buffer.
    base::Result<size_t> read_some(uint64_t position, base::MutableView to) const {
        auto run = std::ranges::upper_bound(runs_, position, {}, &RecordRun::joined_at) - 1;
        const uint64_t from = run->position + (position - run->joined_at);
        ASSIGN_OR_RETURN(const size_t count, file_->read_at(from, to));
        size_t kept = 0;
        for (; run != runs_.end() && run->position < from + count; ++run) {
            const uint64_t begin = std::max(run->position, from);
            const uint64_t end = std::min(run->position + run->size, from + count);
            std::memmove(to.data() + kept, to.data() + (begin - from), end - begin);
            kept += end - begin;
        }
        return kept;
    }
    base::Status read_only() const { return base::precondition(path() + " is read-only here"); }

    const std::shared_ptr<const io::File> file_;
    const std::vector<RecordRun> runs_;
};

std::vector<RecordRun> find_record_runs(const FileSlice& slice) {
    std::vector<RecordRun> runs;
    const auto add = [&runs](uint64_t position, uint32_t size) {
        const RecordRun last = runs.empty() ? RecordRun() : runs.back();
        if (!runs.empty() && last.position + last.size == position) runs.back().size += size;
        else runs.push_back({position, size, last.joined_at + last.size});
    };
    const uint64_t end = slice.position + slice.size;
    Scan scan(*slice.file, slice.position, end, Scan::Depth::headers);
    while (true) {
        const auto more = scan.next();
        // Damage must not pass for an empty batch: the consumer would skip records.
        if (!more.ok()) add(scan.position(), static_cast<uint32_t>(end - scan.position()));
        if (!more.ok() || !*more) return runs;
        const bool empty = scan.header().count() == 0 && scan.size() == kafka::batch_header_size;
        if (!empty) add(scan.position(), scan.size());
    }
}

}  // namespace

void drop_empty_batches(LogRead& read) {
    read.bytes = 0;
    for (FileSlice& slice : std::exchange(read.slices, {})) {
        auto runs = find_record_runs(slice);
        if (runs.empty()) continue;
        slice.size = runs.back().joined_at + runs.back().size;
        if (runs.size() == 1) {
            slice.position = runs.front().position;
        } else {
            slice.position = 0;
            slice.file = std::make_shared<JoinedRuns>(slice.file, std::move(runs));
        }
        read.bytes += slice.size;
        read.slices.push_back(std::move(slice));
    }
    read.may_have_empty_batches = false;
}

}  // namespace storage
