#pragma once
#include <algorithm>
#include <cstdint>
#include <span>

#include "io/disk.h"

namespace io {

/// A read-only file in memory, which a socket sends without a copy.
class BufferFile : public File {
  public:
    virtual base::View bytes() const = 0;

    /// Shorter where the file ends.
    base::View view(uint64_t position, uint64_t max_size) const {
        const base::View rest = bytes().subspan(std::min(position, size()));
        return rest.first(std::min<uint64_t>(rest.size(), max_size));
    }
    base::Result<size_t> read_at(uint64_t position, base::MutableView to) const final {
        const base::View found = view(position, to.size());
        std::ranges::copy(found, to.begin());
        return found.size();
    }
    uint64_t size() const final { return bytes().size(); }
    base::Status append(std::span<const base::View>) final { return read_only(); }
    base::Status write_at(uint64_t, base::View) final { return read_only(); }
    base::Status sync() final { return read_only(); }
    base::Status truncate(uint64_t) final { return read_only(); }

  private:
    base::Status read_only() const { return base::precondition(path() + " is read-only"); }
};

}  // namespace io
