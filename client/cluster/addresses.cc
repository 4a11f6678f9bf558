#include "client/cluster/addresses.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "common/base/backoff.h"

namespace client {

namespace {

/// How long a failed address is avoided.
constexpr base::Backoff kFailedBackoff{250, 30'000};
/// For an address that has never responded. Clients may have no route to the addresses that nodes
/// use among themselves, and each attempt takes seconds.
constexpr base::Backoff kUnreachableBackoff{60'000, 600'000};
/// An address that has responded before and is due within this time beats an untried one.
constexpr base::InstantMs kShortBackoffMs = 1000;

/// Best first. A bootstrap address may lead to a broker that is out of service.
enum class Rank : uint8_t { in_service, bootstrap, back_soon, untried, failing, isolated };

bool has_port(std::string_view address) {
    const auto colon = address.rfind(':');
    if (colon == 0 || colon == address.npos) return false;
    const auto host = address.substr(0, colon), port = address.substr(colon + 1);
    uint16_t number = 0;
    const auto [end, code] = std::from_chars(port.data(), port.data() + port.size(), number);
    const bool valid = code == std::errc() && end == port.data() + port.size() && number > 0;
    // An IPv6 address without brackets would lose its last group.
    return valid && (host.find(':') == host.npos || host.ends_with(']'));
}

}  // namespace

Addresses::Addresses(std::string_view bootstrap) {
    while (!bootstrap.empty()) {
        const auto end = std::min(bootstrap.find(','), bootstrap.size());
        auto entry = bootstrap.substr(0, end);
        while (!entry.empty() && entry.front() == ' ') entry.remove_prefix(1);
        while (!entry.empty() && entry.back() == ' ') entry.remove_suffix(1);
        if (!entry.empty()) bootstrap_.emplace_back(entry);
        bootstrap.remove_prefix(std::min(end + 1, bootstrap.size()));
    }
}

std::optional<std::string> Addresses::validation_error() const {
    if (bootstrap_.empty()) return "it is empty; give HOST:PORT of a broker";
    const auto bad = std::ranges::find_if_not(bootstrap_, has_port);
    if (bad == bootstrap_.end()) return std::nullopt;
    return "'" + *bad + "' is not HOST:PORT, such as localhost:19092 or [::1]:19092";
}

std::set<std::string> Addresses::all() const {
    std::set<std::string> out(bootstrap_.begin(), bootstrap_.end());
    for (const auto& [id, address] : brokers_) out.insert(address);
    return out;
}

const Addresses::Failures& Addresses::failures_of(const std::string& address) const {
    static const Failures none;
    const auto found = failures_.find(address);
    return found == failures_.end() ? none : found->second;
}

const std::string* Addresses::direct_address(int32_t broker, base::InstantMs now) const {
    const auto known = brokers_.find(broker);
    const bool usable = known != brokers_.end() && failures_of(known->second).until <= now &&
                        !isolated_.contains(known->second);
    return usable ? &known->second : nullptr;
}

bool Addresses::is_detour(int32_t broker, const std::string& address, base::InstantMs now) const {
    const auto* direct = direct_address(broker, now);
    return direct != nullptr && *direct != address;
}

const std::string& Addresses::address_for(int32_t broker, base::InstantMs now) {
    if (const auto* direct = direct_address(broker, now)) return *direct;
    struct Candidate {
        const std::string* address;
        std::pair<Rank, base::InstantMs> rank;  // the lowest wins
    };
    std::vector<Candidate> all;
    const auto add = [&](const std::string& address, bool bootstrap) {
        const auto& failures = failures_of(address);
        const bool reached = reached_.contains(address);
        std::pair rank{Rank::failing, failures.last};
        if (isolated_.contains(address)) rank.first = Rank::isolated;
        else if (failures.until <= now)
            rank = {bootstrap ? Rank::bootstrap : (reached ? Rank::in_service : Rank::untried), 0};
        else if (reached && failures.until - now <= kShortBackoffMs) rank.first = Rank::back_soon;
        all.push_back({&address, rank});
    };
    for (const auto& address : bootstrap_) add(address, true);
    for (const auto& [id, address] : brokers_) add(address, false);
    // Rotate ties, so that a broker that rejects requests is not picked forever.
    std::ranges::rotate(all, all.begin() + static_cast<ptrdiff_t>(rotation_ % all.size()));
    return *std::ranges::min_element(all, {}, &Candidate::rank)->address;
}

void Addresses::update_brokers(const std::map<int32_t, std::string>& brokers) {
    if (!brokers.empty()) brokers_ = brokers;
}

void Addresses::responded(const std::string& address) {
    reached_.insert(address);
    failures_.erase(address);
}

void Addresses::failed(const std::string& address, base::InstantMs now) {
    auto& failures = failures_[address];
    failures.last = now;
    if (now < failures.until) return;  // same failure: a connection carries many calls
    const auto& backoff = reached_.contains(address) ? kFailedBackoff : kUnreachableBackoff;
    failures.until = now + backoff.delay_ms(failures.count++);
    rotate();
}

}  // namespace client
