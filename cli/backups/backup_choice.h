#pragma once
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "broker/backup/open_bucket.h"
#include "cli/node/configuration.h"
#include "cli/terminal/output.h"
#include "cli/terminal/progress.h"
#include "services/backup/reader.h"

namespace cli {

/// The options that name a bucket, and a backup in it.
struct BackupChoice {
    Configuration configuration;  // has the credentials and the keys
    std::string url;              // empty: the configuration's bucket.url
    /// If the backups' store is not the configuration's: a file with its bucket.* options, and
    /// KEY=VALUE over those.
    std::string store_file;
    std::vector<std::string> store_options;
    std::string backup = "latest";

    base::Result<std::unique_ptr<broker::OpenBucket>> open() const;
    /// `backup` is an id, "latest", or a time: then the last one at or before it.
    base::Result<backup::Manifest> find(broker::OpenBucket&) const;
};

/// "backup 7 of cluster X, as of 2026-03-01T14:30:00Z"
std::string backup_text(const backup::Manifest&);
Json backup_json(const kafka::BackupSummary&);
/// Names the first incomplete partitions.
std::vector<std::string> incomplete_warnings(const backup::Manifest&);

/// Shows how much of a backup has been read.
class ReadProgress {
  public:
    ReadProgress(std::string what, uint64_t total_bytes)
        : what_(std::move(what)), total_(total_bytes) {}

    /// Valid as long as this is.
    backup::OnBytes callback();

  private:
    const std::string what_;
    const uint64_t total_;
    std::mutex mutex_;  // chunks are read on several threads
    uint64_t done_ = 0;
    Progress progress_;
};

}  // namespace cli
