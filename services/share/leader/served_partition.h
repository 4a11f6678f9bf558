#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/io/shard.h"
#include "services/share/leader/batch_reader.h"
#include "services/share/leader/environment.h"
#include "services/share/leader/group_counts.h"
#include "services/share/leader/waiter.h"
#include "services/share/partition/share_partition.h"
#include "services/share/state_client.h"

namespace replication {
class Partitions;
}

namespace share {

kafka::Error not_the_leader();

struct FetchOptions {
    AcquireOptions acquire;
    uint32_t max_bytes = 0;
    bool at_least_one = true;  // the first batch may exceed max_bytes
};

struct Fetched {
    std::vector<AcquiredRecords> acquired;
    std::vector<storage::FileSlice> slices;
    uint32_t bytes = 0;
};

/// Runs a SharePartition on the shard of its topic partition: loads and writes its state, reads the
/// log, keeps its timer, and wakes waiting fetches. Once it is closed, a new one must take its
/// place.
class ServedPartition : public std::enable_shared_from_this<ServedPartition> {
  public:
    struct Dependencies {
        io::Shards& shards;
        replication::Partitions& partitions;
        StateClient& state;
        Environment& environment;
    };
    using Acknowledged = base::Function<void(kafka::Error)>;

    static constexpr base::InstantMs validation_interval_ms = 10'000;
    static constexpr base::InstantMs idle_timeout_ms = 300'000;
    /// Outlasts a failover of the dead-letter topic.
    static constexpr base::InstantMs blocked_after_ms = 5000;

    /// `partition` must be the leader. load() comes next.
    ServedPartition(const Dependencies&, GroupCounts&, Key, replication::Partition& partition);

    void load();
    /// Holds fetches back until it has checked that the state was not reset or deleted.
    ///
    /// Both need an empty group, so each member adds the partition to a session afterwards. A check
    /// at that moment is therefore enough to deliver no record by an obsolete state.
    void validate();

    /// If no record is acquired, the waiter is woken when that may have changed.
    kafka::Outcome<Fetched> fetch(const FetchOptions&, const std::shared_ptr<Waiter>&);
    /// About how many bytes a fetch would return, up to `max_bytes`. The waiter is woken when there
    /// may be more.
    kafka::Outcome<uint32_t> available_bytes(uint32_t max_bytes, const std::shared_ptr<Waiter>&);
    /// `done` runs once the changes are durable or have failed, possibly inside the call.
    void acknowledge(std::string_view member, std::span<const Acknowledgement>, Acknowledged done);
    void release_member(std::string_view member);
    /// Acquires no more records, as another broker is about to lead. Acknowledgements still apply.
    void stop_acquiring() { draining_ = true; }
    /// After stop_acquiring(): runs `done` once no record is acquired, possibly inside the call.
    void when_drained(base::Function<void()> done);

    /// Notices changes that nothing reports, and closes it when it is idle. About once a second.
    void maintain();
    /// Fails pending acknowledgements with `error`, and wakes all waiters.
    void close(const kafka::Error& error);
    /// A failed load is reported to fetches for a moment first, so that they don't repeat it.
    bool replaceable() const { return closed_ && shard_.now() >= replaceable_at_; }
    /// The number of records below the high watermark that are not complete; nullopt: not loaded,
    /// or the start offset is beyond the high watermark.
    std::optional<int64_t> lag() const;
    /// Set once its dead letters have failed for `blocked_after_ms`.
    std::optional<BlockedPartition> blocked() const;

  private:
    /// Wraps a callback so that it is dropped once this object is closed.
    template <class Method>
    auto while_open(Method method);
    /// Returns null, after closing this object, if the broker has stopped leading. Otherwise it
    /// passes the current settings and log start offset to the core.
    replication::Partition* refresh();
    /// Returns false if the loaded state can't be used in that epoch.
    bool follow_epoch(base::LeaderEpoch);
    kafka::Outcome<replication::Partition*> begin_fetch();
    /// The core, unless fetches have to wait.
    SharePartition* fetchable();
    void loaded(const kafka::Outcome<State>&);
    void reload_soon();
    void begin_validation();
    void look_up_aborted(AbortedLookup);
    /// Returns whether fetches have to wait until the next records are read from the disk.
    bool start_disk_read(const replication::Partition&);

    /// Carries out the core's effects.
    void flush();
    void flush_and_wake();
    void write_state(StateWrite);
    void state_written(WriteId, const kafka::Error&);
    void write_dead_letters(std::vector<DeadLetters>);
    std::optional<kafka::Error> add_source(DeadLetterRequest&) const;
    void dead_letters_written(const kafka::Outcome<base::Offset>&);
    void schedule_tick(base::InstantMs at);
    void notify_if_drained();

    void add_waiter(const std::shared_ptr<Waiter>&, replication::Partition&);
    void watch_log(replication::Partition&);
    void wake_all();
    std::string label() const;

    const Dependencies dependencies_;
    io::Shard& shard_;
    GroupCounts& counts_;
    const Key key_;
    const std::string name_;  // of the topic partition
    /// All writes have this epoch, so they are fenced once another leader has read the state.
    const base::LeaderEpoch loaded_epoch_;
    base::LeaderEpoch leader_epoch_;
    bool skipped_epochs_ = false;  // another broker may have led in them; until it is validated
    int32_t state_epoch_ = -1;
    std::unique_ptr<SharePartition> core_;  // null until it is loaded, and once it is closed

    bool closed_ = false;
    std::optional<kafka::Error> load_error_;
    base::InstantMs replaceable_at_ = 0;
    base::InstantMs used_at_;

    bool draining_ = false;
    std::vector<base::Function<void()>> on_drained_;

    enum class Validation : uint8_t { none, requested, running };
    Validation validation_ = Validation::none;  // holds fetches back, unless none
    bool summary_in_flight_ = false;
    base::InstantMs validated_at_;

    /// `done` lets the next fetch go ahead, whatever is cached then.
    enum class Loading : uint8_t { no, running, done } loading_ = Loading::no;
    AbortedWindow aborted_;
    bool looking_up_aborted_ = false;
    std::optional<kafka::Error> lookup_error_;  // for the next fetch

    std::map<WriteId, std::vector<Acknowledged>> acknowledgements_;
    struct Failure {
        kafka::Error error;  // the latest
        base::InstantMs since = 0;
    };
    std::optional<Failure> dead_letter_failure_;
    std::unique_ptr<io::Timer> timer_;
    base::InstantMs timer_at_ = 0;
    std::vector<std::weak_ptr<Waiter>> waiters_;  // oldest first
    uint64_t log_watch_ = 0;
};

}  // namespace share
