#include <algorithm>
#include <chrono>
#include <memory>
#include <thread>

#include "cli/lab/checker/payload.h"
#include "cli/lab/load/client_threads.h"
#include "cli/lab/load/native.h"
#include "cli/lab/load/python.h"
#include "cli/lab/load/reader.h"
#include "cli/lab/load/shared.h"
#include "common/base/check.h"

namespace lab::load {
namespace {

constexpr int wait_ms = 100;

class RdReader final : public Reader {
  public:
    /// Messages at or past `limit`, if given, are not recorded.
    RdReader(Shared& shared, uint32_t process, Op op, const std::vector<int64_t>& from,
             const Ends* limit = nullptr)
        : shared_(shared),
          process_(process),
          op_(op),
          limit_(limit),
          client_(make_consumer(shared)),
          positions_(from) {
        const cli::RdPartitions list(
            rd_kafka_topic_partition_list_new(static_cast<int>(from.size())));
        for (uint32_t i = 0; i < from.size(); ++i) {
            const Partition& p = shared_.partitions[i];
            cli::rd_add(list, {p.topic, p.number}, from[i]);
        }
        CHECK(rd_kafka_assign(client_.get(), list.get()) == RD_KAFKA_RESP_ERR_NO_ERROR);
    }

    void step() override {
        const cli::RdMessage message = poll_consumer(shared_, process_, client_, wait_ms);
        if (!message || message->rkt == nullptr) return;
        const uint32_t number =
            shared_.number_of(rd_kafka_topic_name(message->rkt), message->partition);
        if (number == positions_.size()) return;
        // The last message may be followed by offsets without a message, such as markers.
        if (message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) positions_[number] = message->offset;
        if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR) return;
        if (limit_ != nullptr && message->offset >= (*limit_)[number].second) return;
        if (shared_.options.program) record_program_input(number, *message);
        else record_message(shared_, process_, op_, read_message(number, *message));
        positions_[number] = message->offset + 1;
    }
    int64_t position(uint32_t partition) const override { return positions_[partition]; }

  private:
    /// The checker gets the payload that the only producer of a plain load would have sent.
    void record_program_input(uint32_t number, const rd_kafka_message_t& message) {
        const auto index = shared_.options.program->find_input(cli::rd_record(message));
        if (!index) return;  // the program has written it
        const Partition& from = shared_.partitions[number];
        const base::Bytes payload = encode_payload({.run = shared_.options.run,
                                                    .value = {0, *index},
                                                    .partition = from.number,
                                                    .topic = from.topic},
                                                   0);
        record_message(shared_, process_, op_, {number, message.offset, {}, base::View(payload)});
    }

