#include "cli/lab/load/membership.h"

#include <algorithm>
#include <chrono>
#include <cstring>
#include <string_view>
#include <thread>

#include "common/base/check.h"

namespace lab::load {

namespace {

/// Null if the query fails.
cli::RdPartitions current_assignment(rd_kafka_t* consumer) {
    rd_kafka_topic_partition_list_t* list = nullptr;
    rd_kafka_assignment(consumer, &list);
    return cli::RdPartitions(list);
}

}  // namespace

Membership::Membership(Shared& shared, uint32_t process, const std::string& group,
                       const std::vector<std::string>& topics)
    : shared_(shared), process_(process) {
    auto config = shared_.config();
    config.set("group.id", shared.options.group(group));
    config.set("enable.auto.commit", "false").set("auto.offset.reset", "earliest");
    config.set("enable.partition.eof", "true");
    rd_kafka_conf_set_opaque(config.raw(), this);
    rd_kafka_conf_set_rebalance_cb(
        config.raw(),
        [](rd_kafka_t*, rd_kafka_resp_err_t event, rd_kafka_topic_partition_list_t* partitions,
           void* self) { static_cast<Membership*>(self)->rebalance(event, partitions); });
    client_ = shared_.make_client(std::move(config), RD_KAFKA_CONSUMER);
    const cli::RdPartitions subscription(rd_kafka_topic_partition_list_new(1));
    for (const std::string& topic : topics)
        rd_kafka_topic_partition_list_add(subscription.get(), topic.c_str(), RD_KAFKA_PARTITION_UA);
    CHECK(rd_kafka_subscribe(client_.get(), subscription.get()) == RD_KAFKA_RESP_ERR_NO_ERROR);
}

Membership::~Membership() {
    if (shared_.cluster_lost) shared_.abandoned_members[process_].reset(client_.release());
    else rd_kafka_consumer_close(client_.get());
}

cli::RdMessage Membership::poll(int wait_ms) {
    cli::RdMessage message = poll_consumer(shared_, process_, client_, wait_ms);
    if (!message || message->rkt == nullptr) return nullptr;
    const bool ends = message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;
    const uint32_t number =
        shared_.number_of(rd_kafka_topic_name(message->rkt), message->partition);
    if (number == shared_.partitions.size()) return nullptr;
    // The partition may end with offsets without a message, such as markers.
    positions_[number] = message->offset + (ends ? 0 : 1);
    if (ends) return nullptr;
    record_message(shared_, process_, Op::poll, read_message(number, *message));
    return message;
}

void Membership::rebalance(rd_kafka_resp_err_t event, rd_kafka_topic_partition_list_t* list) {
    if (event == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) {
        assign(list);
        return;
    }
    if (before_revocation) before_revocation();
    each(list, [&](uint32_t number, const rd_kafka_topic_partition_t&) {
        record_event(Op::revoke, Phase::ok, number, -1, -1);
    });
    positions_.clear();
    rd_kafka_assign(client_.get(), nullptr);
}

void Membership::assign(rd_kafka_topic_partition_list_t* list) {
    // librdkafka never starts a partition once the fetch of its committed offset has failed.
    const auto until = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    while (!fetch_committed(list) && !shared_.is_over(until))
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    const int32_t generation = this->generation();
    each(list, [&](uint32_t number, const rd_kafka_topic_partition_t& one) {
        record_event(Op::assign, Phase::ok, number, one.offset, generation);
    });
    rd_kafka_assign(client_.get(), list);
}

void Membership::rewind() {
    positions_.clear();
    const cli::RdPartitions assigned = current_assignment(client_.get());
    if (!assigned || assigned->cnt == 0) return;
    assign(assigned.get());
    // librdkafka aborts if a revocation stops a partition that is still stopping (its issue 5573).
    // Its main thread serves this query only after the stop.
    current_assignment(client_.get());
}

/// Sets each offset of the list to the start position. Returns false if any of them is unknown.
bool Membership::fetch_committed(rd_kafka_topic_partition_list_t* list) {
    each(list, [&](uint32_t number, const rd_kafka_topic_partition_t&) {
        record_event(Op::fetch_committed, Phase::invoke, number, -1, -1);
    });
    constexpr int timeout_ms = 10'000;
    const auto error = rd_kafka_committed(client_.get(), list, timeout_ms);
    bool fetched_all = true;
    for (int i = 0; i < list->cnt; ++i) {
        rd_kafka_topic_partition_t& one = list->elems[i];
        const uint32_t number = shared_.number_of(one.topic, one.partition);
        const bool fetched =
            error == RD_KAFKA_RESP_ERR_NO_ERROR && one.err == RD_KAFKA_RESP_ERR_NO_ERROR;
        const bool known = fetched && one.offset >= 0;
        fetched_all &= fetched;
        record_event(Op::fetch_committed, fetched ? Phase::ok : Phase::info, number,
                     known ? one.offset : -1, -1);
        one.offset = known ? one.offset : fetched ? 0 : RD_KAFKA_OFFSET_STORED;
    }
    return fetched_all;
}

bool Membership::has_committed(const std::map<uint32_t, int64_t>& offsets) {
    const cli::RdPartitions list(
        rd_kafka_topic_partition_list_new(static_cast<int>(offsets.size())));
    for (const auto& [number, offset] : offsets) {
        const Partition& p = shared_.partitions[number];
        rd_kafka_topic_partition_list_add(list.get(), p.topic.c_str(), p.number);
    }
    fetch_committed(list.get());
    bool out = true;
    each(list.get(), [&](uint32_t number, const rd_kafka_topic_partition_t& one) {
        out &= one.offset >= offsets.at(number);
    });
    return out;
}

bool Membership::commit(SendCommit send_commit) {
    const cli::RdPartitions list(
        rd_kafka_topic_partition_list_new(static_cast<int>(positions_.size())));
    const int32_t before = generation();
    for (const auto& [number, offset] : positions_) {
        const Partition& p = shared_.partitions[number];
        cli::rd_add(list, {p.topic, p.number}, offset);
        record_event(Op::commit, Phase::invoke, number, offset, before);
    }
    const auto error = send_commit(list.get());
    // The commit may have been sent in a newer generation than the one in which it was requested.
    const int32_t after = generation();
    const int32_t generation = before < 0 || after < 0 ? -1 : std::max(before, after);
    each(list.get(), [&](uint32_t number, const rd_kafka_topic_partition_t& one) {
        const bool accepted =
            error == RD_KAFKA_RESP_ERR_NO_ERROR && one.err == RD_KAFKA_RESP_ERR_NO_ERROR;
        record_event(Op::commit, accepted ? Phase::ok : Phase::info, number, one.offset, generation,
                     accepted ? 0 : error);
    });
    return error == RD_KAFKA_RESP_ERR_NO_ERROR;
}

/// This member's generation, or -1 if it has none or it is unknown. librdkafka exposes it only in
/// the serialized group metadata: "CGMDv2:", then a 32-bit number.
int32_t Membership::generation() {
    const RdGroupMetadata metadata(rd_kafka_consumer_group_metadata(client_.get()));
    if (metadata == nullptr) return -1;
    constexpr std::string_view magic = "CGMDv2:";
    void* bytes = nullptr;
    size_t size = 0;
    if (RdError(rd_kafka_consumer_group_metadata_write(metadata.get(), &bytes, &size))) return -1;
    int32_t out = -1;
    const std::string_view text(static_cast<const char*>(bytes), size);
    if (text.starts_with(magic) && size >= magic.size() + sizeof out)
        std::memcpy(&out, text.data() + magic.size(), sizeof out);
    rd_kafka_mem_free(client_.get(), bytes);
    return out;
}

template <class Each>
void Membership::each(const rd_kafka_topic_partition_list_t* list, Each visit) {
    for (int i = 0; i < list->cnt; ++i) {
        const rd_kafka_topic_partition_t& one = list->elems[i];
        const uint32_t number = shared_.number_of(one.topic, one.partition);
        if (number < shared_.partitions.size()) visit(number, one);
    }
}

void Membership::record_event(Op op, Phase phase, uint32_t number, int64_t offset,
                              int32_t generation, int code) {
    shared_.history.add({.op = op,
                         .phase = phase,
                         .code = static_cast<int16_t>(code),
                         .process = process_,
                         .partition = number,
                         .epoch = generation,
                         .offset = offset});
}

}  // namespace lab::load
