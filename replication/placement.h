#pragma once
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "common/base/ids.h"

namespace replication {

/// Which log directory holds each partition, including those that have no files yet. Thread-safe,
/// as logs are opened on the pool.
class Placement {
  public:
    struct Candidate {
        bool failed = false;
        bool full = false;
        bool cordoned = false;
        bool requested = false;  // by an operator, for this partition
        bool slow = false;
        uint64_t free_bytes = 0;
    };

    explicit Placement(size_t log_dirs) : counts_(log_dirs) {}

    void assign(const base::TopicPartition&, size_t log_dir);
    /// Assigns the requested directory, or else the one with the fewest partitions, as Kafka does;
    /// but a slow, cordoned, full or failed one only as a last resort. Free space breaks ties. One
    /// candidate for each log directory.
    size_t choose(const base::TopicPartition&, std::span<const Candidate>);
    void remove(const base::TopicPartition&);
    std::optional<size_t> find(const base::TopicPartition&);

    /// The directories that an operator has requested for replicas that are not here yet, by log
    /// name, as their topics may not exist. Requests beyond `max_preferred` are dropped.
    static constexpr size_t max_preferred = 100'000;
    void prefer(const std::string& name, size_t log_dir);
    std::optional<size_t> preferred(const std::string& name);
    std::optional<size_t> take_preferred(const std::string& name);

  private:
    void erase(const base::TopicPartition&);
    void insert(const base::TopicPartition&, size_t log_dir);

    std::mutex mutex_;
    absl::flat_hash_map<base::TopicPartition, size_t> log_dirs_;
    std::vector<size_t> counts_;  // by log directory
    absl::flat_hash_map<std::string, size_t> preferred_;
};

}  // namespace replication
