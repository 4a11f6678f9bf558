#pragma once
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "broker/requests/schema_check.h"
#include "broker/shard/log_limiter.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/io/process.h"
#include "common/io/shard.h"

namespace broker {

class SchemaRegistry;

/// Validates produced records against the schema registry, for the topics that ask for it.
///
/// Most batches are decided on their connection's shard, by quick_check(). The others go to
/// validate(), which catches up with the registry if an id is unknown, and parses and decodes on a
/// worker thread, where users take turns. Each shard starts its worker when it first needs it.
/// Batches of any topic whose other checks are too costly for the shard take the same way.
///
/// One validator serves all shards. Calls and callbacks run on the shard that is passed.
class SchemaValidator {
  public:
    /// Batches with the same key keep their order: partition, producer and connection.
    using OrderKey = std::tuple<base::TopicPartition, base::ProducerId, const void*>;
    struct Request {
        OrderKey order;
        std::string topic;
        /// Null if the topic has no validation, and the batch only has to keep its place.
        std::shared_ptr<const SchemaRules> rules;
        /// Has passed validate_batch(), unless `check_batch` is set. Lives until the callback.
        kafka::BatchBytes batch;
        SchemaVerdict quick_verdict;
        /// From user_for_turns().
        std::string user = {};
        /// Calls validate_batch(). It runs on the worker, before the schemas are checked.
        std::function<std::optional<kafka::BatchRefused>()> check_batch = nullptr;
    };
    /// Nothing: the batch may be appended.
    using Callback = base::Function<void(const std::optional<kafka::BatchRefused>&)>;

    SchemaValidator(size_t shards, SchemaRegistry&,
                    base::TimeLimit::Clock cpu_clock = io::thread_cpu_seconds);
    ~SchemaValidator();

    /// A visitor for validate_batch() that neither parses nor decodes. Valid until the next call.
    SchemaCheck quick_check(const io::Shard&, const SchemaRules&);
    /// If so, even a batch that has passed its quick check must go through validate().
    bool has_waiting(const io::Shard& shard) const {
        return !shard_states_[shard.index()].queues.empty();
    }
    /// Completes the check. Callbacks with the same key run in the order of the calls. If the
    /// registry's state is unknown, the batch and those that wait behind it get a retriable error.
    void validate(io::Shard&, Request, Callback done);

    /// Rejects all waiting and future batches with not_leader_or_follower, and joins the workers.
    /// Blocks, so not for a shard.
    void stop(io::Shards&);

  private:
    struct Pending;
    using PendingPtr = std::shared_ptr<Pending>;
    struct Worker;
    /// Parsed schemas, with the stored ones that keep their keys' addresses from being reused.
    using ParsedSchemas =
        absl::flat_hash_map<const registry::StoredSchema*,
                            std::pair<registry::StoredSchemaPtr, SchemaCheck::Parsed>>;
    /// Used only on its shard's thread.
    struct ShardState {
        registry::Snapshot snapshot;
        uint64_t version = 0;  // of the registry, before `snapshot` was taken
        ParsedSchemas parsed;  // for record names
        size_t parsed_bytes = 0;
        absl::flat_hash_map<OrderKey, std::deque<PendingPtr>> queues;
        std::shared_ptr<Worker> worker;
        LogLimiter warnings;
        bool stopped = false;
    };

    const registry::Snapshot& snapshot(ShardState&);
    Worker& worker_of(const io::Shard&);
    void check_batch_on_worker(const PendingPtr&);
    void on_verdict(const PendingPtr&, SchemaVerdict, bool is_quick);
    void catch_up(const PendingPtr&);
    void on_caught_up(const PendingPtr&, const base::Result<registry::Snapshot>&);
    void check_on_worker(const PendingPtr&, const registry::Snapshot&);
    static void keep_parsed(ShardState&, const ParsedSchemas&);
    void finish(const PendingPtr&, std::optional<kafka::BatchRefused>);

    SchemaRegistry& registry_;
    const base::TimeLimit::Clock cpu_clock_;
    std::vector<ShardState> shard_states_;  // by shard
};

}  // namespace broker
