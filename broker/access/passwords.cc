#include "broker/access/passwords.h"

#include <arpa/inet.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

namespace broker {

namespace {

constexpr std::chrono::milliseconds kWrongPasswordDelay{100};

/// Reduces an IPv6 address to its /64, since one host can use any number of addresses in it.
std::string network_of(const std::string& address) {
    in6_addr parsed{};
    if (::inet_pton(AF_INET6, address.c_str(), &parsed) != 1) return address;
    return {reinterpret_cast<const char*>(&parsed), sizeof parsed / 2};
}

/// The user whose credential an unknown name is checked against, chosen by a keyed hash of the
/// name. Users differ in hash and iterations, so a fixed cost would reveal which names are unknown.
/// `users` is not empty.
const metadata::ScramUser& decoy_for(const Passwords::Users& users, const std::string& name) {
    auto at = users.begin();
    const std::string& secret = at->value->credentials.begin()->second.server_key;
    const size_t pick =
        std::hash<std::string>()(identity::hmac(identity::Hash::sha256, secret, name));
    for (size_t skip = pick % users.size(); skip > 0; --skip) ++at;
    return *at->value;
}

bool is_correct(const Passwords::Attempt& attempt) {
    if (attempt.users.empty()) return false;
    const auto& decoy = decoy_for(attempt.users, attempt.name);
    const auto* user = attempt.users.find(attempt.name);
    const auto& [hash, stored] = *(user != nullptr ? **user : decoy).credentials.begin();
    const auto derived =
        identity::to_credential(hash, attempt.password, stored.salt, stored.iterations);
    return identity::same_secret(derived.stored_key, stored.stored_key) && user != nullptr;
}

}  // namespace

void Passwords::stop() {
    if (*self_ == nullptr) return;
    *self_ = nullptr;
    waiting_.clear();
    pauses_.clear();
}

void Passwords::check(Attempt attempt, Done done) {
    std::string network = network_of(attempt.address);
    PendingCheck pending{std::move(network), std::move(attempt), std::move(done)};
    shards_.at(0).run([self = self_, pending = std::move(pending)]() mutable {
        if (*self != nullptr) (*self)->enqueue(std::move(pending));
    });
}

void Passwords::enqueue(PendingCheck pending) {
    const auto from_network = std::ranges::count(waiting_, pending.network, &PendingCheck::network);
    if (waiting_.size() >= limits_.max_waiting ||
        static_cast<size_t>(from_network) >= limits_.max_per_address)
        return pending.done(Verdict::busy);
    waiting_.push_back(std::move(pending));
    start_next();
}

void Passwords::start_next() {
    if (busy_) return;
    const auto first = std::ranges::find_if(waiting_, [this](const PendingCheck& pending) {
        return !pauses_.contains(pending.network);
    });
    if (first == waiting_.end()) return;
    busy_ = true;
    auto pending = std::move(*first);
    waiting_.erase(first);
    shards_.block([&home = shards_.at(0), self = self_, pending = std::move(pending)]() mutable {
        const bool correct = is_correct(pending.attempt);
        home.post([self = std::move(self), pending = std::move(pending), correct]() mutable {
            if (*self != nullptr) (*self)->on_checked(std::move(pending), correct);
        });
    });
}

void Passwords::on_checked(PendingCheck pending, bool correct) {
    busy_ = false;
    if (!correct)
        pauses_[pending.network] =
            shards_.at(0).after(kWrongPasswordDelay, [this, network = pending.network] {
                pauses_.erase(network);
                start_next();
            });
    pending.done(correct ? Verdict::correct : Verdict::wrong);
    start_next();
}

}  // namespace broker
