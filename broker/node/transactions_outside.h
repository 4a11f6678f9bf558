#pragma once
#include <memory>
#include <vector>

#include "broker/handlers/producer_ids.h"
#include "broker/requests/transaction_links.h"
#include "broker/shard/local.h"
#include "common/metadata/features.h"
#include "services/transactions/environment.h"

namespace broker {

/// The broker's services for transaction coordinators.
class TransactionsOutside final : public transactions::Environment {
  public:
    /// All arguments must outlive this object. `locals` is indexed by shard.
    TransactionsOutside(const std::vector<std::unique_ptr<Local>>& locals,
                        ProducerIds& producer_ids, TransactionLinks& links)
        : locals_(locals), producer_ids_(producer_ids), links_(links) {}

    void write_markers(
        io::Shard& from, transactions::Markers markers,
        base::Function<void(const transactions::Partition&, kafka::ErrorCode)> marked) override {
        links_.send(from, std::move(markers), std::move(marked));
    }
    void new_producer_id(io::Shard& from,
                         base::Function<void(kafka::Outcome<int64_t>)> done) override {
        producer_ids_.next(
            from, [done = std::move(done)](const kafka::Outcome<base::ProducerId>& id) mutable {
                done(id ? kafka::Outcome<int64_t>(id->value) : id.error());
            });
    }
    bool exists(const io::Shard& here, const transactions::Partition& p) const override {
        const auto topic = newest(here).topic(p.topic);
        return topic && topic->partition(p.index) != nullptr;
    }
    int16_t transaction_version(const io::Shard& here) const override {
        return metadata::level_of(newest(here), metadata::kTransactionVersion);
    }

  private:
    const metadata::Image& newest(const io::Shard& here) const {
        return *locals_[here.index()]->newest;
    }

    const std::vector<std::unique_ptr<Local>>& locals_;
    ProducerIds& producer_ids_;
    TransactionLinks& links_;
};

}  // namespace broker
