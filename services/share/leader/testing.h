#pragma once
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "common/io/shard.h"
#include "services/share/leader/environment.h"
#include "services/share/state_client.h"

namespace share {

/// Gives all groups the same settings, and leaves dead letters for the test to complete.
class FakeEnvironment final : public Environment {
  public:
    using Done = base::Function<void(kafka::Outcome<base::Offset>)>;

    config::ShareGroupSettings settings(const io::Shard&, const std::string&) override {
        return group_settings;
    }
    void write_dead_letters(io::Shard&, DeadLetterRequest request, Done done) override {
        dead_letters.emplace_back(std::move(request), std::move(done));
    }
    void report_blocked(const io::Shard&, const std::vector<BlockedPartition>& all) override {
        blocked = all;
    }

    config::ShareGroupSettings group_settings;
    std::vector<BlockedPartition> blocked;
    std::deque<std::pair<DeadLetterRequest, Done>> dead_letters;
};

/// Reports `stored` for every key, and records writes without applying their batches.
class FakeStateClient final : public StateClient {
  public:
    void initialize(io::Shard& from, InitializeRequest, Done done) override {
        reply(from, std::move(done), kafka::Error{});
    }
    void remove(io::Shard& from, DeleteRequest, Done done) override {
        reply(from, std::move(done), kafka::Error{});
    }
    void read(io::Shard& from, ReadRequest request,
              base::Function<void(kafka::Outcome<State>)> done) override {
        if (error.code != kafka::ErrorCode::none) return reply(from, std::move(done), error);
        stored.leader_epoch = request.leader_epoch;
        reply(from, std::move(done), stored);
    }
    void summarize(io::Shard& from, SummaryRequest,
                   base::Function<void(kafka::Outcome<StateSummary>)> done) override {
        reply(from, std::move(done), static_cast<const StateSummary&>(stored));
    }
    void write(io::Shard& from, WriteRequest request, Done done) override {
        if (error.code == kafka::ErrorCode::none) stored.start_offset = request.start_offset;
        writes.push_back(std::move(request));
        if (holds_writes) held_writes.push_back(std::move(done));
        else reply(from, std::move(done), error);
    }

    State stored{{.state_epoch = 1, .start_offset = 0, .delivery_complete_count = 0}, {}};
    kafka::Error error;  // for reads and writes
    std::vector<WriteRequest> writes;
    bool holds_writes = false;
    std::deque<Done> held_writes;

  private:
    template <class Callback, class Value>
    static void reply(io::Shard& shard, Callback done, Value value) {
        shard.post([done = std::move(done), value = std::move(value)]() mutable { done(value); });
    }
};

}  // namespace share
