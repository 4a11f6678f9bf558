#pragma once
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "services/transactions/sim/client.h"
#include "services/transactions/sim/ghost.h"
#include "services/transactions/sim/partition.h"
#include "services/transactions/sim/world.h"
#include "services/transactions/transactions.h"

namespace transactions::sim {

/// Simulates clients of both protocols, some sharing a transactional id; partitions that lose their
/// leaders; a network that drops, duplicates and delays messages; wall clocks that jump; and a
/// coordinator whose writes fail, and that may be replaced at any time by one that has the
/// committed log. The invariants are checked after every event. Once the faults stop, clients must
/// be able to commit, and no transaction may stay open.
class Simulation final : public Cluster {
  public:
    struct Totals {
        uint64_t events = 0, records = 0, transactions = 0, commits = 0, failovers = 0;
    };

    Simulation(uint64_t seed, bool trace);
    ~Simulation() override;
    /// Returns the first violation, or nullopt.
    std::optional<std::string> run();
    const Totals& totals() const { return totals_; }

  private:
    using Serve = std::function<void(Reply)>;
    using Call = std::function<void(const Response&)>;

    void submit(InitProducerId, int16_t client_version, Reply) override;
    void submit(AddPartitions, Reply) override;
    void submit(EndTransaction, Reply) override;
    void submit(Produce, Reply) override;
    uint64_t new_transaction() override { return ++last_transaction_; }
    uint64_t new_value() override { return ++last_value_; }
    void requested(uint64_t transaction, bool commit) override {
        ghost_.requested(transaction, commit);
    }
    void acknowledged(uint64_t transaction, bool commit) override;

    // network.cc
    bool lost() { return !quiet_ && world_.chance(loss_); }
    int64_t delay() { return 1 + world_.below(quiet_ ? 10 : max_delay_); }
    /// How a request that arrives after its sender has timed out is distinguished from those of the
    /// next transaction. If it can't be, the network never delivers it late.
    enum class LateDetection : uint8_t { none, by_epoch };
    static LateDetection late_detection_of(int16_t client_version) {
        return client_version >= 2 ? LateDetection::by_epoch : LateDetection::none;
    }
    /// Delivers a request, and carries its response back.
    void transport(LateDetection, Reply, const Serve&);
    /// Runs `serve` at the coordinator, with the id that its response will have.
    void at_coordinator(const Reply&, const std::function<Effects(RequestId)>& serve);
    void lead(const Produce&, const Reply&, base::InstantMs until);
    void append(const Produce&, uint64_t guard, const Reply&);
    void send(const Markers&);
    kafka::ErrorCode mark(const Markers&, const Partition&);

    // simulation.cc
    void carry_out(Effects);
    void append(Write);
    void commit_tail(uint64_t started_in);
    void add_to_log(const Record&);
    void wake();
    void end_coordinator(bool loses_tail);
    void load();
    void follow();
    void replay(Transactions&, size_t from) const;
    void chaos();
    void maintain();
    void restart_clients();
    void check_settled();
    void check(Ghost::Violation violation) {
        if (violation && !violation_)
            violation_ = "t=" + std::to_string(world_.now()) + ": " + *violation;
    }

    World world_;
    Config config_{.timeout_check_ms = 1};
    Ghost ghost_;
    std::vector<std::unique_ptr<Client>> clients_;
    std::vector<DataPartition> partitions_;
    std::vector<base::InstantMs> leaderless_until_;
    std::unique_ptr<Transactions> ids_;  // null while the coordinator is down
    std::unique_ptr<Transactions> replica_;
    size_t replica_next_ = 0;
    base::LeaderEpoch epoch_ = 0;  // the coordinator's; rises with each load
    std::vector<Record> log_;      // committed
    std::deque<Write> tail_;       // appended, not committed yet
    std::map<RequestId, Call> calls_;
    RequestId last_request_ = 0;
    uint64_t last_transaction_ = 0, last_value_ = 0;
    int64_t last_producer_ = 0;
    base::InstantMs woken_at_ = Transactions::never;
    bool quiet_ = false;
    int64_t loss_ = 0, max_delay_ = 0, late_ = 0, slow_disk_ = 0, failing_disk_ = 0, crashes_ = 0,
            client_faults_ = 0, clocks_ = 0;
    std::optional<std::string> violation_;
    Totals totals_;
};

}  // namespace transactions::sim
