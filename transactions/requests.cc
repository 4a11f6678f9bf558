#include "transactions/requests.h"

#include <algorithm>
#include <iterator>
#include <limits>

namespace transactions {

using kafka::ErrorCode;

namespace {

/// Whether one record may add the partitions of both.
bool go_together(const Request& a, const Request& b) {
    const auto* one = std::get_if<AddPartitions>(&a);
    const auto* other = std::get_if<AddPartitions>(&b);
    return one != nullptr && other != nullptr && one->producer == other->producer &&
           one->client_version == other->client_version;
}

}  // namespace

const std::string& transactional_id_of(const Request& request) {
    return std::visit([](const auto& r) -> const std::string& { return r.transactional_id; },
                      request);
}

RequestId Requests::take(Request request, Reply reply, base::InstantMs now) {
    auto& one = *asked_.try_emplace(++last_).first;
    one.second.request = std::move(request);
    one.second.waiting.push_back({std::move(reply), now});
    set_due(one);
    return last_;
}

base::InstantMs Requests::patience(const Asked& asked) const {
    return asked.busy ? config_->busy_timeout_ms : config_->write_timeout_ms;
}

void Requests::set_due(All::value_type& one) {
    auto& [id, asked] = one;
    due_.erase({asked.due, id});
    asked.due = asked.waiting.front().since + patience(asked);
    due_.emplace(asked.due, id);
}

Requests::All::node_type Requests::extract(All::iterator it) {
    const auto& [id, asked] = *it;
    due_.erase({asked.due, id});
    const auto busy = busy_.find(transactional_id_of(asked.request));
    if (asked.busy && busy != busy_.end()) {
        std::erase(busy->second, id);
        if (busy->second.empty()) busy_.erase(busy);
    }
    return asked_.extract(it);
}

void Requests::wait(RequestId id) {
    auto& one = *asked_.find(id);
    one.second.busy = true;
    busy_[transactional_id_of(one.second.request)].push_back(id);
    set_due(one);
}

void Requests::answered(const Answer& answer, base::InstantMs now) {
    const auto it = asked_.find(answer.to);
    if (it == asked_.end()) return;
    if (answer.error == ErrorCode::concurrent_transactions &&
        now - it->second.waiting.front().since < config_->busy_timeout_ms)
        return wait(answer.to);
    auto node = extract(it);
    for (auto& waiting : node.mapped().waiting) waiting.reply(answer);
}

std::vector<RequestId> Requests::ready(const std::string& transactional_id) {
    auto node = busy_.extract(transactional_id);
    if (node.empty()) return {};
    std::vector<RequestId> ready;
    for (const auto id : node.mapped()) {
        const auto it = asked_.find(id);
        auto& asked = it->second;
        const auto first = std::ranges::find_if(ready, [&](RequestId earlier) {
            return go_together(asked_.at(earlier).request, asked.request);
        });
        if (first == ready.end()) {
            ready.push_back(id);
            asked.busy = false;
            set_due(*it);
            continue;
        }
        auto joined = std::move(extract(it).mapped());
        auto& into = asked_.at(*first);
        std::get<AddPartitions>(into.request)
            .partitions.merge(std::get<AddPartitions>(joined.request).partitions);
        std::ranges::move(joined.waiting, std::back_inserter(into.waiting));
    }
    return ready;
}

void Requests::tick(base::InstantMs now) {
    while (alarm() <= now) {
        const auto it = asked_.find(due_.begin()->second);
        auto& asked = it->second;
        const Answer answer{.error = asked.busy ? ErrorCode::concurrent_transactions
                                                : ErrorCode::coordinator_not_available};
        auto reply = std::move(asked.waiting.front().reply);
        asked.waiting.erase(asked.waiting.begin());
        if (asked.waiting.empty()) extract(it);
        else set_due(*it);
        reply(answer);
    }
}

base::InstantMs Requests::alarm() const {
    return due_.empty() ? std::numeric_limits<base::InstantMs>::max() : due_.begin()->first;
}

void Requests::refuse_all(ErrorCode why) {
    auto refused = std::exchange(asked_, {});
    due_.clear();
    busy_.clear();
    for (auto& [id, asked] : refused)
        for (auto& waiting : asked.waiting) waiting.reply({.error = why});
}

}  // namespace transactions
