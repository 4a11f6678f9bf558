#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/settings.h"
#include "common/base/status.h"
#include "common/io/disk.h"

namespace broker {

/// The directories of a node, each held under a lock and marked with whose it is: a file
/// `meta.properties` with cluster.id and node.id. A directory of another cluster or node is
/// refused, and nothing in it is touched.
class Directories {
  public:
    /// Makes directories that are missing. Waits for ten seconds where another process has one: it
    /// may be ending, like that of a pod which was deleted by force; kCancelled once `stopping`.
    /// kFailedPrecondition, with both ids, if one is another cluster's or node's, or if it stays in
    /// use or is Apache Kafka's; kDataLoss if data is there but the metadata directory is bare or
    /// lost its store. A data directory with an I/O error is left offline, unless it is the last.
    static base::Result<std::unique_ptr<Directories>> open(
        io::Disk&, const Settings&, const std::function<bool()>& stopping = [] { return false; });

    /// The checks of open(), without a lock or a write. Whether the node is new: it has no data
    /// yet.
    static base::Result<bool> inspect(io::Disk&, const Settings&);

    /// Where the store of metadata and checkpoints lies.
    static std::string store_path(const Settings& settings) {
        return settings.metadata_dir + "/store";
    }

    /// As the marks or the configuration say; empty: not decided yet.
    const std::string& cluster_id() const { return cluster_id_; }
    /// Marks those that have no mark yet, and names those that have no id. kFailedPrecondition if
    /// they are another cluster's.
    /// `first_id`: for the first log directory, instead of a random one.
    base::Status belong_to(const std::string& cluster_id, std::optional<base::Uuid> first_id = {});
    /// What tells a log directory from another in its place, as on a new disk (KIP-858); in the
    /// order of the settings. They have one once they belong to a cluster.
    std::vector<base::Uuid> log_dir_ids() const;

    /// The log directories that could not be opened. They have no lock, no id and no journal.
    const std::vector<std::string>& offline() const { return offline_; }

    /// Whether a journal may have records that the segments in that log directory lack. Versions
    /// that know no journal refuse it then. From any thread, for each directory one at a time.
    base::Status set_journaled(const std::string& log_dir, bool);
    /// The directories for which that is set.
    std::vector<std::string> journaled() const;

  private:
    struct Mark {
        bool there = false;
        std::string cluster_id;
        std::string node_id;
        base::Uuid id;  // zero: one of an older version
        bool journaled = false;
    };
    struct Directory {
        std::string path;
        Mark mark;
    };

    Directories(io::Disk& disk, const Settings& settings)
        : disk_(disk), id_(settings.id), log_dirs_(settings.log_dirs) {}
    using Prepare = std::function<base::Status(const std::string& path)>;
    /// Reads and checks the marks, each after `prepare` for its directory.
    base::Status load(const Settings&, const Prepare& prepare);
    base::Status take(const std::string& path, const std::function<bool()>& stopping);
    base::Status add(const std::string& path);
    base::Result<Mark> read_mark(const std::string& path);
    base::Status write_mark(const Directory&);

    io::Disk& disk_;
    const base::BrokerId id_;
    std::string cluster_id_;
    std::vector<std::unique_ptr<io::DirectoryLock>> locks_;
    const std::vector<std::string> log_dirs_;
    std::vector<Directory> directories_;
    std::vector<std::string> offline_;
};

}  // namespace broker
