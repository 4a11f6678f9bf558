#include "services/share/state/coordinator.h"

#include <algorithm>
#include <vector>

#include "common/kafka/records/builder.h"
#include "common/metadata/internal_topics.h"
#include "spdlog/spdlog.h"

namespace share::state {

using kafka::ErrorCode;

namespace {

/// With one more record of the maximum size, a batch is still below `max.message.bytes`.
constexpr size_t full_batch_bytes = 256 << 10;

}  // namespace

/// The records of a range of the log.
class Coordinator::Records final : public coordination::ReplayBuffer {
  public:
    explicit Records(Coordinator& owner) : owner_(owner) {}

    bool needs_every_record() const override { return true; }
    base::Status add(const kafka::BatchView& batch, const kafka::Record& record) override {
        ASSIGN_OR_RETURN(auto parsed, parse(record.key.value_or(base::View()), record.value));
        if (parsed) records_.emplace_back(batch.base_offset(), *std::move(parsed));
        return base::ok();
    }
    bool replay(size_t max_records) override {
        for (; max_records > 0 && !records_.empty(); --max_records, records_.pop_front())
            owner_.table_->replay(records_.front().first, records_.front().second);
        return !records_.empty();
    }

  private:
    Coordinator& owner_;  // alive whenever replay() is called
    std::deque<std::pair<base::Offset, Record>> records_;
};

Coordinator::Coordinator(int32_t index, std::unique_ptr<coordination::CoordinatorLog> log,
                         io::Shards& shards, const Config& config, const Environment& environment,
                         base::InstantMs broker_start)
    : PartitionCoordinator({.topic = metadata::share_state_topic, .contents = "share partitions"},
                           index, std::move(log), shards, config.load_buffer_bytes),
      config_(config),
      environment_(environment),
      table_(std::make_unique<Table>(config_)),
      sweep_at_(broker_start + config.cold_snapshot_interval_ms),
      prune_at_(broker_start + config.prune_interval_ms) {}

void Coordinator::unload(ErrorCode reason) {
    release(std::exchange(table_, std::make_unique<Table>(config_)));
    unflushed_.clear();
    appended_.clear();
    for (auto& [id, reply] : std::exchange(replies_, {})) reply({{reason}});
}

std::unique_ptr<coordination::ReplayBuffer> Coordinator::new_replay_buffer() {
    return std::make_unique<Records>(*this);
}

void Coordinator::serve(const Load& load) {
    spdlog::log(table_->size() > 0 ? spdlog::level::info : spdlog::level::debug,
                "{} share coordinator loaded {} share partitions from {} bytes in {} ms", label(),
                table_->size(), load.bytes, load.duration_ms);
    arm();
}

// ------------------------------------------------------------------------------------ requests

ErrorCode Coordinator::refusal(const Request& request) const {
    if (const auto error = serving(); error != ErrorCode::none) return error;
    // Some requests complete without a write, which would show that another broker leads.
    if (!coordinator_log().is_current()) return ErrorCode::not_coordinator;
    if (replies_.size() >= config_.max_waiting_requests)
        return ErrorCode::coordinator_not_available;
    const bool is_known = std::holds_alternative<DeleteRequest>(request) ||
                          environment_.exists(shard(), key_of(request).partition);
    return is_known ? ErrorCode::none : ErrorCode::unknown_topic_or_partition;
}

void Coordinator::submit(const Request& request, Reply reply) {
    if (const auto error = refusal(request); error != ErrorCode::none) return reply({{error}});
    replies_.emplace(++last_request_, std::move(reply));
    carry_out(table_->submit(environment_.wall_clock(), request, last_request_));
}

void Coordinator::carry_out(Effects&& effects) {
    for (const auto& [id, record] : effects.writes) unflushed_.emplace_back(id, encode(record));
    if (!effects.writes.empty()) flush_soon();
    for (auto& [id, response] : effects.responses)
        if (auto reply = replies_.extract(id))  // an earlier reply may have ended the incarnation
            reply.mapped()(std::move(response));
}

void Coordinator::flush() {
    if (unflushed_.empty()) return;
    const auto now = environment_.wall_clock();
    const auto offset = coordinator_log().end();
    kafka::BatchBuilder builder;
    std::vector<WriteId> writes;
    for (; !unflushed_.empty() && builder.size() < full_batch_bytes; unflushed_.pop_front()) {
        const auto& [id, record] = unflushed_.front();
        builder.add(
            {.timestamp = now,
             .key = record.key,
             .value = record.value ? std::optional<base::View>(*record.value) : std::nullopt});
        writes.push_back(id);
        appended_.emplace(id, offset);
    }
    if (!unflushed_.empty()) flush_soon();
    append(std::move(builder).build(), std::move(writes));
}

void Coordinator::persisted(WriteId write, ErrorCode error) {
    const auto offset = appended_.extract(write).mapped();
    carry_out(error == ErrorCode::none ? table_->committed(write, offset) : table_->failed(write));
}

// ------------------------------------------------------------------------------------- pruning

void Coordinator::topics_deleted() {
    // While the partition loads, they are left to the first periodic sweep after it.
    if (serving() == ErrorCode::none) start_sweep();
}

Coordinator::SweepStep Coordinator::sweep(const std::string& from) {
    const auto range = table_->next_range(from);
    auto effects = table_->sweep(environment_.wall_clock(), range, [this](const auto& partition) {
        return environment_.exists(shard(), partition) ||
               environment_.can_be_undeleted(shard(), partition.topic);
    });
    const WriteId last_write = effects.writes.empty() ? 0 : effects.writes.back().first;
    carry_out(std::move(effects));
    return {range.to, last_write};
}

void Coordinator::arm() { set_timer(std::min(sweep_at_, prune_at_), shard().now()); }

void Coordinator::on_timer() {
    const auto now = shard().now();
    if (now >= sweep_at_) {
        sweep_at_ = now + config_.cold_snapshot_interval_ms;
        start_sweep();
    }
    if (now >= prune_at_) {
        prune_at_ = now + config_.prune_interval_ms;
        // A follower that has not replayed this far starts again from the new log start offset.
        delete_records(table_->first_needed_offset());
    }
    arm();
}

}  // namespace share::state
