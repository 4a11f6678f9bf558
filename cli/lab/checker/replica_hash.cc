#include "cli/lab/checker/replica_hash.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "common/base/crc32c.h"
#include "storage/scan.h"
#include "storage/segment.h"

namespace lab {
namespace {

/// Whether compaction has changed a log, by its batches: another replica may have it as it was.
class Compaction {
  public:
    bool shows(const kafka::BatchView& batch) {
        // It leaves the batches of a transaction as if they had never been in one.
        const bool plain = batch.has_producer() && !batch.transactional();
        if (plain) outside_transactions_.insert(batch.producer_id());
        return batch.count() != batch.last_offset_delta() + 1 || batch.has_delete_horizon() ||
               (batch.control() && outside_transactions_.contains(batch.producer_id()));
    }

  private:
    absl::flat_hash_set<base::ProducerId> outside_transactions_;
};

/// Hashes batches one after the other, and tells of a block once the next one begins.
class Blocks {
  public:
    Blocks(base::Offset size, base::Function<void(base::Offset, uint64_t)> tell)
        : size_(size), tell_(std::move(tell)) {}

    void add(base::Offset first, base::View batch) {
        const base::Offset begin = first / size_ * size_;
        if (begin != begin_) end();
        begin_ = begin;
        crc_ = base::crc32c_extend(crc_, batch);
        bytes_ += batch.size();
    }
    void end() {
        constexpr unsigned half = 32;
        if (bytes_ > 0) tell_(begin_, uint64_t{crc_} << half | (bytes_ & UINT32_MAX));
        crc_ = 0;
        bytes_ = 0;
    }

  private:
    base::Offset size_;
    base::Function<void(base::Offset, uint64_t)> tell_;
    base::Offset begin_ = 0;
    uint32_t crc_ = 0;
    uint64_t bytes_ = 0;
};

base::Status add_segment(const io::File& file, ReplicaSummary& summary, Blocks& blocks,
                         Compaction& compaction, std::optional<base::Offset> limit) {
    storage::Scan scan(file, 0, file.size(), storage::Scan::Depth::headers);
    while (true) {
        ASSIGN_OR_RETURN(const bool more, scan.next());
        if (!more) return base::ok();
        if (scan.header().base_offset() < summary.end)
            return base::data_loss(file.path() + ": offset " +
                                   std::to_string(scan.header().base_offset()) + " after " +
                                   std::to_string(summary.end));
        ASSIGN_OR_RETURN(const base::Bytes batch,
                         storage::read_batch(file, scan.position(), scan.size()));
        if (!limit || scan.header().base_offset() < *limit)
            blocks.add(scan.header().base_offset(), batch);
        summary.end = scan.header().next_offset();
        ++summary.batches;
        summary.compacted |= compaction.shows(scan.header());
    }
}

}  // namespace

base::Result<ReplicaSummary> hash_replica(io::Disk& disk, const std::string& directory,
                                          base::Offset block_offsets,
                                          base::Function<void(base::Offset, uint64_t)> block,
                                          std::optional<base::Offset> limit) {
    ASSIGN_OR_RETURN(const auto names, disk.list(directory));
    std::vector<base::Offset> bases;
    for (const std::string& name : names)
        if (const auto base = storage::parse_segment_name(name)) bases.push_back(*base);
    std::ranges::sort(bases);
    ReplicaSummary out;
    if (!bases.empty()) out.start = bases.front();
    Blocks blocks(block_offsets, std::move(block));
    Compaction compaction;
    for (const base::Offset base : bases) {
        const std::string path = directory + "/" + storage::segment_name(base);
        if (out.batches > 0 && base != out.end)
            return base::data_loss(path + ": the segment before it ends at " +
                                   std::to_string(out.end));
        out.end = std::max(out.end, base);
        ASSIGN_OR_RETURN(const auto file, disk.open(path, io::Open::read_only));
        RETURN_IF_ERROR(add_segment(*file, out, blocks, compaction, limit));
    }
    blocks.end();
    if (limit && out.end > *limit) {
        out.skipped_offsets = out.end - *limit;
        out.end = *limit;
    }
    return out;
}

}  // namespace lab
