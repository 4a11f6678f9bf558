#pragma once
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "common/io/disk.h"

namespace io {

/// Another disk as it is. Derived classes say where theirs differs: one that watches, or one that
/// fails.
class DiskView : public Disk {
  public:
    explicit DiskView(Disk& disk) : disk_(disk) {}

    base::Result<std::unique_ptr<File>> open(const std::string& path, Open how) override {
        return disk_.open(path, how);
    }
    base::Status remove(const std::string& path) override { return disk_.remove(path); }
    base::Status remove_all(const std::string& path) override { return disk_.remove_all(path); }
    base::Status rename(const std::string& from, const std::string& to) override {
        return disk_.rename(from, to);
    }
    base::Status make_directories(const std::string& path) override {
        return disk_.make_directories(path);
    }
    base::Status sync_directory(const std::string& path) override {
        return disk_.sync_directory(path);
    }
    base::Result<std::unique_ptr<Volume>> volume(const std::string& path) override {
        return disk_.volume(path);
    }
    bool same_volume(const std::string& a, const std::string& b) override {
        return disk_.same_volume(a, b);
    }
    base::Result<std::vector<std::string>> list(const std::string& path) override {
        return disk_.list(path);
    }
    bool exists(const std::string& path) override { return disk_.exists(path); }
    base::Result<uint64_t> file_size(const std::string& path) override {
        return disk_.file_size(path);
    }
    base::Result<uint64_t> free_bytes(const std::string& path) override {
        return disk_.free_bytes(path);
    }
    base::Result<std::unique_ptr<DirectoryLock>> lock(const std::string& directory) override {
        return disk_.lock(directory);
    }

  private:
    Disk& disk_;
};

/// The same for one of its files.
class FileView : public File {
  public:
    explicit FileView(std::unique_ptr<File> file) : file_(std::move(file)) {}

    base::Status append(std::span<const base::View> pieces) override {
        return file_->append(pieces);
    }
    base::Status write_at(uint64_t position, base::View bytes) override {
        return file_->write_at(position, bytes);
    }
    base::Result<size_t> read_at(uint64_t position, base::MutableView to) const override {
        return file_->read_at(position, to);
    }
    bool is_cached(uint64_t position, uint64_t size) const override {
        return file_->is_cached(position, size);
    }
    void cache(uint64_t position, uint64_t size, uint64_t ahead) const override {
        file_->cache(position, size, ahead);
    }
    base::Status sync() override { return file_->sync(); }
    base::Status write_back(uint64_t from, uint64_t bytes) override {
        return file_->write_back(from, bytes);
    }
    base::Status truncate(uint64_t size) override { return file_->truncate(size); }
    base::Result<std::unique_ptr<AsyncWriter>> async_writer() override {
        return file_->async_writer();
    }
    bool has_async_writer() const override { return file_->has_async_writer(); }
    uint64_t size() const override { return file_->size(); }
    BorrowedDescriptor descriptor() const override { return file_->descriptor(); }
    const std::string& path() const override { return file_->path(); }

  private:
    const std::unique_ptr<File> file_;
};

}  // namespace io
