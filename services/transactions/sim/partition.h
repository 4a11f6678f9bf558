#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/kafka/errors.h"
#include "services/transactions/effects.h"

namespace transactions::sim {

/// One record that a client writes in a transaction.
struct Produce {
    std::string transactional_id;
    Producer producer;
    int32_t partition = 0;
    uint64_t transaction = 0;  // unique across clients
    uint64_t value = 0;        // unique
    int16_t client_version = 0;
};

/// Models how a partition leader handles transactional records and markers, by Kafka's rules.
class DataPartition {
  public:
    /// For a producer without an open transaction here, the leader first checks with the
    /// coordinator. The guard lets it append the record afterwards, unless a marker has arrived in
    /// between.
    uint64_t new_guard(const Producer& p) { return producers_[p.id].guard = ++last_guard_; }
    bool has_open(const Producer& p) const {
        const auto it = producers_.find(p.id);
        return it != producers_.end() && !it->second.open.empty() && it->second.epoch == p.epoch;
    }
    bool has(uint64_t value) const { return values_.contains(value); }
    kafka::ErrorCode append(const Produce&, uint64_t guard);

    struct Marked {
        kafka::ErrorCode error = kafka::ErrorCode::none;
        std::vector<uint64_t> transactions;  // ended by the marker
    };
    Marked mark(const Markers&);
    /// Transactions with records that no marker has followed.
    std::set<uint64_t> open() const;

  private:
    struct ProducerState {
        int16_t epoch = -1;
        base::LeaderEpoch coordinator_epoch = -1;
        uint64_t guard = 0;
        std::vector<uint64_t> open;  // the transaction of each record
    };

    std::map<int64_t, ProducerState> producers_;
    std::set<uint64_t> values_;
    uint64_t last_guard_ = 0;
};

}  // namespace transactions::sim
