#pragma once
#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>

#include "common/io/disk_view.h"

namespace io {

/// A disk for tests, with a page cache that they can empty. It counts the reads that miss it.
class ColdDisk final : public DiskView {
  public:
    /// Only the reads count during which `counts` returns true.
    explicit ColdDisk(
        Disk& disk, std::function<bool()> counts = [] { return true; })
        : DiskView(disk), counts_(std::move(counts)) {}

    base::Result<std::unique_ptr<File>> open(const std::string& path, Open how) override {
        ASSIGN_OR_RETURN(auto file, DiskView::open(path, how));
        return std::make_unique<ColdFile>(std::move(file), *this);
    }
    /// From now on, only the pages that are read are cached.
    void evict() {
        const std::lock_guard lock(mutex_);
        is_evicted_ = true;
        pages_.clear();
        misses_ = 0;
    }
    /// Since evict(), and not counting File::cache().
    int misses() const {
        const std::lock_guard lock(mutex_);
        return misses_;
    }

  private:
    enum class Access : uint8_t { probe, load, read };

    class ColdFile final : public FileView {
      public:
        ColdFile(std::unique_ptr<File> file, ColdDisk& disk)
            : FileView(std::move(file)), disk_(disk) {}

        base::Result<size_t> read_at(uint64_t position, base::MutableView to) const override {
            disk_.access(*this, position, to.size(), Access::read);
            return FileView::read_at(position, to);
        }
        bool is_cached(uint64_t position, uint64_t size) const override {
            return disk_.access(*this, position, size, Access::probe);
        }
        void cache(uint64_t position, uint64_t size, uint64_t) const override {
            disk_.access(*this, position, size, Access::load);
        }
        BorrowedDescriptor descriptor() const override {
            return {};
        }  // sendfile would go unnoticed

      private:
        ColdDisk& disk_;
    };

    /// Returns whether all pages were cached.
    bool access(const File& file, uint64_t position, uint64_t size, Access how) {
        constexpr uint64_t page_bytes = 4096;
        const uint64_t end = std::min(position + size, file.size());
        const std::lock_guard lock(mutex_);
        bool cached = true;
        for (uint64_t page = position / page_bytes; is_evicted_ && page * page_bytes < end;
             ++page) {
            cached = cached && pages_.contains({file.path(), page});
            if (how != Access::probe) pages_.emplace(file.path(), page);
        }
        if (!cached && how == Access::read && counts_()) ++misses_;
        return cached;
    }

    const std::function<bool()> counts_;
    mutable std::mutex mutex_;
    bool is_evicted_ = false;
    std::set<std::pair<std::string, uint64_t>> pages_;
    int misses_ = 0;
};

}  // namespace io
