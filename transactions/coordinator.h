#pragma once
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "coordination/listing.h"
#include "coordination/partition_coordinator.h"
#include "io/shard.h"
#include "transactions/config.h"
#include "transactions/environment.h"
#include "transactions/requests.h"
#include "transactions/transactions.h"

namespace transactions {

/// Replaceable in tests.
struct Clocks {
    virtual ~Clocks() = default;
    virtual Now now() = 0;
    /// The same, but that by its wall clock is decided which ids expire: see io::trusted_clock.
    virtual Now trusted_now() = 0;
};

/// Of the coordinators on one shard, since the start.
struct Counts {
    uint64_t timed_out = 0;  // transactions
    uint64_t refused_ids = 0;
};

/// Coordinates the transactional ids of one partition of __transaction_state: carries out the
/// effects of Transactions, whose contract it keeps. Replies come on the shard, perhaps inside the
/// call.
class Coordinator final : public coordination::PartitionCoordinator {
  public:
    Coordinator(int32_t index, std::unique_ptr<coordination::Journal>, io::Shards&, const Config&,
                Outside&, Clocks&, Counts&);

    void ask(Request, Requests::Reply);
    std::vector<kafka::ErrorCode> verify(const AddPartitions&) const;
    kafka::DescribeTransactionsResponse::TransactionState describe(const std::string& id) const;
    coordination::Page<ListedTransaction> list(const kafka::ListTransactionsRequest&,
                                               const std::string& from) const;

    /// none, 14 or 16: also where another broker may lead the partition already, as some requests
    /// are answered without a write.
    kafka::ErrorCode answering() const;
    const Transactions& transactions() const { return *transactions_; }

  private:
    class Records;

    /// Why an open transaction is aborted though its client has not asked for it.
    enum class Fence : uint8_t { none, timed_out, new_producer, by_operator };
    struct Written {
        std::string transactional_id;
        Fence fence = Fence::none;
    };
    struct Early {
        Request request;
        Requests::Reply reply;
    };

    void forget(kafka::ErrorCode why) override;
    std::unique_ptr<coordination::Excerpt> excerpt() override;
    std::optional<std::string> resume(const Load&, const std::string& from) override;
    void serve(const Load&) override;
    Swept sweep(const std::string& from) override;
    void flush() override;
    void persisted(WriteId, kafka::ErrorCode) override;
    void ring() override;

    /// With the cluster's level of transaction.version as it is now.
    Transactions& core();
    void accept(Request, Requests::Reply);
    /// All that has waited for the ids, loaded or not.
    void accept_early();
    /// What keeps Transactions from being asked.
    kafka::ErrorCode refusal(const Request&) const;
    void put(RequestId);
    /// What waits for that id.
    void ask_anew(const std::string& transactional_id);
    template <class Call>
    auto in_this_life(Call);
    /// `fence`: of those that have an open transaction.
    void carry_out(Effects, Fence fence = Fence::none);
    void write_markers(Markers);
    /// A partition has not taken the transaction's marker. Tells the log if that goes on.
    void not_marked(const std::string& transactional_id, kafka::ErrorCode why);
    void ids_refused(size_t count);
    /// Tells the log, once it is committed.
    void note(const Written&);
    void arm();

    Config config_;
    Outside& outside_;
    Clocks& clocks_;
    Counts& counts_;
    std::unique_ptr<Transactions> transactions_;
    Requests requests_;
    std::vector<Early> early_;  // came while the ids were being loaded
    std::unique_ptr<io::Timer> early_timer_;
    std::deque<Write> unflushed_;
    std::map<WriteId, Written> written_;  // neither committed nor failed yet
    base::InstantMs expire_at_ = 0;
    base::InstantMs next_warning_at_ = 0;  // of markers that can't be written
    base::InstantMs next_full_warning_at_ = 0;
};

}  // namespace transactions
