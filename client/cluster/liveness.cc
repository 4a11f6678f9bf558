#include "client/cluster/liveness.h"

#include <algorithm>
#include <utility>

namespace client {

namespace {

/// A client that has stopped probing must not keep avoiding a broker that has long recovered.
constexpr base::InstantMs kViewLifetimeMs = 5000;
constexpr base::InstantMs kProbeBackoffMs = 5000;

}  // namespace

void Liveness::identify(const std::map<int32_t, std::string>& brokers) {
    for (const auto& [id, address] : brokers) {
        auto& peer = peers_[address];
        peer.broker = id;
        peer.advertised = true;
    }
}

std::optional<std::string> Liveness::start_probe(const std::set<std::string>& addresses,
                                                 base::InstantMs now) {
    probed_at_ = now;
    const auto& avoided = isolated(now);
    const auto is_ready = [&](const std::string& address) {
        const auto& peer = peers_[address];
        return !peer.probing && peer.retry_at <= now && !avoided.contains(address);
    };
    auto next = std::find_if(addresses.upper_bound(last_probed_), addresses.end(), is_ready);
    if (next == addresses.end()) next = std::ranges::find_if(addresses, is_ready);
    if (next == addresses.end()) return std::nullopt;
    auto& peer = peers_[*next];
    peer.probing = true;
    peer.probed_at = now;
    last_probed_ = *next;
    return *next;
}

bool Liveness::responded(const std::string& address, const std::map<int32_t, std::string>& brokers,
                         base::InstantMs now) {
    auto& peer = peers_[address];
    peer.probing = false;
    identify(brokers);
    update(now);
    if (isolated_.contains(address) || brokers.empty()) return false;
    View view{.received_at = now};
    for (const auto& [id, advertised] : brokers) view.brokers.insert(id);
    if (peer.view) identify_aliases(*peer.view, view);
    // A broker that was cut off may omit one that has returned since: its view no longer counts.
    for (auto& [other, one] : peers_)
        if (one.broker >= 0 && !view.brokers.contains(one.broker)) one.view.reset();
    peer.view = std::move(view);
    update(now);
    return true;
}

void Liveness::failed(const std::string& address, base::InstantMs now) {
    auto& peer = peers_[address];
    peer.probing = false;
    peer.retry_at = now + kProbeBackoffMs;
    peer.view.reset();
    update(now);
}

void Liveness::cancelled(const std::string& address) { peers_[address].probing = false; }

/// A bootstrap address may lead to any broker, and responses don't name their sender. If it listed
/// a broker between two responses of another address that omit it, it is on that broker's side.
void Liveness::identify_aliases(const View& before, const View& after) {
    for (auto& [address, peer] : peers_) {
        if (peer.advertised || !peer.view || peer.probed_at < before.received_at ||
            peer.view->received_at < peer.probed_at)
            continue;
        for (const int32_t id : peer.view->brokers)
            if (!before.brokers.contains(id) && !after.brokers.contains(id)) peer.broker = id;
    }
}

bool Liveness::is_omitted(int32_t broker) const {
    return std::ranges::any_of(peers_, [broker](const auto& row) {
        return row.second.view && !row.second.view->brokers.contains(broker);
    });
}

void Liveness::update(base::InstantMs now) {
    expires_at_.reset();
    for (auto& [address, peer] : peers_) {
        if (!peer.view) continue;
        const auto expires_at = peer.view->received_at + kViewLifetimeMs;
        if (expires_at <= now) peer.view.reset();
        else expires_at_ = std::min(expires_at, expires_at_.value_or(expires_at));
    }
    isolated_.clear();
    for (const auto& [address, peer] : peers_)
        if (peer.broker >= 0 && is_omitted(peer.broker)) isolated_.insert(address);
}

const std::set<std::string>& Liveness::isolated(base::InstantMs now) {
    if (expires_at_ && *expires_at_ <= now) update(now);
    return isolated_;
}

}  // namespace client
