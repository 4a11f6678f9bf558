#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/base/function.h"
#include "common/io/shard.h"
#include "common/kafka/messages/describe_transactions.h"
#include "common/kafka/messages/list_transactions.h"
#include "services/coordination/directory.h"
#include "services/transactions/config.h"
#include "services/transactions/coordinator.h"
#include "services/transactions/effects.h"
#include "services/transactions/environment.h"
#include "services/transactions/transactions.h"

namespace transactions {

/// All transaction coordinators of this broker: transactional id -> partition of
/// __transaction_state -> coordinator, on the partition's shard. Requests may come from any shard.
/// Each reply runs once on the requesting shard, in no particular order.
///
/// A partition that is not led here returns `not_coordinator`. The broker calls lead() or follow()
/// for each local replica whenever the metadata announces its leader.
///
/// A request for an id whose last change is still in progress waits here, because the client's
/// back-off would be longer. It fails with `concurrent_transactions` after about a second.
/// Likewise, a change to a partition that is loading waits for up to half a second, and then fails
/// with `coordinator_load_in_progress`; queries fail with that error immediately.
class Coordinators : public coordination::Directory<Coordinator> {
  public:
    template <class Response>
    using Reply = base::Function<void(Response)>;
    struct Stats : Transactions::Stats, Counts {};

    /// `shards` and `environment` must outlive it. A null `clocks` selects the real clocks.
    Coordinators(io::Shards& shards, const Config& config, Environment& environment,
                 std::unique_ptr<Clocks> clocks = nullptr);
    ~Coordinators() { stop_all(); }

    // The handler must have authorized these requests. Response::to has no meaning here.

    /// The handler maps `producer_fenced` to `invalid_producer_epoch` for older clients.
    void initialize(io::Shard& from, InitProducerId, Reply<Response>);
    /// Fails with `unknown_topic_or_partition`, and adds none, if any partition does not exist.
    void add(io::Shard& from, AddPartitions, Reply<Response>);
    /// Replies with an error code for each partition, in order.
    void verify(io::Shard& from, AddPartitions, Reply<std::vector<kafka::ErrorCode>>);
    void end(io::Shard& from, EndTransaction, Reply<Response>);
    void describe(io::Shard& from, kafka::DescribeTransactionsRequest,
                  Reply<kafka::DescribeTransactionsResponse>);
    /// Lists the transactions of all partitions led here for which `keep` returns true. `keep` runs
    /// on `from`, and must apply the request's pattern.
    void list(io::Shard& from, kafka::ListTransactionsRequest,
              base::Function<bool(const ListedTransaction&)> keep,
              Reply<coordination::Listing<ListedTransaction>>);
    /// These reply with the partitions whose Coordinator has returned true.
    void hold_commits(io::Shard& from, const base::Uuid& cut, std::chrono::milliseconds duration,
                      Reply<std::vector<int32_t>>);
    void release_commits(io::Shard& from, const base::Uuid& cut, Reply<std::vector<int32_t>>);
    /// The statistics of the coordinators on one shard. Must be called on that shard.
    Stats stats(const io::Shard& here) const;

  private:
    void submit(io::Shard& from, Request, Reply<Response>);
    void select(io::Shard& from, const std::function<bool(Coordinator&)>& predicate,
                Reply<std::vector<int32_t>>);

    const Config config_;
    Environment& environment_;
    const std::unique_ptr<Clocks> clocks_;
    const base::InstantMs broker_start_;
    std::vector<Counts> counts_;  // indexed by shard; each is accessed only on its shard
};

}  // namespace transactions
