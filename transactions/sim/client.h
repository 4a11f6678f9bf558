#pragma once
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "transactions/effects.h"
#include "transactions/sim/partition.h"
#include "transactions/sim/world.h"

namespace transactions::sim {

/// What a client asks of the cluster: each call brings at most one reply (null: timed out).
class Cluster {
  public:
    using Reply = std::function<void(const Answer*)>;

    virtual ~Cluster() = default;
    virtual void ask(InitProducerId, int16_t client_version, Reply) = 0;
    virtual void ask(AddPartitions, Reply) = 0;
    virtual void ask(EndTransaction, Reply) = 0;
    virtual void ask(Produce, Reply) = 0;

    virtual uint64_t new_transaction() = 0;
    virtual uint64_t new_value() = 0;
    /// What the client wants of its transaction, and what it was told in the end.
    virtual void wanted(uint64_t transaction, bool commit) = 0;
    virtual void told(uint64_t transaction, bool commit) = 0;
};

/// A transactional producer: initializes, writes to some partitions, commits or aborts, and so on,
/// until it is fenced or ends without a word. Those of the old protocol add partitions themselves.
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

    /// As a new process.
    void start();
    void crash();
    /// Hears and does nothing for so long, then goes on as if nothing had been.
    void pause(int64_t ms) { paused_until_ = world_.now() + ms; }
    /// Begins no further transaction.
    void retire() { retired_ = true; }

    bool up() const { return up_; }
    const Traits& traits() const { return traits_; }
    uint64_t commits() const { return commits_; }

  private:
    void initialize();
    void initialized(const Answer*);
    void begin();
    void go_on();
    void added(const Answer*);
    void produce();
    void produced(const Answer*);
    void end(bool commit);
    void commit() { end(true); }
    void abort() { end(false); }
    void ended(const Answer*);
    void give_up(kafka::ErrorCode);
    /// Whether the answer asks for patience.
    static bool is_to_retry(const Answer*);
    void later(int64_t delay, void (Client::*)());
    Cluster::Reply expect(void (Client::*)(const Answer*));

    World& world_;
    Cluster& cluster_;
    const Traits traits_;
    bool up_ = false, retired_ = false;
    uint64_t step_ = 0;  // a reply reaches it only in the step that asked for it
    base::InstantMs paused_until_ = 0;
    Producer producer_;
    uint64_t transaction_ = 0, value_ = 0;
    std::vector<int32_t> left_;  // partitions to write to
    std::set<int32_t> added_;
    bool commit_ = false;
    bool unsure_ = false;  // a record of this transaction may still arrive
    uint64_t commits_ = 0;
};

}  // namespace transactions::sim
