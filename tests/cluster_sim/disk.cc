#include "tests/cluster_sim/disk.h"

namespace cluster_sim {

namespace {

class DelayedFile final : public io::FileView {
  public:
    DelayedFile(std::unique_ptr<io::File> file, DiskDelays& delays)
        : FileView(std::move(file)), delays_(delays) {}

    base::Status append(std::span<const base::View> pieces) override {
        delays_.wait_for_write();
        return FileView::append(pieces);
    }
    base::Status sync() override {
        delays_.wait_for_sync();
        return FileView::sync();
    }

  private:
    DiskDelays& delays_;
};

class DelayedDisk final : public io::DiskView {
  public:
    DelayedDisk(io::Disk& disk, DiskDelays& delays) : DiskView(disk), delays_(delays) {}

    base::Result<std::unique_ptr<io::File>> open(const std::string& path, io::Open how) override {
        ASSIGN_OR_RETURN(auto file, DiskView::open(path, how));
        return std::make_unique<DelayedFile>(std::move(file), delays_);
    }
    base::Status sync_directory(const std::string& path) override {
        delays_.wait_for_sync();
        return DiskView::sync_directory(path);
    }

  private:
    DiskDelays& delays_;
};

class DelayedStore final : public storage::Store {
  public:
    DelayedStore(storage::Store& store, DiskDelays& delays) : store_(store), delays_(delays) {}

    base::Status write(const storage::WriteBatch& batch, Durability durability) override {
        delays_.wait_for_write();
        if (durability == Durability::buffered) return store_.write(batch, durability);
        // The real store syncs RocksDB's log, and then its own mark of how far that goes.
        delays_.wait_for_sync();
        auto status = store_.write(batch, durability);
        delays_.wait_for_sync();
        return status;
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
    storage::Store& store_;
    DiskDelays& delays_;
};

}  // namespace

void DiskDelays::wait_while(const bool& hangs) {
    constexpr InstantMs max_poll_ms = 100;
    while (hangs && !process_.is_killed()) process_.sleep(1 + world_.below(max_poll_ms));
}

void DiskDelays::wait_for_sync() {
    process_.sleep(condition_.sync_ms + world_.below(3));
    wait_while(condition_.syncs_hang);
}

void DiskDelays::wait_for_write() { wait_while(condition_.writes_hang); }

std::unique_ptr<io::Disk> with_delays(io::Disk& inner, DiskDelays& delays) {
    return std::make_unique<DelayedDisk>(inner, delays);
}

std::unique_ptr<storage::Store> with_delays(storage::Store& inner, DiskDelays& delays) {
    return std::make_unique<DelayedStore>(inner, delays);
}

}  // namespace cluster_sim
