#pragma once
#include <memory>

#include "common/io/async_writer.h"
#include "common/io/disk_view.h"
#include "common/io/shard.h"

namespace io {

/// For tests: an AsyncWriter that syncs as late as it may, in wait(). Every other write does not
/// even reach the file before.
class DeferredWriter final : public AsyncWriter {
  public:
    explicit DeferredWriter(File& file) : file_(file) {}

    void start(Shard& shard, uint64_t position, base::View bytes,
               base::Function<void()> ended) override {
        position_ = position;
        bytes_.assign(bytes.begin(), bytes.end());
        writes_early_ = !writes_early_;
        if (writes_early_) written_ = file_.write_at(position_, bytes_);
        shard.post(std::move(ended));
    }
    bool is_done() override { return true; }
    base::Status wait() override {
        RETURN_IF_ERROR(writes_early_ ? written_ : file_.write_at(position_, bytes_));
        return file_.sync();
    }

  private:
    File& file_;
    uint64_t position_ = 0;
    base::Bytes bytes_;
    bool writes_early_ = true;
    base::Status written_;
};

/// For tests: a disk whose files have a DeferredWriter.
class DeferringDisk final : public DiskView {
  public:
    using DiskView::DiskView;

    base::Result<std::unique_ptr<File>> open(const std::string& path, Open how) override {
        ASSIGN_OR_RETURN(auto file, DiskView::open(path, how));
        return std::make_unique<DeferringFile>(std::move(file));
    }

  private:
    class DeferringFile final : public FileView {
      public:
        using FileView::FileView;
        base::Result<std::unique_ptr<AsyncWriter>> async_writer() override {
            return std::make_unique<DeferredWriter>(*this);
        }
    };
};

}  // namespace io