    Shared& shared_;
    uint32_t process_;
    Op op_;
    const Ends* limit_;
    cli::RdKafka client_;
    std::vector<int64_t> positions_;
};

std::unique_ptr<Reader> make_reader(Shared& shared, uint32_t process,
                                    const std::vector<int64_t>& from) {
    if (shared.options.python) return python_reader(shared, process);
    if (shared.options.native) return native_reader(shared, process);
    return std::make_unique<RdReader>(shared, process, Op::poll, from);
}

void record_assignments(Shared& shared, uint32_t process, const std::vector<int64_t>& from) {
    for (uint32_t i = 0; i < from.size(); ++i)
        shared.history.add(
            {.op = Op::assign, .process = process, .partition = i, .offset = from[i]});
}

bool has_read(const Reader& reader, const Ends& ends) {
    for (uint32_t i = 0; i < ends.size(); ++i)
        if (reader.position(i) < ends[i].second) return false;
    return true;
}

/// Reads until `ends` are known and reached. Returns false if that times out.
bool read_to_end(const Shared& shared, Reader& reader) {
    while (!shared.read_all) reader.step();
    const auto until = shared.deadline();
    // The load may have been given up before `ends` was set.
    while (shared.given_up || !has_read(reader, shared.ends)) {
        reader.step();
        if (shared.is_over(until)) return false;
    }
    return true;
}

/// Does not wait for the response, which updates the client's cache.
void refresh_leaders(const cli::RdKafka& client, const std::string& topic) {
    const cli::RdTopic handle(rd_kafka_topic_new(client.get(), topic.c_str(), nullptr));
    const rd_kafka_metadata_t* metadata = nullptr;
    if (rd_kafka_metadata(client.get(), 0, handle.get(), &metadata, 0) ==
        RD_KAFKA_RESP_ERR_NO_ERROR)
        rd_kafka_metadata_destroy(metadata);
}

/// `end` is RD_KAFKA_OFFSET_BEGINNING, or _END for the end offset at the client's isolation level.
/// rd_kafka_query_watermark_offsets() returns both, but waits forever for a dead broker.
rd_kafka_resp_err_t query_offset(int64_t end, const cli::RdKafka& client, const Partition& p,
                                 int timeout_ms, int64_t& offset) {
    const cli::RdPartitions list(rd_kafka_topic_partition_list_new(1));
    auto* const one = rd_kafka_topic_partition_list_add(list.get(), p.topic.c_str(), p.number);
    one->offset = end;
    auto error = rd_kafka_offsets_for_times(client.get(), list.get(), timeout_ms);
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR) error = one->err;
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR) offset = one->offset;
    // librdkafka 2.0 does not refresh a cached leader that is missing or silent, for minutes.
    else refresh_leaders(client, p.topic);
    return error;
}

/// Finds the readable range of a partition. Fails while a transaction is open there.
bool find_ends(const cli::RdKafka& committed, const cli::RdKafka& uncommitted, const Partition& p,
               int timeout_ms, std::pair<int64_t, int64_t>& ends) {
    constexpr auto ok = RD_KAFKA_RESP_ERR_NO_ERROR;
    int64_t all = -1;
    return query_offset(RD_KAFKA_OFFSET_END, uncommitted, p, timeout_ms, all) == ok &&
           query_offset(RD_KAFKA_OFFSET_BEGINNING, committed, p, timeout_ms, ends.first) == ok &&
           query_offset(RD_KAFKA_OFFSET_END, committed, p, timeout_ms, ends.second) == ok &&
           ends.second >= all;
}

}  // namespace

cli::RdKafka make_consumer(Shared& shared, Isolation isolation) {
    auto config = shared.config();
    config.set("isolation.level",
               isolation == Isolation::committed ? "read_committed" : "read_uncommitted");
    config.set("enable.partition.eof", "true");
    config.set("group.id", "none").set("enable.auto.commit", "false");
    config.set("enable.auto.offset.store", "false").set("auto.offset.reset", "earliest");
    return shared.make_client(std::move(config), RD_KAFKA_CONSUMER);
}

void consume(Shared& shared, uint32_t process) {
    const std::vector<int64_t> from(shared.partitions.size(), 0);
    record_assignments(shared, process, from);
    const std::unique_ptr<Reader> reader = make_reader(shared, process, from);
    if (read_to_end(shared, *reader)) {
        for (uint32_t i = 0; i < shared.partitions.size(); ++i)
            shared.history.add({.op = Op::finished,
                                .process = process,
                                .partition = i,
                                .offset = reader->position(i)});
    } else {
        shared.log("process " + std::to_string(process) + " has not read everything in time");
        if (shared.options.native) ++shared.stuck;
    }
    begin_closing();
}

