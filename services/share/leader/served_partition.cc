#include "services/share/leader/served_partition.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/kafka/printable.h"
#include "replication/disk_read.h"
#include "replication/partitions.h"
#include "spdlog/spdlog.h"

namespace share {

namespace {

using kafka::Error;
using kafka::ErrorCode;

constexpr std::chrono::milliseconds kReloadDelay{100};
constexpr uint32_t kDeadLetterSourceBytes = 1 << 20;

/// Translates an error of the StateClient as Kafka does.
Error error_for_client(const Error& error) {
    switch (error.code) {
        case ErrorCode::fenced_leader_epoch:
        case ErrorCode::fenced_state_epoch:
            return {ErrorCode::not_leader_or_follower, error.message};
        case ErrorCode::invalid_request:
            return {ErrorCode::unknown_server_error,
                    "The group has no state for this partition. Fetch only assigned partitions."};
        default:
            return error;
    }
}

/// Applies share.auto.offset.reset. nullopt: the offset can't be determined yet.
std::optional<base::Offset> reset_offset(const replication::Partition& partition,
                                         const config::OffsetReset& reset) {
    using Kind = config::OffsetReset::Kind;
    if (reset.kind == Kind::earliest) return partition.tier().start();
    if (!partition.knows_newest()) return std::nullopt;
    const base::Offset end = partition.high_watermark();
    if (reset.kind == Kind::latest) return end;
    const auto since = std::max<base::TimestampMs>(io::wall_clock() - reset.duration_ms, 0);
    const auto in_tier = partition.tier().try_search(since);
    const auto search = in_tier.ok() ? *in_tier : std::nullopt;
    if (!search) return std::nullopt;
    for (const auto& batch : search->batches) {
        const auto hit = batch.run();
        if (!hit.ok()) return std::nullopt;
        if (const auto& record = *hit) return record->offset;
    }
    const auto found = partition.log().find_timestamp(since, end);
    if (!found.ok()) return std::nullopt;
    return found->value_or(storage::TimestampOffset{.offset = end}).offset;
}

}  // namespace

Error not_the_leader() {
    return {ErrorCode::not_leader_or_follower, "This broker does not lead the partition."};
}

template <class Method>
auto ServedPartition::while_open(Method method) {
    return [weak = weak_from_this(), method = std::move(method)](auto&&... arguments) mutable {
        if (const auto self = weak.lock(); self && !self->closed_)
            method(std::forward<decltype(arguments)>(arguments)...);
    };
}

ServedPartition::ServedPartition(const Dependencies& dependencies, GroupCounts& counts, Key key,
                                 replication::Partition& partition)
    : dependencies_(dependencies),
      shard_(partition.shard()),
      counts_(counts),
      key_(std::move(key)),
      name_(partition.log().name()),
      loaded_epoch_(partition.leader_epoch()),
      leader_epoch_(loaded_epoch_),
      used_at_(shard_.now()),
      validated_at_(used_at_) {}

std::string ServedPartition::label() const {
    return fmt::format("[share group {} {}]", kafka::printable(key_.group), name_);
}

replication::Partition* ServedPartition::refresh() {
    if (closed_) return nullptr;
    const auto found = dependencies_.partitions.find(key_.partition);
    if (!found.ok() || !(*found)->leading() || !follow_epoch((*found)->leader_epoch())) {
        if (draining_ && core_ && core_->has_acquired())
            spdlog::info("{} leader moved with records still acquired, they are delivered again",
                         label());
        close(not_the_leader());
        return nullptr;
    }
    if (core_) {
        core_->set_settings(dependencies_.environment.settings(shard_, key_.group));
        core_->advance_log_start((*found)->tier().start());
    }
    return *found;
}

/// The epoch also rises when a follower is removed. If it has risen by one, no other broker has led
/// in between. Otherwise the coordinator knows whether another has read the state.
bool ServedPartition::follow_epoch(base::LeaderEpoch epoch) {
    if (epoch <= std::exchange(leader_epoch_, epoch) + 1) return true;
    if (draining_) return false;
    skipped_epochs_ = true;
    aborted_ = {};
    validate();
    return true;
}

void ServedPartition::load() {
    dependencies_.state.read(
        shard_, {key_, loaded_epoch_},
        while_open([this](const kafka::Outcome<State>& state) { loaded(state); }));
}

void ServedPartition::loaded(const kafka::Outcome<State>& state) {
    const auto* partition = refresh();
    if (partition == nullptr) return;
    if (!state.ok()) {
        // Java's consumer treats this error as fatal in a fetch, so fetches keep waiting.
        if (state.error().code == ErrorCode::coordinator_not_available) return reload_soon();
        load_error_ = error_for_client(state.error());
        replaceable_at_ = shard_.now() + kReloadDelay.count();
        return close(*load_error_);
    }
    auto settings = dependencies_.environment.settings(shard_, key_.group);
    const auto start = state->start_offset == kNoStartOffset
                           ? reset_offset(*partition, settings.offset_reset)
                           : state->start_offset;
    if (!start) return reload_soon();
    state_epoch_ = state->state_epoch;
    core_ = std::make_unique<SharePartition>(std::move(settings), *state, *start, shard_.now());
    spdlog::debug("{} loaded at start offset {}, state epoch {}", label(), *start, state_epoch_);
    if (validation_ == Validation::requested) begin_validation();
    flush_and_wake();
}

/// The next fetch loads it again.
void ServedPartition::reload_soon() {
    timer_ = shard_.after(kReloadDelay, while_open([this] { close(not_the_leader()); }));
}

void ServedPartition::validate() {
    validation_ = Validation::requested;
    begin_validation();
}

void ServedPartition::begin_validation() {
    if (!core_ || std::exchange(summary_in_flight_, true)) return;
    if (validation_ == Validation::requested) validation_ = Validation::running;
    const auto compare = [this, start = core_->stored_start_offset()](
                             const kafka::Outcome<StateSummary>& stored) {
        summary_in_flight_ = false;
        validated_at_ = shard_.now();
        // A group that is deleted and created again repeats its state epochs.
        if (stored.ok() && (stored->state_epoch != state_epoch_ || stored->start_offset < start ||
                            stored->leader_epoch < loaded_epoch_))
            return close({ErrorCode::not_leader_or_follower, "The group's offsets were reset."});
        // Without a coordinator, it is better to serve the members than to stop them all, unless
        // another leader may have delivered the records.
        if (stored.ok() ? stored->leader_epoch > loaded_epoch_ : skipped_epochs_)
            return close(not_the_leader());
        if (validation_ == Validation::requested) return begin_validation();
        validation_ = Validation::none;
        skipped_epochs_ = false;
        flush_and_wake();
    };
    dependencies_.state.summarize(shard_, {key_}, while_open(compare));
}

kafka::Outcome<replication::Partition*> ServedPartition::begin_fetch() {
    used_at_ = shard_.now();
    auto* partition = refresh();
    if (partition == nullptr) return load_error_.value_or(not_the_leader());
    if (const auto health = partition->health(); !health.ok())
        return Error{ErrorCode::kafka_storage_error, base::message(health)};
    if (!partition->serving()) return not_the_leader();
    if (auto error = std::exchange(lookup_error_, std::nullopt)) return *std::move(error);
    return partition;
}

SharePartition* ServedPartition::fetchable() {
    const bool waits = validation_ != Validation::none || looking_up_aborted_ || draining_ ||
                       loading_ == Loading::running;
    return waits ? nullptr : core_.get();
}

bool ServedPartition::start_disk_read(const replication::Partition& partition) {
    const auto next = core_->next_offset(shard_.now());
    if (!next || loading_ == Loading::done) return false;
    replication::DiskRead records(partition, *next, BatchReader::scan_bytes,
                                  replication::DiskRead::Extent::records);
    if (!records.is_needed()) return false;
    loading_ = Loading::running;
    std::move(records).start(shard_, while_open([this] {
                                 loading_ = Loading::done;
                                 wake_all();
                             }));
    return true;
}

kafka::Outcome<Fetched> ServedPartition::fetch(const FetchOptions& options,
                                               const std::shared_ptr<Waiter>& waiter) {
    const auto partition = begin_fetch();
    if (!partition.ok()) return partition.error();
    Fetched fetched;
    if (SharePartition* core = fetchable(); core != nullptr && !start_disk_read(**partition)) {
        loading_ = Loading::no;
        const auto now = shard_.now();
        const auto first = core->next_offset(now);
        BatchReader reader(
            **partition, {options.max_bytes, options.at_least_one, core->settings().read_committed},
            aborted_);
        fetched.acquired = core->acquire(
            options.acquire, [&reader](base::Offset offset) { return reader.read(offset); }, now);
        fetched.slices = std::move(reader.slices);
        fetched.bytes = reader.bytes;
        (*partition)->count_bytes_out(fetched.bytes);
        // It has only skipped batches, and there may be records behind them.
        if (fetched.acquired.empty() && core->next_offset(now) != first) waiter->wake();
        if (reader.blocking_lookup) look_up_aborted(*std::move(reader.blocking_lookup));
        flush();
        if (reader.error && fetched.acquired.empty()) return *reader.error;
    }
    if (fetched.acquired.empty()) add_waiter(waiter, **partition);
    return fetched;
}

kafka::Outcome<uint32_t> ServedPartition::available_bytes(uint32_t max_bytes,
                                                          const std::shared_ptr<Waiter>& waiter) {
    const auto partition = begin_fetch();
    if (!partition.ok()) return partition.error();
    add_waiter(waiter, **partition);
    const SharePartition* core = fetchable();
    if (core == nullptr || start_disk_read(**partition)) return 0U;
    const auto next = core->next_offset(shard_.now());
    const base::Offset end = (*partition)->readable_end(core->settings().read_committed);
    if (!next || *next >= end) return 0U;
    if ((*partition)->tier().has_only(*next)) return max_bytes;
    const auto read = (*partition)->log().read(*next, end, max_bytes, true);
    // The fetch reports a failure.
    return read.ok() && read->next >= end ? std::min(read->bytes, max_bytes) : max_bytes;
}

void ServedPartition::look_up_aborted(AbortedLookup lookup) {
    looking_up_aborted_ = true;
    auto done = while_open([this](base::Result<AbortedWindow> window) {
        looking_up_aborted_ = false;
        if (window.ok()) aborted_ = *std::move(window);
        // A failed precondition means that retention has removed those records, and the next fetch
        // starts behind them.
        else if (!absl::IsFailedPrecondition(window.status()))
            lookup_error_ = {ErrorCode::kafka_storage_error, base::message(window.status())};
        wake_all();
    });
    dependencies_.shards.block(
        [&shard = shard_, lookup = std::move(lookup), done = std::move(done)]() mutable {
            shard.post([window = std::move(lookup).run(), done = std::move(done)]() mutable {
                done(std::move(window));
            });
        });
}

void ServedPartition::acknowledge(std::string_view member,
                                  std::span<const Acknowledgement> acknowledgements,
                                  Acknowledged done) {
    used_at_ = shard_.now();
    if (refresh() == nullptr || !core_) return done(no_records_acquired());
    const auto write = core_->acknowledge(member, acknowledgements, shard_.now());
    if (!write.ok()) return done(write.error());
    if (*write == kNoWrite) return done({});
    acknowledgements_[*write].push_back(std::move(done));
    flush_and_wake();
}

void ServedPartition::release_member(std::string_view member) {
    if (refresh() == nullptr || !core_) return;
    core_->release_member(member, shard_.now());
    flush();
}

void ServedPartition::when_drained(base::Function<void()> done) {
    on_drained_.push_back(std::move(done));
    notify_if_drained();
}

void ServedPartition::notify_if_drained() {
    if (on_drained_.empty() || (core_ && core_->has_acquired())) return;
    for (auto& done : std::exchange(on_drained_, {})) done();
}

void ServedPartition::maintain() {
    flush_and_wake();
    if (!core_) return;
    // The group's dead-letter topic may have been unset.
    if (dead_letter_failure_ && !core_->awaits_dead_letters()) dead_letter_failure_.reset();
    const auto now = shard_.now();
    // While records wait for the group it stays, so that its lag is reported.
    if (now - used_at_ >= idle_timeout_ms && core_->idle() && lag().value_or(0) == 0)
        return close(not_the_leader());
    if (now - validated_at_ >= validation_interval_ms) begin_validation();
}

void ServedPartition::close(const Error& error) {
    closed_ = true;
    core_.reset();
    timer_.reset();
    if (const auto partition = dependencies_.partitions.find(key_.partition);
        partition.ok() && log_watch_ != 0)
        (*partition)->unwatch(std::exchange(log_watch_, 0));
    wake_all();
    notify_if_drained();
    // Posted, as a response may start the connection's next request.
    shard_.post([failed = std::exchange(acknowledgements_, {}), error]() mutable {
        for (auto& [write, waiting] : failed)
            for (Acknowledged& done : waiting) done(error);
    });
}

std::optional<int64_t> ServedPartition::lag() const {
    const auto partition = dependencies_.partitions.find(key_.partition);
    if (!core_ || !partition.ok()) return std::nullopt;
    const int64_t behind = (*partition)->high_watermark() - core_->start_offset();
    if (behind < 0) return std::nullopt;
    return std::max<int64_t>(behind - core_->delivery_complete_count(), 0);
}

std::optional<BlockedPartition> ServedPartition::blocked() const {
    if (!core_ || !dead_letter_failure_) return std::nullopt;
    const auto& [error, since] = *dead_letter_failure_;
    if (shard_.now() - since < blocked_after_ms) return std::nullopt;
    std::string cause =
        fmt::format("dead letters can't be written to {}: {}",
                    kafka::printable(core_->settings().dead_letter_topic), kafka::name(error.code));
    if (!error.message.empty()) cause += " (" + kafka::printable(error.message) + ")";
    return BlockedPartition{key_, error.code, std::move(cause)};
}

void ServedPartition::flush() {
    const auto now = shard_.now();
    while (auto write = core_->take_write(now)) write_state(*std::move(write));
    if (auto letters = core_->take_dead_letters(now); !letters.empty())
        write_dead_letters(std::move(letters));
    counts_.of(key_.group) += core_->take_counts();
    if (const auto deadline = core_->next_deadline()) schedule_tick(*deadline);
    notify_if_drained();
}

void ServedPartition::flush_and_wake() {
    auto* partition = refresh();
    if (partition == nullptr) return;
    if (core_) flush();
    if (waiters_.empty()) return;
    const SharePartition* core = fetchable();
    const auto next = core == nullptr ? std::nullopt : core->next_offset(shard_.now());
    const bool readable = next && *next < partition->readable_end(core->settings().read_committed);
    if (readable || !partition->serving() || !partition->health().ok()) wake_all();
    else watch_log(*partition);
}

void ServedPartition::schedule_tick(base::InstantMs at) {
    if (timer_ && timer_at_ <= at) return;
    timer_at_ = at;
    const std::chrono::milliseconds delay(std::max<base::InstantMs>(at - shard_.now(), 0));
    timer_ = shard_.after(delay, while_open([this] {
                              timer_.reset();
                              core_->tick(shard_.now());
                              flush_and_wake();
                          }));
}

void ServedPartition::write_state(StateWrite write) {
    dependencies_.state.write(
        shard_,
        {key_, state_epoch_, loaded_epoch_, write.start_offset, write.delivery_complete_count,
         std::move(write.batches)},
        while_open([this, id = write.id](const Error& error) { state_written(id, error); }));
}

void ServedPartition::state_written(WriteId id, const Error& error) {
    if (error.code != ErrorCode::none && error.code != ErrorCode::coordinator_not_available) {
        spdlog::debug("{} unloaded: {}", label(), kafka::name(error.code));
        return close(error_for_client(error));
    }
    core_->write_done(id, error.code == ErrorCode::none, shard_.now());
    auto waiting = acknowledgements_.extract(id);
    flush_and_wake();
    // Last, as a response may start the connection's next request.
    if (waiting)
        for (Acknowledged& done : waiting.mapped()) done(error);
}

void ServedPartition::write_dead_letters(std::vector<DeadLetters> letters) {
    DeadLetterRequest request{key_, core_->settings().dead_letter_topic, std::move(letters)};
    if (core_->settings().dead_letter_copies_record)
        if (const auto error = add_source(request)) return dead_letters_written(*error);
    dependencies_.environment.write_dead_letters(
        shard_, std::move(request), while_open([this](const kafka::Outcome<base::Offset>& end) {
            dead_letters_written(end);
            flush_and_wake();
        }));
}

/// Deleted records have nothing to copy, so their letters get a request of their own.
std::optional<Error> ServedPartition::add_source(DeadLetterRequest& request) const {
    const auto partition = dependencies_.partitions.find(key_.partition);
    if (!partition.ok()) return partition.error();
    auto& letters = request.letters;
    const base::Offset log_start = (*partition)->tier().start();
    if (letters.front().first_offset < log_start) {
        std::erase_if(letters, [&](const auto& some) { return some.first_offset >= log_start; });
        letters.back().last_offset = std::min(letters.back().last_offset, log_start - 1);
        return std::nullopt;
    }
    if (!(*partition)->tier().is_loaded(letters.front().first_offset))
        return Error{ErrorCode::request_timed_out, "the records are still being downloaded"};
    auto source = read_stored(**partition, letters.front().first_offset, kDeadLetterSourceBytes);
    if (!source.ok()) return source.error();
    request.source = *std::move(source);
    return std::nullopt;
}

void ServedPartition::dead_letters_written(const kafka::Outcome<base::Offset>& end) {
    core_->dead_letters_done(end.ok() ? *end : 0, shard_.now());
    if (end.ok()) {
        if (dead_letter_failure_) spdlog::info("{} dead letters are written again", label());
        dead_letter_failure_.reset();
    } else if (dead_letter_failure_) {
        dead_letter_failure_->error = end.error();
    } else {
        dead_letter_failure_ = Failure{end.error(), shard_.now()};
        spdlog::warn("{} dead letters can't be written, and their records wait: {} {}", label(),
                     kafka::name(end.error().code), end.error().message);
    }
}

void ServedPartition::add_waiter(const std::shared_ptr<Waiter>& waiter,
                                 replication::Partition& partition) {
    std::erase_if(waiters_, [](const auto& other) { return other.expired(); });
    waiters_.push_back(waiter);
    watch_log(partition);
}

/// Also fires when the partition's role or health changes.
void ServedPartition::watch_log(replication::Partition& partition) {
    if (log_watch_ != 0 || !core_) return;
    const bool committed = core_->settings().read_committed;
    const auto changed = while_open([this] {
        log_watch_ = 0;
        flush_and_wake();
    });
    // Posted, because the partition may be closing.
    log_watch_ = partition.watch(
        partition.readable_end(committed), [&shard = shard_, changed] { shard.post(changed); },
        committed);
}

void ServedPartition::wake_all() {
    for (const auto& weak : std::exchange(waiters_, {}))
        if (const auto waiter = weak.lock()) waiter->wake();
}

}  // namespace share
