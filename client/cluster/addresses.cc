#include "client/cluster/addresses.h"

#include <algorithm>
#include <charconv>
#include <utility>

namespace client {

namespace {

/// How long an address is left alone: first, and at most.
struct Absence {
    base::InstantMs first;
    base::InstantMs most;
};
constexpr Absence kFailed{250, 30'000};
/// It has never answered: clients may have no way to where the nodes reach each other, and to try
/// it takes seconds.
constexpr Absence kUnreachable{60'000, 600'000};
/// Sooner than that an address which has answered before is worth more than one that never has.
constexpr base::InstantMs kShortAbsence = 1000;

/// The best first. A bootstrap address may lead to a broker that is out of service.
enum class Rank : uint8_t { in_service, bootstrap, back_soon, untried, failing, isolated };

bool has_port(std::string_view address) {
    const auto colon = address.rfind(':');
    if (colon == 0 || colon == address.npos) return false;
    const auto host = address.substr(0, colon), port = address.substr(colon + 1);
    uint16_t number = 0;
    const auto [end, why] = std::from_chars(port.data(), port.data() + port.size(), number);
    const bool whole = why == std::errc() && end == port.data() + port.size() && number > 0;
    // An IPv6 address without brackets would lose its last group.
    return whole && (host.find(':') == host.npos || host.ends_with(']'));
}

}  // namespace

Addresses::Addresses(std::string_view given) {
    while (!given.empty()) {
        const auto end = std::min(given.find(','), given.size());
        auto one = given.substr(0, end);
        while (!one.empty() && one.front() == ' ') one.remove_prefix(1);
        while (!one.empty() && one.back() == ' ') one.remove_suffix(1);
        if (!one.empty()) given_.emplace_back(one);
        given.remove_prefix(std::min(end + 1, given.size()));
    }
}

std::optional<std::string> Addresses::fault() const {
    if (given_.empty()) return "it is empty; give HOST:PORT of a broker";
    const auto bad = std::ranges::find_if_not(given_, has_port);
    if (bad == given_.end()) return std::nullopt;
    return "'" + *bad + "' is not HOST:PORT, such as localhost:19092 or [::1]:19092";
}

std::set<std::string> Addresses::all() const {
    std::set<std::string> out(given_.begin(), given_.end());
    for (const auto& [id, address] : brokers_) out.insert(address);
    return out;
}

const Addresses::Failures& Addresses::failures_of(const std::string& address) const {
    static const Failures none;
    const auto found = failures_.find(address);
    return found == failures_.end() ? none : found->second;
}

const std::string* Addresses::own_of(int32_t broker, base::InstantMs now) const {
    const auto known = brokers_.find(broker);
    const bool usable = known != brokers_.end() && failures_of(known->second).until <= now &&
                        !isolated_.contains(known->second);
    return usable ? &known->second : nullptr;
}

bool Addresses::detour(int32_t broker, const std::string& address, base::InstantMs now) const {
    const auto* own = own_of(broker, now);
    return own != nullptr && *own != address;
}

const std::string& Addresses::of(int32_t broker, base::InstantMs now) {
    if (const auto* own = own_of(broker, now)) return *own;
    struct Candidate {
        const std::string* address;
        std::pair<Rank, base::InstantMs> rank;  // the lowest is taken
    };
    std::vector<Candidate> all;
    const auto add = [&](const std::string& address, bool given) {
        const auto& failures = failures_of(address);
        const bool reached = reached_.contains(address);
        std::pair rank{Rank::failing, failures.last};
        if (isolated_.contains(address)) rank.first = Rank::isolated;
        else if (failures.until <= now)
            rank = {given ? Rank::bootstrap : (reached ? Rank::in_service : Rank::untried), 0};
        else if (reached && failures.until - now <= kShortAbsence) rank.first = Rank::back_soon;
        all.push_back({&address, rank});
    };
    for (const auto& address : given_) add(address, true);
    for (const auto& [id, address] : brokers_) add(address, false);
    // In turn, so that a broker which refuses is not asked for ever.
    std::ranges::rotate(all, all.begin() + static_cast<ptrdiff_t>(turn_ % all.size()));
    return *std::ranges::min_element(all, {}, &Candidate::rank)->address;
}

void Addresses::learn(const std::map<int32_t, std::string>& brokers) {
    if (!brokers.empty()) brokers_ = brokers;
}

void Addresses::answered(const std::string& address) {
    reached_.insert(address);
    failures_.erase(address);
}

void Addresses::failed(const std::string& address, base::InstantMs now) {
    auto& failures = failures_[address];
    failures.last = now;
    if (now < failures.until) return;  // of the same failure: a connection has many calls
    const auto& absence = reached_.contains(address) ? kFailed : kUnreachable;
    failures.until = now + std::min(absence.first << std::min(failures.count++, 10), absence.most);
    turn();
}

}  // namespace client
