// Transactions in the log's simulation: markers, the last stable offset, aborted transactions.
#include <algorithm>

#include "common/kafka/records/markers.h"
#include "storage/sim/log_sim.h"

namespace storage {

namespace {

constexpr base::ProducerId of_version_2{5};

}  // namespace

/// Draws a marker that is usually valid. Returns its producer's transaction version.
int16_t LogSim::draw_marker(kafka::TransactionMarker& marker) {
    marker.producer = chance(50) ? first_transactional : of_version_2;
    const int16_t version = marker.producer == of_version_2 ? 2 : 1;
    const Producers known = model_.producers(model_.end());
    const auto it = known.states().find(marker.producer);
    const ProducerState state = it == known.states().end() ? ProducerState{} : it->second;
    const int epoch = std::max<int>(state.epoch, 0) + (version == 2 ? 1 : 0) - (chance(10) ? 1 : 0);
    marker.producer_epoch = static_cast<int16_t>(std::max(epoch, 0));
    const int coordinator = state.coordinator_epoch + (chance(20) ? 1 : 0) - (chance(10) ? 1 : 0);
    marker.coordinator_epoch = std::max(coordinator, 0);
    marker.committed = chance(40);
    return version;
}

base::Bytes LogSim::build_marker(const kafka::TransactionMarker& marker,
                                 LogModel::Batch& batch) const {
    base::Bytes bytes = kafka::build_marker(marker, now_);
    kafka::BatchEditor editor(bytes);
    editor.set_base_offset(model_.end());
    editor.set_leader_epoch(epoch_);
    batch.first = model_.end();
    batch.next = batch.first + 1;
    batch.records.push_back({batch.first, now_});
    return bytes;
}

void LogSim::end_transaction() {
    kafka::TransactionMarker marker;
    const auto version = draw_marker(marker);
    const auto refused = model_.producers(model_.end()).refuse(marker, version);
    LogModel::Batch batch;
    base::Bytes bytes = build_marker(marker, batch);
    trace_.push_back(std::string(marker.committed ? "commit" : "abort") + " of producer " +
                     std::to_string(marker.producer.value) + " at " + std::to_string(batch.first));
    const auto done = log_->append_marker(marker, version, epoch_, now_);
    if (!done.ok() && done.error().code == kafka::ErrorCode::kafka_storage_error) {
        if (log_->health().ok()) return;
        batch.bytes = std::move(bytes);
        model_.batches.push_back(std::move(batch));  // it may or may not be in the log
        return;
    }
    const auto code = done.ok() ? kafka::ErrorCode::none : done.error().code;
    if (code != (refused ? refused->code : kafka::ErrorCode::none)) {
        return fail("marker: error " + std::to_string(static_cast<int>(code)));
    }
    if (!done.ok()) return;
    if (done->first != batch.first) return fail("marker at another offset");
    take_in(bytes, std::move(batch));
}

void LogSim::checkpoint() {
    const auto left = static_cast<uint64_t>(model_.end() - model_.high_watermark);
    model_.high_watermark += static_cast<base::Offset>(below(left + 1));
    trace_.push_back("checkpoint, high watermark " + std::to_string(model_.high_watermark));
    const bool ahead = mutant_ == Mutant::watermark_ahead;
    if (!log_->checkpoint(ahead ? log_->end() : model_.high_watermark).ok()) fail("checkpoint");
}

void LogSim::check_transactions() {
    for (int i = 0; i < 3; ++i) {
        const auto left = static_cast<uint64_t>(model_.end() - model_.high_watermark);
        const auto high_watermark =
            model_.high_watermark + static_cast<base::Offset>(below(left + 1));
        const auto stable = log_->last_stable_offset(high_watermark);
        const auto expected = model_.last_stable_offset(high_watermark);
        if (stable != expected) {
            return fail("last stable offset for " + std::to_string(high_watermark) + " is " +
                        std::to_string(stable) + ", not " + std::to_string(expected));
        }
        const auto length = static_cast<uint64_t>(model_.end() - model_.start + 1);
        const auto from = model_.start + static_cast<base::Offset>(below(length));
        const auto to = chance(50) ? model_.end() : from + static_cast<base::Offset>(below(length));
        const auto found = log_->aborted(from, to).run();
        if (!found.ok()) return fail("aborted: " + base::message(found.status()));
        if (*found != model_.aborted(from, to)) {
            return fail(std::to_string(found->size()) + " aborted transactions from " +
                        std::to_string(from) + " to " + std::to_string(to) + ", not " +
                        std::to_string(model_.aborted(from, to).size()));
        }
    }
}

}  // namespace storage
