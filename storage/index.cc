#include "storage/index.h"

#include <algorithm>
#include <array>
#include <span>

#include "common/base/crc32c.h"
#include "common/base/endian.h"
#include "storage/encoding.h"

namespace storage {

namespace {

constexpr uint32_t magic = 0x4d494458;  // "MIDX"
constexpr uint32_t format = 1;
constexpr size_t head_bytes = 72;

IndexEntry decode(const std::byte* from) {
    return {base::load_be<uint32_t>(from), base::load_be<uint32_t>(from + 4),
            base::load_be<int64_t>(from + 8)};
}

std::string encode(std::span<const IndexEntry> entries) {
    Encoder out;
    for (const auto& e : entries) {
        out.put<uint32_t>(e.relative_offset);
        out.put<uint32_t>(e.position);
        out.put<int64_t>(e.newest_before);
    }
    return out.text();
}

struct IndexHead {
    SegmentSummary summary;
    uint64_t entries = 0;
    uint32_t entries_crc = 0;
};

std::string encode(const IndexHead& head) {
    Encoder out;
    out.put<uint32_t>(magic);
    out.put<uint32_t>(format);
    head.summary.encode(out);
    out.put<uint64_t>(head.entries);
    out.put<uint32_t>(head.entries_crc);
    return std::move(out).sealed();
}

/// Further entries may follow those that the head counts, if a crash has interrupted their move.
base::Result<IndexHead> read_index_head(const io::File& file) {
    std::array<std::byte, head_bytes> bytes;
    ASSIGN_OR_RETURN(const size_t count, file.read_at(0, bytes));
    auto in = Decoder::unseal(base::as_text(base::View(bytes).first(count)));
    if (count < head_bytes || !in || in->get<uint32_t>() != magic ||
        in->get<uint32_t>() != format) {
        return base::data_loss(file.path() + " is damaged");
    }
    const IndexHead head{SegmentSummary::decode(*in), in->get<uint64_t>(), in->get<uint32_t>()};
    if (head.entries > (file.size() - head_bytes) / SparseIndex::entry_bytes)
        return base::data_loss(file.path() + " is damaged");
    return head;
}

}  // namespace

void SegmentSummary::encode(Encoder& out) const {
    out.put<int64_t>(base);
    out.put<int64_t>(end);
    out.put<uint64_t>(bytes);
    out.put<int64_t>(first_timestamp);
    out.put<int64_t>(newest);
    out.put<int64_t>(written_at);
}

SegmentSummary SegmentSummary::decode(Decoder& in) {
    return {in.get<int64_t>(), in.get<int64_t>(), in.get<uint64_t>(),
            in.get<int64_t>(), in.get<int64_t>(), in.get<int64_t>()};
}

void SparseIndex::cut_back(uint64_t position) {
    while (!entries_.empty() && entries_.back().position >= position) entries_.pop_back();
}

template <class Before>
base::Result<IndexEntry> SparseIndex::last(Before before) const {
    if (!entries_.empty() && before(entries_.front()))
        return *std::prev(std::partition_point(entries_.begin() + 1, entries_.end(), before));
    RETURN_IF_ERROR(verify());
    size_t low = 0;  // entries below lie before the goal, those from `high` on do not
    size_t high = file_entries_;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        ASSIGN_OR_RETURN(const IndexEntry e, file_entry(middle));
        if (before(e)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low == 0 ? IndexEntry{} : file_entry(low - 1);
}

base::Result<IndexEntry> SparseIndex::at_offset(uint32_t relative) const {
    return last([&](const IndexEntry& e) { return e.relative_offset <= relative; });
}

base::Result<IndexEntry> SparseIndex::at_position(uint64_t position) const {
    return last([&](const IndexEntry& e) { return e.position <= position; });
}

base::Result<IndexEntry> SparseIndex::before_timestamp(base::TimestampMs goal) const {
    return last([&](const IndexEntry& e) { return e.newest_before < goal; });
}

base::Result<IndexEntry> SparseIndex::file_entry(size_t i) const {
    std::array<std::byte, entry_bytes> bytes;
    ASSIGN_OR_RETURN(const size_t count, file_->read_at(head_bytes + i * entry_bytes, bytes));
    if (count < bytes.size()) return base::data_loss(file_->path() + " ends early");
    return decode(bytes.data());
}

base::Status SparseIndex::read_checksum() const {
    if (entries_crc_) return base::ok();
    ASSIGN_OR_RETURN(const IndexHead head, read_index_head(*file_));
    if (head.entries != file_entries_ || head.summary.bytes != filed_.bytes)
        return base::data_loss(file_->path() + " is the index of other records");
    entries_crc_ = head.entries_crc;
    return base::ok();
}

base::Status SparseIndex::verify() const {
    if (verified_) return base::ok();
    RETURN_IF_ERROR(read_checksum());
    std::array<std::byte, 16384> piece;
    uint32_t crc = 0;
    uint64_t at = head_bytes;
    for (uint64_t left = file_entries_ * entry_bytes; left > 0;) {
        const auto want = static_cast<size_t>(std::min<uint64_t>(left, piece.size()));
        ASSIGN_OR_RETURN(const size_t count,
                         file_->read_at(at, base::MutableView(piece).first(want)));
        if (count < want) return base::data_loss(file_->path() + " ends early");
        crc = base::crc32c_extend(crc, base::View(piece).first(want));
        at += want;
        left -= want;
    }
    if (crc != entries_crc_) return base::data_loss(file_->path() + ": wrong checksum");
    verified_ = true;
    return base::ok();
}

/// The head comes last, so that it counts no entries that a crash may leave out.
base::Status SparseIndex::move_to_file(io::Disk& disk, const std::string& path,
                                       const SegmentSummary& summary, size_t count) {
    RETURN_IF_ERROR(read_checksum());
    const std::string moved = encode(std::span(entries_).first(count));
    const uint32_t crc = base::crc32c_extend(entries_crc_.value_or(0), base::as_bytes(moved));
    const std::string head = encode(IndexHead{summary, file_entries_ + count, crc});
    if (file_) {
        const uint64_t end = head_bytes + file_entries_ * entry_bytes;
        RETURN_IF_ERROR(file_->write_at(end, base::as_bytes(moved)));
        if (file_->size() > end + moved.size())
            RETURN_IF_ERROR(file_->truncate(end + moved.size()));
        RETURN_IF_ERROR(file_->write_at(0, base::as_bytes(head)));
    } else {
        ASSIGN_OR_RETURN(auto file,
                         SegmentFile::open(disk, path, io::Open::create, SegmentFile::Kind::index));
        RETURN_IF_ERROR(file->truncate(0));
        const std::array<base::View, 2> pieces{base::as_bytes(head), base::as_bytes(moved)};
        RETURN_IF_ERROR(file->append(pieces));
        file_ = std::move(file);
    }
    filed_ = summary;
    file_entries_ += count;
    entries_crc_ = crc;
    entries_ = std::vector(entries_.begin() + static_cast<ptrdiff_t>(count), entries_.end());
    return base::ok();
}

base::Result<std::shared_ptr<SegmentFile>> SparseIndex::save(io::Disk& disk,
                                                             const std::string& path,
                                                             const SegmentSummary& summary) {
    RETURN_IF_ERROR(move_to_file(disk, path, summary, entries_.size()));
    return file_;
}

base::Status SparseIndex::shrink(io::Disk& disk, const std::string& path, SegmentSummary summary) {
    const size_t count = entries_.size() - max_entries_in_memory / 2;
    const IndexEntry& first_kept = entries_[count];
    summary.end = summary.base + first_kept.relative_offset;
    summary.bytes = first_kept.position;
    summary.newest = first_kept.newest_before;
    return move_to_file(disk, path, summary, count);
}

SparseIndex SparseIndex::in_file(io::Disk& disk, const std::string& path,
                                 const SegmentSummary& summary, size_t entries) {
    SparseIndex out;
    if (entries == 0) return out;
    out.file_ = std::make_shared<SegmentFile>(disk, path, head_bytes + entries * entry_bytes,
                                              SegmentFile::Kind::index);
    out.filed_ = summary;
    out.file_entries_ = entries;
    out.entries_crc_.reset();
    out.verified_ = false;
    return out;
}

base::Result<SegmentSummary> SparseIndex::load(io::Disk& disk, const std::string& path,
                                               SparseIndex& out) {
    ASSIGN_OR_RETURN(const auto file, disk.open(path, io::Open::read_only));
    ASSIGN_OR_RETURN(const IndexHead head, read_index_head(*file));
    out = in_file(disk, path, head.summary, head.entries);
    if (out.file_) out.entries_crc_ = head.entries_crc;
    return head.summary;
}

base::Status SparseIndex::unload_file() {
    if (!file_) return base::ok();
    RETURN_IF_ERROR(verify());
    std::vector<IndexEntry> entries;
    entries.reserve(size());
    base::Bytes bytes(file_entries_ * entry_bytes);
    ASSIGN_OR_RETURN(const size_t count, file_->read_at(head_bytes, bytes));
    if (count < bytes.size()) return base::data_loss(file_->path() + " ends early");
    for (size_t i = 0; i < file_entries_; ++i) {
        entries.push_back(decode(bytes.data() + i * entry_bytes));
    }
    entries.insert(entries.end(), entries_.begin(), entries_.end());
    *this = SparseIndex();
    entries_ = std::move(entries);
    return base::ok();
}

}  // namespace storage
