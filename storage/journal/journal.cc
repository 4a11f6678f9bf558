#include "storage/journal/journal.h"

#include <algorithm>
#include <cstring>

namespace storage {

namespace {

/// A frame is written and copied whole.
constexpr uint64_t max_frame_bytes = uint64_t{4} << 20;
constexpr uint64_t max_tail_bytes = uint64_t{128} << 10;
constexpr uint64_t io_chunk_bytes = uint64_t{1} << 20;

std::string journal_path(const Journal::Place& place) { return place.directory + "/journal"; }

/// An empty file that exists only while a complete journal does. `before_used` can't serve as
/// that evidence, as it comes before the journal is created and is undone after its removal.
std::string marker_path(const Journal::Place& place) { return journal_path(place) + ".active"; }

/// Older releases leave the marker behind when they stop cleanly.
bool journal_expected(const Journal::Place& place) {
    return place.was_used && place.logs.disk->exists(marker_path(place));
}

base::Status create_marker(const Journal::Place& place) {
    RETURN_IF_ERROR(place.logs.disk->open(marker_path(place), io::Open::create).status());
    return place.logs.disk->sync_directory(place.directory);
}

base::Status remove_marker(const Journal::Place& place) {
    io::Disk& disk = *place.logs.disk;
    if (disk.exists(marker_path(place))) RETURN_IF_ERROR(disk.remove(marker_path(place)));
    return disk.sync_directory(place.directory);
}

base::Status remove_journal(const Journal::Place& place) {
    RETURN_IF_ERROR(remove_marker(place));
    RETURN_IF_ERROR(place.logs.disk->remove(journal_path(place)));
    return place.logs.disk->sync_directory(place.directory);
}

base::Status note_no_journal(const Journal::Place& place) {
    if (!place.logs.disk->exists(marker_path(place))) return base::ok();
    if (journal_expected(place)) RETURN_IF_ERROR(place.on_loss("its journal is missing"));
    return remove_marker(place);
}

}  // namespace

Journal::Journal(Place place, uint64_t bytes, std::unique_ptr<io::Volume> volume)
    : place_(std::move(place)),
      path_(journal_path(place_)),
      bytes_(bytes),
      volume_(std::move(volume)) {}

base::Result<std::unique_ptr<Journal>> Journal::open(const Place& place, uint64_t bytes) {
    io::Disk& disk = *place.logs.disk;
    ASSIGN_OR_RETURN(auto volume, disk.volume(place.directory));
    std::unique_ptr<Journal> out(new Journal(place, bytes, std::move(volume)));
    if (!disk.exists(out->path_)) {
        RETURN_IF_ERROR(note_no_journal(place));
        return out;
    }
    ASSIGN_OR_RETURN(const bool intact, out->recover());
    const bool whole = intact && out->file_->size() == bytes && out->space_.newest() > 0;
    // A process that left the file at a clean shutdown has readmitted older releases.
    if (whole && place.before_used().ok() && create_marker(place).ok()) {
        out->begin();
        return out;
    }
    // The file has another size, is incomplete, or may not be used. Nothing in it is needed any
    // more.
    out->file_.reset();
    out->set_space({});
    RETURN_IF_ERROR(remove_journal(place));
    return out;
}

base::Status Journal::prepare() {
    const std::lock_guard volume_lock(volume_mutex_);
    {
        const std::lock_guard writing(mutex_);
        RETURN_IF_ERROR(health_);
        if (file_) return base::ok();
    }
    io::Disk& disk = *place_.logs.disk;
    const auto free = disk.free_bytes(place_.directory);
    if (free.ok() && *free < bytes_ + place_.reserve_bytes)
        return base::exhausted(path_ + ": less than " + std::to_string(bytes_ >> 20) +
                               " MiB are free");
    RETURN_IF_ERROR(place_.before_used());
    auto created = create();
    if (created.ok()) created = create_marker(place_);
    if (created.ok()) begin();
    else undo_prepare();
    return created;
}

/// Undoes a failed prepare(), so that the next one can succeed.
void Journal::undo_prepare() {
    const std::lock_guard writing(mutex_);
    file_.reset();
    set_space({});
    remove_journal(place_).IgnoreError();
}

base::Status Journal::remove(const Place& place, uint64_t bytes) {
    io::Disk& disk = *place.logs.disk;
    if (!disk.exists(journal_path(place))) return note_no_journal(place);
    auto volume = disk.volume(place.directory);
    if (!volume.ok() && !absl::IsFailedPrecondition(volume.status())) return volume.status();
    Journal last(place, bytes, volume.ok() ? *std::move(volume) : nullptr);
    RETURN_IF_ERROR(last.recover().status());
    return last.remove_file();
}

base::Status Journal::remove_file() { return file_ ? remove_journal(place_) : base::ok(); }

base::Status Journal::move_aside(const Place& place) {
    RETURN_IF_ERROR(remove_marker(place));
    RETURN_IF_ERROR(place.logs.disk->rename(journal_path(place), damaged_path(place.directory)));
    return place.logs.disk->sync_directory(place.directory);
}

std::string Journal::damaged_path(const std::string& directory) {
    return directory + "/journal.damaged";
}

/// The frame that releases all others is durable before any log is opened and can truncate.
base::Result<bool> Journal::recover() {
    ASSIGN_OR_RETURN(file_, place_.logs.disk->open(path_, io::Open::existing));
    await_previous_writer();
    const uint64_t side = file_->size() / 2 / journal::block_bytes * journal::block_bytes;
    const bool sync_each = volume_ == nullptr;
    ASSIGN_OR_RETURN(const auto found, journal::replay(*file_, side, place_.logs, sync_each));
    const std::string loss = loss_in(found);
    if (!loss.empty()) RETURN_IF_ERROR(place_.on_loss(loss));
    const journal::Newest& newest = found.newest;
    set_space(journal::Space(side, newest, place_.writer_id));
    used_bytes_ = {side, side};
    // A power loss would destroy frames that are only cached, and hide all frames after them.
    RETURN_IF_ERROR(journal::rewrite(*file_, newest.side * side, newest.end));
    RETURN_IF_ERROR(file_->sync());
    if (space_.needed()) {
        if (volume_) RETURN_IF_ERROR(volume_->sync());
        RETURN_IF_ERROR(release());
    }
    return loss.empty();
}

std::string Journal::loss_in(const journal::Replayed& found) const {
    if (found.lost_last_frame) return "the last frame of its journal is corrupt";
    if (!journal_expected(place_)) return {};
    if (found.newest.header.number == 0) return "its journal has no valid frame";
    return file_->size() != bytes_ ? "its journal has the wrong size" : "";
}

/// The zeros are written rather than just allocated, so that overwriting them changes no metadata.
/// One side always has a valid frame, which distinguishes real frames from imitations.
base::Status Journal::create() {
    ASSIGN_OR_RETURN(auto file, place_.logs.disk->open(path_, io::Open::create_new));
    const base::Bytes zeros(std::min(bytes_, io_chunk_bytes));
    while (file->size() < bytes_) {
        const uint64_t left = bytes_ - file->size();
        const base::View piece = base::View(zeros).first(std::min<uint64_t>(left, zeros.size()));
        RETURN_IF_ERROR(file->append({&piece, 1}));
    }
    // Partitions sync separately meanwhile, and would otherwise wait behind the whole file.
    journal::WriteOut unwritten;
    unwritten.add(path_, 0, bytes_);
    unwritten.run(*place_.logs.disk, [this] { return urgent_waiters_ > 0; });
    RETURN_IF_ERROR(file->sync());
    RETURN_IF_ERROR(place_.logs.disk->sync_directory(place_.directory));
    const std::lock_guard writing(mutex_);
    file_ = std::move(file);
    used_bytes_ = {};
    has_removed_records_ = false;
    set_space(
        journal::Space(bytes_ / 2, {.header = {.file_id = place_.writer_id}}, place_.writer_id));
    RETURN_IF_ERROR(release());
    space_.switch_sides();
    return base::ok();
}

void Journal::set_space(const journal::Space& space) {
    space_ = space;
    written_back_ = space.newest();
}

void Journal::begin() {
    open_async_writer();
    largest_tail_.store(std::min(max_tail_bytes, space_.max_frame_size() / 2),
                        std::memory_order_release);
}

bool Journal::accepts(const Sync& sync) const { return sync.tail_.has_value(); }

bool Journal::would_accept(uint64_t bytes) const {
    return largest_tail() == 0 && bytes <= max_tail_bytes;
}

size_t Journal::group_size(std::span<const Sync> syncs) const {
    const std::lock_guard writing(mutex_);
    const uint64_t max_size = std::min(max_frame_bytes, space_.max_frame_size());
    uint64_t bytes = 0;
    size_t count = 0;
    while (count < syncs.size()) {
        bytes += syncs[syncs.size() - count - 1].tail_->size();
        const uint64_t room = journal::frame_size(count + 1, bytes);
        if (room > max_size || !space_.accepts_records(room)) break;
        ++count;
    }
    return std::max<size_t>(count, 1);
}

base::Status Journal::run(std::span<Sync> syncs) {
    while (!syncs.empty()) {
        const size_t count = group_size(syncs);
        RETURN_IF_ERROR(write_group(syncs.last(count)));
        syncs = syncs.first(syncs.size() - count);
    }
    const std::lock_guard writing(mutex_);
    RETURN_IF_ERROR(health_);
    return record_failure(sync_file());
}

uint64_t Journal::frame_size_of(std::span<const Sync> syncs) {
    uint64_t bytes = 0;
    for (const Sync& sync : syncs) bytes += sync.tail_->size();
    return journal::frame_size(syncs.size(), bytes);
}

base::Status Journal::write_group(std::span<Sync> syncs) {
    {
        const std::lock_guard writing(mutex_);
        RETURN_IF_ERROR(await_frame());
        if (space_.accepts_records(frame_size_of(syncs))) return record_failure(write_tails(syncs));
    }
    for (Sync& sync : syncs) RETURN_IF_ERROR(sync_segment(sync));
    return base::ok();
}

base::Status Journal::sync_segment(Sync& sync) {
    JournalLease& standing = *sync.tail_->standing;
    {
        const std::lock_guard writing(mutex_);
        if (standing.revoked) return base::ok();
        standing.syncing_segment = true;
    }
    auto done = sync.run();
    const std::lock_guard writing(mutex_);
    standing.syncing_segment = false;
    return done;
}

/// Bytes that the log has not kept are read back from the segment's page cache.
base::Status Journal::copy(const Sync::Tail& tail, base::MutableView to) {
    if (!tail.bytes.empty()) {
        std::memcpy(to.data(), tail.bytes.data(), tail.bytes.size());
        return base::ok();
    }
    ASSIGN_OR_RETURN(const size_t count, tail.file->read_at(tail.from, to));
    // A page whose write failed may have been evicted, so that the read returns older bytes.
    if (count == to.size() && journal::all_batches_valid(to)) return base::ok();
    return base::unavailable(tail.file->path() + " has other records than were appended");
}

/// While a log holds its lease, its appended bytes don't change: it can't truncate until forget()
/// has acquired the lock.
base::Status Journal::add_tails(std::span<const Sync> syncs, journal::FrameWriter& frame) {
    for (const Sync& sync : syncs) {
        const Sync::Tail& tail = *sync.tail_;
        if (tail.standing->revoked) continue;
        const base::MutableView room = frame.add(tail.id, tail.segment, tail.from, tail.size());
        RETURN_IF_ERROR(copy(tail, room));
    }
    return base::ok();
}

/// The entries are recorded before the write, as a frame may be complete on disk even if that
/// fails.
journal::Space::Place Journal::allocate(std::span<Sync> syncs, uint64_t bytes) {
    const auto place = space_.add(bytes);
    crowded_ = space_.nearly_full();
    for (Sync& sync : syncs) {
        partitions_by_side_[space_.side()].insert(sync.tail_->id);
        unwritten_.add(sync.tail_->file->path(), sync.tail_->from, sync.tail_->to);
        if (!sync.tail_->standing->revoked)
            for (const auto& file : sync.files_) unsynced_.add(file);
        sync.frame_ = space_.newest();
    }
    if (unwritten_.has_chunks()) wants_write_behind_ = true;
    return place;
}

base::Status Journal::write_tails(std::span<Sync> syncs) {
    journal::FrameWriter frame(frame_size_of(syncs));
    RETURN_IF_ERROR(add_tails(syncs, frame));
    if (frame.empty()) return base::ok();
    RETURN_IF_ERROR(make_room(frame.size()));
    return put(frame, allocate(syncs, frame.size()));
}

base::Status Journal::make_room(uint64_t bytes) {
    return space_.has_room(bytes) ? base::ok() : switch_sides();
}

base::Status Journal::put(journal::FrameWriter& frame, const journal::Space::Place& at) {
    return file_->write_at(at.position, frame.finish(at.header));
}

base::Status Journal::release() {
    journal::FrameWriter empty;
    RETURN_IF_ERROR(put(empty, space_.release()));
    return sync_file();
}

/// The other side is written back, and a durable frame must record that before the side is
/// overwritten.
base::Status Journal::switch_sides() {
    if (!space_.released()) RETURN_IF_ERROR(release());
    used_bytes_[space_.side()] = std::max(used_bytes_[space_.side()], space_.end());
    wiping_side_.reset();
    space_.switch_sides();
    partitions_by_side_[space_.side()].clear();
    wants_write_back_ = true;
    return base::ok();
}

base::Status Journal::sync_file() {
    if (space_.is_synced()) return base::ok();
    RETURN_IF_ERROR(file_->sync());
    space_.synced();
    return base::ok();
}

base::Status Journal::record_failure(const base::Status& outcome) {
    if (health_.ok() && !outcome.ok()) health_ = base::unavailable(base::message(outcome));
    return health_;
}

void Journal::write_behind() {
    std::unique_lock writing(mutex_);
    if (!health_.ok()) return;
    const journal::WriteOut chunks = unwritten_.take_chunks();
    writing.unlock();
    chunks.run_without_pauses(*place_.logs.disk);
}

base::Status Journal::write_back_now() {
    ++urgent_waiters_;
    auto done = write_back();
    --urgent_waiters_;
    return done;
}

base::Status Journal::sync_journaled(const journal::JournaledFiles& unsynced,
                                     const journal::WriteOut& unwritten) {
    const auto is_urgent = [this] { return crowded_ || urgent_waiters_ > 0; };
    const auto files = unsynced.to_sync_each();
    if (!files) {
        unwritten.run(*place_.logs.disk, is_urgent);
        return volume_->sync();
    }
    for (const auto& file : *files) {
        const auto sync = [&file] { return file->sync(); };
        RETURN_IF_ERROR(is_urgent() ? sync() : journal::run_paced(sync));
    }
    return base::ok();
}

base::Status Journal::write_back() {
    const std::lock_guard volume_lock(volume_mutex_);
    uint64_t newest = 0;
    journal::WriteOut unwritten;
    journal::JournaledFiles unsynced;
    {
        const std::lock_guard writing(mutex_);
        // After a failed sync, a replay must find an entry for each of the files.
        RETURN_IF_ERROR(await_frame());
        newest = space_.newest();
        if (space_.written_back() >= newest) return base::ok();
        std::swap(unwritten, unwritten_);
        std::swap(unsynced, unsynced_);
    }
    const auto done = sync_journaled(unsynced, unwritten);
    const std::lock_guard writing(mutex_);
    if (done.ok()) {
        space_.set_written_back(newest);
        written_back_.store(newest, std::memory_order_release);
    }
    return record_failure(done);
}

base::Status Journal::close() {
    RETURN_IF_ERROR(write_back_now());
    // Also waits for a prepare() in progress, whose file would otherwise never be removed.
    const std::scoped_lock all(volume_mutex_, mutex_);
    RETURN_IF_ERROR(await_frame());
    if (space_.needed()) RETURN_IF_ERROR(record_failure(release()));
    partitions_by_side_ = {};  // deletions may still be under way
    // Not a disk failure: a sync may still have been in flight when its log was closed.
    health_ = base::precondition("the journal is closed");
    return base::ok();
}

bool Journal::end(JournalLease& standing) {
    const std::lock_guard writing(mutex_);
    if (!standing.syncing_segment) standing.revoked = true;
    return standing.revoked;
}

base::Status Journal::forget_batch(std::span<const base::TopicPartition> ids) {
    const std::lock_guard writing(mutex_);
    journal::FrameWriter frame;
    for (const auto& id : ids)
        if (partitions_by_side_[0].contains(id) || partitions_by_side_[1].contains(id))
            frame.forget(id);
    if (frame.empty()) return base::ok();
    RETURN_IF_ERROR(await_frame());
    if (!space_.accepts(frame.size()))
        return base::exhausted("the journal is full until it is written back");
    RETURN_IF_ERROR(record_failure(make_room(frame.size())));
    RETURN_IF_ERROR(record_failure(put(frame, space_.add(frame.size()))));
    RETURN_IF_ERROR(record_failure(sync_file()));
    for (auto& side : partitions_by_side_)
        for (const auto& id : ids) side.erase(id);
    return base::ok();
}

base::Status Journal::forget_all(std::span<const base::TopicPartition> ids) {
    while (!ids.empty()) {
        const auto batch = ids.first(std::min(ids.size(), journal::max_forgets_per_block));
        auto forgotten = forget_batch(batch);
        if (forgotten.ok()) ids = ids.subspan(batch.size());
        else if (absl::IsResourceExhausted(forgotten)) RETURN_IF_ERROR(write_back_now());
        else return forgotten;
    }
    return base::ok();
}

}  // namespace storage
