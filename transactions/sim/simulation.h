#pragma once
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "transactions/sim/client.h"
#include "transactions/sim/ghost.h"
#include "transactions/sim/partition.h"
#include "transactions/sim/world.h"
#include "transactions/transactions.h"

namespace transactions::sim {

/// Clients of the old protocol and the new one, some of which share a transactional id; partitions
/// that lose their leaders; a network that loses, repeats and delays; wall clocks that are set; and
/// one coordinator whose writes fail, and that is followed at any point by another, which has what
/// is committed. After every event the invariants are checked; in the end, with the faults over,
/// clients must commit, and no transaction may stay open.
class Simulation final : public Cluster {
  public:
    struct Totals {
        uint64_t events = 0, records = 0, transactions = 0, commits = 0, failovers = 0;
    };

    Simulation(uint64_t seed, bool trace);
    ~Simulation() override;
    /// What went wrong, or nothing.
    std::optional<std::string> run();
    const Totals& totals() const { return totals_; }

  private:
    using Serve = std::function<void(Reply)>;
    using Call = std::function<void(const Answer&)>;

    void ask(InitProducerId, int16_t client_version, Reply) override;
    void ask(AddPartitions, Reply) override;
    void ask(EndTransaction, Reply) override;
    void ask(Produce, Reply) override;
    uint64_t new_transaction() override { return ++last_transaction_; }
    uint64_t new_value() override { return ++last_value_; }
    void wanted(uint64_t transaction, bool commit) override { ghost_.wanted(transaction, commit); }
    void told(uint64_t transaction, bool commit) override;

    // network.cc
    bool lost() { return !quiet_ && world_.chance(loss_); }
    int64_t delay() { return 1 + world_.below(quiet_ ? 10 : slowest_); }
    /// By what one that arrives after its sender has given it up is told from those of the next
    /// transaction; where by nothing, none does.
    enum class Told : uint8_t { by_nothing, by_epoch };
    static Told told_by(int16_t client_version) {
        return client_version >= 2 ? Told::by_epoch : Told::by_nothing;
    }
    /// Takes a request there and its answer back.
    void transport(Told, Reply, Serve);
    /// At the coordinator; `serve` is given the id that its answer will have.
    void at_coordinator(const Reply&, const std::function<Effects(RequestId)>& serve);
    void lead(const Produce&, const Reply&, base::InstantMs until);
    void append(const Produce&, uint64_t guard, const Reply&);
    void send(const Markers&);
    kafka::ErrorCode mark(const Markers&, const Partition&);

    // simulation.cc
    void carry_out(Effects);
    void append(Write);
    void commit_tail(uint64_t life);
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
    void check(Ghost::Broken what) {
        if (what && !broken_) broken_ = "t=" + std::to_string(world_.now()) + ": " + *what;
    }

    World world_;
    Config config_{.timeout_check_ms = 1};
    Ghost ghost_;
    std::vector<std::unique_ptr<Client>> clients_;
    std::vector<DataPartition> partitions_;
    std::vector<base::InstantMs> leaderless_until_;
    std::unique_ptr<Transactions> ids_;  // none: down
    std::unique_ptr<Transactions> replica_;
    size_t replica_next_ = 0;
    base::LeaderEpoch epoch_ = 0;  // of the coordinator; counts their lives
    std::vector<Record> log_;      // committed
    std::deque<Write> tail_;       // appended, not committed yet
    std::map<RequestId, Call> calls_;
    RequestId last_request_ = 0;
    uint64_t last_transaction_ = 0, last_value_ = 0;
    int64_t last_producer_ = 0;
    base::InstantMs woken_at_ = Transactions::never;
    bool quiet_ = false;
    int64_t loss_ = 0, slowest_ = 0, late_ = 0, slow_disk_ = 0, failing_disk_ = 0, crashes_ = 0,
            unrest_ = 0, clocks_ = 0;
    std::optional<std::string> broken_;
    Totals totals_;
};

}  // namespace transactions::sim
