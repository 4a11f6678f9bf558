// The clients of the load's share group.
#include <algorithm>
#include <chrono>
#include <optional>
#include <random>
#include <thread>

#include "absl/strings/numbers.h"
#include "cli/cluster/groups.h"
#include "cli/lab/checker/payload.h"
#include "cli/lab/load/protocol_client.h"
#include "cli/lab/load/shared.h"
#include "cli/records/acquired_records.h"
#include "cli/records/share_member.h"
#include "cli/records/share_sessions.h"

namespace lab::load {
namespace {

/// Fetches from one leader at a time, and acknowledges each response before its next fetch.
class QueueMember {
  public:
    QueueMember(Shared& shared, uint32_t process, cli::KafkaClient& client)
        : shared_(shared),
          process_(process),
          topic_(shared.options.topics.front()),
          random_(shared.options.run + process),
          member_(client, shared.options.group("queue"), {topic_}),
          sessions_(client, member_) {}

    base::Status poll_leaders() {
        RETURN_IF_ERROR(member_.maintain());
        if (member_.assignment().empty()) return absl::AbortedError("no partition is assigned");
        for (const auto& [leader, partitions] : member_.assignment())
            RETURN_IF_ERROR(poll(leader, partitions));
        // Without this, records would be fetched one by one, at the cost of the brokers' CPU time.
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
        return base::ok();
    }

    void recover() {
        sessions_.clear();
        member_.forget_leaders();
    }

  private:
    base::Status poll(int32_t leader, const std::vector<kafka::TopicIdPartitions>& partitions) {
        constexpr int32_t max_records = 500, wait_ms = 20;
        shared_.history.add({.op = Op::share_fetch, .phase = Phase::invoke, .process = process_});
        base::Bytes body;
        const auto response = sessions_.fetch(leader, partitions, max_records, wait_ms, body);
        if (!response.ok()) {
            record_poll_error(shared_, process_);
            return response.status();
        }
        held_.clear();
        base::Status first_error;
        cli::ShareAcknowledgements topics(1);
        for (const auto& topic : response->responses)
            for (const auto& partition : topic.partitions) {
                first_error.Update(cli::check_error(partition, "share fetch"));
                if (partition.acquired_records.empty()) continue;
                ASSIGN_OR_RETURN(auto batches, cli::handle_acquired_records(
                                                   topic_, partition, [this](const auto& record) {
                                                       return on_record(record);
                                                   }));
                topics[0].topic_id = topic.topic_id;
                topics[0].partitions.push_back({partition.partition_index, std::move(batches)});
            }
        if (!first_error.ok()) record_poll_error(shared_, process_);
        if (!topics[0].partitions.empty()) RETURN_IF_ERROR(acknowledge(leader, std::move(topics)));
        return first_error;
    }

    /// Some records are never accepted, so that they reach the delivery limit.
    cli::Acknowledgement on_record(const cli::RecordView& record) {
        const Received content = receive_payload(base::as_bytes(record.value.value_or("")),
                                                 shared_.options.run, topic_, record.partition);
        Event event{.op = Op::acquire,
                    .flags = content.flags,
                    .process = process_,
                    .partition = shared_.number_of(topic_, record.partition),
                    .epoch = record.delivery_count.value_or(0),
                    .offset = record.offset,
                    .value = content.value};
        shared_.history.add(event);
        const bool releases = record.offset % 101 == 0 || random_() % 20 == 0;
        event.op = releases ? Op::release : random_() % 200 == 0 ? Op::reject : Op::accept;
        held_.push_back(event);
        if (releases) return cli::Acknowledgement::release;
        return event.op == Op::reject ? cli::Acknowledgement::reject : cli::Acknowledgement::accept;
    }

    /// It holds the records for a moment, and now and then for longer than their locks last.
    base::Status acknowledge(int32_t leader, cli::ShareAcknowledgements topics) {
        std::this_thread::sleep_for(
            std::chrono::milliseconds(random_() % 500 == 0 ? 3000 : random_() % 30));
        record_held(Phase::invoke);
        base::Status status = sessions_.acknowledge(leader, std::move(topics));
        record_held(status.ok() ? Phase::ok : Phase::info);
        return status;
    }

