#include "transactions/coordinator.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "kafka/printable.h"
#include "kafka/records/builder.h"
#include "spdlog/spdlog.h"

namespace transactions {

using kafka::ErrorCode;

namespace {

/// Written in one turn of the loop: a great many ids may expire at once.
constexpr size_t most_writes = 250;
constexpr base::InstantMs full_warning_every_ms = 60'000;

/// What log messages of an id begin with.
std::string label_of(const std::string& transactional_id, const TransactionValue& held) {
    return fmt::format("[transactional id {} epoch {}]", kafka::printable(transactional_id),
                       held.producer.epoch);
}

/// "orders-3, orders-4"; of many the first.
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

/// What a range of the log says of transactional ids.
class Coordinator::Records final : public coordination::Excerpt {
  public:
    explicit Records(Coordinator& of) : of_(of) {}

    base::Status take(const kafka::BatchView&, const kafka::Record& record) override {
        ASSIGN_OR_RETURN(auto parsed, parse(*record.key, record.value));
        records_.push_back(std::move(parsed));
        return base::ok();
    }
    bool replay(size_t max_records) override {
        for (; max_records > 0 && !records_.empty(); --max_records, records_.pop_front())
            of_.transactions_->replay(std::move(records_.front()));
        return !records_.empty();
    }

