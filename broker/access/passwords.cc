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
    const size_t drawn =
        std::hash<std::string>()(identity::hmac(identity::Hash::sha256, secret, name));
    for (size_t skip = drawn % users.size(); skip > 0; --skip) ++at;
    return *at->value;
}

bool is_right(const Passwords::Attempt& attempt) {
    if (attempt.users.empty()) return false;
    const auto& decoy = decoy_for(attempt.users, attempt.name);
    const auto* user = attempt.users.find(attempt.name);
    const auto& [hash, kept] = *(user != nullptr ? **user : decoy).credentials.begin();
    const auto shown = identity::to_credential(hash, attempt.password, kept.salt, kept.iterations);
    return identity::same_secret(shown.stored_key, kept.stored_key) && user != nullptr;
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
    Waiting one{std::move(network), std::move(attempt), std::move(done)};
    shards_.at(0).run([self = self_, one = std::move(one)]() mutable {
        if (*self != nullptr) (*self)->enqueue(std::move(one));
    });
}

void Passwords::enqueue(Waiting one) {
    const auto of_address = std::ranges::count(waiting_, one.network, &Waiting::network);
    if (waiting_.size() >= limits_.max_waiting ||
        static_cast<size_t>(of_address) >= limits_.max_per_address)
        return one.done(Verdict::busy);
    waiting_.push_back(std::move(one));
    next();
}

void Passwords::next() {
    if (busy_) return;
    const auto first = std::ranges::find_if(
        waiting_, [this](const Waiting& one) { return !pauses_.contains(one.network); });
    if (first == waiting_.end()) return;
    busy_ = true;
    auto one = std::move(*first);
    waiting_.erase(first);
    shards_.block([&home = shards_.at(0), self = self_, one = std::move(one)]() mutable {
        const bool right = is_right(one.attempt);
        home.post([self = std::move(self), one = std::move(one), right]() mutable {
            if (*self != nullptr) (*self)->checked(std::move(one), right);
        });
    });
}

void Passwords::checked(Waiting one, bool right) {
    busy_ = false;
    if (!right)
        pauses_[one.network] =
            shards_.at(0).after(kWrongPasswordDelay, [this, network = one.network] {
                pauses_.erase(network);
                next();
            });
    one.done(right ? Verdict::right : Verdict::wrong);
    next();
}

}  // namespace broker
