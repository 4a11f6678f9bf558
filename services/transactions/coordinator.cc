#include "services/transactions/coordinator.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/kafka/printable.h"
#include "common/kafka/records/builder.h"
#include "common/metadata/internal_topics.h"
#include "spdlog/spdlog.h"

namespace transactions {

using kafka::ErrorCode;

namespace {

/// Limits the writes per event loop iteration, as very many ids may expire together.
constexpr size_t max_writes_per_step = 250;
constexpr base::InstantMs full_warning_every_ms = 60'000;

/// The prefix of log messages about a transactional id.
std::string label_of(const std::string& transactional_id, const TransactionValue& current) {
    return fmt::format("[transactional id {} epoch {}]", kafka::printable(transactional_id),
                       current.producer.epoch);
}

/// For example "orders-3, orders-4". A long list is truncated.
std::string names_of(const std::set<Partition>& partitions) {
    size_t left = 10;
    std::string names;
    for (const auto& [topic, index] : partitions) {
        if (!names.empty()) names += ", ";
        if (left-- == 0) return names + "…";
        names += topic + "-" + std::to_string(index);
    }
    return names;
}

}  // namespace

/// The transaction records of a range of the log.
class Coordinator::Records final : public coordination::ReplayBuffer {
  public:
    explicit Records(Coordinator& owner) : owner_(owner) {}

    base::Status add(const kafka::BatchView&, const kafka::Record& record) override {
        ASSIGN_OR_RETURN(auto parsed, parse(*record.key, record.value));
        records_.push_back(std::move(parsed));
        return base::ok();
    }
    bool replay(size_t max_records) override {
        for (; max_records > 0 && !records_.empty(); --max_records, records_.pop_front())
            owner_.transactions_->replay(std::move(records_.front()));
        return !records_.empty();
    }

