#include "broker/requests/lost_leaders.h"

#include <algorithm>

#include "common/base/contains.h"

namespace broker {

namespace {

using std::chrono::milliseconds;

/// For a killed process, to be known as gone; clients wait for longer before they try again.
constexpr milliseconds kFirst{30};
/// For a client to find out from the others, once one connection has ended.
constexpr milliseconds kTurn{400};
constexpr int kTurns = 4;
/// A process that is gone has ended its clients' connections itself: they have asked at once, and
/// only those who were answered before the controller knew are misled.
constexpr base::InstantMs kJustToldMs = 1000;

/// A broker with many partitions is fenced in steps, so it may have left the ISR of one that it led
/// a moment ago.
bool may_have_led(base::BrokerId id, const metadata::Partition& p) {
    return p.leader == id || (base::contains(p.replicas, id) && !base::contains(p.isr, id));
}

std::shared_ptr<const std::set<base::TopicId>> topics_led_by(const metadata::Image& image,
                                                             base::BrokerId leader) {
    std::vector<base::TopicId> ids;
    for (const auto& [name, topic] : image.topics())
        if (std::ranges::any_of(topic->partitions,
                                [&](const auto& p) { return may_have_led(leader, *p); }))
            ids.push_back(topic->id);
    std::ranges::sort(ids);  // a set is built from a sorted range in linear time
    return std::make_shared<const std::set<base::TopicId>>(ids.begin(), ids.end());
}

}  // namespace

std::vector<base::BrokerId> lost_brokers(const metadata::Image& before,
                                         const metadata::Image& after, base::BrokerId self) {
    std::vector<base::BrokerId> out;
    for (const auto& [id, was] : before.brokers()) {
        if (id == self || !before.active(id) || after.active(id)) continue;
        const auto* is = after.broker(id);
        if (is == nullptr || !is->in_controlled_shutdown) out.push_back(id);
    }
    return out;
}

LostLeaders::LostLeaders(io::Shard& home, base::BrokerId self,
                         base::Function<bool(base::BrokerId)> is_down, LossCallback on_loss)
    : home_(home), self_(self), is_down_(std::move(is_down)), on_loss_(std::move(on_loss)) {}

milliseconds LostLeaders::stagger_delay(const metadata::Image& image, base::BrokerId self) {
    int before_self = 0;
    for (const auto& [id, broker] : image.brokers())
        if (id < self && image.active(id)) ++before_self;
    return kFirst + before_self % kTurns * kTurn;
}

void LostLeaders::stop() {
    stopped_ = true;
    timers_.clear();
}

void LostLeaders::changed(const metadata::Image& before, const metadata::Image& after) {
    if (stopped_) return;
    const auto now = home_.now();
    for (const auto id : lost_brokers(before, after, self_)) {
        const LostLeader frozen{
            .id = id, .replaced_at = after.position().index, .topics = topics_led_by(before, id)};
        timers_[id] = home_.after(kFirst, [this, frozen, now, turn = stagger_delay(after, self_)] {
            if (is_down_(frozen.id))
                return on_loss_({.id = frozen.id,
                                 .named_since = now - kJustToldMs,
                                 .replaced_at = frozen.replaced_at});
            timers_[frozen.id] = home_.after(turn - kFirst, [this, frozen] { on_loss_(frozen); });
        });
    }
}

}  // namespace broker
