#include "services/groups/coordinator.h"

#include <algorithm>
#include <functional>

#include "common/kafka/printable.h"
#include "common/kafka/records/builder.h"
#include "common/metadata/internal_topics.h"
#include "spdlog/spdlog.h"

namespace groups {

using kafka::ErrorCode;
using kafka::printable;

/// What a range of the log says of groups.
class Coordinator::Records final : public coordination::ReplayBuffer {
  public:
    explicit Records(Coordinator& of) : of_(of) {}

    base::Status add(const kafka::BatchView& batch, const kafka::Record& record) override {
        ASSIGN_OR_RETURN(auto parsed, parse(*record.key, record.value));
        if (auto* offset = std::get_if<OffsetRecord>(&parsed); offset && batch.transactional())
            offset->producer = batch.producer_id();
        if (std::holds_alternative<ForeignRecord>(parsed)) ++foreign_;
        else records_.push_back(std::move(parsed));
        return base::ok();
    }
    base::Status add_control(const kafka::BatchView& batch) override {
        if (const auto marker = kafka::parse_marker(batch))
            records_.push_back(TransactionEnd{marker->producer, marker->committed});
        return base::ok();
    }
    bool replay(size_t max_records) override {
        const auto now = of_.environment_.now();
        for (; max_records > 0 && !records_.empty(); --max_records, records_.pop_front())
            of_.groups_->replay(std::move(records_.front()), now);
        of_.foreign_ += std::exchange(foreign_, 0);
        return !records_.empty();
    }