  private:
    Coordinator& owner_;  // alive whenever replay() is called
    std::deque<TransactionRecord> records_;
};

Coordinator::Coordinator(int32_t index, std::unique_ptr<coordination::CoordinatorLog> log,
                         io::Shards& shards, const Config& config, Environment& environment,
                         Clocks& clocks, Counts& counts, base::InstantMs broker_start)
    : PartitionCoordinator({.topic = metadata::transactions_topic,
                            .contents = "transactions",
                            .spans_epochs = false},
                           index, std::move(log), shards, config.load_buffer_bytes),
      config_(config),
      environment_(environment),
      clocks_(clocks),
      counts_(counts),
      transactions_(std::make_unique<Transactions>(config_)),
      requests_(config_),
      expire_at_(broker_start + config.expiration_check_ms) {}

void Coordinator::unload(ErrorCode reason) {
    auto refused = transactions_->stop(clocks_.now(), reason);
    release(std::exchange(transactions_, std::make_unique<Transactions>(config_)));
    unflushed_.clear();
    written_.clear();
    carry_out(std::move(refused));
    requests_.refuse_all(reason);  // including those that wait for a busy id
    early_timer_.reset();
    for (auto& early : std::exchange(early_, {})) early.reply({.error = reason});
    if (auto hold = std::exchange(hold_, std::nullopt))
        for (auto& commit : hold->commits) commit.reply({.error = reason});
}

std::unique_ptr<coordination::ReplayBuffer> Coordinator::new_replay_buffer() {
    return std::make_unique<Records>(*this);
}

std::optional<std::string> Coordinator::resume(const Load& load, const std::string& from) {
    const auto range = transactions_->next_range(from);
    carry_out(core().loaded(clocks_.now(), load.epoch, range));
    return range.to;
}

void Coordinator::serve(const Load& load) {
    // The fifty partitions of a new topic are empty, and not worth an info line each.
    spdlog::log(transactions_->size() > 0 ? spdlog::level::info : spdlog::level::debug,
                "{} transaction coordinator loaded {} transactional ids from {} bytes in {} ms",
                label(), transactions_->size(), load.bytes, load.duration_ms);
    arm();
    accept_early();
}

Transactions& Coordinator::core() {
    config_.transaction_version = environment_.transaction_version(shard());
    return *transactions_;
}

/// Wraps `call` in a callback that passes it the coordinator and the outcome, unless the
/// incarnation has ended.
template <class Call>
auto Coordinator::bind_to_incarnation(Call call) {
    return [self = weak_from_this(), started_in = incarnation(),
            call = std::move(call)](const auto&... outcome) {
        const auto c = std::static_pointer_cast<Coordinator>(self.lock());
        if (c && c->incarnation() == started_in) call(*c, outcome...);
    };
}

// ------------------------------------------------------------------------------------ requests

ErrorCode Coordinator::availability() const {
    const auto error = serving();
    if (error != ErrorCode::none) return error;
    return coordinator_log().is_current() ? ErrorCode::none : ErrorCode::not_coordinator;
}

/// A request that arrives during the load waits for it. Loading takes milliseconds, which is less
/// than a client's back-off, and kafkajs does not retry EndTxn.
void Coordinator::submit(Request request, Requests::Reply reply) {
    if (serving() != ErrorCode::coordinator_load_in_progress || config_.load_timeout_ms == 0 ||
        early_.size() >= config_.requests_max)
        return accept(std::move(request), std::move(reply));
    early_.push_back({std::move(request), std::move(reply)});
    if (!early_timer_)
        early_timer_ = shard().after(std::chrono::milliseconds(config_.load_timeout_ms),
                                     bind_to_incarnation([](Coordinator& c) { c.accept_early(); }));
}

void Coordinator::accept_early() {
    early_timer_.reset();
    for (auto& early : std::exchange(early_, {}))
        accept(std::move(early.request), std::move(early.reply));
}

bool Coordinator::hold_commits(const base::Uuid& cut, std::chrono::milliseconds duration) {
    if (availability() != ErrorCode::none) return false;
    if (!hold_)
        hold_ = Hold{cut, shard().after(duration,
                                        bind_to_incarnation([](Coordinator& c) { c.end_hold(); }))};
    return hold_->cut == cut && !requests_.has_commit() && !transactions_->is_committing();
}

bool Coordinator::release_commits(const base::Uuid& cut) {
    if (!hold_ || hold_->cut != cut) return false;
    const bool is_only_leader = availability() == ErrorCode::none;
    end_hold();
    return is_only_leader;
}

void Coordinator::end_hold() {
    auto commits = std::move(hold_->commits);
    hold_.reset();
    for (auto& commit : commits) accept(std::move(commit.request), std::move(commit.reply));
}

void Coordinator::accept(Request request, Requests::Reply reply) {
    if (hold_ && is_commit(request)) {
        if (hold_->commits.size() >= config_.requests_max)
            return reply({.error = ErrorCode::concurrent_transactions});
        return hold_->commits.push_back({std::move(request), std::move(reply)});
    }
    const auto error = requests_.full() ? ErrorCode::concurrent_transactions : refusal(request);
    if (error != ErrorCode::none) return reply({.error = error});
    const bool adds = std::holds_alternative<AddPartitions>(request);
    const auto id = requests_.add(std::move(request), std::move(reply), clocks_.now().instant);
    if (!adds) return dispatch(id);
    // Deferred for merging: the leaders of all partitions that a producer writes to send this
    // request together.
    requests_.wait(id);
    shard().post(
        bind_to_incarnation([transactional_id = transactional_id_of(requests_.at(id))](
                                Coordinator& c) { c.resubmit_waiting(transactional_id); }));
}

void Coordinator::resubmit_waiting(const std::string& transactional_id) {
    const auto started_in = incarnation();
    for (const auto request : requests_.ready(transactional_id))
        if (started_in == incarnation()) dispatch(request);
}

ErrorCode Coordinator::refusal(const Request& request) const {
    if (const auto error = availability(); error != ErrorCode::none) return error;
    const auto* add = std::get_if<AddPartitions>(&request);
    const auto exists = [this](const Partition& p) { return environment_.exists(shard(), p); };
    return add == nullptr || std::ranges::all_of(add->partitions, exists)
               ? ErrorCode::none
               : ErrorCode::unknown_topic_or_partition;
}

void Coordinator::dispatch(RequestId id) {
    const auto now = clocks_.now();
    const auto& request = requests_.at(id);
    if (const auto error = refusal(request); error != ErrorCode::none)
        return requests_.on_response({.to = id, .error = error}, now.instant);
    if (const auto* r = std::get_if<InitProducerId>(&request))
        return carry_out(core().initialize(now, *r, id),
                         r->by_operator ? Fence::by_operator : Fence::new_producer);
    if (const auto* r = std::get_if<AddPartitions>(&request))
        return carry_out(core().add(now, *r, id));
    carry_out(core().end(now, std::get<EndTransaction>(request), id));
}

std::vector<ErrorCode> Coordinator::verify(const AddPartitions& request) const {
    const auto error = availability();
    return error == ErrorCode::none ? transactions_->verify(request)
                                    : std::vector(request.partitions.size(), error);
}

kafka::DescribeTransactionsResponse::TransactionState Coordinator::describe(
    const std::string& id) const {
    const auto error = availability();
    if (error == ErrorCode::none) return transactions_->describe(id);
    return {.error_code = error, .transactional_id = id};
}

coordination::Page<ListedTransaction> Coordinator::list(
    const kafka::ListTransactionsRequest& request, const std::string& from) const {
    if (const auto error = availability(); error != ErrorCode::none) return {error};
    const auto range = transactions_->next_range(from);
    return {.rows = transactions_->list(request, clocks_.now(), range), .next = range.to};
}

// ------------------------------------------------------------------------------------- effects

void Coordinator::carry_out(Effects effects, Fence fence) {
    const auto started_in = incarnation();
    if (effects.refused_ids > 0) on_ids_refused(effects.refused_ids);
    enqueue(std::move(effects.writes), fence);
    flush_at_.reset();
    if (!unflushed_.empty()) flush_soon();
    for (auto& markers : effects.markers)
        if (started_in == incarnation()) write_markers(std::move(markers));
    for (; effects.new_producer_ids > 0 && started_in == incarnation(); --effects.new_producer_ids)
        environment_.new_producer_id(
            shard(), bind_to_incarnation([](Coordinator& c, const kafka::Outcome<int64_t>& id) {
                c.carry_out(c.core().new_producer_id(c.clocks_.now(), id));
            }));
    for (const auto& response : effects.responses)
        requests_.on_response(response, clocks_.now().instant);
    if (started_in == incarnation()) arm();
}

void Coordinator::enqueue(std::vector<Write> writes, Fence fence) {
    for (auto& write : writes) {
        const auto* current = transactions_->find(write.transactional_id);
        const bool open = current != nullptr && current->state == State::ongoing;
        const bool is_logged = open || fence == Fence::by_operator;
        written_.emplace(write.id,
                         Written{write.transactional_id, is_logged ? fence : Fence::none});
        unflushed_.push_back(std::move(write));
    }
}

void Coordinator::write_later(std::vector<Write> writes) {
    enqueue(std::move(writes), Fence::none);
    if (!flush_at_) flush_at_ = clocks_.now().instant + config_.complete_delay_ms;
    arm();
}

void Coordinator::write_markers(Markers markers) {
    auto marked = [id = markers.id, transactional_id = markers.transactional_id](
                      Coordinator& c, const Partition& partition, ErrorCode result) {
        const auto started_in = c.incarnation();
        auto effects = c.core().marked(c.clocks_.now(), id, partition, result);
        auto completion = std::exchange(effects.writes, {});
        c.carry_out(std::move(effects));
        if (c.incarnation() != started_in) return;
        if (!is_marked(result)) c.on_marker_failed(transactional_id, result);
        if (completion.empty()) return;
        // The first record of the next transaction usually goes out with this one.
        c.write_later(std::move(completion));
        c.resubmit_waiting(transactional_id);
    };
    environment_.write_markers(shard(), std::move(markers), bind_to_incarnation(std::move(marked)));
}

void Coordinator::on_marker_failed(const std::string& transactional_id, ErrorCode reason) {
    const auto now = clocks_.now();
    const auto* left = transactions_->unmarked(transactional_id);
    if (left == nullptr || now.instant < next_warning_at_) return;
    const auto& current = *transactions_->find(transactional_id);
    const int64_t since_decided = now.wall - current.last_update;
    if (since_decided < config_.marker_warning_after_ms) return;
    next_warning_at_ = now.instant + config_.marker_warning_every_ms;
    spdlog::warn("{} still in state {} after {} s, failed to write its markers to {}: {}",
                 label_of(transactional_id, current), name(current.state), since_decided / 1000,
                 names_of(*left), kafka::name(reason));
}

void Coordinator::on_ids_refused(size_t count) {
    counts_.refused_ids += count;
    const auto now = clocks_.now().instant;
    if (now < next_full_warning_at_) return;
    next_full_warning_at_ = now + full_warning_every_ms;
    spdlog::warn(
        "{} refusing new transactional ids: the partition is full with {} ids, unused ones expire "
        "after transactional.id.expiration.ms={}",
        label(), transactions_->size(), config_.expiration_ms);
}

/// One record per batch, as in Kafka, so that each is rejected or committed independently.
void Coordinator::flush() {
    const auto started_in = incarnation();
    const auto now = clocks_.now().wall;
    for (size_t left = max_writes_per_step; left > 0 && !unflushed_.empty(); --left) {
        const auto write = std::move(unflushed_.front());
        unflushed_.pop_front();
        const auto& [key, value] = write.record;
        kafka::BatchBuilder builder;
        builder.add({.timestamp = now,
                     .key = key,
                     .value = value ? std::optional<base::View>(*value) : std::nullopt});
        append(std::move(builder).build(), {write.id});
        if (started_in != incarnation()) return;
    }
    if (!unflushed_.empty()) flush_soon();
}

void Coordinator::persisted(WriteId write, ErrorCode error) {
    const auto started_in = incarnation();
    const auto written = std::move(written_.extract(write).mapped());
    carry_out(core().persisted(clocks_.now(), write, error));
    if (started_in != incarnation()) return;
    if (error == ErrorCode::none) log_committed(written);
    resubmit_waiting(written.transactional_id);
}

void Coordinator::log_committed(const Written& written) {
    const auto* current = transactions_->find(written.transactional_id);
    if (current == nullptr) return;  // it has expired
    const auto label = label_of(written.transactional_id, *current);
    switch (written.fence) {
        case Fence::none:
            if (current->state == State::empty)
                spdlog::info("{} initialized with producer id {}", label, current->producer.id);
            return;
        case Fence::timed_out:
            ++counts_.timed_out;
            return spdlog::info(
                "{} rolled back ongoing transaction due to timeout of {} ms, producer fenced",
                label, current->timeout_ms);
        case Fence::new_producer:
            return spdlog::info("{} rolled back ongoing transaction, producer fenced by a new one",
                                label);
        case Fence::by_operator:
            // The operator's request then initializes the id, but never uses it.
            if (current->state == State::prepare_abort)
                spdlog::info(
                    "{} rolled back ongoing transaction: aborted by an operator, producer fenced",
                    label);
            return;
    }
}

// -------------------------------------------------------------------------------------- timing

Coordinator::SweepStep Coordinator::sweep(const std::string& from) {
    const auto range = transactions_->next_range(from);
    auto expired = core().expire(clocks_.trusted_now(), range);
    const WriteId last_write = expired.writes.empty() ? 0 : expired.writes.back().id;
    carry_out(std::move(expired));
    return {range.to, last_write};
}

void Coordinator::arm() {
    set_timer(std::min({transactions_->alarm(), requests_.alarm(), expire_at_,
                        flush_at_.value_or(expire_at_)}),
              clocks_.now().instant);
}

void Coordinator::on_timer() {
    const auto started_in = incarnation();
    const auto now = clocks_.now();
    carry_out(core().tick(now), Fence::timed_out);
    if (started_in == incarnation()) requests_.tick(now.instant);
    if (started_in == incarnation() && now.instant >= expire_at_) {
        expire_at_ = now.instant + config_.expiration_check_ms;
        start_sweep();
    }
    if (started_in == incarnation()) arm();
}

}  // namespace transactions