  private:
    Coordinator& of_;  // there when it is replayed
    std::deque<TransactionRecord> records_;
};

Coordinator::Coordinator(int32_t index, std::unique_ptr<coordination::Journal> journal,
                         io::Shards& shards, const Config& config, Outside& outside, Clocks& clocks,
                         Counts& counts)
    : PartitionCoordinator(
          {.topic = "__transaction_state", .holds = "transactions", .spans_epochs = false}, index,
          std::move(journal), shards, config.load_buffer_bytes),
      config_(config),
      outside_(outside),
      clocks_(clocks),
      counts_(counts),
      transactions_(std::make_unique<Transactions>(config_)),
      requests_(config_) {}

void Coordinator::forget(ErrorCode why) {
    auto refused = transactions_->stop(clocks_.now(), why);
    release(std::exchange(transactions_, std::make_unique<Transactions>(config_)));
    unflushed_.clear();
    written_.clear();
    carry_out(std::move(refused));
    requests_.refuse_all(why);  // those that wait for a busy id, too
    early_timer_.reset();
    for (auto& early : std::exchange(early_, {})) early.reply({.error = why});
}

std::unique_ptr<coordination::Excerpt> Coordinator::excerpt() {
    return std::make_unique<Records>(*this);
}

std::optional<std::string> Coordinator::resume(const Load& load, const std::string& from) {
    const auto range = transactions_->next_range(from);
    carry_out(core().loaded(clocks_.now(), load.epoch, range));
    return range.to;
}

void Coordinator::serve(const Load& load) {
    const auto now = clocks_.now();
    expire_at_ = now.instant + config_.expiration_check_ms;
    // A new topic has fifty of them that hold nothing.
    spdlog::log(transactions_->size() > 0 ? spdlog::level::info : spdlog::level::debug,
                "{} transaction coordinator loaded {} transactional ids from {} bytes in {} ms",
                label(), transactions_->size(), load.bytes, load.took);
    arm();
    accept_early();
}

Transactions& Coordinator::core() {
    config_.transaction_version = outside_.transaction_version(shard());
    return *transactions_;
}

/// Calls `call` with the coordinator and the outcome, unless another life has begun.
template <class Call>
auto Coordinator::in_this_life(Call call) {
    return
        [self = weak_from_this(), begun = life(), call = std::move(call)](const auto&... outcome) {
            const auto c = std::static_pointer_cast<Coordinator>(self.lock());
            if (c && c->life() == begun) call(*c, outcome...);
        };
}

// ------------------------------------------------------------------------------------ requests

ErrorCode Coordinator::answering() const {
    const auto error = serving();
    if (error != ErrorCode::none) return error;
    return journal().is_current() ? ErrorCode::none : ErrorCode::not_coordinator;
}

/// What comes while the ids are being loaded waits for that: it takes some milliseconds, and a
/// client would sleep for longer. kafkajs asks for the end of a transaction only once.
void Coordinator::ask(Request request, Requests::Reply reply) {
    if (serving() != ErrorCode::coordinator_load_in_progress || config_.load_timeout_ms == 0 ||
        early_.size() >= config_.requests_max)
        return accept(std::move(request), std::move(reply));
    early_.push_back({std::move(request), std::move(reply)});
    if (!early_timer_)
        early_timer_ = shard().after(std::chrono::milliseconds(config_.load_timeout_ms),
                                     in_this_life([](Coordinator& c) { c.accept_early(); }));
}

void Coordinator::accept_early() {
    early_timer_.reset();
    for (auto& early : std::exchange(early_, {}))
        accept(std::move(early.request), std::move(early.reply));
}

void Coordinator::accept(Request request, Requests::Reply reply) {
    const auto error = requests_.full() ? ErrorCode::concurrent_transactions : refusal(request);
    if (error != ErrorCode::none) return reply({.error = error});
    const bool adds = std::holds_alternative<AddPartitions>(request);
    const auto id = requests_.take(std::move(request), std::move(reply), clocks_.now().instant);
    if (!adds) return put(id);
    // The leaders of several partitions ask at once when a producer writes to them.
    requests_.wait(id);
    shard().post(in_this_life(
        [whose = transactional_id_of(requests_.at(id))](Coordinator& c) { c.ask_anew(whose); }));
}

void Coordinator::ask_anew(const std::string& transactional_id) {
    const auto begun = life();
    for (const auto request : requests_.ready(transactional_id))
        if (begun == life()) put(request);
}

ErrorCode Coordinator::refusal(const Request& request) const {
    if (const auto error = answering(); error != ErrorCode::none) return error;
    const auto* add = std::get_if<AddPartitions>(&request);
    const auto exists = [this](const Partition& p) { return outside_.exists(shard(), p); };
    return add == nullptr || std::ranges::all_of(add->partitions, exists)
               ? ErrorCode::none
               : ErrorCode::unknown_topic_or_partition;
}

void Coordinator::put(RequestId id) {
    const auto now = clocks_.now();
    const auto& request = requests_.at(id);
    if (const auto error = refusal(request); error != ErrorCode::none)
        return requests_.answered({.to = id, .error = error}, now.instant);
    if (const auto* r = std::get_if<InitProducerId>(&request))
        return carry_out(core().initialize(now, *r, id),
                         r->by_operator ? Fence::by_operator : Fence::new_producer);
    if (const auto* r = std::get_if<AddPartitions>(&request))
        return carry_out(core().add(now, *r, id));
    carry_out(core().end(now, std::get<EndTransaction>(request), id));
}

std::vector<ErrorCode> Coordinator::verify(const AddPartitions& request) const {
    const auto error = answering();
    return error == ErrorCode::none ? transactions_->verify(request)
                                    : std::vector(request.partitions.size(), error);
}

kafka::DescribeTransactionsResponse::TransactionState Coordinator::describe(
    const std::string& id) const {
    const auto error = answering();
    if (error == ErrorCode::none) return transactions_->describe(id);
    return {.error_code = error, .transactional_id = id};
}

coordination::Page<ListedTransaction> Coordinator::list(
    const kafka::ListTransactionsRequest& request, const std::string& from) const {
    if (const auto error = answering(); error != ErrorCode::none) return {error};
    const auto range = transactions_->next_range(from);
    return {.rows = transactions_->list(request, clocks_.now(), range), .next = range.to};
}

// ------------------------------------------------------------------------------------- effects

void Coordinator::carry_out(Effects effects, Fence fence) {
    const auto begun = life();
    if (effects.refused_ids > 0) ids_refused(effects.refused_ids);
    for (auto& write : effects.writes) {
        const auto* held = transactions_->find(write.transactional_id);
        const bool open = held != nullptr && held->state == State::ongoing;
        const bool tells = open || fence == Fence::by_operator;
        written_.emplace(write.id, Written{write.transactional_id, tells ? fence : Fence::none});
        unflushed_.push_back(std::move(write));
    }
    if (!unflushed_.empty()) flush_soon();
    for (auto& markers : effects.markers)
        if (begun == life()) write_markers(std::move(markers));
    for (; effects.new_producer_ids > 0 && begun == life(); --effects.new_producer_ids)
        outside_.new_producer_id(
            shard(), in_this_life([](Coordinator& c, const kafka::Outcome<int64_t>& id) {
                c.carry_out(c.core().new_producer_id(c.clocks_.now(), id));
            }));
    for (const auto& answer : effects.answers) requests_.answered(answer, clocks_.now().instant);
    if (begun == life()) arm();
}

void Coordinator::write_markers(Markers markers) {
    auto marked = [id = markers.id, whose = markers.transactional_id](
                      Coordinator& c, const Partition& partition, ErrorCode answer) {
        const auto begun = c.life();
        auto effects = c.core().marked(c.clocks_.now(), id, partition, answer);
        const bool completes = !effects.writes.empty();
        c.carry_out(std::move(effects));
        if (c.life() != begun) return;
        // What waits may be the next transaction, whose first record goes with this one.
        if (completes) c.ask_anew(whose);
        else if (!is_marked(answer)) c.not_marked(whose, answer);
    };
    outside_.write_markers(shard(), std::move(markers), in_this_life(std::move(marked)));
}

void Coordinator::not_marked(const std::string& transactional_id, ErrorCode why) {
    const auto now = clocks_.now();
    const auto* left = transactions_->unmarked(transactional_id);
    if (left == nullptr || now.instant < next_warning_at_) return;
    const auto& held = *transactions_->find(transactional_id);
    const int64_t since_decided = now.wall - held.last_update;
    if (since_decided < config_.marker_warning_after_ms) return;
    next_warning_at_ = now.instant + config_.marker_warning_every_ms;
    spdlog::warn("{} still in state {} after {} s, failed to write its markers to {}: {}",
                 label_of(transactional_id, held), name(held.state), since_decided / 1000,
                 names_of(*left), kafka::name(why));
}

void Coordinator::ids_refused(size_t count) {
    counts_.refused_ids += count;
    const auto now = clocks_.now().instant;
    if (now < next_full_warning_at_) return;
    next_full_warning_at_ = now + full_warning_every_ms;
    spdlog::warn(
        "{} refusing new transactional ids: the partition is full with {} ids, unused ones expire "
        "after transactional.id.expiration.ms={}",
        label(), transactions_->size(), config_.expiration_ms);
}

/// A record a batch, as in Kafka: each is refused or committed by itself.
void Coordinator::flush() {
    const auto begun = life();
    const auto now = clocks_.now().wall;
    for (size_t left = most_writes; left > 0 && !unflushed_.empty(); --left) {
        const auto write = std::move(unflushed_.front());
        unflushed_.pop_front();
        const auto& [key, value] = write.record;
        kafka::BatchBuilder builder;
        builder.add({.timestamp = now,
                     .key = key,
                     .value = value ? std::optional<base::View>(*value) : std::nullopt});
        append(std::move(builder).build(), {write.id});
        if (begun != life()) return;
    }
    if (!unflushed_.empty()) flush_soon();
}

void Coordinator::persisted(WriteId write, ErrorCode error) {
    const auto begun = life();
    const auto written = std::move(written_.extract(write).mapped());
    carry_out(core().persisted(clocks_.now(), write, error));
    if (begun != life()) return;
    if (error == ErrorCode::none) note(written);
    ask_anew(written.transactional_id);
}

void Coordinator::note(const Written& written) {
    const auto* held = transactions_->find(written.transactional_id);
    if (held == nullptr) return;  // it has expired
    const auto label = label_of(written.transactional_id, *held);
    switch (written.fence) {
        case Fence::none:
            if (held->state == State::empty)
                spdlog::info("{} initialized with producer id {}", label, held->producer.id);
            return;
        case Fence::timed_out:
            ++counts_.timed_out;
            return spdlog::info(
                "{} rolled back ongoing transaction due to timeout of {} ms, producer fenced",
                label, held->timeout_ms);
        case Fence::new_producer:
            return spdlog::info("{} rolled back ongoing transaction, producer fenced by a new one",
                                label);
        case Fence::by_operator:
            // They are given the id after that, but don't use it.
            if (held->state == State::prepare_abort)
                spdlog::info(
                    "{} rolled back ongoing transaction: aborted by an operator, producer fenced",
                    label);
            return;
    }
}

// -------------------------------------------------------------------------------------- timing

Coordinator::Swept Coordinator::sweep(const std::string& from) {
    const auto range = transactions_->next_range(from);
    auto expired = core().expire(clocks_.trusted_now(), range);
    const WriteId last_write = expired.writes.empty() ? 0 : expired.writes.back().id;
    carry_out(std::move(expired));
    return {range.to, last_write};
}

void Coordinator::arm() {
    ring_at(std::min({transactions_->alarm(), requests_.alarm(), expire_at_}),
            clocks_.now().instant);
}

void Coordinator::ring() {
    const auto begun = life();
    const auto now = clocks_.now();
    carry_out(core().tick(now), Fence::timed_out);
    if (begun == life()) requests_.tick(now.instant);
    if (begun == life() && now.instant >= expire_at_) {
        expire_at_ = now.instant + config_.expiration_check_ms;
        start_sweep();
    }
    if (begun == life()) arm();
}

}  // namespace transactions
