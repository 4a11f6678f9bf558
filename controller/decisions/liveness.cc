#include "controller/decisions/liveness.h"

#include <algorithm>
#include <utility>

namespace controller {

using base::BrokerId;
using base::InstantMs;

namespace {

/// Counts the brokers that are not fenced, and those of them that match.
std::pair<size_t, size_t> count_in_service(const metadata::Image& image, const auto& matches) {
    size_t in_service = 0, matching = 0;
    for (const auto& [id, broker] : image.brokers()) {
        if (broker->fenced) continue;
        ++in_service;
        if (matches(*broker)) ++matching;
    }
    return {in_service, matching};
}

}  // namespace

InstantMs Sessions::running(InstantMs now) {
    running_ += std::clamp<InstantMs>(now - last_call_, 0, options_.longest_gap_ms);
    last_call_ = std::max(last_call_, now);
    return running_;
}

void Sessions::begin(InstantMs now, const std::optional<Silent>& before) {
    sessions_.clear();
    last_call_ = now;
    began_ = running_;
    has_lost_majority_ = false;
    majority_silent_at_ = all_silent_at_ = std::nullopt;
    silent_ = before ? before->id : metadata::kNoBroker;
    silent_ms_ =
        before ? std::clamp<InstantMs>(now - before->since, 0, options_.session_ms / 2) : 0;
}

void Sessions::heard(const Broker& broker, int64_t metadata_index, InstantMs now) {
    Session& session = sessions_[broker.id];
    if (session.epoch > broker.epoch) return;
    if (session.epoch < broker.epoch) session = {};
    session.epoch = broker.epoch;
    session.last = running(now);
    session.metadata_index = std::max(session.metadata_index, metadata_index);
    session.lost = false;
}

void Sessions::lost(const Broker& broker, InstantMs now) {
    Session& session = sessions_[broker.id];
    if (session.epoch > broker.epoch) return;
    session.epoch = broker.epoch;
    session.last = running(now);
    session.lost = true;
}

void Sessions::withdrawn(const Broker& broker, std::optional<int64_t> index) {
    auto it = sessions_.find(broker.id);
    if (it == sessions_.end() || it->second.epoch != broker.epoch) return;
    if (!index || !it->second.withdrawn) it->second.withdrawn = index;
}

const Sessions::Session* Sessions::find(const Broker& broker) const {
    const auto it = sessions_.find(broker.id);
    return it != sessions_.end() && it->second.epoch == broker.epoch ? &it->second : nullptr;
}

InstantMs Sessions::heard_at(const metadata::Broker& broker) const {
    if (const Session* session = find({broker.id, broker.epoch})) return session->last;
    return began_ - (broker.id == silent_ ? silent_ms_ : 0);
}

/// When the session of a broker is over, on the clock of running().
InstantMs Sessions::end_of(const metadata::Broker& broker) const {
    constexpr int64_t max_sessions = 3;
    const InstantMs heard = heard_at(broker);
    if (is_lost(broker)) return heard;
    const InstantMs excused_until = std::min(majority_silent_at_.value_or(heard),
                                             heard + (max_sessions - 1) * options_.session_ms);
    return std::max({heard, excused_until, all_silent_at_.value_or(heard)}) + options_.session_ms;
}

void Sessions::note_shared_silence(const metadata::Image& image) {
    const auto [in_service, silent] = count_in_service(image, [&](const metadata::Broker& broker) {
        return running_ - heard_at(broker) >= options_.session_ms / 2;
    });
    if (silent < 2) return;
    if (2 * silent > in_service) majority_silent_at_ = running_;
    if (silent == in_service) all_silent_at_ = running_;
}

bool Sessions::alive(const metadata::Image& image, BrokerId id, InstantMs now) {
    const metadata::Broker* broker = image.broker(id);
    if (!broker) return false;
    const Session* session = find({id, broker->epoch});
    if (session ? session->lost : broker->fenced) return false;
    // Shared silence is no excuse here: after a restart of all brokers none could register.
    return silence(*broker, now) < options_.session_ms;
}

std::vector<Sessions::Broker> Sessions::expired(const metadata::Image& image, InstantMs now) {
    const InstantMs at = running(now);
    std::erase_if(sessions_, [&](const auto& s) { return !image.broker(s.first); });
    note_shared_silence(image);
    std::vector<Broker> out;
    for (const auto& [id, broker] : image.brokers())
        if ((!broker->fenced || broker->starting) && end_of(*broker) <= at)
            out.push_back({id, broker->epoch});
    return out;
}

bool Sessions::take_lost_majority(const metadata::Image& image, InstantMs now) {
    const auto [in_service, lost] = count_in_service(image, [&](const metadata::Broker& broker) {
        return find({broker.id, broker.epoch}) && silence(broker, now) >= options_.session_ms;
    });
    return lost >= 2 && 2 * lost > in_service && !std::exchange(has_lost_majority_, true);
}

InstantMs Sessions::silence(const metadata::Broker& broker, InstantMs now) {
    return running(now) - heard_at(broker);
}

bool Sessions::is_lost(const metadata::Broker& broker) const {
    const Session* session = find({broker.id, broker.epoch});
    return session != nullptr && session->lost;
}

Withdrawal Sessions::withdrawal(const metadata::Image& image, const Broker& broker) const {
    Withdrawal out;
    if (const Session* session = find(broker)) out.done = session->withdrawn;
    out.seen_by_all = INT64_MAX;
    for (const auto& [id, other] : image.brokers()) {
        if (id == broker.id || !image.active(id)) continue;
        const Session* session = find({id, other->epoch});
        out.seen_by_all = std::min(out.seen_by_all, session ? session->metadata_index : 0);
    }
    return out;
}

}  // namespace controller
