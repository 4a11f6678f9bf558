#include "broker/requests/schema_validator.h"

#include <utility>

#include "broker/schema_registry.h"
#include "broker/shard/fair_worker.h"
#include "common/base/check.h"
#include "common/io/run_on.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

/// The parsed schemas that a shard keeps may take this much memory.
constexpr size_t kMaxParsedBytesPerShard = size_t{32} << 20;

kafka::BatchRefused validator_stopped() {
    return {kafka::ErrorCode::not_leader_or_follower, "the broker is stopping", {}};
}

}  // namespace

struct SchemaValidator::Pending {
    io::Shard& shard;
    const Request request;
    Callback done;  // null once it has been called
    bool has_caught_up = false;
    bool is_decided = false;
    std::optional<kafka::BatchRefused> refusal = std::nullopt;
    /// The retriable error of a batch that was ahead of it.
    std::optional<kafka::BatchRefused> earlier_refusal = std::nullopt;
};

struct SchemaValidator::Worker {
    explicit Worker(const base::TimeLimit::Clock& cpu_clock) : jobs(thread->at(0), {}, cpu_clock) {}

    registry::SchemaCache cache;  // used only on `thread`
    std::unique_ptr<io::Shards> thread = io::Shards::start(1, 0);
    FairWorker jobs;  // unlimited, because the requests that wait have a limit on their memory
};

SchemaValidator::SchemaValidator(size_t shards, SchemaRegistry& registry,
                                 base::TimeLimit::Clock cpu_clock)
    : registry_(registry), cpu_clock_(std::move(cpu_clock)), shard_states_(shards) {}

SchemaValidator::~SchemaValidator() = default;

const registry::Snapshot& SchemaValidator::snapshot(ShardState& state) {
    const uint64_t version = registry_.version();
    if (!state.snapshot || version != state.version) {
        state.version = version;
        state.snapshot = registry_.snapshot();
        // Before the first replay every id is unknown, which leads to catch_up().
        if (!state.snapshot) state.snapshot = registry::State().snapshot();
    }
    return state.snapshot;
}

SchemaCheck SchemaValidator::quick_check(const io::Shard& shard, const SchemaRules& rules) {
    auto& state = shard_states_[shard.index()];
    const auto if_parsed = [&state](const registry::Version& version) {
        const auto found = state.parsed.find(version.schema.get());
        return found == state.parsed.end() ? SchemaCheck::Parsed() : found->second.second;
    };
    return {rules, *snapshot(state), if_parsed, SchemaCheck::Decoding::skipped};
}

void SchemaValidator::validate(io::Shard& shard, Request request, Callback done) {
    auto& state = shard_states_[shard.index()];
    if (state.stopped) return done(validator_stopped());
    auto verdict = std::move(request.quick_verdict);
    const auto pending =
        std::make_shared<Pending>(Pending{shard, std::move(request), std::move(done)});
    state.queues[pending->request.order].push_back(pending);
    if (pending->request.check_batch) return check_batch_on_worker(pending);
    on_verdict(pending, std::move(verdict), /*is_quick=*/true);
}

SchemaValidator::Worker& SchemaValidator::worker_of(const io::Shard& shard) {
    auto& worker = shard_states_[shard.index()].worker;
    if (!worker) worker = std::make_shared<Worker>(cpu_clock_);
    return *worker;
}

void SchemaValidator::check_batch_on_worker(const PendingPtr& pending) {
    worker_of(pending->shard).jobs.run(pending->request.user, [this, pending](bool runs) {
        if (!runs) return;  // stop() rejects it
        pending->shard.post([this, pending, refusal = pending->request.check_batch()]() mutable {
            auto& state = shard_states_[pending->shard.index()];
            if (state.stopped) return;
            if (refusal || !pending->request.rules) return finish(pending, std::move(refusal));
            check_on_worker(pending, snapshot(state));
        });
    });
}

void SchemaValidator::on_verdict(const PendingPtr& pending, SchemaVerdict verdict, bool is_quick) {
    if (verdict.accepts()) return finish(pending, std::nullopt);
    if (pending->has_caught_up)
        for (auto& error : verdict.unregistered) verdict.invalid.push_back(std::move(error));
    if (!verdict.invalid.empty())
        return finish(pending, schema_refusal(std::move(verdict.invalid)));
    if (!verdict.unregistered.empty()) return catch_up(pending);
    CHECK(is_quick) << "a worker skips no record";
    check_on_worker(pending, snapshot(shard_states_[pending->shard.index()]));
}

