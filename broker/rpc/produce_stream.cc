#include "broker/rpc/produce_stream.h"

#include <algorithm>
#include <utility>

#include "common/base/protobuf.h"
#include "common/io/transport/convert.h"
#include "proto/broker.pb.h"

namespace broker::rpc {

namespace {

using ProduceReply = moldau::broker::v1::ProduceReply;

// 64 requests are in work at a time. Small ones of a bundle count less, by their KiB, unless they
// are forwarded: so there are no more calls to other brokers, nor more bytes ahead of a client's
// quota.
constexpr size_t kFullWeight = 16;
constexpr size_t kMostWeight = 64 * kFullWeight;
constexpr size_t kMostBundledReplyBytes = 64 << 10;

}  // namespace

ProduceStream::ProduceStream(Host& host, const Client& client, Transport& transport)
    : host_(host),
      client_(client),
      transport_(transport),
      reader_(host.services.memory, host.local.shard, host.services.settings.differences,
              MessageReader::Records::where_received) {}

bool ProduceStream::may_place() {
    return !finished_ && !placing_ && weight_ < kMostWeight && window_.admits(shard().now());
}

void ProduceStream::read() {
    if (reading_ || no_more_ || unplaced_.message || !may_place()) return;
    reading_ = true;
    transport_.start_read();
}

void ProduceStream::on_message(grpc::ByteBuffer& incoming) {
    if (finished_) return;
    reader_.read(incoming, [this](auto message) {
        reading_ = false;
        begin_with(std::move(message));
    });
}

void ProduceStream::on_half_close() {
    if (finished_) return;
    no_more_ = true;
    finish_if_drained();
}

void ProduceStream::on_written() {
    if (finished_) return;
    writing_ = false;
    write();
    go_on();
    finish_if_drained();
}

void ProduceStream::begin_with(base::Result<std::shared_ptr<Message>> message) {
    if (!message.ok()) return refuse(message.status());
    auto asks = read_produces((*message)->bytes);
    if (!asks.ok()) return refuse(asks.status());
    bundles_ = bundles_ || asks->bundled;
    unplaced_ = {*std::move(message), *std::move(asks)};
    go_on();
}

/// Places what was read, in its order, and then reads more. Most are placed at once, which
/// comes back here: hence the guard and the loop.
void ProduceStream::go_on() {
    if (std::exchange(going_on_, true)) return;
    while (unplaced_.message && may_place()) place_next();
    going_on_ = false;
    read();
}

void ProduceStream::place_next() {
    ProduceAsk ask = std::move(unplaced_.requests.all[unplaced_.next++]);
    const size_t weight = unplaced_.requests.bundled
                              ? std::clamp<size_t>(ask.batch.size() >> 10, 1, kFullWeight)
                              : kFullWeight;
    const auto produce =
        std::make_shared<Produce>(host_, client_, std::move(ask), unplaced_.message);
    if (unplaced_.next == unplaced_.requests.all.size()) unplaced_ = {};
    const Id id = first_id_ + slots_.size();
    slots_.push_back({.produce = produce, .result = std::nullopt, .weight = kFullWeight});
    weight_ += kFullWeight;
    placing_ = true;
    produce->place([this, id](Answer answer) { done(id, std::move(answer)); },
                   [this, id, weight](bool placed) {
                       placing_ = false;
                       if (finished_) return;
                       if (placed) line_up(id, weight);
                       go_on();
                   });
}

/// What comes before is answered still.
void ProduceStream::refuse(const base::Status& why) {
    no_more_ = true;
    outcome_ = why;
    finish_if_drained();
}

void ProduceStream::line_up(Id id, size_t weight_here) {
    if (slot(id).produce->here()) {
        weight_ -= kFullWeight - weight_here;
        slot(id).weight = weight_here;
    }
    slot(id).bytes = slot(id).produce->bytes();
    window_.begin(slot(id).bytes);
    auto& lane = lanes_[slot(id).produce->at()];
    lane.waiting.push_back(id);
    advance(lane);
}

void ProduceStream::advance(Lane& lane) {
    while (!lane.waiting.empty()) {
        Slot& next = slot(lane.waiting.front());
        const bool alone = lane.in_work == 0;
        const bool here = next.produce->here();
        const bool beside = here && (!lane.first || (lane.first_here && !lane.first->repeats()));
        if (!alone && !beside) return;
        lane.waiting.pop_front();
        ++lane.in_work;
        if (alone) {
            lane.first = next.produce;
            lane.first_here = here;
        }
        next.in_lane = true;
        // May be done within the call, and then this lane is advanced or gone.
        const auto produce = next.produce;
        shard().post([produce, alone] { produce->go(alone); });
    }
}

void ProduceStream::done(Id id, Answer answer) {
    if (finished_) return;
    Slot& ended = slot(id);
    ended.result = std::move(answer);
    const auto produce = std::exchange(ended.produce, nullptr);
    window_.complete(ended.bytes, shard().now());
    if (ended.in_lane) leave_lane(*produce);
    write();
}

void ProduceStream::leave_lane(const Produce& produce) {
    const auto at = lanes_.find(produce.at());
    auto& lane = at->second;
    --lane.in_work;
    if (lane.first.get() == &produce) lane.first.reset();
    advance(lane);
    if (lane.in_work == 0) lanes_.erase(at);
}

void ProduceStream::write() {
    if (writing_ || finished_ || slots_.empty() || !slots_.front().result) return;
    if (!has_reply()) return transport_.end_stream(base::Status(slots_.front().result->status));
    const bool first = first_id_ == 0;
    base::Bytes message = take_reply();
    if (bundles_ && has_reply()) message = bundle_behind(message);
    if (first) base::put_field(message, ProduceReply::kTakesBundlesFieldNumber, 1);
    writing_ = true;
    transport_.start_write(std::move(message));
}

/// For the oldest request.
bool ProduceStream::has_reply() const {
    return !slots_.empty() && slots_.front().result && slots_.front().result->status.ok();
}

base::Bytes ProduceStream::take_reply() {
    const auto reply = transport::from_grpc(*slots_.front().result->reply);
    weight_ -= slots_.front().weight;
    slots_.pop_front();
    ++first_id_;
    const auto bytes = base::as_bytes(reply);
    return {bytes.begin(), bytes.end()};
}

/// That reply and those that can follow it.
base::Bytes ProduceStream::bundle_behind(base::View first) {
    base::Bytes out;
    base::put_field(out, ProduceReply::kBundleFieldNumber, first);
    while (has_reply() && out.size() < kMostBundledReplyBytes)
        base::put_field(out, ProduceReply::kBundleFieldNumber, take_reply());
    return out;
}

void ProduceStream::finish_if_drained() {
    if (no_more_ && slots_.empty() && !writing_ && !finished_) transport_.end_stream(outcome_);
}

void ProduceStream::stop() {
    if (std::exchange(finished_, true)) return;
    reader_.cancel();
    for (auto& one : slots_)
        if (one.produce) one.produce->cancel();
}

}  // namespace broker::rpc
