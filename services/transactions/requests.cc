#include "services/transactions/requests.h"

#include <algorithm>
#include <iterator>
#include <limits>

namespace transactions {

using kafka::ErrorCode;

namespace {

/// Whether one record can add the partitions of both requests.
bool can_merge(const Request& a, const Request& b) {
    const auto* first = std::get_if<AddPartitions>(&a);
    const auto* second = std::get_if<AddPartitions>(&b);
    return first != nullptr && second != nullptr && first->producer == second->producer &&
           first->client_version == second->client_version;
}

}  // namespace

const std::string& transactional_id_of(const Request& request) {
    return std::visit([](const auto& r) -> const std::string& { return r.transactional_id; },
                      request);
}

bool is_commit(const Request& request) {
    const auto* end = std::get_if<EndTransaction>(&request);
    return end != nullptr && end->commit;
}

bool Requests::has_commit() const {
    return std::ranges::any_of(entries_, [](const auto& e) { return is_commit(e.second.request); });
}

RequestId Requests::add(Request request, Reply reply, base::InstantMs now) {
    auto& item = *entries_.try_emplace(++last_).first;
    item.second.request = std::move(request);
    item.second.waiting.push_back({std::move(reply), now});
    set_due(item);
    return last_;
}

base::InstantMs Requests::timeout_of(const Entry& entry) const {
    return entry.busy ? config_->busy_timeout_ms : config_->write_timeout_ms;
}

void Requests::set_due(Entries::value_type& item) {
    auto& [id, entry] = item;
    due_.erase({entry.due, id});
    entry.due = entry.waiting.front().since + timeout_of(entry);
    due_.emplace(entry.due, id);
}

Requests::Entries::node_type Requests::extract(Entries::iterator it) {
    const auto& [id, entry] = *it;
    due_.erase({entry.due, id});
    const auto busy = busy_.find(transactional_id_of(entry.request));
    if (entry.busy && busy != busy_.end()) {
        std::erase(busy->second, id);
        if (busy->second.empty()) busy_.erase(busy);
    }
    return entries_.extract(it);
}

void Requests::wait(RequestId id) {
    auto& item = *entries_.find(id);
    item.second.busy = true;
    busy_[transactional_id_of(item.second.request)].push_back(id);
    set_due(item);
}

void Requests::on_response(const Response& response, base::InstantMs now) {
    const auto it = entries_.find(response.to);
    if (it == entries_.end()) return;
    if (response.error == ErrorCode::concurrent_transactions &&
        now - it->second.waiting.front().since < config_->busy_timeout_ms)
        return wait(response.to);
    auto node = extract(it);
    for (auto& waiting : node.mapped().waiting) waiting.reply(response);
}

std::vector<RequestId> Requests::ready(const std::string& transactional_id) {
    auto node = busy_.extract(transactional_id);
    if (node.empty()) return {};
    std::vector<RequestId> ready;
    for (const auto id : node.mapped()) {
        const auto it = entries_.find(id);
        auto& entry = it->second;
        const auto first = std::ranges::find_if(ready, [&](RequestId earlier) {
            return can_merge(entries_.at(earlier).request, entry.request);
        });
        if (first == ready.end()) {
            ready.push_back(id);
            entry.busy = false;
            set_due(*it);
            continue;
        }
        auto joined = std::move(extract(it).mapped());
        auto& into = entries_.at(*first);
        std::get<AddPartitions>(into.request)
            .partitions.merge(std::get<AddPartitions>(joined.request).partitions);
        std::ranges::move(joined.waiting, std::back_inserter(into.waiting));
    }
    return ready;
}

void Requests::tick(base::InstantMs now) {
    while (alarm() <= now) {
        const auto it = entries_.find(due_.begin()->second);
        auto& entry = it->second;
        const Response response{.error = entry.busy ? ErrorCode::concurrent_transactions
                                                    : ErrorCode::coordinator_not_available};
        auto reply = std::move(entry.waiting.front().reply);
        entry.waiting.erase(entry.waiting.begin());
        if (entry.waiting.empty()) extract(it);
        else set_due(*it);
        reply(response);
    }
}

base::InstantMs Requests::alarm() const {
    return due_.empty() ? std::numeric_limits<base::InstantMs>::max() : due_.begin()->first;
}

void Requests::refuse_all(ErrorCode reason) {
    auto refused = std::exchange(entries_, {});
    due_.clear();
    busy_.clear();
    for (auto& [id, entry] : refused)
        for (auto& waiting : entry.waiting) waiting.reply({.error = reason});
}

}  // namespace transactions
