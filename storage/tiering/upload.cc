#include "storage/tiering/upload.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "storage/scan.h"
#include "storage/tiering/block.h"

namespace tiering {

namespace {

class ObjectBuilder {
  public:
    ObjectBuilder(const UploadSource& source, base::Bytes& object)
        : source_(source), file_(*source.segment.file), object_(object) {}

    /// Moves to the batch that has the first offset.
    base::Status seek() {
        storage::Scan scan(file_, source_.position, source_.segment.bytes,
                           storage::Scan::Depth::headers);
        do {
            ASSIGN_OR_RETURN(const bool more, scan.next());
            if (!more || scan.header().base_offset() > source_.from) return corrupt();
        } while (scan.header().next_offset() <= source_.from);
        out_.next_position = scan.position();
        out_.entry.first = out_.entry.end = scan.header().base_offset();
        return base::ok();
    }
    bool has_more() const { return out_.next_position < source_.segment.bytes; }

    base::Status add_block(uint32_t max_bytes, const KeyRing& keys, const std::string& key) {
        const base::Offset first = out_.entry.end;
        BlockRef block{.position = object_.size()};
        RETURN_IF_ERROR(add_batches(max_bytes, block));
        ASSIGN_OR_RETURN(const auto aborted, source_.aborted.within(first, block.end).run());
        Block::append_trailer(object_, aborted);
        keys.seal(object_, {key, block.position});
        block.size = object_.size() - block.position;
        out_.entry.max_timestamp = std::max(out_.entry.max_timestamp, block.max_timestamp);
        out_.entry.blocks.push_back(block);
        return base::ok();
    }
    const Uploaded& result() const { return out_; }

  private:
    base::Status corrupt() const {
        return base::data_loss(absl::StrCat(file_.path(), " is corrupt at or after offset ",
                                            std::max(out_.entry.end, source_.from)));
    }

    /// Replaces the bytes of the object from `at` on with the segment's next ones.
    base::Result<base::View> read(size_t at, uint64_t max_bytes) {
        object_.resize(at + std::min(max_bytes, source_.segment.bytes - out_.next_position));
        const auto bytes = base::MutableView(object_).subspan(at);
        ASSIGN_OR_RETURN(const size_t count, file_.read_at(out_.next_position, bytes));
        return bytes.first(count);
    }

    base::Status add_batches(uint32_t max_bytes, BlockRef& block) {
        ASSIGN_OR_RETURN(base::View rest, read(block.position, max_bytes));
        if (const size_t first_size = kafka::peek_batch(rest).size; first_size > max_bytes) {
            ASSIGN_OR_RETURN(rest, read(block.position, first_size));
        }
        uint64_t size = 0;
        while (const auto batch = kafka::take_batch(rest)) {
            if (!batch->crc_ok() || batch->base_offset() != out_.entry.end) return corrupt();
            block.end = out_.entry.end = batch->next_offset();
            block.max_timestamp = std::max(block.max_timestamp, batch->max_timestamp());
            out_.last_epoch = batch->leader_epoch();
            size += batch->size();
        }
        if (size == 0) return corrupt();
        object_.resize(block.position + size);
        out_.entry.bytes += size;
        out_.next_position += size;
        return base::ok();
    }

    const UploadSource& source_;
    const io::File& file_;
    base::Bytes& object_;
    Uploaded out_;
};

}  // namespace

base::Result<Uploaded> build_object(const UploadSource& source, const Limits& limits,
                                    const KeyRing& keys, const std::string& key,
                                    base::Bytes& object) {
    const uint64_t expected_bytes = std::min(source.segment.bytes, limits.object_bytes());
    object.reserve(expected_bytes + expected_bytes / 64);
    ObjectBuilder builder(source, object);
    RETURN_IF_ERROR(builder.seek());
    for (size_t i = 0; i < limits.blocks_per_object && builder.has_more() &&
                       object.size() < limits.object_bytes();
         ++i)
        RETURN_IF_ERROR(builder.add_block(limits.block_bytes, keys, key));
    return builder.result();
}

}  // namespace tiering
