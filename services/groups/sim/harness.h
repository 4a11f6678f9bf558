#pragma once
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "services/groups/fake_cluster.h"
#include "services/groups/sim/ghost.h"
#include "services/groups/sim/network.h"
#include "services/groups/sim/world.h"

namespace groups::sim {

/// The part that the simulations of groups share: a network that loses, repeats and delays, a log
/// whose writes may fail, and one coordinator. The coordinator crashes and comes back with what its
/// log kept, or is followed by a replica that has replayed most of it already.
class Harness : public Network {
  public:
    struct Totals {
        uint64_t events = 0, records = 0, generations = 0, failovers = 0, taken_over = 0,
                 commits = 0, transactions = 0, expired = 0, dropped = 0, upgrades = 0,
                 downgrades = 0, removals = 0, assignments = 0, compacted = 0, state_calls = 0;
    };

    const Totals& totals() const { return totals_; }

  protected:
    /// A request at the coordinator.
    struct Call {
        enum Kind : uint8_t { other, join, sync, heartbeat, leave, consumer_heartbeat };

        Network::Reply reply;
        std::string group, member_id;
        int32_t generation = -1;  // or the member epoch
        std::vector<std::pair<OffsetKey, int64_t>> positions = {};
        Kind kind = other;
        std::optional<std::string> instance_id = {};
        std::optional<PartitionSet> owned = {};  // as a heartbeat reports them
        uint64_t sent = 0;  // counts requests as they are sent; equal in a duplicate
        base::InstantMs served_at = 0;
        int64_t cluster_version = 0;  // when it was served
    };
    struct Appended {
        Entry entry;
        WriteId last_of = 0;  // set at the last record of a write
    };
    using Serve = std::function<Effects(RequestId)>;

    Harness(uint64_t seed, bool trace);

    /// A request is about to be served.
    virtual void arrived(RequestId, const Call&) {}
    /// Called after each event of the coordinator, before its effects are carried out.
    virtual void decided(const Effects&) {}
    /// The coordinator is about to learn that a write failed.
    virtual void write_failed() {}
    virtual void became_durable(const Entry&, bool /*ends_write*/) {}
    /// The coordinator has learned the outcome of a write.
    virtual void persisted() {}
    /// A new coordinator has replayed the log, and then has begun to serve.
    virtual void replayed() = 0;
    virtual void resumed() {}
    virtual void check_answer(const Answer&, const Call&) = 0;
    virtual kafka::ErrorCode expected_commit(const kafka::OffsetCommitRequest&, int16_t version);
    virtual kafka::ErrorCode expected_commit(const kafka::TxnOffsetCommitRequest&);

    void send(kafka::JoinGroupRequest, int16_t version, int64_t timeout, Reply) override;
    void send(kafka::SyncGroupRequest, int16_t version, int64_t timeout, Reply) override;
    void send(kafka::HeartbeatRequest, int64_t timeout, Reply) override;
    void send(kafka::LeaveGroupRequest, int16_t version, int64_t timeout, Reply) override;
    void send(kafka::OffsetCommitRequest, int16_t version, int64_t timeout, Reply) override;
    void send(kafka::ConsumerGroupHeartbeatRequest, int16_t version, int64_t timeout,
              Reply) override;
    /// Takes a request through the network, perhaps twice or never, and its replies back.
    void transport(Call, int64_t timeout, const Serve&);
    /// Serves a request without the network.
    void serve_now(Call, const Serve&);
    Caller caller(RequestId, int16_t version);
    /// Zero if there is no such topic.
    base::TopicId topic_id(const std::string& name) const;

    void carry_out(Effects);
    void crash(bool loses_tail);
    void load();
    /// The replica takes some more of the log, now and from time to time.
    void follow();
    void replay(Groups&, size_t from, size_t to) const;
    /// Removes superseded records of groups from a prefix of the log.
    void compact();

    // transactions.cc
    /// Begins a transaction unless one is open. False while the previous one is ending.
    bool open_transaction(base::ProducerId);
    /// Sends a commit of one offset in its producer's open transaction.
    void send_in_transaction(kafka::TxnOffsetCommitRequest);
    void end_transactions();

    void broken(const std::string& what) {
        if (!broken_) broken_ = "t=" + std::to_string(world_.now()) + ": " + what;
    }

    World world_;
    Config config_;
    FakeCluster cluster_;
    Ghost ghost_;
    std::unique_ptr<Groups> groups_;  // none: down
    uint64_t life_ = 0;               // counts the coordinator's crashes
    std::vector<Entry> log_;          // durable
    std::deque<Appended> tail_;       // appended, not durable yet
    size_t unfinished_writes_ = 0;    // whose outcome the coordinator has yet to learn
    int64_t overdue_after_ms_ = 0;    // 0: no write is reported as overdue
    std::map<RequestId, Call> calls_;
    RequestId last_request_ = 0;
    int64_t next_offset_ = 0;
    bool quiet_ = false;
    int64_t loss_ = 0, slowest_ = 0, slow_disk_ = 0, failing_disk_ = 0, crashes_ = 0, unrest_ = 0;
    std::optional<std::string> broken_;
    Totals totals_;

  private:
    /// A client's newest, as its coordinator and the partition's leader know it: they let in only
    /// what belongs to the open one, and bring its marker, however long it takes.
    struct Transaction {
        enum State : uint8_t { ended, open, ending } state = ended;
        uint64_t number = 0;
        bool commit = false;
    };

    void append(Write);
    void make_durable(uint64_t life);
    void commit_to_log(Appended);
    void finish_write(WriteId, kafka::ErrorCode);
    void wake();

    // offset_commits.cc
    void check_commit(const std::string& member, const Effects&, kafka::ErrorCode expected);
    void check_acknowledged(const Answer&, const Call&);

    // transactions.cc
    Effects serve(const kafka::TxnOffsetCommitRequest&, uint64_t transaction, RequestId,
                  int16_t version);
    void end_transaction(base::ProducerId, uint64_t number, bool commit);
    void bring_marker(base::ProducerId, uint64_t number);

    std::unique_ptr<Groups> replica_;
    size_t replica_next_ = 0;
    uint64_t last_sent_ = 0;
    uint64_t last_suffix_ = 0;
    std::map<base::ProducerId, Transaction> transactions_;
    base::InstantMs woken_at_ = no_alarm;
};

}  // namespace groups::sim
