#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include "common/base/status.h"
#include "common/io/file_watch.h"
#include "common/io/shard.h"

namespace broker {

/// What `moldau local cut` has written: a file whose lines "A B" name two nodes that can't reach
/// each other. Tells from which nodes this one is cut off, at the start and whenever it changes.
class LinkFaults {
  public:
    /// Where a node confirms the faults that it has applied: its pid on a line, then their text.
    static std::string receipt_path(const std::string& file, int32_t node) {
        return file + ".applied-" + std::to_string(node);
    }

    /// `cut` runs on the shard, as long as this lives; it is destroyed there too. Fails as
    /// io::FileWatch.
    static base::Result<std::unique_ptr<LinkFaults>> start(
        io::Shard&, const std::string& file, int32_t self,
        std::function<void(const std::set<int32_t>&)> cut);

  private:
    LinkFaults(std::string file, int32_t self, std::function<void(const std::set<int32_t>&)> cut)
        : file_(std::move(file)), self_(self), cut_(std::move(cut)) {}
    void look();
    void write_receipt() const;

    const std::string file_;
    const int32_t self_;
    const std::function<void(const std::set<int32_t>&)> cut_;
    std::string seen_;
    std::unique_ptr<io::FileWatch> watch_;
};

}  // namespace broker
