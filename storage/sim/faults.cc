#include "storage/sim/faults.h"

#include "common/io/disk_view.h"
#include "storage/checkpoint.h"
#include "storage/segment.h"

namespace storage {

namespace {

class SeenDisk final : public io::DiskView {
  public:
    SeenDisk(io::MemoryDisk& disk, Mutant mutant, std::optional<uint64_t>& descriptors)
        : DiskView(disk), mutant_(mutant), descriptors_(descriptors) {}

    base::Result<std::unique_ptr<io::File>> open(const std::string& path, io::Open how) override {
        RETURN_IF_ERROR(take_descriptor(path));
        return DiskView::open(path, how);
    }
    base::Status sync_directory(const std::string& path) override {
        RETURN_IF_ERROR(take_descriptor(path));
        return mutant_ == Mutant::no_directory_sync ? base::ok() : DiskView::sync_directory(path);
    }

  private:
    base::Status take_descriptor(const std::string& path) {
        if (descriptors_ == 0) return base::exhausted(path + ": too many open files");
        if (descriptors_) --*descriptors_;
        return base::ok();
    }

    const Mutant mutant_;
    std::optional<uint64_t>& descriptors_;
};

class SeenStore final : public Store {
  public:
    SeenStore(MemoryStore& store, io::MemoryDisk& disk, Mutant mutant)
        : store_(store), disk_(disk), mutant_(mutant) {}

    base::Status write(const WriteBatch& batch, Durability durability) override {
        if (mutant_ == Mutant::none) return store_.write(batch, durability);
        WriteBatch seen;
        for (const auto& [key, value] : batch.rows()) {
            if (!value) {
                seen.remove(key);
            } else if (!is_lost(key)) {
                seen.put(key, changed(*value));
            }
        }
        return store_.write(seen, durability);
    }
    base::Result<std::optional<std::string>> get(std::string_view key) const override {
        return store_.get(key);
    }
    base::Status scan(
        std::string_view prefix,
        const std::function<bool(std::string_view, std::string_view)>& row) const override {
        return store_.scan(prefix, row);
    }

  private:
    bool is_lost(const std::string& key) const {
        if (key.find("/aborted/") == std::string::npos) return false;
        if (mutant_ == Mutant::no_aborted_rows) return true;
        const auto there = store_.get(key);
        return mutant_ == Mutant::aborted_rows_stay && there.ok() && there->has_value();
    }

    std::string changed(const std::string& value) {
        if (mutant_ == Mutant::checkpoint_ahead) {
            auto row = Checkpoint::parse(value);
            if (row.ok()) return move_ahead(*std::move(row)).serialize();
        } else if (mutant_ == Mutant::markers_forgotten) {
            auto snapshot = ProducerSnapshot::parse(value);
            if (!snapshot.ok()) return value;
            snapshot->ended.unreplicated = {};
            return snapshot->serialize();
        }
        return value;
    }

    /// To the end of the segment that the recovery point lies in, synced or not.
    Checkpoint move_ahead(Checkpoint row) {
        auto& mark = row.recovery;
        auto file = disk_.open("data/topic-0/" + segment_name(mark.segment), io::Open::read_only);
        if (!file.ok()) return row;
        Scan scan(**file, mark.position, (*file)->size(), Scan::Depth::headers);
        for (auto more = scan.next(); more.ok() && *more; more = scan.next()) {
            mark.offset = scan.header().next_offset();
            mark.position = scan.end();
            mark.newest = std::max(mark.newest, scan.header().max_timestamp());
        }
        return row;
    }

    MemoryStore& store_;
    io::MemoryDisk& disk_;
    Mutant mutant_;
};

}  // namespace

std::unique_ptr<io::Disk> see_disk(io::MemoryDisk& disk, Mutant mutant,
                                   std::optional<uint64_t>& descriptors) {
    return std::make_unique<SeenDisk>(disk, mutant, descriptors);
}

std::unique_ptr<Store> see_store(MemoryStore& store, io::MemoryDisk& disk, Mutant mutant) {
    return std::make_unique<SeenStore>(store, disk, mutant);
}

}  // namespace storage
