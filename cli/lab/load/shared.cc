#include <algorithm>
#include <chrono>
#include <cstdio>

#include "cli/lab/checker/payload.h"
#include "cli/lab/load/shared.h"
#include "common/base/check.h"
#include "common/base/endian.h"

namespace lab::load {

std::string Options::group(const std::string& kind) const {
    return groups + kind + "-" + std::to_string(run);
}

uint32_t Shared::number_of(std::string_view topic, int32_t partition) const {
    const auto found = std::ranges::find_if(
        partitions, [&](const Partition& p) { return p.number == partition && p.topic == topic; });
    return static_cast<uint32_t>(found - partitions.begin());
}

std::vector<uint32_t> Shared::partitions_for(Use use) const {
    std::vector<uint32_t> out;
    for (uint32_t i = 0; i < partitions.size(); ++i)
        if (partitions[i].use == use) out.push_back(i);
    return out;
}

namespace {

/// Uses a single call, so that lines from several threads don't interleave.
void print_log(const rd_kafka_t* client, int /*level*/, const char* facility, const char* message) {
    const std::chrono::duration<double> now = std::chrono::steady_clock::now().time_since_epoch();
    std::fprintf(stderr, "%.3f %s %s: %s\n", now.count(), rd_kafka_name(client), facility, message);
}

std::optional<base::View> view_of(const void* data, size_t size) {
    if (data == nullptr) return std::nullopt;
    return base::View(static_cast<const std::byte*>(data), size);
}

uint32_t key_of(const ReadMessage& message) {
    return message.key && message.key->size() == sizeof(uint32_t)
               ? base::load_be<uint32_t>(message.key->data())
               : UINT32_MAX;
}

}  // namespace

std::chrono::steady_clock::time_point Shared::deadline() const {
    using Clock = std::chrono::steady_clock;
    return Clock::now() + std::chrono::duration_cast<Clock::duration>(
                              std::chrono::duration<double>(options.timeout_seconds));
}

bool Shared::is_over(std::chrono::steady_clock::time_point deadline) const {
    return given_up || std::chrono::steady_clock::now() > deadline;
}

void Shared::log(const std::string& line) const {
    if (options.verbose) std::fprintf(stderr, "%s\n", line.c_str());
}

cli::RdConfig Shared::config() const {
    cli::RdConfig out(options.common);
    out.set("client.id", "moldau-lab");
    if (options.verbose) rd_kafka_conf_set_log_cb(out.raw(), print_log);
    for (const std::string& one : options.set) {
        const size_t equals = one.find('=');
        out.set(one.substr(0, equals), equals == std::string::npos ? "" : one.substr(equals + 1));
    }
    return out;
}

cli::RdKafka Shared::make_client(cli::RdConfig settings, rd_kafka_type_t type) const {
    auto client = std::move(settings).make(type);
    if (!client.ok()) log(base::message(client.status()));
    CHECK(client.ok());
    if (type == RD_KAFKA_CONSUMER) rd_kafka_poll_set_consumer(client->get());
    return *std::move(client);
}

ReadMessage read_message(uint32_t partition, const rd_kafka_message_t& message) {
    return {.partition = partition,
            .offset = message.offset,
            .key = view_of(message.key, message.key_len),
            .value = view_of(message.payload, message.len)};
}

void record_message(Shared& shared, uint32_t process, Op op, const ReadMessage& message) {
    const Partition& partition = shared.partitions[message.partition];
    const bool compacted = partition.use == Use::compacted;
    Received content{.flags = flag::deletes};
    if (!compacted || message.value)
        content = receive_payload(message.value.value_or(base::View()), shared.options.run,
                                  partition.topic, partition.number);
    shared.history.add({.op = op,
                        .flags = content.flags,
                        .process = process,
                        .partition = message.partition,
                        .offset = message.offset,
                        .value = content.value,
                        .hash = compacted ? key_of(message) : 0});
    ++shared.polled;
}

void record_poll_error(Shared& shared, uint32_t process, int code) {
    shared.history.add({.op = Op::poll_error,
                        .phase = Phase::info,
                        .code = static_cast<int16_t>(code),
                        .process = process});
}

cli::RdMessage poll_consumer(Shared& shared, uint32_t process, const cli::RdKafka& consumer,
                             int wait_ms) {
    cli::RdMessage message(rd_kafka_consumer_poll(consumer.get(), wait_ms));
    if (!message || message->err == RD_KAFKA_RESP_ERR_NO_ERROR ||
        message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF)
        return message;
    record_poll_error(shared, process, message->err);
    return nullptr;
}

void record_commit(Shared& shared, uint32_t process, const std::map<uint32_t, int64_t>& offsets,
                   Phase phase, int64_t code) {
    for (const auto& [partition, offset] : offsets)
        shared.history.add({.op = Op::commit,
                            .phase = phase,
                            .code = static_cast<int16_t>(code),
                            .process = process,
                            .partition = partition,
                            .offset = offset});
}

}  // namespace lab::load
