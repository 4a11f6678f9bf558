#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "common/io/disk.h"
#include "common/kafka/records/batch.h"

/// Records that a follower had to truncate although they may have been acknowledged. Each
/// truncation leaves one file: a header, then the batches (docs/storage-format.md).
namespace replication::set_aside {

inline constexpr std::string_view file_suffix = ".aside";
/// Appended to a file's name until it is complete and synced.
inline constexpr std::string_view unfinished_suffix = ".new";

struct Header {
    base::TopicPartition id;
    std::string topic;
    base::TimestampMs written_at = 0;
    base::Offset first = 0;
    base::Offset end = 0;  // after the last batch
    int64_t records = 0;   // without transaction markers
    /// Records below the replica's high watermark. The others may have been committed, too.
    int64_t committed_records = 0;
    bool complete = true;  // false: some of the truncated batches are missing

    bool operator==(const Header&) const = default;
};

std::string serialize(const Header&);

/// The directory that holds a log directory's set-aside files.
std::string directory_of(const std::string& log_dir);
/// Equal names mean equal records, as logs that agree in an offset's epoch agree up to there.
std::string file_name(const base::TopicPartition&, base::Offset from, base::Offset end,
                      base::LeaderEpoch last_epoch);
/// The paths of a log directory's files whose names end with `suffix`, sorted.
base::Result<std::vector<std::string>> list(io::Disk&, const std::string& log_dir,
                                            std::string_view suffix = file_suffix);

/// The partition that a file belongs to, by its name alone: the header may be corrupt.
struct Owner {
    base::TopicId topic;
    std::string directory;  // name of the partition's directory
};
std::optional<Owner> owner_of(std::string_view path);

class Reader {
  public:
    /// kDataLoss: the header is corrupt. kFailedPrecondition: a newer version wrote it.
    static base::Result<Reader> open(io::Disk&, const std::string& path);

    const Header& header() const { return header_; }
    uint64_t bytes() const { return file_->size(); }
    /// Visits the intact batches in order. If there are others, kDataLoss names the first.
    base::Status each_batch(const std::function<void(const kafka::BatchView&)>& visit) const;

  private:
    Reader(std::unique_ptr<io::File> file, Header header, uint64_t batches_at)
        : file_(std::move(file)), header_(std::move(header)), batches_at_(batches_at) {}

    std::unique_ptr<io::File> file_;
    Header header_;
    uint64_t batches_at_;
};

}  // namespace replication::set_aside
