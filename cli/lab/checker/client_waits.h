#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "cli/lab/checker/history.h"
#include "cli/lab/checker/trace.h"

namespace lab {

/// The longest wait of the clients of one kind, and their errors.
struct ClientReport {
    std::string kind;  // "producer" for producer-0, producer-1 and so on
    Gap longest_wait;
    std::string_view waited_for;  // "a commit"; empty if no client waited
    uint64_t errors = 0;
};

/// Finds the longest wait and counts the errors of each kind of client. A client waits for the
/// result of a request, or for the next record of a partition that has unread acknowledged records.
/// Waits up to its first success belong to its start-up, and don't count.
class ClientWaits {
  public:
    void add(const Trace&, const Event&);
    /// Once, at the end. The kinds are in the order of their processes.
    std::vector<ClientReport> finish(const Trace&);

  private:
    /// The requests of one op by one process.
    struct Requests {
        int64_t first_success_ns = INT64_MAX;
        int64_t invoked_ns = 0;   // of the latest one; sends overlap, and don't use this
        bool has_failed = false;  // a request has an event for each partition or record
    };
    /// A group's progress in a partition, or that of a consumer without a group.
    struct Reading {
        uint32_t process = 0;  // received the newest record
        base::Offset newest = -1;
        int64_t waiting_since_ns = -1;  // -1: it has all acknowledged records
    };
    struct PartitionReaders {
        base::Offset acknowledged = -1;
        int64_t acknowledged_ns = 0;
        std::vector<Reading> readings;
    };

    void on_send(const Trace&, const Event&);
    void on_request(const Event&, Op op, std::string_view what);
    void on_result(const Event&, Requests&, int64_t invoked_ns, std::string_view what);
    void on_acknowledged(const Event&);
    void on_record(const Trace&, const Event&);
    void on_failover(const Event&);
    void add_wait(uint32_t process, int64_t from_ns, int64_t until_ns, std::string_view what);

    std::map<uint32_t, ClientReport> by_process_;
    std::map<std::pair<uint32_t, Op>, Requests> requests_;
    absl::flat_hash_map<Key, int64_t> sent_ns_;  // of pending values
    std::map<uint32_t, PartitionReaders> readers_;
};

}  // namespace lab
