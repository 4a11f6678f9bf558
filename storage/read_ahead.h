#pragma once
#include <cstdint>
#include <memory>
#include <vector>

#include "common/base/function.h"
#include "common/io/disk.h"

namespace storage {

/// Collects what a read needs and the page cache lacks, to load it on a thread that may block. The
/// log may change or close meanwhile.
class ReadAhead {
  public:
    enum class Extent : uint8_t {
        headers,  // the pages that Log::read() inspects
        records,  // and the slices that it returns
    };
    explicit ReadAhead(Extent extent) : extent_(extent) {}

    Extent extent() const { return extent_; }
    /// Adds the bytes unless they are cached. For records it then also starts on as many more,
    /// which the reader is likely to want next.
    void add_if_missing(const std::shared_ptr<const io::File>&, uint64_t position, uint64_t size);
    /// Adds a step that has to read before it knows what else is needed.
    void add(base::Function<void()> step) { steps_.push_back(std::move(step)); }
    bool empty() const { return steps_.empty(); }
    /// Blocks. Errors are left for the read to report.
    void run();

  private:
    Extent extent_;
    std::vector<base::Function<void()>> steps_;
};

}  // namespace storage
