#include "client/producer/coordinator.h"

#include <algorithm>
#include <limits>

#include "client/cluster/errors.h"
#include "client/cluster/request.h"
#include "client/wire/methods.h"

namespace client {

namespace {

using kafka::ErrorCode;

/// The coordinator knows a later epoch of the id, or another producer.
bool is_fenced(int code) {
    for (const auto one : {ErrorCode::producer_fenced, ErrorCode::invalid_producer_epoch,
                           ErrorCode::invalid_producer_id_mapping})
        if (code == static_cast<int>(one)) return true;
    return false;
}

Identity identity_in(const ProducerId& given) { return {.id = given.id, .epoch = given.epoch}; }

}  // namespace

Coordinator::Coordinator(std::shared_ptr<Links> links, const moldau::ProducerOptions& options)
    : links_(std::move(links)),
      id_(options.transactional_id),
      commit_patience_(options.delivery_timeout),
      abort_patience_(options.max_block) {
    // One that does not fit is refused, as is any that long.
    constexpr int64_t most = std::numeric_limits<int32_t>::max();
    const auto timeout =
        static_cast<int32_t>(std::min<int64_t>(options.transaction_timeout.count(), most));
    producer_ = identity_in(ask(links_,
                                {.task = "transactional_id " + id_,
                                 .method = method::init_producer_id,
                                 .request = producer_request(id_, timeout)},
                                read_producer_id, monotonic_after(options.max_block)));
}

TransactionOf Coordinator::transaction() const { return {id_, producer_.id, producer_.epoch}; }

Identity Coordinator::begin() {
    if (fenced_) throw *fenced_;
    if (in_doubt_) end_for_certain();
    return producer_;
}

void Coordinator::add(const GroupPositions& positions) {
    in_doubt_ = true;
    ask(links_,
        {.task = "positions of group " + positions.group + " in the transaction",
         .method = method::offset_commit,
         .request = encode(positions, transaction())},
        read_commit_reply, monotonic_after(commit_patience_));
}

void Coordinator::commit() {
    try {
        end(true, commit_patience_);
    } catch (const moldau::Error& e) {
        if (!is_fenced(e.code())) throw;
        throw error("commit()", {ErrorCode::invalid_txn_state,
                                 "the cluster has aborted the transaction: it took longer than "
                                 "transaction_timeout, or another producer has begun with the "
                                 "transactional_id " +
                                     id_});
    }
}

Outcome Coordinator::abort() {
    try {
        return end_for_certain();
    } catch (const moldau::Error&) {
        return Outcome::unknown;  // begin() tells why
    }
}

/// Aborts it, unless the coordinator has heard a commit whose answer was lost.
Outcome Coordinator::end_for_certain() {
    try {
        end(false, abort_patience_);
        return Outcome::aborted;
    } catch (const moldau::Error& e) {
        if (is_fenced(e.code()))
            fenced_ = error("transactional_id " + id_,
                            {ErrorCode::producer_fenced,
                             "another producer has begun with it, or it was not in use for longer "
                             "than transactional.id.expiration.ms"});
        if (fenced_) throw *fenced_;
        if (e.code() != static_cast<int>(ErrorCode::invalid_txn_state)) throw;
    }
    end(true, abort_patience_);
    return Outcome::committed;
}

void Coordinator::end(bool commit, std::chrono::milliseconds within) {
    in_doubt_ = true;
    producer_ = identity_in(ask(links_,
                                {.task = commit ? "commit()" : "the end of the transaction",
                                 .method = method::end_transaction,
                                 .request = end_request(transaction(), commit)},
                                read_producer_id, monotonic_after(within)));
    in_doubt_ = false;
}

}  // namespace client
