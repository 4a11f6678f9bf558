#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "services/groups/topics.h"
#include "services/share/state/environment.h"
#include "services/transactions/environment.h"

/// Stubs for testing a broker in isolation.
namespace broker {

class NoTopics final : public groups::Topics {
  public:
    std::optional<base::Uuid> id_of(const io::Shard&, const std::string&) const override {
        return std::nullopt;
    }
};

class StubOutside final : public transactions::Environment {
  public:
    void write_markers(
        io::Shard&, transactions::Markers,
        base::Function<void(const transactions::Partition&, kafka::ErrorCode)>) override {}
    void new_producer_id(io::Shard&, base::Function<void(kafka::Outcome<int64_t>)> done) override {
        done(int64_t{7});
    }
    bool exists(const io::Shard&, const transactions::Partition&) const override { return true; }
    int16_t transaction_version(const io::Shard&) const override { return 2; }
};

class StubShareEnvironment final : public share::state::Environment {
  public:
    bool exists(const io::Shard&, const base::TopicPartition&) const override { return true; }
    base::TimestampMs wall_clock() const override { return 0; }
};

}  // namespace broker