void read_program_output(Shared& shared, uint32_t /*process*/) {
    ProgramRecords& program = *shared.options.program;
    const cli::RdKafka consumer = make_consumer(shared);
    const cli::RdPartitions list(rd_kafka_topic_partition_list_new(program.setup().partitions));
    for (int32_t i = 0; i < program.setup().partitions; ++i)
        cli::rd_add(list, {program.setup().output_topic, i}, 0);
    CHECK(rd_kafka_assign(consumer.get(), list.get()) == RD_KAFKA_RESP_ERR_NO_ERROR);
    // The program has stopped by the time of `end`, but its last records may be on their way.
    constexpr int last_idle_polls = 10;
    for (int idle_polls = 0; !shared.given_up && idle_polls < last_idle_polls;) {
        const cli::RdMessage message(rd_kafka_consumer_poll(consumer.get(), wait_ms));
        if (message && message->err == RD_KAFKA_RESP_ERR_NO_ERROR)
            program.add_output(cli::rd_record(*message), monotonic_ns());
        else if (shared.end) ++idle_polls;
    }
    begin_closing();
}

void drain(Shared& shared, uint32_t process, std::promise<bool>& result) {
    std::vector<int64_t> from;
    for (const auto& [start, end] : shared.ends) from.push_back(std::max<int64_t>(start, 0));
    record_assignments(shared, process, from);
    RdReader reader(shared, process, Op::drain, from, &shared.ends);
    const auto until = shared.deadline();
    while (!has_read(reader, shared.ends) && !shared.is_over(until)) reader.step();
    bool all = true;
    for (uint32_t i = 0; i < shared.partitions.size(); ++i) {
        if (shared.ends[i].second < 0 || reader.position(i) < shared.ends[i].second) {
            all = false;
            continue;
        }
        if (shared.options.removal)
            shared.history.add({.op = Op::removed,
                                .process = process,
                                .partition = i,
                                .offset = shared.ends[i].first});
        shared.history.add({.op = Op::drained,
                            .process = process,
                            .partition = i,
                            .offset = shared.ends[i].first,
                            .until = shared.ends[i].second});
    }
    result.set_value(all);
    begin_closing();
}

void find_all_ends(Shared& shared, std::promise<Ends>& result) {
    const cli::RdKafka committed = make_consumer(shared);
    const cli::RdKafka uncommitted = make_consumer(shared, Isolation::uncommitted);
    Ends out;
    const auto until = shared.deadline();
    for (const Partition& p : shared.partitions) {
        const int timeout_ms = shared.given_up ? 0 : shared.is_over(until) ? 500 : 5000;
        std::pair<int64_t, int64_t> ends{-1, -1};
        // A transaction that a client left open ends when it times out.
        for (int failures = 0; !find_ends(committed, uncommitted, p, timeout_ms, ends);
             ++failures) {
            if (shared.is_over(until)) break;
            if (failures == 0)
                shared.log("waiting for the end offset of " + p.topic + "-" +
                           std::to_string(p.number));
            std::this_thread::sleep_for(std::chrono::milliseconds(wait_ms));
        }
        out.push_back(ends.second < 0 ? std::pair<int64_t, int64_t>{-1, -1} : ends);
    }
    result.set_value(std::move(out));
    begin_closing();
}

void watch_ends(Shared& shared, uint32_t process) {
    const cli::RdKafka committed = make_consumer(shared);
    const cli::RdKafka uncommitted = make_consumer(shared, Isolation::uncommitted);
    for (uint32_t round = 0; !shared.end; ++round) {
        const auto number = static_cast<uint32_t>(round / 2 % shared.partitions.size());
        const Partition& p = shared.partitions[number];
        const bool stable = round % 2 == 0;
        Event event{.op = stable ? Op::list_stable_end : Op::list_end,
                    .phase = Phase::invoke,
                    .process = process,
                    .partition = number};
        shared.history.add(event);
        constexpr int timeout_ms = 2000;
        const auto error = query_offset(RD_KAFKA_OFFSET_END, stable ? committed : uncommitted, p,
                                        timeout_ms, event.offset);
        event.phase = error == RD_KAFKA_RESP_ERR_NO_ERROR ? Phase::ok : Phase::info;
        event.code = static_cast<int16_t>(error);
        shared.history.add(event);
        std::this_thread::sleep_for(std::chrono::milliseconds(wait_ms));
    }
    begin_closing();
}

}  // namespace lab::load
