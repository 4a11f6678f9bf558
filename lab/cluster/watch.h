#pragma once
#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "cli/client/kafka_client.h"
#include "lab/cluster/leaders.h"

namespace cli::trial {

/// Asks every broker for its Metadata several times a second, each in a thread of its own: one that
/// hangs does not hide what the others say. Any cluster that speaks Kafka's protocol will do.
class Watch {
  public:
    using Broker = kafka::MetadataResponse::MetadataResponseBroker;

    /// `brokers`, and the topic with so many partitions.
    Watch(const Access&, const std::vector<Broker>& brokers, const std::string& topic,
          size_t partitions);
    ~Watch();
    Watch(const Watch&) = delete;

    /// Of each partition, as of now.
    std::vector<Told> now() const;

    struct Change {
        int64_t at_ns = 0;  // of the monotonic clock
        Told told;
    };
    /// Of each partition, in order.
    std::vector<std::vector<Change>> changes() const;
    /// What was told of each partition after that moment, in order.
    std::vector<std::vector<Told>> since(int64_t at_ns) const;
    /// When the first partition was told to have lost one of these brokers after that moment, if
    /// any was; `before`: how the partitions were then.
    std::optional<int64_t> missed_at(const std::vector<int32_t>& brokers,
                                     const std::vector<Told>& before, int64_t after_ns) const;
    /// From when on a broker has answered each time; nothing: it does not now, or has not yet after
    /// the moment `also_after_ns`.
    std::optional<int64_t> answers_since(int32_t broker, int64_t also_after_ns = 0) const;

  private:
    struct Answer {
        int64_t since_ns = 0, at_ns = 0;  // the first one without a failure, and the last
        std::vector<Told> partitions;
    };

    void ask(const Broker&);
    void take(int32_t broker, const kafka::MetadataResponse&);
    void forget(int32_t broker);
    void compare();  // with the mutex

    const Access access_;
    const std::string topic_;
    std::atomic<bool> end_{false};
    mutable std::mutex mutex_;           // the threads share what follows
    std::map<int32_t, Answer> answers_;  // of those brokers that answer
    std::vector<std::vector<Change>> changes_;
    std::vector<std::thread> threads_;
};

}  // namespace cli::trial
