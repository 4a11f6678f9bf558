#include <array>
#include <chrono>
#include <memory>
#include <string>
#include <thread>

#include "cli/lab/load/client_threads.h"
#include "cli/lab/load/shared.h"

namespace lab::load {
namespace {

constexpr int patience_ms = 10'000;

using Queue = std::unique_ptr<rd_kafka_queue_t, cli::Destroy<rd_kafka_queue_destroy>>;
using NewTopic = std::unique_ptr<rd_kafka_NewTopic_t, cli::Destroy<rd_kafka_NewTopic_destroy>>;
using NewPartitions =
    std::unique_ptr<rd_kafka_NewPartitions_t, cli::Destroy<rd_kafka_NewPartitions_destroy>>;
using DeleteTopic =
    std::unique_ptr<rd_kafka_DeleteTopic_t, cli::Destroy<rd_kafka_DeleteTopic_destroy>>;
using AdminEvent = std::unique_ptr<rd_kafka_event_t, cli::Destroy<rd_kafka_event_destroy>>;

/// Requests one change at a time, and records the results.
class Admin {
  public:
    Admin(Shared& shared, uint32_t process)
        : shared_(shared),
          process_(process),
          client_(shared.make_client(shared.config(), RD_KAFKA_PRODUCER)) {}

    void make(const std::string& topic) {
        std::array<char, 256> why{};
        constexpr int as_the_brokers_are_set = -1;  // default.replication.factor
        const NewTopic one(rd_kafka_NewTopic_new(topic.c_str(), 1, as_the_brokers_are_set,
                                                 why.data(), why.size()));
        request(rd_kafka_CreateTopics, one.get(), rd_kafka_CreateTopics_result_topics);
    }
    void grow(const std::string& topic, size_t partitions) {
        std::array<char, 256> why{};
        const NewPartitions one(
            rd_kafka_NewPartitions_new(topic.c_str(), partitions, why.data(), why.size()));
        request(rd_kafka_CreatePartitions, one.get(), rd_kafka_CreatePartitions_result_topics);
    }
    void remove(const std::string& topic) {
        const DeleteTopic one(rd_kafka_DeleteTopic_new(topic.c_str()));
        request(rd_kafka_DeleteTopics, one.get(), rd_kafka_DeleteTopics_result_topics);
    }

  private:
    void request(auto send, auto* change, auto results_of) {
        // A queue of its own, so that a late result is not taken for that of the next request.
        const Queue queue(rd_kafka_queue_new(client_.get()));
        shared_.history.add({.op = Op::change_topic, .phase = Phase::invoke, .process = process_});
        send(client_.get(), &change, 1, nullptr, queue.get());
        const AdminEvent event(rd_kafka_queue_poll(queue.get(), patience_ms));
        auto error = event ? rd_kafka_event_error(event.get()) : RD_KAFKA_RESP_ERR__TIMED_OUT;
        if (error == RD_KAFKA_RESP_ERR_NO_ERROR) {
            size_t count = 0;
            const rd_kafka_topic_result_t* const* results = results_of(event.get(), &count);
            if (count > 0) error = rd_kafka_topic_result_error(*results);
        }
        shared_.history.add({.op = Op::change_topic,
                             .phase = error == RD_KAFKA_RESP_ERR_NO_ERROR ? Phase::ok : Phase::info,
                             .code = static_cast<int16_t>(error),
                             .process = process_});
    }

    Shared& shared_;
    const uint32_t process_;
    cli::RdKafka client_;
};

}  // namespace

void churn(Shared& shared, uint32_t process) {
    Admin admin(shared, process);
    for (int turn = 0; !shared.end; ++turn) {
        const std::string topic = "churn-" + std::to_string(turn);
        admin.make(topic);
        constexpr size_t grown = 3;
        admin.grow(topic, grown);
        constexpr int kept = 3;
        if (turn >= kept) admin.remove("churn-" + std::to_string(turn - kept));
        std::this_thread::sleep_for(std::chrono::milliseconds(500));
    }
    begin_closing();
}

}  // namespace lab::load
