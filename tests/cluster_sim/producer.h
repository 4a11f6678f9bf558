#pragma once
#include <deque>
#include <optional>

#include "tests/cluster_sim/machine.h"

namespace cluster_sim {

/// The row of a topic's partition in the newest metadata that a running broker has; null if none.
const metadata::Partition* newest_row(Machines&, const base::TopicId&);

/// An idempotent producer that writes to one partition with acks=all, and retries for ever. It
/// finds a new leader as soon as any broker knows it, so that its waits are the cluster's fault.
class Producer {
  public:
    static constexpr InstantMs kIntervalMs = 250;
    struct Acknowledgement {
        InstantMs created_at = 0, at = 0;
        base::Offset offset = 0;
    };

    Producer(World& world, Machines& machines, const base::TopicId& topic)
        : world_(world), machines_(machines), topic_(topic) {}

    /// Every kIntervalMs. Adds a record if `adds` is set and few enough are in flight.
    void tick(bool adds);
    const base::TopicId& topic() const { return topic_; }
    bool is_idle() const { return pending_.empty(); }
    /// By sequence number.
    const std::vector<Acknowledgement>& acknowledged() const { return acknowledged_; }

  private:
    static constexpr size_t kMaxInFlight = 5;

    void send_pending();
    void send(int32_t sequence);
    void receive(int32_t sequence, const kafka::Outcome<storage::Appended>&);

    World& world_;
    Machines& machines_;
    const base::TopicId topic_;
    std::vector<Acknowledgement> acknowledged_;
    std::deque<InstantMs> pending_;  // when each was created
    size_t sent_ = 0;                // of pending_, in this attempt
    uint64_t attempt_ = 0;
    int leader_ = -1;
    base::LeaderEpoch leader_epoch_ = -1;
    InstantMs responded_at_ = 0;
};

}  // namespace cluster_sim
