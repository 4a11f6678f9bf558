#pragma once
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "broker/registry/replayer.h"
#include "broker/registry/writer.h"
#include "common/io/fake_shards.h"
#include "common/kafka/records/batch.h"

namespace broker::schemas {

/// The partition at its leader. Everything in it is committed.
struct FakePartition {
    std::vector<base::Bytes> batches;
    base::LeaderEpoch generation = -1;

    base::Offset end() const {
        return batches.empty() ? 0 : kafka::BatchView(batches.back()).next_offset();
    }
    bool continues(base::Offset from, base::LeaderEpoch read_in) const {
        return from == 0 || read_in == generation;
    }
};

/// One broker's connection to the partition. Each call takes `delay` in each direction.
class FakeLog final : public Log {
  public:
    FakeLog(io::Shard& shard, FakePartition& partition) : shard_(shard), partition_(partition) {}

    std::chrono::milliseconds delay{1};
    base::Status read_error, end_error, append_error;  // if set, the call fails without effect
    bool loses_acks = false;                           // an append takes effect, but fails
    int end_queries = 0;

    void read(base::Offset from, base::LeaderEpoch generation,
              base::Function<void(base::Result<Chunk>)> done) override {
        call(read_, std::move(done), [this, from, generation]() -> base::Result<Chunk> {
            RETURN_IF_ERROR(read_error);
            if (!partition_.continues(from, generation) || from > partition_.end())
                return absl::OutOfRangeError("lost");
            Chunk chunk{{}, partition_.end(), partition_.generation};
            for (const base::Bytes& batch : partition_.batches)
                if (kafka::BatchView(batch).next_offset() > from)
                    chunk.batches.insert(chunk.batches.end(), batch.begin(), batch.end());
            return chunk;
        });
    }
    void find_end(base::Function<void(base::Result<base::Offset>)> done) override {
        ++end_queries;
        call(end_, std::move(done), [this]() -> base::Result<base::Offset> {
            RETURN_IF_ERROR(end_error);
            return partition_.end();
        });
    }
    void append(base::Bytes batch, base::Function<void(base::Status)> done) override {
        call(append_, std::move(done), [this, batch = std::move(batch)]() -> base::Status {
            RETURN_IF_ERROR(append_error);
            const kafka::BatchView header(batch);
            if (header.base_offset() != partition_.end() ||
                !partition_.continues(header.base_offset(), header.leader_epoch()))
                return absl::AbortedError("conflict");
            partition_.batches.push_back(batch);
            return loses_acks ? base::unavailable("connection lost") : base::ok();
        });
    }

  private:
    template <class Done, class AtLeader>
    void call(std::unique_ptr<io::Timer>& timer, Done done, AtLeader at_leader) {
        timer = shard_.after(delay, [this, &timer, done = std::move(done),
                                     at_leader = std::move(at_leader)]() mutable {
            timer = shard_.after(delay, [done = std::move(done), result = at_leader()]() mutable {
                done(std::move(result));
            });
        });
    }

    io::Shard& shard_;
    FakePartition& partition_;
    std::unique_ptr<io::Timer> read_, end_, append_;
};

/// A broker's replayer and writer, with the real API.
class FakeBroker {
  public:
    /// kUnknown until there is one.
    using Pending = std::shared_ptr<base::Result<registry::api::Response>>;

    FakeBroker(io::FakeShards& shards, FakePartition& partition)
        : log(shards.at(0), partition),
          replayer(
              shards.at(0), log, [&shards](auto work) { shards.block(std::move(work)); },
              [this](const View&, const auto& batches) { writer.on_replayed(batches); }),
          writer(shards.at(0), log, replayer.view(), [&shards] { return shards.at(0).now(); }),
          shards_(shards) {
        replayer.start();
    }

    Pending change(http::Method method, const std::string& path, const std::string& body = {}) {
        auto result = std::make_shared<Pending::element_type>();
        auto decide = [this, operation = *registry::api::route(method, path, body)](
                          registry::Snapshot state, Writer::Done done) {
            shards_.block(
                [this, operation, state = std::move(state), done = std::move(done)]() mutable {
                    done(registry::api::run(operation, {*state, options_, &cache_}));
                });
        };
        replayer.catch_up(
            [this, result, decide, user = user](const base::Result<registry::Snapshot>& state) {
                if (!state.ok()) {
                    *result = state.status();
                    return;
                }
                writer.write(user, decide,
                             [result](const base::Result<registry::api::Outcome>& outcome) {
                                 if (outcome.ok()) *result = outcome->response;
                                 else *result = outcome.status();
                             });
            });
        return result;
    }
    /// Registers a schema that no other `n` yields, under the subject "s<n>".
    Pending add(int n) {
        const std::string number = std::to_string(n);
        return change(
            http::Method::post, "/subjects/s" + number + "/versions",
            R"({"schema":"{\"type\":\"fixed\",\"name\":\"F\",\"size\":)" + number + "}\"}");
    }

    std::string user;  // of the next change
    FakeLog log;
    Replayer replayer;
    Writer writer;

  private:
    io::FakeShards& shards_;
    const registry::Options options_;
    registry::SchemaCache cache_;
};

struct FakeCluster {
    void pass(int64_t ms) {
        for (int64_t i = 0; i < ms; ++i) {
            shards.settle();
            shards.pass(std::chrono::milliseconds(1));
        }
        shards.settle();
    }

    io::FakeShards shards;
    FakePartition partition;
    FakeBroker a{shards, partition}, b{shards, partition}, c{shards, partition};
};

}  // namespace broker::schemas
