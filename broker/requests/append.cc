#include "broker/requests/append.h"

#include <algorithm>
#include <functional>
#include <string_view>
#include <utility>

#include "broker/requests/transaction_gate.h"
#include "broker/requests/transaction_links.h"
#include "io/shard.h"
#include "kafka/records/batch.h"
#include "metadata/features.h"
#include "replication/partitions.h"

namespace broker {

namespace {

using kafka::ErrorCode;

/// The partition by the client's own words: a batch may be refused before its topic is known here.
base::TopicPartition as_asked(const AppendRequest& request) {
    const auto& topic = request.topic;
    if (topic.by_id) return {topic.id, request.partition};
    return {{std::hash<std::string_view>()(topic.name), 0}, request.partition};
}

/// One batch on its way to the partition's shard and back.
class Appending : public std::enable_shared_from_this<Appending> {
  public:
    Appending(Services& services, Local& local, const kafka::BatchBytes& batch,
              std::shared_ptr<const void> keep, base::Function<void(AppendOutcome)> done)
        : services_(services),
          local_(local),
          batch_(batch),
          keep_(std::move(keep)),
          done_(std::move(done)) {}

    void run(const AppendRequest& request, TopicWaits::Since waits_since = {}) {
        const auto found = resolve(*local_.image, *local_.newest, request.topic, request.partition,
                                   services_.settings.id);
        out_.leader = found.leader;
        out_.leader_epoch = found.leader_epoch;
        id_ = found.id;
        if (has_header() && header().has_producer()) {
            refused_batches_ = request.refused_batches;
            if (refused_batches_) refusals_told_ = refused_batches_->refusals_told;
            asked_ = as_asked(request);
            guards_order_ = request.guards_order;
        }
        // Another broker may have told the client of it.
        const bool unheard_of = (found.error == ErrorCode::unknown_topic_or_partition ||
                                 found.error == ErrorCode::unknown_topic_id) &&
                                request.partition >= 0 && local_.image->brokers().size() > 1;
        if (unheard_of && request.waits_for_topic && local_.topic_waits.may_wait(waits_since))
            return local_.topic_waits.wait(
                waits_since, [self = shared_from_this(), request = AppendRequest(request),
                              name = std::string(request.topic.name)](auto since) mutable {
                    request.topic.name = name;
                    self->run(request, since);
                });
        if (found.topic && request.why_refused)
            if (const auto why = request.why_refused(found.topic->name))
                return refuse(why->code, why->message);
        if (found.error != ErrorCode::none) return refuse(found.error, {});
        if (request.acks < -1 || request.acks > 1)
            return refuse(ErrorCode::invalid_required_acks, "acks must be -1, 0 or 1");
        if (internal_topic(found.topic->name) &&
            !(request.may_write_audit && found.topic->name == audit_topic))
            return refuse(ErrorCode::invalid_topic_exception,
                          "clients can't write to internal topics");
        if (batch_.front().data() == nullptr)
            return refuse(ErrorCode::invalid_record, "no record batch");
        if (has_header() && header().transactional()) {
            if (const auto why = refuse_transaction(request); why.code != ErrorCode::none)
                return refuse(why.code, why.message);
            question_ = question(request, found.topic->name);
            if (question_->client_version >= 2) sequences_ = storage::Sequences::checked_from_zero;
        }
        auto rules = local_.topic_rules.of(
            {*local_.image, services_.settings.id, services_.settings.static_configs},
            *found.topic);
        rules.zstd_allowed = request.zstd_allowed;
        auto checked = kafka::validate_batch(batch_, rules, io::wall_clock());
        if (!checked.ok()) {
            out_.records = checked.error().records;
            return refuse(checked.error().code, checked.error().message);
        }
        if (checked->rebuilt) {
            rebuilt_ = std::move(*checked->rebuilt);
            batch_ = rebuilt_;
        }
        services_.partitions.home(id_).run(
            [self = shared_from_this(), acks = static_cast<replication::Acks>(request.acks),
             timeout = std::max(request.timeout, std::chrono::milliseconds(0)),
             earlier = why_earlier_refused()] {
                if (self->question_) self->enter(acks, timeout, earlier);
                else self->append(acks, timeout, earlier);
            });
    }

