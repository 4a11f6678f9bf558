#include "cli/lab/load/transactor.h"

#include <chrono>
#include <thread>
#include <utility>

namespace lab::load {
namespace {

using Clock = std::chrono::steady_clock;

constexpr int call_timeout_ms = 5000;
constexpr int until_it_times_out = -1;
constexpr std::chrono::seconds retry_timeout{40};

/// Retries the call until it succeeds, fails permanently or times out. Returns null on success.
template <class Call>
RdError repeat(const Shared& shared, Call call) {
    const auto until = Clock::now() + retry_timeout;
    while (true) {
        RdError error(call());
        if (!error || rd_kafka_error_is_retriable(error.get()) == 0 || shared.is_over(until))
            return error;
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
}

}  // namespace

bool Transactor::replace_client() {
    sender_.reset();
    auto next = std::make_unique<RdSender>(shared_, process_, counts_, counter_,
                                           "transactional-" + std::to_string(process_));
    const RdError error = repeat(
        shared_, [&] { return rd_kafka_init_transactions(next->client(), call_timeout_ms); });
    if (error) {
        shared_.log("process " + std::to_string(process_) +
                    " can't begin: " + rd_kafka_error_string(error.get()));
        return false;
    }
    sender_ = std::move(next);
    return true;
}

bool Transactor::begin() {
    if (sender_ && sender_->broken()) sender_.reset();
    if (!sender_ && !replace_client()) return false;
    first_ = counter_;
    const RdError error(rd_kafka_begin_transaction(sender_->client()));
    if (error) give_up(*error);
    return !error;
}

void Transactor::give_up(const rd_kafka_error_t& reason) {
    shared_.log("process " + std::to_string(process_) +
                " gives up a transaction: " + rd_kafka_error_string(&reason));
    if (rd_kafka_error_txn_requires_abort(&reason) != 0) abort();
    else sender_.reset();
}

bool Transactor::send_offsets(const rd_kafka_topic_partition_list_t* offsets,
                              rd_kafka_t* consumer) {
    const RdGroupMetadata group(rd_kafka_consumer_group_metadata(consumer));
    const RdError error = repeat(shared_, [&] {
        return rd_kafka_send_offsets_to_transaction(sender_->client(), offsets, group.get(),
                                                    call_timeout_ms);
    });
    if (error) give_up(*error);
    return !error;
}

bool Transactor::commit() {
    record_commit(Phase::invoke, counter_);
    const RdError error = repeat(shared_, [&] {
        return rd_kafka_commit_transaction(sender_->client(), until_it_times_out);
    });
    record_commit(error ? Phase::info : Phase::ok, counter_);
    ++(error ? shared_.commits_in_doubt : shared_.committed);
    if (error) give_up(*error);
    return !error;
}

void Transactor::abort() {
    const RdError error = repeat(
        shared_, [&] { return rd_kafka_abort_transaction(sender_->client(), until_it_times_out); });
    if (error) sender_.reset();
    ++shared_.aborted;
}

void Transactor::commit_as_zombie() {
    const std::unique_ptr<RdSender> old = std::move(sender_);
    const uint64_t end = counter_;
    if (!replace_client()) return;
    const RdError error(rd_kafka_commit_transaction(old->client(), call_timeout_ms));
    ++shared_.aborted;
    if (error) return;
    record_commit(Phase::invoke, end);
    record_commit(Phase::ok, end, flag::fenced);
}

void Transactor::record_commit(Phase phase, uint64_t end, uint8_t flags) {
    if (end == first_) return;  // only offsets
    shared_.history.add({.op = Op::commit_values,
                         .phase = phase,
                         .flags = flags,
                         .process = process_,
                         .until = static_cast<int64_t>(end),
                         .value = {process_, first_}});
}

}  // namespace lab::load
