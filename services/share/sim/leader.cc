#include "services/share/sim/leader.h"

#include <algorithm>
#include <utility>

namespace share::sim {

using kafka::ErrorCode;

template <class Callback>
auto Leader::while_loaded(Callback callback) {
    return [this, started_in = incarnation_, callback](const auto&... arguments) {
        if (started_in == incarnation_) callback(arguments...);
    };
}

void Leader::stop() {
    stopped_ = true;
    ++incarnation_;
    loaded_.reset();
}

void Leader::load() {
    if (stopped_) return;
    ++incarnation_;
    loaded_.reset();
    cluster_.store.call(ReadRequest{cluster_.store.key, epoch_},
                        while_loaded([this](const auto& response) { on_read(response); }));
}

void Leader::on_read(const state::Response& response) {
    if (response.error.code == ErrorCode::fenced_leader_epoch) return stop();
    if (response.error.code != ErrorCode::none) return load();
    const auto& topic = cluster_.topic;
    SharePartition partition(cluster_.settings, response.state,
                             cluster_.resets_to_latest ? topic.end() : topic.start,
                             cluster_.world.now());
    cluster_.world.trace("leader %d: loaded state epoch %d at %lld", epoch_,
                         response.state.state_epoch,
                         static_cast<long long>(partition.start_offset()));
    auto tenure = cluster_.ghost.loaded(epoch_, response.state.state_epoch, partition);
    loaded_ = std::make_unique<Loaded>(Loaded{std::move(partition), std::move(tenure)});
    refresh();
}

void Leader::refresh() {
    if (!loaded_) return;
    loaded_->partition.set_settings(cluster_.settings);
    loaded_->partition.advance_log_start(cluster_.topic.start);
    drain();
}

std::vector<AcquiredRecords> Leader::fetch(const AcquireOptions& options) {
    if (!loaded_) return {};
    const auto now = cluster_.world.now();
    const auto& topic = cluster_.topic;
    if (!loaded_->partition.next_offset(now)) return {};
    int64_t batches_left = 1 + cluster_.world.below(6);  // until the response is full
    const auto read_batch = [&](base::Offset offset) {
        const bool is_readable = offset < topic.end() && batches_left-- > 0;
        return is_readable ? std::optional(topic.batch_of(offset)) : std::nullopt;
    };
    auto acquired = loaded_->partition.acquire(options, read_batch, now);
    for (const auto& some : acquired)
        cluster_.world.trace("leader %d: %s acquires %lld..%lld, count %d", epoch_,
                             std::string(options.member).c_str(),
                             static_cast<long long>(some.first_offset),
                             static_cast<long long>(some.last_offset), some.delivery_count);
    cluster_.ghost.acquired(loaded_->tenure, options, acquired);
    drain();
    return acquired;
}

void Leader::acknowledge(const std::string& member,
                         const std::vector<Acknowledgement>& acknowledgements) {
    if (!loaded_) return;
    const auto outcome =
        loaded_->partition.acknowledge(member, acknowledgements, cluster_.world.now());
    for (const auto& one : acknowledgements)
        cluster_.world.trace("leader %d: %s acknowledges %lld..%lld with type %d: %s", epoch_,
                             member.c_str(), static_cast<long long>(one.first_offset),
                             static_cast<long long>(one.last_offset), static_cast<int>(one.type),
                             outcome ? "applied" : "refused");
    cluster_.ghost.acknowledged(loaded_->tenure, member, acknowledgements, outcome);
    drain();
}

void Leader::end_session(const std::string& member) {
    if (!loaded_) return;
    cluster_.world.trace("leader %d: the session of %s ends", epoch_, member.c_str());
    loaded_->partition.release_member(member, cluster_.world.now());
    cluster_.ghost.session_ended(loaded_->tenure, member);
    drain();
}

void Leader::drain() {
    auto& partition = loaded_->partition;
    const auto now = cluster_.world.now();
    while (const auto next = partition.take_write(now)) write(*next);
    if (const auto letters = partition.take_dead_letters(now); !letters.empty())
        write_dead_letters(letters);
    cluster_.ghost.inspect(loaded_->tenure, partition, loaded_->writes_in_flight);

    const auto deadline = partition.next_deadline();
    if (!deadline || (loaded_->timer_at && *loaded_->timer_at <= *deadline)) return;
    const auto at = std::max(*deadline, now + 1);
    loaded_->timer_at = at;
    cluster_.world.after(at - now, while_loaded([this, at] {
                             if (loaded_->timer_at != at) return;
                             loaded_->timer_at.reset();
                             loaded_->partition.tick(at);
                             drain();
                         }));
}

void Leader::write(const StateWrite& write) {
    ++loaded_->writes_in_flight;
    cluster_.world.trace("leader %d: write %d, start %lld, %zu batches", epoch_,
                         static_cast<int>(write.id), static_cast<long long>(write.start_offset),
                         write.batches.size());
    const auto done = [this, write](const state::Response& response) {
        const auto code = response.error.code;
        cluster_.world.trace("leader %d: write %d: %s", epoch_, static_cast<int>(write.id),
                             std::string(kafka::name(code)).c_str());
        if (code != ErrorCode::none && code != ErrorCode::coordinator_not_available) return load();
        --loaded_->writes_in_flight;
        loaded_->partition.write_done(write.id, code == ErrorCode::none, cluster_.world.now());
        cluster_.ghost.write_done(loaded_->tenure, write, code == ErrorCode::none);
        drain();
    };
    cluster_.store.call(
        WriteRequest{cluster_.store.key, loaded_->tenure.state_epoch, epoch_, write.start_offset,
                     write.delivery_complete_count, write.batches},
        while_loaded(done));
}

void Leader::write_dead_letters(const std::vector<DeadLetters>& letters) {
    base::Offset end = letters.back().last_offset + 1;
    if (cluster_.network.fault()) end = 0;
    else if (cluster_.network.fault()) end = letters.front().first_offset + 1;
    for (const auto& some : letters)
        for (auto offset = some.first_offset; offset <= some.last_offset && offset < end; ++offset)
            cluster_.ghost.dead_lettered(loaded_->tenure, offset);
    cluster_.world.after(cluster_.network.delay(), while_loaded([this, end] {
                             loaded_->partition.dead_letters_done(end, cluster_.world.now());
                             drain();
                         }));
}

}  // namespace share::sim
