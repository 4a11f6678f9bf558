#pragma once
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "common/io/shard.h"
#include "controller/decisions/clocks.h"
#include "controller/decisions/decision.h"
#include "controller/decisions/elections.h"
#include "controller/decisions/judge.h"
#include "controller/decisions/link_progress.h"
#include "controller/decisions/liveness.h"
#include "controller/decisions/mutation_quotas.h"
#include "controller/decisions/node_health.h"
#include "controller/service/balancing.h"
#include "controller/service/events.h"
#include "controller/service/service.h"
#include "controller/service/voters.h"

namespace controller {

/// The service's state, on its shard. Held by whatever was posted, so that it lives as long as
/// that.
class Service::Core : public std::enable_shared_from_this<Core> {
  public:
    Core(io::Shards& shards, io::Shard& home, quorum::LogStore::Opened, Options);
    /// The quorum's events refer to this.
    void start();
    void stop();

    io::Shard& home() { return home_; }
    quorum::Quorum& quorum() { return *quorum_; }
    const quorum::Quorum& quorum() const { return *quorum_; }
    const raft::Member& self() const { return self_; }
    const base::Uuid& raft_cluster() const { return raft_cluster_; }

    /// Whether requests are decided here now.
    bool active() const { return head_ != nullptr; }
    /// Why they are not.
    kafka::Error not_active() const;
    const kafka::Error& failure() const { return failed_; }
    /// What a decision is made from, while active: the state after everything that was decided.
    State state() const { return {*head_, options_.static_configs, options_.id}; }
    const metadata::ImagePtr& head() const { return head_; }
    /// While active.
    Balancing& balancing();
    LinkProgress& link_progress() { return link_progress_; }
    /// The index that the next entry gets.
    int64_t next_index() const { return quorum_->raft().log().last() + 1; }
    base::Uuid draw_uuid();
    base::InstantMs now() { return options_.now(); }
    base::TimestampMs wall_clock() { return options_.wall_clock(); }
    /// Whether it says so; one that is not connected says nothing.
    bool is_mere_broker(const raft::Member& member) {
        return options_.is_controller && !options_.is_controller(member).value_or(true);
    }
    bool is_connected_controller(const raft::Member& member) {
        return options_.is_controller && options_.is_controller(member).value_or(false);
    }
    /// As Options::features_of tells.
    std::optional<metadata::Features> features_of(const raft::Member& member) {
        return options_.features_of ? options_.features_of(member) : std::nullopt;
    }
    std::chrono::milliseconds tick() const { return options_.tick; }
    const std::optional<rights::Authorizer::Settings>& authorizer_settings() const {
        return options_.authorizer;
    }
    Sessions& sessions() { return sessions_; }
    Judge& judge() { return judge_; }
    Clocks& clocks() { return clocks_; }
    NodeHealth& node_health() { return node_health_; }
    /// Of partitions that the client creates and deletes, while active; null: it has none.
    rights::Mutations* mutation_quota(const Requester& client) {
        return mutation_quotas_.of(*head_->quotas(), client, options_.now());
    }
    /// Leaderships that go to others with a decision, once it is committed.
    struct Moving {
        Failover::Reason reason;
        base::InstantMs since = 0;  // when the broker that had them was last heard of
    };
    /// Those of a broker that was silent for so long, if it has any.
    std::optional<Moving> moving(base::BrokerId, Failover::Reason, base::InstantMs silent_ms);
    void moved(const Moving&);

    /// Takes a decision, while active; `cause`, of elections say, is for the log. `done` is called
    /// with OK once the records and all before them are committed, replayed and published; or else
    /// with why they are not. Without records, once that holds for all before, and a majority has
    /// confirmed that this node still leads.
    void take(Records records, Done done, std::string cause = {});
    /// The same for what changes nothing and may rest on a state that is a little old.
    void take_unconfirmed(Done done);
    /// The same for what changes nothing, and need not wait for earlier decisions to be committed.
    void take_independent(Done done, bool unconfirmed);
    /// Changes the quorum, and then takes the records; `done` as above. Where the quorum can't be
    /// changed now, nothing is.
    void take_change(const raft::Change&, Records records, Done done, std::string cause = {});
    base::Status apply(const Application&);
    void subscribe(io::Shard& shard, Subscriber subscriber);
    void process_gone(base::BrokerId);
    /// A message of that member has come.
    void heard(const raft::Member&);

  private:
    /// What an entry does, told to the log once it is committed.
    struct Effect {
        std::unique_ptr<const metadata::Delta> delta;
        metadata::ImagePtr after;
        std::string cause;
        Events access = {};  // of users, ACLs and quotas
    };
    struct Pending {  // proposed, and not committed as far as is known
        raft::Position position;
        std::vector<Done> done;
        Effect effect = {};  // empty: a change of the quorum
    };
    struct Subscription {
        io::Shard* shard;
        std::shared_ptr<Subscriber> call;
    };

    quorum::Quorum::Events events();
    /// Returns the callback for a read of the quorum, which calls `done`.
    base::Function<void(bool)> once_confirmed(Done done);
    void standing_changed(const quorum::Standing&);
    void begin_deciding();
    void fence_gone();
    void stop_deciding(const kafka::Error&);
    void found();
    void applied(const quorum::Quorum::Applied&);
    void publish(const std::shared_ptr<const metadata::Delta>&, std::vector<Done>, int64_t index);
    void failed(const base::Status&);
    /// Sessions that are over, voters to be made, leaders to be changed: every 100 ms while active.
    void look_after();
    void step_voters();
    void hand_over_for_lost_brokers();
    void make_first_users();
    /// Members that joined, were promoted or went, by the newest committed configuration.
    void log_members();
    void fence(const Sessions::Broker&, Failover::Reason, base::InstantMs silent_ms);
    struct Fencing {
        Sessions::Broker broker;
        std::optional<Moving> leaderships;
        std::string cause;
        size_t steps_left = 0;  // leaders may put a broker that is only frozen back into their ISRs
        ShiftPosition position = {};
    };
    /// Takes one step, and leaves the next to a later turn.
    void continue_fencing(base::BrokerId);
    /// Leadership to first replicas, as often as leader.imbalance.check.interval.seconds says.
    void rebalance_if_due();
    /// As often as delegation.token.expiry.check.interval.ms says.
    void remove_expired_tokens_if_due();

    io::Shards& shards_;
    io::Shard& home_;
    Options options_;
    const raft::Member self_;
    const std::string cluster_id_;
    const base::Uuid raft_cluster_;
    std::shared_ptr<quorum::Quorum> quorum_;
    Sessions sessions_;
    Judge judge_{options_.slow_ms};
    Clocks clocks_;
    NodeHealth node_health_;
    MutationQuotas mutation_quotas_;
    Voters voters_;
    LinkProgress link_progress_;
    std::shared_ptr<Balancing> balancing_;  // null: not active, or not needed yet
    std::unique_ptr<io::Timer> timer_;
    base::InstantMs rebalanced_at_ = 0;
    base::InstantMs tokens_checked_at_ = 0;
    std::optional<Sessions::Silent> last_leader_;  // another than this node; when last heard

    raft::Configuration logged_members_;
    raft::Term term_ = 0;
    metadata::ImagePtr published_;
    metadata::ImagePtr head_;  // null: not active
    std::deque<Pending> pending_;
    std::map<base::BrokerId, Fencing> fencings_;  // in progress
    kafka::Error failed_;
    bool stopped_ = false;
    std::vector<Subscription> subscriptions_;
};

}  // namespace controller
