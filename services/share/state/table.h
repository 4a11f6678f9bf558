#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/key_range.h"
#include "common/base/time.h"
#include "services/share/state/config.h"
#include "services/share/state/records.h"
#include "services/share/state/requests.h"

namespace share::state {

using RequestId = uint64_t;
using WriteId = uint64_t;

struct Effects {
    /// To be appended in this order. Each is reported by committed() or failed().
    std::vector<std::pair<WriteId, Record>> writes;
    std::vector<std::pair<RequestId, Response>> responses;
};

/// The share partitions of one partition of __share_group_state, as a pure state machine.
///
/// A request is decided against the state that the writes in flight will produce, so writes are
/// pipelined. Its response, also an error, waits until those writes are committed.
class Table {
  public:
    explicit Table(const Config& config) : config_(config) {}

    /// Applies a committed record. `offset` is the base offset of its batch.
    void replay(base::Offset offset, const Record&);

    /// services/share/state_client.h describes the requests and their errors.
    Effects submit(base::TimestampMs now, const Request&, RequestId);
    /// Writes are committed in order. `offset` is the base offset of the write's batch.
    Effects committed(WriteId, base::Offset offset);
    /// The write is certainly not in the log. Its request, and the later ones for its key, fail
    /// with `coordinator_not_available`.
    Effects failed(WriteId);

    /// The keys for one step of a sweep.
    base::KeyRange next_range(const std::string& from) const;
    /// Deletes the state of topic partitions that don't exist, and rewrites old snapshots that keep
    /// the log from being pruned.
    Effects sweep(base::TimestampMs now, const base::KeyRange&,
                  const std::function<bool(const base::TopicPartition&)>& exists);
    /// A replay from this offset yields the same committed state as a replay of the whole log.
    base::Offset first_needed_offset() const;

    size_t size() const { return entries_.size(); }
    /// The committed state; null if the share partition is not initialized.
    const State* find(const Key&) const;

  private:
    /// The last snapshot with its updates merged in.
    struct Stored : Snapshot {
        int32_t updates = 0;
    };
    struct Entry {
        Key key;
        std::optional<Stored> committed;
        base::Offset snapshot_offset = -1;  // of `committed`
        std::vector<WriteId> in_flight;     // ascending
        std::optional<Stored> pending;      // `committed` after `in_flight`, if there are any

        const std::optional<Stored>& latest() const {
            return in_flight.empty() ? committed : pending;
        }
    };
    using Entries = std::map<std::string, Entry>;  // by to_string(key)
    struct InFlight {
        Entries::iterator entry;
        Record record;
        std::vector<std::pair<RequestId, Response>> responses;
    };
    struct Decision {
        Response response;
        std::optional<Record> record;
    };

    // `current` is null if the share partition is not initialized.
    Decision decide(base::TimestampMs now, const Stored* current, const InitializeRequest&) const;
    Decision decide(base::TimestampMs now, const Stored* current, const WriteRequest&) const;
    static Decision decide(base::TimestampMs now, const Stored* current, const ReadRequest&);
    static Decision decide(base::TimestampMs now, const Stored* current, const DeleteRequest&);
    static Decision decide(base::TimestampMs now, const Stored* current, const SummaryRequest&);

    static void apply(std::optional<Stored>&, const Record&);
    Entries::iterator entry_of(std::string id, const Key&);
    void write(Entries::iterator, Record, Effects&);
    void commit(Entry&, base::Offset, const Record&);
    void erase_if_unused(Entries::iterator);

    const Config config_;
    Entries entries_;
    std::map<WriteId, InFlight> in_flight_;
    WriteId last_write_ = 0;
    std::multiset<base::Offset> snapshot_offsets_;  // of all committed states
    base::Offset last_offset_ = 0;                  // of the last committed record
    base::Offset last_change_offset_ = -1;          // the same, ignoring rewritten snapshots
};

}  // namespace share::state