void SchemaValidator::catch_up(const PendingPtr& pending) {
    registry_.catch_up([this, pending](base::Result<registry::Snapshot> newest) {
        pending->shard.post(
            [this, pending, newest = std::move(newest)] { on_caught_up(pending, newest); });
    });
}

void SchemaValidator::on_caught_up(const PendingPtr& pending,
                                   const base::Result<registry::Snapshot>& newest) {
    auto& state = shard_states_[pending->shard.index()];
    if (state.stopped) return;
    if (newest.ok()) {
        pending->has_caught_up = true;
        return check_on_worker(pending, *newest);
    }
    const auto& status = newest.status();
    const std::string& topic = pending->request.topic;
    if (state.warnings.should_log(topic, pending->shard.now()))
        spdlog::warn("[{}] cannot validate an unknown schema id, producers retry: {}", topic,
                     base::message(status));
    // Clients send the batch again after this error, without looking for another leader.
    finish(pending, kafka::BatchRefused{kafka::ErrorCode::not_enough_replicas,
                                        "the schema registry is unavailable, and a schema id is "
                                        "unknown to this broker: " +
                                            base::message(status),
                                        {}});
}

void SchemaValidator::check_on_worker(const PendingPtr& pending,
                                      const registry::Snapshot& current) {
    auto& state = shard_states_[pending->shard.index()];
    Worker& worker = worker_of(pending->shard);
    worker.jobs.run(
        pending->request.user, [this, pending, &state, &cache = worker.cache, current](bool runs) {
            if (!runs) return;  // stop() rejects it
            const SchemaRules& rules = *pending->request.rules;
            const bool has_record_names = rules.key.strategy != SubjectStrategy::topic ||
                                          rules.value.strategy != SubjectStrategy::topic;
            ParsedSchemas used;
            const auto parse = [&](const registry::Version& version) {
                auto parsed = cache.parse(*current, version);
                if (parsed.ok() && has_record_names)
                    used[version.schema.get()] = {version.schema, *parsed};
                return parsed;
            };
            SchemaCheck check(rules, *current, parse, SchemaCheck::Decoding::done, cpu_clock_);
            check.visit_all(pending->request.batch);
            pending->shard.post([this, pending, &state, used = std::move(used),
                                 verdict = std::move(check.verdict())]() mutable {
                if (state.stopped) return;
                keep_parsed(state, used);
                on_verdict(pending, std::move(verdict), /*is_quick=*/false);
            });
        });
}

void SchemaValidator::keep_parsed(ShardState& state, const ParsedSchemas& schemas) {
    for (const auto& [stored, entry] : schemas) {
        if (state.parsed.contains(stored)) continue;
        if (state.parsed_bytes + entry.second.memory_bytes > kMaxParsedBytesPerShard) {
            state.parsed.clear();
            state.parsed_bytes = 0;
        }
        state.parsed_bytes += entry.second.memory_bytes;
        state.parsed[stored] = entry;
    }
}

void SchemaValidator::finish(const PendingPtr& pending,
                             std::optional<kafka::BatchRefused> refusal) {
    auto& queues = shard_states_[pending->shard.index()].queues;
    const OrderKey& key = pending->request.order;
    pending->is_decided = true;
    pending->refusal = std::move(refusal);
    // The queue is looked up again each time, because a callback may validate another batch.
    for (auto found = queues.find(key); found != queues.end() && found->second.front()->is_decided;
         found = queues.find(key)) {
        auto& queue = found->second;
        const auto first = std::move(queue.front());
        queue.pop_front();
        // The client sends this batch again, so the later ones must not be appended before it.
        if (first->refusal && kafka::retriable(first->refusal->code))
            for (const auto& later : queue) later->earlier_refusal = first->refusal;
        if (queue.empty()) queues.erase(found);
        std::exchange(first->done,
                      nullptr)(first->refusal ? first->refusal : first->earlier_refusal);
    }
}

void SchemaValidator::stop(io::Shards& shards) {
    for (size_t s = 0; s < shard_states_.size(); ++s) {
        auto& state = shard_states_[s];
        const auto worker = io::run_on(shards.at(s), [&state] {
            state.stopped = true;
            return std::exchange(state.worker, nullptr);
        });
        // It reads the batches, which their callbacks release.
        if (worker) {
            worker->jobs.stop();
            worker->thread->stop();
        }
        io::run_on(shards.at(s), [&state] {
            for (const auto& [key, queue] : std::exchange(state.queues, {}))
                for (const auto& pending : queue)
                    std::exchange(pending->done, nullptr)(validator_stopped());
        });
    }
}

}  // namespace broker
