#include "storage/journal/replay.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "common/kafka/records/batch.h"
#include "storage/checkpoint.h"
#include "storage/journal/last_frame.h"
#include "storage/segment.h"

namespace storage::journal {

namespace {

struct Side {
    base::Bytes bytes;  // the frames refer to them
    std::vector<Frame> frames;
    uint64_t end = 0;
};

using Sides = std::array<Side, 2>;
/// The entries of each partition, in the order written. Those that were voided have `forget` set.
using Entries = std::map<base::TopicPartition, std::vector<Entry>>;

/// Stops at the first frame that is torn, or left over from the side's previous use.
base::Result<Side> read_side(const io::File& journal, uint64_t from, uint64_t size) {
    Side out;
    out.bytes.resize(size);
    ASSIGN_OR_RETURN(const size_t count, journal.read_at(from, out.bytes));
    out.bytes.resize(count);
    while (out.end < count) {
        const base::View rest = base::View(out.bytes).subspan(out.end);
        // A side always begins with a header. Further on there may be old values, which can imitate
        // everything in a frame but its random ids.
        const auto header = peek_header(rest);
        if (!header || (!out.frames.empty() && !header->follows(out.frames.back().header))) break;
        ASSIGN_OR_RETURN(auto frame, parse_frame(rest));
        if (!frame) break;
        out.end += frame->size;
        out.frames.push_back(*std::move(frame));
    }
    return out;
}

Newest newest_of(const Sides& sides) {
    Newest out;
    for (size_t i = 0; i < sides.size(); ++i) {
        if (sides[i].frames.empty()) continue;
        const Header& last = sides[i].frames.back().header;
        if (last.number > out.header.number) out = {i, sides[i].end, last};
    }
    return out;
}

base::Status damaged(uint64_t frame, uint64_t newest) {
    return base::data_loss("frame " + std::to_string(frame) + " of the journal is damaged, " +
                           std::to_string(newest) + " is the last");
}

/// A damaged frame ends its side just as a torn one does. The frames after it show whether it had
/// been synced. Without a newest frame their file id can't be checked, but a file whose creation
/// was interrupted has no frames.
base::Status check_later_frames(const Side& side, const Header& newest) {
    for (uint64_t at = side.end; at < side.bytes.size(); at += block_bytes) {
        const base::View rest = base::View(side.bytes).subspan(at);
        const auto header = peek_header(rest);
        if (!header || header->synced <= newest.number) continue;
        if (newest.number > 0 && header->file_id != newest.file_id) continue;
        const auto frame = parse_frame(rest);
        if (!frame.ok() || *frame) return damaged(newest.number + 1, header->number);
    }
    return base::ok();
}

base::Result<Sides> read_sides(const io::File& journal, uint64_t side_bytes) {
    Sides sides;
    for (size_t i = 0; i < sides.size(); ++i) {
        ASSIGN_OR_RETURN(sides[i], read_side(journal, i * side_bytes, side_bytes));
    }
    const Newest newest = newest_of(sides);
    for (const Side& side : sides) RETURN_IF_ERROR(check_later_frames(side, newest.header));
    return sides;
}

/// Where on this side the frame after the newest would begin.
uint64_t successor_at(size_t side, const Newest& newest) {
    return side == newest.side ? newest.end : 0;
}

/// Whether a frame was corrected, in `sides` and in the file.
base::Result<bool> correct_last_frame(io::File& journal, uint64_t side_bytes, Sides& sides) {
    const Newest newest = newest_of(sides);
    for (size_t i = 0; i < sides.size() && newest.header.number > 0; ++i) {
        const uint64_t at = successor_at(i, newest);
        const auto rest = base::MutableView(sides[i].bytes).subspan(at);
        const auto byte = correct_flipped_bit(rest, newest.header);
        if (!byte) continue;
        spdlog::warn("{}: corrected one bit of frame {}", journal.path(), newest.header.number + 1);
        RETURN_IF_ERROR(journal.write_at(i * side_bytes + at + *byte, rest.subspan(*byte, 1)));
        return true;
    }
    return false;
}

bool lost_last_frame(const Sides& sides, const Newest& newest) {
    for (size_t i = 0; i < sides.size() && newest.header.number > 0; ++i) {
        const auto rest = base::View(sides[i].bytes).subspan(successor_at(i, newest));
        if (is_corrupt_successor(rest, newest.header)) return true;
    }
    return false;
}

/// They still name the segments that a write-back may have synced.
void void_all(std::vector<Entry>& entries) {
    for (Entry& entry : entries) entry.forget = true;
}

bool has_records(const std::vector<Entry>& entries) {
    return !entries.empty() && !entries.back().forget;
}

base::Result<Entries> needed_entries(const Sides& sides, const Newest& newest) {
    Entries out;
    uint64_t next = newest.header.oldest;
    for (const size_t side : {1 - newest.side, newest.side}) {
        for (const Frame& frame : sides[side].frames) {
            if (frame.header.number != next) continue;
            ++next;
            for (const Entry& entry : frame.entries) {
                if (entry.forget) void_all(out[entry.id]);
                else out[entry.id].push_back(entry);
            }
        }
    }
    if (next == newest.header.number + 1) return out;
    return damaged(next, newest.header.number);
}

base::Offset end_of(base::View batches) {
    base::Offset end = 0;
    while (const auto batch = kafka::take_batch(batches)) end = batch->next_offset();
    return end;
}

/// Writes each entry to its segment. Returns false if the data before some entry is lost.
base::Result<bool> write_entries(const Logs& logs, const std::string& directory,
                                 const Checkpoint& row, const std::vector<Entry>& entries,
                                 bool sync_each) {
    bool whole = true;
    std::unique_ptr<io::File> file;
    uint64_t covered_bytes = 0;  // of `file`: by the recovery point, or by entries
    const auto finish_file = [&] {
        if (!file) return base::ok();
        // The journal's write-back may have consumed an error that also concerned the rest.
        RETURN_IF_ERROR(
            rewrite(*file, covered_bytes, file->size() - std::min(file->size(), covered_bytes)));
        // A sync of the log directory's file system does not cover a link to another one.
        const bool covered =
            !sync_each && logs.disk->same_volume(parent_of(directory), file->path());
        return covered ? base::ok() : file->sync();
    };
    for (const Entry& entry : entries) {
        // Segments before that of the recovery point are durable, and may have been compacted or
        // repaired since.
        if (entry.segment < row.recovery.segment) continue;
        const std::string path = directory + "/" + segment_name(entry.segment);
        if (!file || file->path() != path) {
            RETURN_IF_ERROR(finish_file());
            file.reset();
            covered_bytes = entry.segment == row.recovery.segment ? row.recovery.position : 0;
            if (logs.disk->exists(path)) {
                ASSIGN_OR_RETURN(file, logs.disk->open(path, io::Open::existing));
            }
        }
        if (entry.forget) continue;
        if (file && file->size() >= entry.position) {
            RETURN_IF_ERROR(file->write_at(entry.position, entry.bytes));
            covered_bytes = std::max(covered_bytes, entry.position + entry.bytes.size());
        } else if (end_of(entry.bytes) > row.start) {
            whole = false;  // below the log start, retention has removed the file
        }
    }
    RETURN_IF_ERROR(finish_file());
    return whole;
}

/// A recovery point that no log reaches, so that every release refuses to open the log.
constexpr SyncedMark unreachable_mark{.offset = std::numeric_limits<base::Offset>::max(),
                                      .segment = std::numeric_limits<base::Offset>::max()};

base::Status restore(const Logs& logs, const base::TopicPartition& id,
                     const std::vector<Entry>& entries, bool sync_each) {
    const std::string directory = logs.directory_of(id);
    if (entries.empty() || !logs.disk->exists(directory)) return base::ok();  // deleted
    ASSIGN_OR_RETURN(const auto text, logs.store->get(checkpoint_key(id)));
    if (!text && !has_records(entries)) return base::ok();
    if (!text) return base::data_loss(directory + " has records in the journal, but no checkpoint");
    auto row = Checkpoint::parse(*text);
    if (absl::IsDataLoss(row.status())) return base::ok();  // its log is not opened either
    RETURN_IF_ERROR(row.status());
    if (row->restarting) return base::ok();
    ASSIGN_OR_RETURN(const bool whole, write_entries(logs, directory, *row, entries, sync_each));
    if (whole) return base::ok();
    // Past the recovery point, recovery would mistake the loss for a torn end and truncate there.
    spdlog::error("{}: acknowledged records before those in the journal are lost, stays offline",
                  directory);
    row->recovery = unreachable_mark;
    WriteBatch batch;
    batch.put(checkpoint_key(id), row->serialize());
    return logs.store->write(batch, Store::Durability::synced);
}

}  // namespace

base::Status rewrite(io::File& file, uint64_t from, uint64_t size) {
    constexpr uint64_t max_piece_bytes = uint64_t{1} << 20;
    base::Bytes piece(std::min(size, max_piece_bytes));
    for (uint64_t done = 0; done < size; done += piece.size()) {
        piece.resize(std::min<uint64_t>(piece.size(), size - done));
        ASSIGN_OR_RETURN(const size_t count, file.read_at(from + done, piece));
        if (count != piece.size()) return base::unavailable(file.path() + ": ends too early");
        RETURN_IF_ERROR(file.write_at(from + done, piece));
    }
    return base::ok();
}

base::Result<Replayed> replay(io::File& journal, uint64_t side_bytes, const Logs& logs,
                              bool sync_each) {
    ASSIGN_OR_RETURN(Sides sides, read_sides(journal, side_bytes));
    ASSIGN_OR_RETURN(const bool corrected, correct_last_frame(journal, side_bytes, sides));
    if (corrected) {
        ASSIGN_OR_RETURN(sides, read_sides(journal, side_bytes));
    }
    const Newest newest = newest_of(sides);
    const Replayed out{newest, lost_last_frame(sides, newest)};
    if (!newest.needed()) return out;
    ASSIGN_OR_RETURN(const Entries entries, needed_entries(sides, newest));
    for (const auto& [id, partition_entries] : entries)
        RETURN_IF_ERROR(restore(logs, id, partition_entries, sync_each));
    const auto restored =
        std::ranges::count_if(entries, [](const auto& row) { return has_records(row.second); });
    if (restored > 0)
        spdlog::info("{}: restored the unsynced records of {} partitions", journal.path(),
                     restored);
    return out;
}

}  // namespace storage::journal
