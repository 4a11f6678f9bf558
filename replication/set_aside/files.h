#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "replication/log_dir.h"
#include "replication/set_aside/copy.h"
#include "replication/set_aside/options.h"

namespace replication::set_aside {

/// The set-aside files of one log directory, and the rules that bound them. All calls block, and
/// must not overlap. An operator may delete files at any time.
class Files {
  public:
    explicit Files(std::shared_ptr<LogDir> dir) : dir_(std::move(dir)) {}

    /// Copies the tails durably, and returns a result for each. Never deletes a file to free space.
    std::vector<base::Result<Copy>> add(const std::vector<Tail>&, const Options&,
                                        base::TimestampMs now);
    void remove(const std::string& path);
    /// Deletes the files that have expired, and those of deleted topics.
    void sweep(const Options&, base::TimestampMs now);

    Stats stats() const;
    /// For the next file, if the others have `used_bytes`. May overlap with other calls.
    SizeLimit size_limit(uint64_t max_bytes, uint64_t used_bytes) const;

  private:
    struct FileInfo {
        std::optional<Header> header;  // nullopt: unreadable
        uint64_t bytes = 0;
    };

    base::Status refresh();
    base::Result<FileInfo> inspect(const std::string& path) const;
    base::Result<Copy> add_one(const Tail&, const Options&, base::TimestampMs now);
    bool of_deleted_topic(const std::string& path, const Options&) const;

    const std::shared_ptr<LogDir> dir_;
    std::map<std::string, FileInfo> known_;  // by path
};

}  // namespace replication::set_aside