    void record_held(Phase phase) {
        for (Event& event : held_) {
            event.phase = phase;
            shared_.history.add(event);
        }
    }

    Shared& shared_;
    const uint32_t process_;
    const std::string topic_;
    std::mt19937_64 random_;
    cli::ShareMember member_;
    cli::ShareSessions sessions_;
    std::vector<Event> held_;  // the acknowledgements of the last fetch
};

/// Returns kAborted unless the delivery of every record is complete.
base::Status check_queue_is_empty(const Shared& shared, cli::KafkaClient& client) {
    ASSIGN_OR_RETURN(
        const auto offsets,
        cli::fetch_group_offsets(client, shared.options.group("queue"), /*shared=*/true));
    for (const Partition& p : shared.partitions) {
        if (p.topic != shared.options.topics.front()) continue;
        const auto found = offsets.find({p.topic, p.number});
        if (found == offsets.end() || found->second.share_lag != 0)
            return absl::AbortedError("the share group has records left in partition " +
                                      std::to_string(p.number));
    }
    return base::ok();
}

/// -1 if the record has no such header, or it is not a number.
int64_t header_number(const cli::RecordView& record, std::string_view name) {
    const auto header = std::ranges::find(record.headers, name, &cli::RecordView::Header::name);
    int64_t number = -1;
    if (header == record.headers.end() ||
        !absl::SimpleAtoi(std::string(header->value.value_or("")), &number))
        return -1;
    return number;
}

/// Returns false if it times out.
bool read_dead_letters(Shared& shared, uint32_t process) {
    const cli::RdKafka consumer = make_consumer(shared);
    const cli::RdPartitions list(rd_kafka_topic_partition_list_new(1));
    cli::rd_add(list, {shared.options.dead_letter_topic, 0}, 0);
    CHECK(rd_kafka_assign(consumer.get(), list.get()) == RD_KAFKA_RESP_ERR_NO_ERROR);
    for (const auto until = shared.deadline(); !shared.is_over(until);) {
        const cli::RdMessage message(rd_kafka_consumer_poll(consumer.get(), 100));
        if (message && message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) return true;
        if (!message || message->err != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
        const cli::RecordView letter = cli::rd_record(*message);
        const auto index = static_cast<int32_t>(header_number(letter, "__dlq.errors.partition"));
        const uint32_t partition = shared.number_of(shared.options.topics.front(), index);
        if (partition == shared.partitions.size()) continue;
        shared.history.add({.op = Op::dead_letter,
                            .process = process,
                            .partition = partition,
                            .offset = header_number(letter, "__dlq.errors.offset")});
    }
    return false;
}

}  // namespace

void consume_queue(Shared& shared, uint32_t process) {
    ProtocolClient client(shared);
    std::optional<QueueMember> member;
    while (!shared.queue_finished && !shared.given_up) {
        const bool polled = client.attempt([&](cli::KafkaClient& connected) {
            if (!member) member.emplace(shared, process, connected);
            return member->poll_leaders();
        });
        if (!polled && member) member->recover();
    }
}

void finish_queue(Shared& shared, uint32_t process) {
    while (!shared.end) std::this_thread::sleep_for(std::chrono::milliseconds(50));
    ProtocolClient client(shared);
    bool empty = false;
    for (const auto until = shared.deadline(); !empty && !shared.is_over(until);)
        empty = client.attempt(
            [&](cli::KafkaClient& connected) { return check_queue_is_empty(shared, connected); });
    shared.queue_finished = true;
    if (!empty || !read_dead_letters(shared, process)) {
        ++shared.stuck;
        return;
    }
    for (uint32_t i = 0; i < shared.partitions.size(); ++i)
        if (shared.partitions[i].topic == shared.options.topics.front())
            shared.history.add({.op = Op::queue_finished,
                                .process = process,
                                .partition = i,
                                .offset = shared.ends[i].first,
                                .until = shared.ends[i].second});
}

}  // namespace lab::load
