#include "services/backup/restored_tier.h"

#include <deque>
#include <future>
#include <utility>
#include <vector>

#include "storage/tiering/block.h"
#include "storage/tiering/names.h"

namespace backup {

namespace {

class TierWriter {
  public:
    using Kind = tiering::ObjectName::Kind;

    TierWriter(const TierTarget& target, const base::TopicPartition& id,
               std::vector<storage::AbortedTransaction> aborted)
        : target_(target), folder_(tiering::partition_folder(id)), aborted_(std::move(aborted)) {
        tier_.version = 1;
        tier_.bucket_id = target.bucket_id;
    }

    base::Status add(base::View batches) {
        buffer_.insert(buffer_.end(), batches.begin(), batches.end());
        return buffer_.size() < target_.limits.object_bytes() / 2 ? base::ok() : flush();
    }

    base::Result<base::Tier> finish(base::Offset start) {
        if (!buffer_.empty()) RETURN_IF_ERROR(flush());
        RETURN_IF_ERROR(wait_for_uploads(0));
        tier_.start = start;
        tier_.manifest = new_name(Kind::manifest, start);
        RETURN_IF_ERROR(
            target_.objects.put(folder_ + tier_.manifest, tiering::serialize(manifest_)).status());
        return tier_;
    }

  private:
    std::string new_name(Kind kind, base::Offset first) const {
        return tiering::ObjectName{tier_.version, first, target_.random(), kind,
                                   target_.objects.keys().encrypts()}
            .text();
    }

    /// A block in memory stands for the closed segment that objects are cut from.
    base::Status flush() {
        const base::Offset first = kafka::BatchView(buffer_).base_offset();
        tiering::Block::append_trailer(buffer_, {});
        ASSIGN_OR_RETURN(const auto block,
                         tiering::Block::parse(folder_, std::exchange(buffer_, {})));
        tiering::UploadSource source;
        source.segment = {first, block->end(), block->size(), block};
        source.from = first;
        source.aborted = storage::AbortedSearch::among(aborted_, first, block->end());
        while (source.from < block->end()) RETURN_IF_ERROR(write_object(source));
        return base::ok();
    }

    base::Status write_object(tiering::UploadSource& source) {
        std::string name = new_name(Kind::records, source.from);
        base::Bytes object;
        ASSIGN_OR_RETURN(auto built,
                         tiering::build_object(source, target_.limits, target_.objects.keys(),
                                               folder_ + name, object));
        uploads_.push_back(std::async(std::launch::async,
                                      [this, key = folder_ + name, object = std::move(object)] {
                                          return target_.objects.put_unchanged(key, object);
                                      }));
        RETURN_IF_ERROR(wait_for_uploads(target_.max_pending_uploads));
        source.from = tier_.end = built.entry.end;
        source.position = built.next_position;
        tier_.last_epoch = built.last_epoch;
        built.entry.name = std::move(name);
        built.entry.uploaded_ms = target_.now;
        manifest_.push_back(std::move(built.entry));
        const tiering::Manifest page =
            tiering::split_off_page(manifest_, target_.limits.entries_per_page);
        if (page.empty()) return base::ok();
        manifest_.push_back(tiering::page_entry(new_name(Kind::page, page.front().first), page));
        return target_.objects.put(folder_ + manifest_.back().name, tiering::serialize(page))
            .status();
    }

    base::Status wait_for_uploads(size_t max_pending) {
        for (; uploads_.size() > max_pending; uploads_.pop_front())
            RETURN_IF_ERROR(uploads_.front().get());
        return base::ok();
    }

    const TierTarget& target_;
    const std::string folder_;
    const std::vector<storage::AbortedTransaction> aborted_;
    base::Bytes buffer_;
    tiering::Manifest manifest_;
    base::Tier tier_;
    std::deque<std::future<base::Status>> uploads_;
};

}  // namespace

base::Result<base::Tier> restore_tier(const PartitionReader& reader, const base::TopicPartition& id,
                                      const TierTarget& target) {
    const Partition& partition = reader.partition();
    ASSIGN_OR_RETURN(auto aborted, reader.aborted_transactions());
    TierWriter writer(target, id, std::move(aborted));
    const auto add = [&](base::View batches) { return writer.add(batches); };
    RETURN_IF_ERROR(reader.read_batches(partition.start(), partition.local_start(), add));
    return writer.finish(partition.start());
}

}  // namespace backup