  private:
    Coordinator& of_;                // there when it is replayed
    std::deque<AnyRecord> records_;  // large ones, which a vector would move as it grows
    size_t foreign_ = 0;
};

Coordinator::Coordinator(int32_t index, std::unique_ptr<CoordinatorLog> log, io::Shards& shards,
                         const Config& config, const Topics& topics, Environment& environment,
                         Rebalances& rebalances)
    : PartitionCoordinator({.topic = metadata::offsets_topic, .contents = "groups"}, index,
                           std::move(log), shards, config.load_buffer_bytes),
      config_(config),
      topics_(topics),
      environment_(environment),
      groups_(std::make_unique<Groups>(config, topics.cluster(shard()))),
      rebalances_(rebalances) {}

void Coordinator::unload(ErrorCode why) {
    auto refused = groups_->end(environment_.now(), why);
    release(std::exchange(groups_, std::make_unique<Groups>(config_, topics_.cluster(shard()))));
    next_cleanup_ = {};
    foreign_ = 0;
    unflushed_.clear();
    overdue_.clear();
    carry_out(std::move(refused));
}

std::unique_ptr<coordination::ReplayBuffer> Coordinator::new_replay_buffer() {
    return std::make_unique<Records>(*this);
}

std::optional<std::string> Coordinator::resume(const Load&, const std::string& from) {
    const auto range = groups_->next_range(from);
    carry_out(groups_->loaded(environment_.now(), range));
    return range.to;
}

void Coordinator::serve(const Load& load) {
    const auto now = environment_.now();
    expire_at_ = now.instant + config_.retention_check_ms;
    // A new topic has fifty of them that hold nothing.
    spdlog::log(groups_->size() > 0 ? spdlog::level::info : spdlog::level::debug,
                "{} group coordinator loaded {} groups from {} bytes in {} ms", label(),
                groups_->size(), load.bytes, load.duration_ms);
    if (foreign_ > 0)
        spdlog::warn("{} skipped {} records of unsupported group types", label(), foreign_);
    arm();
    // A crash may have come between the deletion of a topic and the tombstones. When the log is
    // read anew after a failed append this waits for the timer: it may be what failed.
    if (load.is_reload) return;
    next_cleanup_.outlived = true;
    start_sweep();
}

// ------------------------------------------------------------------------------------- effects

void Coordinator::log(const GroupEvent& event) const {
    const auto label =
        fmt::format("[group {} {} {}]", printable(event.group),
                    event.type == GroupType::classic ? "generation" : "epoch", event.generation);
    switch (event.kind) {
        case GroupEvent::preparing_rebalance:
            return spdlog::info("{} preparing rebalance: {}", label, printable(event.reason));
        case GroupEvent::stable:
            if (!event.reason.empty())
                return spdlog::info("{} is not ready: {}", label, printable(event.reason));
            return spdlog::info("{} stabilized with {} members", label, event.members);
        case GroupEvent::empty:
            return spdlog::info("{} is now empty", label);
        case GroupEvent::converted:
            return spdlog::info("{} converted to the {} protocol with {} members", label,
                                event.type == GroupType::classic ? "classic" : "consumer",
                                event.members);
        case GroupEvent::too_large:
            return spdlog::warn("[group {}] rejected a change: {}", printable(event.group),
                                event.reason);
    }
}

void Coordinator::carry_out(Effects effects) {
    for (const auto& event : effects.events) {
        log(event);
        if (event.kind == GroupEvent::stable) ++rebalances_[static_cast<size_t>(event.type)];
    }
    for (auto& write : effects.writes) unflushed_.push_back(std::move(write));
    // What this turn of the loop brings goes to the log in one batch.
    if (!unflushed_.empty()) flush_soon();
    arm();
    for (auto& answer : effects.answers) {
        auto node = waiting_.extract(answer.to);
        if (!node.empty()) node.mapped()(std::move(answer.body));
    }
}

void Coordinator::flush() {
    const auto now = environment_.now();
    const auto begun = incarnation();
    while (begun == incarnation() && !unflushed_.empty()) {
        if (unflushed_.front().marker) {
            const auto write = next_write(now);
            append_marker(write.marker->marker, write.marker->transaction_version, write.id);
        } else {
            flush_batch(now);
        }
    }
    if (begun == incarnation()) arm();
}

Write Coordinator::next_write(Now now) {
    auto write = std::move(unflushed_.front());
    unflushed_.pop_front();
    overdue_.emplace_back(now.instant + config_.commit_timeout_ms, write.id);
    return write;
}

/// As many of the next writes as one batch can hold; all of one transaction, or of none.
void Coordinator::flush_batch(Now now) {
    const auto producer = unflushed_.front().producer;
    const bool transactional = producer.id.value >= 0;
    kafka::BatchBuilder builder({.producer_id = producer.id,
                                 .producer_epoch = producer.epoch,
                                 .base_sequence = transactional ? 0 : -1,  // as Kafka writes it
                                 .transactional = transactional});
    const auto room = static_cast<size_t>(config_.max_batch_bytes);
    std::vector<WriteId> ids;
    while (!unflushed_.empty()) {
        const auto& next = unflushed_.front();
        if (next.marker || next.producer != producer) break;
        if (!ids.empty() && builder.size() + size_of(next.records) > room) break;
        for (const auto& r : next.records)
            builder.add({.timestamp = now.wall,
                         .key = r.key,
                         .value = r.value ? std::optional<base::View>(*r.value) : std::nullopt});
        ids.push_back(next_write(now).id);
    }
    append(std::move(builder).build(), std::move(ids));
}

void Coordinator::persisted(WriteId write, ErrorCode error) {
    carry_out(groups_->persisted(environment_.now(), write, error));
}

// -------------------------------------------------------------------------------------- timing

void Coordinator::arm() {
    auto at = std::min(groups_->alarm(), expire_at_);
    if (!overdue_.empty()) at = std::min(at, overdue_.front().first);
    set_timer(at, environment_.now().instant);
}

void Coordinator::on_timer() {
    const auto now = environment_.now();
    const auto begun = incarnation();
    carry_out(groups_->tick(now));
    if (begun == incarnation() && now.instant >= expire_at_) {
        expire_at_ = now.instant + config_.retention_check_ms;
        next_cleanup_.expired = next_cleanup_.outlived = true;
        start_sweep();
    }
    if (begun == incarnation()) give_up_on_overdue(now);
    if (begun == incarnation()) arm();
}

void Coordinator::give_up_on_overdue(Now now) {
    const auto begun = incarnation();
    while (begun == incarnation() && !overdue_.empty() && overdue_.front().first <= now.instant) {
        const auto id = overdue_.front().second;
        overdue_.pop_front();
        carry_out(groups_->overdue(now, id));
    }
}

// -------------------------------------------------------------------------------------- topics

bool Coordinator::outlived(const OffsetKey& key, const OffsetCommitValue& value) const {
    const auto there = topics_.id_of(shard(), key.topic);
    // Values of before version 4 don't say which topic they mean: they go by the name.
    return !there || (!value.topic_id.is_zero() && value.topic_id != *there);
}

bool Coordinator::swept_away(const OffsetKey& key, const OffsetCommitValue& value) const {
    const auto deleted = cleanup_.deleted_topics.find(key.topic);
    if (deleted != cleanup_.deleted_topics.end() &&
        (value.topic_id.is_zero() || deleted->second.contains(value.topic_id)))
        return true;
    return cleanup_.outlived && outlived(key, value);
}

/// Nullopt if the offset's topic is gone for good.
std::optional<Groups::Home> Coordinator::home_of(const OffsetKey& key,
                                                 const OffsetCommitValue& value) const {
    base::TopicId id = value.topic_id;
    const auto deleted = cleanup_.deleted_topics.find(key.topic);
    if (id.is_zero() && deleted != cleanup_.deleted_topics.end()) id = *deleted->second.begin();
    const Cluster& cluster = topics_.cluster(shard());
    if (cluster.deleted_topic(id)) return Groups::Home{parked_name(id), id};
    if (const auto topic = cluster.topic(id)) return Groups::Home{std::string(topic->name), id};
    return std::nullopt;
}

Coordinator::SweepStep Coordinator::sweep(const std::string& from) {
    if (from.empty()) cleanup_ = std::exchange(next_cleanup_, {});
    const auto range = groups_->next_range(from);
    const WriteId before = groups_->last_write();
    // Neither answers a request, so this life goes on.
    if (cleanup_.expired) carry_out(groups_->expire(environment_.trusted_now(), range));
    const auto new_home = [this](const OffsetKey& key, const OffsetCommitValue& value) {
        auto home = swept_away(key, value) ? home_of(key, value) : std::nullopt;
        return home && home->name == key.topic ? std::nullopt : home;
    };
    const auto is_orphan = [this](const OffsetKey& key, const OffsetCommitValue& value) {
        return swept_away(key, value) && !home_of(key, value);
    };
    carry_out(groups_->relocate(environment_.now(), new_home, range));
    carry_out(groups_->drop(environment_.now(), is_orphan, range));
    return {range.to, groups_->last_write() > before ? groups_->last_write() : 0};
}

}  // namespace groups
