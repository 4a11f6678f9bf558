#include "cli/lab/load/rd_sender.h"

#include <array>

#include "cli/lab/checker/outcome.h"
#include "cli/lab/load/client_threads.h"
#include "cli/records/record_sender.h"

namespace lab::load {
namespace {

/// Short, so that a transaction that a client left open does not block readers for long.
constexpr auto transaction_timeout_ms = "20000";

}  // namespace

RdSender::RdSender(Shared& shared, uint32_t process, Counts& counts, uint64_t& counter,
                   const std::string& transactional_id)
    : Sender(shared, process, counts, counter), transactional_(!transactional_id.empty()) {
    auto config = shared_.config();
    config.set("acks", shared_.options.acks);
    config.set("enable.idempotence", shared_.idempotent() ? "true" : "false");
    // After a rejection librdkafka bumps its epoch and resends with new sequence numbers, including
    // batches that may have been appended. The client itself would then duplicate values.
    config.set("batch.size", std::to_string(max_batch_bytes));
    if (transactional_) {
        config.set("transactional.id", transactional_id);
        config.set("transaction.timeout.ms", transaction_timeout_ms);
        config.set("message.timeout.ms", transaction_timeout_ms);  // must not be longer
        // After COORDINATOR_NOT_AVAILABLE, send_offsets_to_transaction() ignores its timeout, and
        // retries only when a connection changes its state (librdkafka's issue 5456).
        config.set("connections.max.idle.ms", transaction_timeout_ms);
    }
    rd_kafka_conf_set_opaque(config.raw(), this);
    rd_kafka_conf_set_dr_msg_cb(config.raw(),
                                [](rd_kafka_t*, const rd_kafka_message_t* message, void* self) {
                                    static_cast<RdSender*>(self)->on_delivery(*message);
                                });
    client_ = shared_.make_client(std::move(config), RD_KAFKA_PRODUCER);
}

RdSender::~RdSender() {
    const auto until = shared_.deadline();
    constexpr int wait_ms = 100;
    while (pending() > 0 && !transactional_ && !shared_.is_over(until) &&
           rd_kafka_fatal_error(client_.get(), nullptr, 0) == RD_KAFKA_RESP_ERR_NO_ERROR)
        rd_kafka_flush(client_.get(), wait_ms);
    rd_kafka_purge(client_.get(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
    while (pending() > 0) rd_kafka_poll(client_.get(), wait_ms);
    if (shared_.no_more_sends && !transactional_) begin_closing();
}

bool RdSender::broken() const {
    std::array<char, 256> reason{};
    const auto error = rd_kafka_fatal_error(client_.get(), reason.data(), reason.size());
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR) return false;
    shared_.log("process " + std::to_string(process_) + " begins again: " + reason.data());
    ++shared_.fatal;
    return true;
}

void RdSender::produce(Ticket* ticket, const Partition& to, base::Bytes key, base::Bytes value) {
    if (const auto& program = shared_.options.program) {
        const auto record = program->input(ticket->counter);
        const auto error = record.ok() ? cli::rd_produce(client_, to.topic, *record, ticket)
                                       : RD_KAFKA_RESP_ERR__VALUE_SERIALIZATION;
        if (error != RD_KAFKA_RESP_ERR_NO_ERROR) finish_send(ticket, Phase::fail, -1, error);
        return;
    }
    void* const value_at = value.empty() ? nullptr : value.data();
    void* const key_at = key.empty() ? nullptr : key.data();
    // NOLINTBEGIN: librdkafka's variadic interface
    const auto error = rd_kafka_producev(
        client_.get(), RD_KAFKA_V_TOPIC(to.topic.c_str()), RD_KAFKA_V_PARTITION(to.number),
        RD_KAFKA_V_KEY(key_at, key.size()), RD_KAFKA_V_VALUE(value_at, value.size()),
        RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_OPAQUE(ticket), RD_KAFKA_V_END);
    // NOLINTEND
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) finish_send(ticket, Phase::fail, -1, error);
}

void RdSender::on_delivery(const rd_kafka_message_t& message) {
    auto* const ticket = static_cast<Ticket*>(message._private);
    if (message.err == RD_KAFKA_RESP_ERR_NO_ERROR) {
        finish_send(ticket, Phase::ok, message.offset, 0);
        return;
    }
    const bool never = rd_kafka_message_status(&message) == RD_KAFKA_MSG_STATUS_NOT_PERSISTED;
    finish_send(ticket, failed_send(message.err, never), -1, message.err);
}

}  // namespace lab::load
