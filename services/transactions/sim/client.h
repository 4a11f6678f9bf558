#pragma once
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "services/transactions/effects.h"
#include "services/transactions/sim/partition.h"
#include "services/transactions/sim/world.h"

namespace transactions::sim {

/// The cluster as a client sees it. Each request gets at most one reply; null means a timeout.
class Cluster {
  public:
    using Reply = std::function<void(const Response*)>;

    virtual ~Cluster() = default;
    virtual void submit(InitProducerId, int16_t client_version, Reply) = 0;
    virtual void submit(AddPartitions, Reply) = 0;
    virtual void submit(EndTransaction, Reply) = 0;
    virtual void submit(Produce, Reply) = 0;

    virtual uint64_t new_transaction() = 0;
    virtual uint64_t new_value() = 0;
    /// Record the outcome that the client requested, and the one that was acknowledged to it.
    virtual void requested(uint64_t transaction, bool commit) = 0;
    virtual void acknowledged(uint64_t transaction, bool commit) = 0;
};

/// A transactional producer. It initializes, then repeatedly writes to some partitions and commits
/// or aborts, until it is fenced or crashes. Clients of the old protocol add partitions themselves.
class Client {
  public:
    struct Traits {
        int index = 0;
        std::string transactional_id;
        int16_t client_version = 2;
        int32_t partitions = 1;
        int32_t timeout_ms = 5'000;
    };

    Client(World& world, Cluster& cluster, Traits traits)
        : world_(world), cluster_(cluster), traits_(std::move(traits)) {}

    /// Starts as a new process.
    void start();
    void crash();
    /// Freezes the client for `ms`. It then resumes, unaware of the pause.
    void pause(int64_t ms) { paused_until_ = world_.now() + ms; }
    /// Begins no further transaction.
    void retire() { retired_ = true; }

    bool up() const { return up_; }
    const Traits& traits() const { return traits_; }
    uint64_t commits() const { return commits_; }

  private:
    void initialize();
    void initialized(const Response*);
    void begin();
    void advance();
    void added(const Response*);
    void produce();
    void produced(const Response*);
    void end(bool commit);
    void commit() { end(true); }
    void abort() { end(false); }
    void ended(const Response*);
    void give_up(kafka::ErrorCode);
    /// Whether the request should be retried.
    static bool should_retry(const Response*);
    void later(int64_t delay, void (Client::*)());
    Cluster::Reply expect(void (Client::*)(const Response*));

    World& world_;
    Cluster& cluster_;
    const Traits traits_;
    bool up_ = false, retired_ = false;
    uint64_t step_ = 0;  // replies to requests of earlier steps are ignored
    base::InstantMs paused_until_ = 0;
    Producer producer_;
    uint64_t transaction_ = 0, value_ = 0;
    std::vector<int32_t> remaining_;  // partitions to write to
    std::set<int32_t> added_;
    bool commit_ = false;
    bool record_in_doubt_ = false;  // a record of this transaction may still arrive
    uint64_t commits_ = 0;
};

}  // namespace transactions::sim
