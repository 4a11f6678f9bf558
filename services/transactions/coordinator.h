#pragma once
#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/uuid.h"
#include "common/io/shard.h"
#include "services/coordination/listing.h"
#include "services/coordination/partition_coordinator.h"
#include "services/transactions/config.h"
#include "services/transactions/environment.h"
#include "services/transactions/requests.h"
#include "services/transactions/transactions.h"

namespace transactions {

/// Replaceable in tests.
struct Clocks {
    virtual ~Clocks() = default;
    virtual Now now() = 0;
    /// Like now(), but with the wall clock that decides which ids expire: see io::trusted_clock.
    virtual Now trusted_now() = 0;
};

/// Totals for the coordinators on one shard, since startup.
struct Counts {
    uint64_t timed_out = 0;  // transactions
    uint64_t refused_ids = 0;
};

/// Coordinates the transactional ids of one partition of __transaction_state. It is the shell of
/// Transactions, and carries out its effects. Replies run on the shard, possibly inside the call.
class Coordinator final : public coordination::PartitionCoordinator {
  public:
    Coordinator(int32_t index, std::unique_ptr<coordination::CoordinatorLog>, io::Shards&,
                const Config&, Environment&, Clocks&, Counts&, base::InstantMs broker_start);

    void submit(Request, Requests::Reply);
    std::vector<kafka::ErrorCode> verify(const AddPartitions&) const;
    kafka::DescribeTransactionsResponse::TransactionState describe(const std::string& id) const;
    coordination::Page<ListedTransaction> list(const kafka::ListTransactionsRequest&,
                                               const std::string& from) const;

    /// Delays new commits for a backup's cut, until release_commits() or for `duration`. Returns
    /// whether they are held for this cut, and all earlier commits have their markers.
    bool hold_commits(const base::Uuid& cut, std::chrono::milliseconds duration);
    /// Returns whether commits were held for this cut until now, by the partition's only leader.
    bool release_commits(const base::Uuid& cut);

    /// Like serving(), but also returns `not_coordinator` if another broker may already lead the
    /// partition, because some requests complete without a write.
    kafka::ErrorCode availability() const;
    const Transactions& transactions() const { return *transactions_; }

  private:
    class Records;

    /// The reason for aborting an open transaction that its client has not ended.
    enum class Fence : uint8_t { none, timed_out, new_producer, by_operator };
    struct Written {
        std::string transactional_id;
        Fence fence = Fence::none;
    };
    struct EarlyRequest {
        Request request;
        Requests::Reply reply;
    };
    struct Hold {
        base::Uuid cut;
        std::unique_ptr<io::Timer> timer;
        std::vector<EarlyRequest> commits = {};
    };

    void unload(kafka::ErrorCode reason) override;
    std::unique_ptr<coordination::ReplayBuffer> new_replay_buffer() override;
    std::optional<std::string> resume(const Load&, const std::string& from) override;
    void serve(const Load&) override;
    SweepStep sweep(const std::string& from) override;
    void flush() override;
    void persisted(WriteId, kafka::ErrorCode) override;
    void on_timer() override;

    /// The state machine, updated with the cluster's current transaction.version.
    Transactions& core();
    void accept(Request, Requests::Reply);
    /// Accepts all requests that have waited for the load, whether or not it has finished.
    void accept_early();
    void end_hold();
    /// The error that keeps a request from being passed to Transactions, if any.
    kafka::ErrorCode refusal(const Request&) const;
    void dispatch(RequestId);
    /// Dispatches the requests that wait for this id.
    void resubmit_waiting(const std::string& transactional_id);
    template <class Call>
    auto bind_to_incarnation(Call);
    /// `fence` applies to the writes for ids with an open transaction.
    void carry_out(Effects, Fence fence = Fence::none);
    void enqueue(std::vector<Write>, Fence);
    /// Writes with the next event, or after Config::complete_delay_ms.
    void write_later(std::vector<Write>);
    void write_markers(Markers);
    /// A partition failed to write the transaction's marker. Logs a warning if that persists.
    void on_marker_failed(const std::string& transactional_id, kafka::ErrorCode reason);
    void on_ids_refused(size_t count);
    /// Logs a committed write.
    void log_committed(const Written&);
    void arm();

    Config config_;
    Environment& environment_;
    Clocks& clocks_;
    Counts& counts_;
    std::unique_ptr<Transactions> transactions_;
    Requests requests_;
    std::vector<EarlyRequest> early_;  // arrived during the load
    std::unique_ptr<io::Timer> early_timer_;
    std::optional<Hold> hold_;
    std::deque<Write> unflushed_;
    std::map<WriteId, Written> written_;       // neither committed nor failed yet
    std::optional<base::InstantMs> flush_at_;  // for the records of write_later()
    base::InstantMs expire_at_;                // a leader change does not postpone it
    base::InstantMs next_warning_at_ = 0;      // about markers that can't be written
    base::InstantMs next_full_warning_at_ = 0;
};

}  // namespace transactions
