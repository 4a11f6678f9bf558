#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/function.h"
#include "base/ids.h"
#include "coordination/directory.h"
#include "io/shard.h"
#include "kafka/messages/describe_transactions.h"
#include "kafka/messages/list_transactions.h"
#include "transactions/config.h"
#include "transactions/coordinator.h"
#include "transactions/effects.h"
#include "transactions/environment.h"
#include "transactions/transactions.h"

namespace replication {
class Partition;
}

namespace transactions {

/// All transaction coordinators of this broker: transactional id -> partition of
/// __transaction_state -> coordinator, on whichever shard the partition lives. Requests may come
/// from any shard; the reply runs on that shard, once, and in the order of nothing else.
///
/// A partition that is not led here answers 16, one that is being loaded 14. The broker tells of
/// each that it has a replica of, whenever the metadata says anew who leads it.
///
/// Where an id is busy with its last change (51), a request waits here for a moment, as its client
/// would only wait longer: 51 is answered after about a second. So do requests that change an id
/// which is being loaded: they are answered 14 after half a second at most.
class Coordinators {
  public:
    template <class Response>
    using Reply = base::Function<void(Response)>;
    struct Figures : Transactions::Figures {
        uint64_t timed_out = 0;  // transactions since the start
        uint64_t refused_ids = 0;
    };

    /// `shards` and `outside` must outlive it. `clocks` none: the real ones.
    Coordinators(io::Shards& shards, const Config& config, Outside& outside,
                 std::unique_ptr<Clocks> clocks = nullptr);

    /// __transaction_state does, with so many partitions. Before any of them is led or followed,
    /// and by one caller at a time. Until then nobody coordinates.
    void topic_exists(int32_t partitions) { directory_.topic_exists(partitions); }
    int32_t partitions() const { return directory_.partitions(); }

    /// This broker has a replica of the partition, which another one leads, or nobody: replays what
    /// is committed. From any thread.
    void follow(int32_t index, std::unique_ptr<coordination::Journal>);
    void follow(int32_t index, replication::Partition&);
    /// This broker leads it, since that epoch: serves its ids once all is replayed.
    void lead(int32_t index, std::unique_ptr<coordination::Journal>, base::LeaderEpoch);
    void lead(int32_t index, replication::Partition&, base::LeaderEpoch);
    /// It has no replica of it any longer, or closes. Then `done`, on the partition's shard (on the
    /// caller's thread if it was not there): the partition is not used any more. Before the shards
    /// stop, every partition must have been removed.
    void remove(int32_t index, base::Function<void()> done = nullptr);

    // What the handler has checked first: authorization. Of the answers `to` means nothing here.

    /// Clients that don't know 90 (`producer_fenced`) yet are told 47 by the handler.
    void initialize(io::Shard& from, InitProducerId, Reply<Answer>);
    /// 3 if one of the partitions does not exist: then none is added.
    void add(io::Shard& from, AddPartitions, Reply<Answer>);
    /// The error of each partition, in their order.
    void verify(io::Shard& from, AddPartitions, Reply<std::vector<kafka::ErrorCode>>);
    void end(io::Shard& from, EndTransaction, Reply<Answer>);
    void describe(io::Shard& from, kafka::DescribeTransactionsRequest,
                  Reply<kafka::DescribeTransactionsResponse>);
    /// Of all that are led here, those for which `keep` holds; it is called on `from`, and has to
    /// apply the request's pattern.
    void list(io::Shard& from, kafka::ListTransactionsRequest,
              base::Function<bool(const ListedTransaction&)> keep,
              Reply<coordination::Listing<ListedTransaction>>);
    /// Of the coordinators on this shard; on it.
    Figures figures(const io::Shard& here) const;

  private:
    void ask(io::Shard& from, Request, Reply<Answer>);

    io::Shards& shards_;
    const Config config_;
    Outside& outside_;
    const std::unique_ptr<Clocks> clocks_;
    std::vector<Counts> counts_;  // by shard, each touched there only
    coordination::Directory<Coordinator> directory_;
};

}  // namespace transactions
