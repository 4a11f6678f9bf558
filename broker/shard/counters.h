#pragma once
#include <array>
#include <chrono>
#include <cstdint>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "broker/shard/produce_stages.h"
#include "common/base/histogram.h"
#include "common/base/ids.h"
#include "common/kafka/api.h"
#include "common/kafka/errors.h"
#include "common/metadata/image.h"
#include "common/security/rights/quotas.h"

namespace broker::metrics {

/// What passes between clients and partitions. Each partition of a request counts.
struct Traffic {
    uint64_t produces = 0;
    uint64_t failed_produces = 0;
    uint64_t messages_in = 0;
    uint64_t bytes_in = 0;
    uint64_t fetches = 0;
    uint64_t failed_fetches = 0;
    uint64_t bytes_out = 0;

    void add(const Traffic&);
};

/// Of clients, by SASL.
struct Logins {
    uint64_t succeeded = 0;
    uint64_t failed = 0;   // handshakes of TLS, too
    uint64_t expired = 0;  // sessions that were not renewed in time

    void add(const Logins& other) {
        succeeded += other.succeeded;
        failed += other.failed;
        expired += other.expired;
    }
};

struct Authorizations {
    uint64_t allowed = 0;
    uint64_t denied = 0;

    void add(const Authorizations& other) {
        allowed += other.allowed;
        denied += other.denied;
    }
};

/// Pauses of clients that were over a quota.
struct Throttling {
    uint64_t times = 0;
    uint64_t ms = 0;

    void add(const Throttling& other) {
        times += other.times;
        ms += other.ms;
    }
};

/// What one shard has counted since the start: plain numbers, which nobody else touches.
class Counters {
  public:
    using ByTopic = absl::flat_hash_map<base::TopicId, Traffic>;

    /// `topic`: zero where there is none.
    void produced(const base::TopicId& topic, uint64_t messages, uint64_t bytes);
    void produce_failed(const base::TopicId& topic, kafka::ErrorCode);
    void fetched(const base::TopicId& topic, uint64_t bytes, kafka::ErrorCode);
    /// `api`: of kafka::apis. From when the request was there until its answer was.
    void answered(const kafka::Api& api, std::chrono::steady_clock::duration took);

    /// Somebody asked for something that needs a right.
    void authorized(bool allowed) {
        ++(allowed ? authorizations_.allowed : authorizations_.denied);
    }

    /// A client, or one that connects, has to wait for so long.
    void throttled(rights::Quota quota, int64_t ms) {
        auto& count = throttled_.at(static_cast<size_t>(quota));
        ++count.times;
        count.ms += static_cast<uint64_t>(ms);
    }

    /// Forgets the topics that an image does not have.
    void forget_topics(const metadata::Image& but_of);

    Logins logins;
    ProduceStages produce_stages;

    const Traffic& all() const { return all_; }
    const ByTopic& by_topic() const { return by_topic_; }
    const Authorizations& authorizations() const { return authorizations_; }
    /// By rights::Quota.
    const std::array<Throttling, rights::kQuotas>& throttled() const { return throttled_; }
    /// Microseconds, by row of kafka::apis.
    const std::vector<base::Histogram>& requests() const { return requests_; }

  private:
    template <class Count>
    void count(const base::TopicId&, Count);

    Traffic all_;
    ByTopic by_topic_;
    Authorizations authorizations_;
    std::array<Throttling, rights::kQuotas> throttled_;
    std::vector<base::Histogram> requests_ =
        std::vector<base::Histogram>(kafka::apis.size(), base::Histogram(3));
};

}  // namespace broker::metrics
