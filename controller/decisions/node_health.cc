#include "controller/decisions/node_health.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace controller {

void NodeHealth::report_sync_time(base::BrokerId id, int32_t sync_ms, base::InstantMs now) {
    if (sync_ms < 0) sync_times_.erase(id);
    else sync_times_[id] = {sync_ms, now};
}

std::optional<int32_t> NodeHealth::peer_sync_ms(base::BrokerId id, base::InstantMs now) const {
    std::vector<int32_t> others;
    for (const auto& [other, report] : sync_times_)
        if (other != id && now - report.at <= max_sync_age_ms_) others.push_back(report.value);
    if (others.empty()) return std::nullopt;
    const auto median = others.begin() + std::ssize(others) / 2;
    std::ranges::nth_element(others, median);
    return *median;
}

void NodeHealth::report(base::BrokerId id, std::vector<kafka::Degradation> found,
                        base::InstantMs now) {
    for (auto& degradation : found) degradation.node_id = id.value;
    degradations_[id] = {std::move(found), now};
}

template <class T>
std::vector<T> NodeHealth::recent(const Lists<T>& lists, base::InstantMs now) {
    std::vector<T> out;
    for (const auto& [id, report] : lists)
        if (now - report.at <= max_report_age_ms)
            out.insert(out.end(), report.value.begin(), report.value.end());
    return out;
}

std::vector<kafka::Degradation> NodeHealth::degradations(base::InstantMs now) const {
    return recent(degradations_, now);
}

void NodeHealth::report_blocked(base::BrokerId id, std::vector<kafka::BlockedQueue> queues,
                                base::InstantMs now) {
    blocked_queues_[id] = {std::move(queues), now};
}

std::vector<kafka::BlockedQueue> NodeHealth::blocked_queues(base::InstantMs now) const {
    auto queues = recent(blocked_queues_, now);
    std::ranges::sort(queues, {}, [](const kafka::BlockedQueue& queue) {
        return std::tie(queue.group, queue.topic, queue.partition);
    });
    return queues;
}

}  // namespace controller
