#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "common/base/status.h"
#include "common/io/file_watch.h"
#include "common/io/shard.h"

namespace broker {

/// Watches a file in which `moldau local` or the lab lists faults, and confirms each change.
class FaultFile {
  public:
    using Apply = std::function<void(const std::string& text)>;

    /// Where a node confirms the faults that it has applied: its pid on a line, then their text.
    static std::string receipt_path(const std::string& file, int32_t node) {
        return file + ".applied-" + std::to_string(node);
    }

    /// `apply` runs on the shard, for the file as it is and after each change. This object must be
    /// destroyed there too. Fails as io::FileWatch does.
    static base::Result<std::unique_ptr<FaultFile>> watch(io::Shard&, const std::string& file,
                                                          int32_t self, Apply apply);

  private:
    FaultFile(std::string file, int32_t self, Apply apply)
        : file_(std::move(file)), self_(self), apply_(std::move(apply)) {}
    void read();
    void write_receipt() const;

    const std::string file_;
    const int32_t self_;
    const Apply apply_;
    std::string applied_;
    std::unique_ptr<io::FileWatch> watch_;
};

}  // namespace broker