  private:
    bool has_header() const { return batch_.size() >= kafka::batch_header_size; }
    kafka::BatchView header() const { return kafka::BatchView(batch_.front()); }
    kafka::Error refuse_transaction(const AppendRequest& request) const {
        if (!metadata::transactions_served(*local_.newest))
            return {ErrorCode::invalid_txn_state,
                    "transactions need a higher metadata.version of the cluster"};
        if (!request.transactional)
            return {ErrorCode::transactional_id_authorization_failed,
                    "a transactional batch without a transactional id"};
        return {};
    }
    TransactionQuestion question(const AppendRequest& request, const std::string& topic) const {
        const kafka::BatchView batch = header();
        return {.partition = id_,
                .topic = topic,
                .transactional_id = request.transactional->id,
                .producer = {batch.producer_id().value, batch.producer_epoch()},
                .client_version = request.transactional->version,
                .knows_abortable = request.transactional->knows_abortable,
                .timeout = request.timeout};
    }
    /// On the partition's shard, as all up to finish().
    void enter(replication::Acks acks, std::chrono::milliseconds timeout, ErrorCode earlier) {
        services_.transaction_links.gate().enter(
            *std::exchange(question_, std::nullopt),
            [self = shared_from_this(), acks, timeout, earlier](ErrorCode refused) {
                if (refused == ErrorCode::none) return self->append(acks, timeout, earlier);
                self->finish(kafka::Error{refused, "refused by the transaction's coordinator"},
                             true, -1);
            });
    }
    /// `earlier`: see why_earlier_refused().
    void append(replication::Acks acks, std::chrono::milliseconds timeout, ErrorCode earlier) {
        const auto found = services_.partitions.find(id_);
        if (!found.ok()) return finish(found.error(), true, -1);
        auto* partition = *found;
        if (earlier == ErrorCode::none && may_follow_refused())
            earlier = ErrorCode::not_enough_replicas;  // what passes so soon
        // A log takes any sequence number of a producer that it does not know. The refused batch,
        // sent again behind this one, would then pass for a duplicate, and be lost.
        if (earlier != ErrorCode::none && !knows_producer(partition->log()))
            return finish(kafka::Error{earlier, "an earlier batch of this producer was rejected"},
                          true, -1);
        inside_ = true;
        partition->append(
            batch_, acks, timeout,
            [self = shared_from_this(), partition](const kafka::Outcome<storage::Appended>& done) {
                // What is refused is so at once; what fails later was appended, and nobody knows
                // what a disk that fails has kept.
                const bool refused = self->inside_ && !done.ok() &&
                                     done.error().code != ErrorCode::kafka_storage_error;
                const auto start = done.ok() ? partition->log().start() : -1;
                self->finish(done, refused, start);
            },
            sequences_, guards_order_);
        inside_ = false;
    }

    void finish(const kafka::Outcome<storage::Appended>& done, bool refused, base::Offset start) {
        if (!done.ok() && refused_batches_) ++refused_batches_->refusals;
        local_.shard.run([self = shared_from_this(), done, refused, start] {
            if (!done.ok()) {
                self->out_.not_appended = refused;
                if (self->refused_batches_) ++self->refused_batches_->refusals_told;
                return self->refuse(done.error().code, done.error().message);
            }
            self->note_accepted();
            self->count(*done);
            self->out_.not_appended = false;
            self->out_.appended = *done;
            self->out_.log_start = start;
            self->done_(std::move(self->out_));
        });
    }

    RefusedBatches::Batch claim() const {
        const kafka::BatchView batch = header();
        return {asked_, batch.producer_id(), batch.producer_epoch(), batch.base_sequence()};
    }
    /// Why a batch was refused that its producer had sent before this one, and has to send again.
    ErrorCode why_earlier_refused() const {
        constexpr auto too_early = ErrorCode::out_of_order_sequence_number;
        if (!refused_batches_) return ErrorCode::none;
        const auto why = refused_batches_->refused(claim(), too_early, io::monotonic_clock());
        return why == too_early ? ErrorCode::none : why;
    }
    /// On the partition's shard: why_earlier_refused() was asked before the answer had come back,
    /// which it may have done since.
    bool may_follow_refused() const {
        return refused_batches_ && refused_batches_->refusals > refusals_told_ &&
               header().base_sequence() > 0;
    }
    bool knows_producer(const storage::Log& log) const {
        return log.producers().states().contains(header().producer_id());
    }
    void note_accepted() {
        if (refused_batches_) refused_batches_->accepted(claim());
    }

    void count(const storage::Appended& done) {
        const auto messages =
            done.duplicate ? 0 : static_cast<uint64_t>(done.last - done.first + 1);
        local_.counters.produced(id_.topic, messages, done.duplicate ? 0 : batch_.size());
    }

    void refuse(ErrorCode code, std::string why) {
        local_.counters.produce_failed(id_.topic, code);
        if (refused_batches_)
            code = refused_batches_->refused(claim(), code, io::monotonic_clock());
        out_.error = {code, std::move(why)};
        if (code == ErrorCode::not_leader_or_follower) name_leader();
        done_(std::move(out_));
    }

    /// Leadership is lost by metadata, which is ahead of the image where it was resolved.
    void name_leader() {
        const auto* partition = local_.newest->partition(id_);
        if (partition == nullptr || partition->leader_epoch <= out_.leader_epoch) return;
        out_.leader = partition->leader;
        out_.leader_epoch = partition->leader_epoch;
    }

    Services& services_;
    Local& local_;
    kafka::BatchBytes batch_;
    base::Bytes rebuilt_;  // with the topic's own codec
    const std::shared_ptr<const void> keep_;
    base::Function<void(AppendOutcome)> done_;
    std::shared_ptr<RefusedBatches> refused_batches_;  // null without a producer id
    uint64_t refusals_told_ = 0;                       // when it was sent to its partition
    base::TopicPartition id_;
    base::TopicPartition asked_;                   // the same for refused_batches_
    std::optional<TransactionQuestion> question_;  // of a transactional batch, until it is asked
    storage::Sequences sequences_ = storage::Sequences::checked;
    bool guards_order_ = false;
    AppendOutcome out_;
    bool inside_ = false;  // of the call of Partition::append; on its shard
};

}  // namespace

void append(Services& services, Local& local, const AppendRequest& request,
            const kafka::BatchBytes& batch, std::shared_ptr<const void> keep,
            base::Function<void(AppendOutcome)> done) {
    std::make_shared<Appending>(services, local, batch, std::move(keep), std::move(done))
        ->run(request);
}

}  // namespace broker
