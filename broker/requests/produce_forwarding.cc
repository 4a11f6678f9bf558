#include "broker/requests/produce_forwarding.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/io/shard.h"

namespace broker {

/// One batch on its way to the leader. The LeaderWatch owns it.
class ProduceForwarding::Transfer : public std::enable_shared_from_this<Transfer> {
  public:
    Transfer(ProduceForwarding& forwarding, CallPtr call, ForwardedBatch batch, Done done)
        : forwarding_(forwarding),
          call_(std::move(call)),
          batch_(std::move(batch)),
          done_(std::move(done)),
          retry_until_(call_->local.shard.now() + std::min(batch_.timeout, retry_timeout).count()) {
    }

    void attempt() {
        const auto* row = call_->local.newest->partition(batch_.partition);
        if (row == nullptr || !forwarding_.is_allowed(*call_, batch_.partition)) return redirect();
        awaited_ = row->leader;
        Done done = [weak = weak_from_this()](AppendOutcome outcome) {
            if (const auto self = weak.lock()) self->on_outcome(std::move(outcome));
        };
        if (row->leader == call_->services.settings.id) return append_here(std::move(done));
        forwarding_.send_(call_->local.shard, row->leader, batch_, std::move(done));
    }

    /// Retries the batch, or abandons a leader that has failed. Returns false once it is finished.
    bool check(const metadata::Image& newest) {
        if (!done_) return false;
        if (awaited_) {
            const auto* leader = newest.broker(*awaited_);
            if (leader == nullptr || leader->fenced) redirect();
        } else if (call_->local.shard.now() < retry_until_) {
            attempt();
        } else {
            redirect();
        }
        return done_ != nullptr;
    }

  private:
    /// The leadership has come back.
    void append_here(Done done) {
        const AppendRequest request{.topic = {{}, batch_.partition.topic, true},
                                    .partition = batch_.partition.index,
                                    .acks = batch_.acks,
                                    .timeout = batch_.timeout,
                                    .sender = Sender{batch_.client, /*forwarded=*/true}};
        append(call_->services, call_->local, request, batch_.bytes, batch_.owner, std::move(done));
    }

    void on_outcome(AppendOutcome outcome) {
        using enum kafka::ErrorCode;
        if (!done_) return;
        awaited_.reset();
        switch (outcome.error.code) {
            case not_leader_or_follower:
            case network_exception:
                if (!outcome.not_appended) redirect();  // otherwise check() retries it
                return;
            // These concern the forwarding, which the client knows nothing of.
            case kOvertaken:
            case cluster_authorization_failed:
            case unknown_topic_id:
                return redirect();
            default:
                return finish(std::move(outcome));
        }
    }

    /// Responds as Kafka would have.
    void redirect() {
        AppendOutcome outcome;
        outcome.error.code = kafka::ErrorCode::not_leader_or_follower;
        outcome.not_appended = false;
        if (const auto* row = call_->local.newest->partition(batch_.partition)) {
            outcome.leader = row->leader;
            outcome.leader_epoch = row->leader_epoch;
        }
        finish(std::move(outcome));
    }

    /// Releases the request's memory now, as this object lives until the next check.
    void finish(AppendOutcome outcome) {
        call_.reset();
        batch_ = {};
        std::exchange(done_, nullptr)(std::move(outcome));
    }

    ProduceForwarding& forwarding_;
    CallPtr call_;
    ForwardedBatch batch_;
    Done done_;  // null once finished
    const base::InstantMs retry_until_;
    std::optional<base::BrokerId> awaited_;  // the leader that has the batch; none between attempts
};

ProduceForwarding::ProduceForwarding(const Settings& settings,
                                     const std::vector<std::unique_ptr<Local>>& locals, Send send)
    : settings_(settings),
      locals_(locals),
      send_(std::move(send)),
      moves_(locals.size(), PlannedMoves(settings.id)),
      watch_(locals) {}

void ProduceForwarding::on_metadata(const metadata::Image& image, const metadata::Delta& delta) {
    if (!settings_.differences.applies(config::Difference::forward_after_move)) return;
    const auto changes =
        std::make_shared<const std::vector<LeaderMove>>(leader_moves(image, delta));
    if (changes->empty()) return;
    for (const auto& local : locals_)
        local->shard.post([this, &shard = local->shard, changes, index = image.position().index] {
            moves(shard).apply(*changes, index, shard.now());
        });
}

bool ProduceForwarding::is_allowed(const Call& call, const base::TopicPartition& partition) {
    const auto& shard = call.local.shard;
    const auto moved_at = moves(shard).moved_away_at(partition, shard.now());
    return moved_at && call.leader_view->may_forward(*moved_at);
}

bool ProduceForwarding::should_forward(const Call& call, const base::TopicPartition& partition) {
    const auto* applied = call.local.image->partition(partition);
    const auto* newest = call.local.newest->partition(partition);
    if (applied == nullptr || newest == nullptr) return false;
    // Leadership has come back, so the rejection has another cause, such as isolation.
    if (newest->leader == settings_.id && newest->leader_epoch == applied->leader_epoch)
        return false;
    return is_allowed(call, partition);
}

void ProduceForwarding::forward(CallPtr call, ForwardedBatch batch, Done done) {
    const auto& shard = call->local.shard;
    if (const auto moved_at = moves(shard).moved_away_at(batch.partition, shard.now()))
        call->leader_view->on_forwarded(*moved_at, batch.bytes.size());
    const auto transfer =
        std::make_shared<Transfer>(*this, std::move(call), std::move(batch), std::move(done));
    watch_.add(shard,
               [transfer](const metadata::Image& newest) { return transfer->check(newest); });
    transfer->attempt();
}

}  // namespace broker
