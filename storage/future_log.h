#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/io/disk.h"
#include "storage/log.h"

namespace storage {

/// A copy of a log's files in another log directory: Kafka's future replica. LogMove creates it,
/// keeps its list of files current, and switches the log to it. Used by one thread at a time.
class FutureLog {
  public:
    /// A file of the log, as of one moment.
    struct Source {
        std::string name;
        /// These two identify the content: a segment changes only by appends, unless its file is
        /// replaced or truncated. An index has those of its segment; other files never change.
        std::shared_ptr<const io::File> segment = nullptr;
        uint64_t truncations = 0;
        /// Set for a segment. Other files are copied whole, and may be missing.
        std::optional<uint64_t> bytes = std::nullopt;
        base::Offset base = 0;
        base::Offset end = 0;
    };

    /// `marker` names the file that identifies this copy: see generation_key().
    FutureLog(Log::Place from, Log::Place to, std::string marker);

    /// Copies up to `max_bytes` and syncs them. Returns the number of bytes. After an error the
    /// copy can only be cleaned up. Blocks.
    base::Result<uint64_t> copy(uint64_t max_bytes);
    /// Whether the last copy() has reached the end of every file.
    bool caught_up() const { return caught_up_; }
    /// These count the bytes of segments.
    uint64_t copied_bytes() const;
    uint64_t missing_bytes() const;
    /// The offset up to which the log is copied; an estimate within a segment.
    base::Offset end() const;

    /// Removes the directory that is not the log: the old one after a switch, and this copy before
    /// it. After a failed switch it leaves both to recover_move(). Blocks.
    base::Status clean_up();

  private:
    friend class LogMove;

    struct Copy {
        Source source;
        std::shared_ptr<const io::File> from = nullptr;  // null: not opened yet, or missing
        std::shared_ptr<io::File> to = nullptr;          // both are closed while they are idle
        bool opened = false;
        bool ended_early = false;  // expected only if the source was truncated meanwhile

        uint64_t size() const { return source.bytes.value_or(from ? from->size() : 0); }
        uint64_t copied() const { return to ? to->size() : 0; }
        bool complete() const { return opened && copied() >= size(); }
    };

    /// Replaces the list of files. Copies of those that have changed begin again.
    base::Status set_sources(std::vector<Source>);
    bool has_file(const std::string& name) const;

    base::Status create_directory();
    base::Status remove_outdated();
    base::Status open(Copy&);
    static base::Result<uint64_t> append(Copy&, uint64_t max_bytes);

    const Log::Place from_;
    const Log::Place to_;
    const std::string directory_;  // of the copy, until the switch
    const std::string marker_;
    std::map<std::string, Copy> copies_;  // by name, and so by offset
    std::vector<std::string> outdated_;   // copied files that are still to be removed
    bool created_ = false;
    bool directory_dirty_ = false;
    bool caught_up_ = false;
    const Log::Place* obsolete_ = &to_;  // see clean_up(); null while the log is being switched
};

}  // namespace storage
