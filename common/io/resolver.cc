#include "common/io/resolver.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include "common/io/tcp_stream.h"

namespace io {

struct Resolver::State {
    using Clock = std::chrono::steady_clock;

    struct Host {
        std::optional<Clock::time_point> started_at;  // of the running lookup
        std::vector<std::weak_ptr<Waiter>> waiters;
        Addresses addresses;
        base::Status status;                // of the previous lookup
        std::chrono::milliseconds took{0};  // likewise
        std::optional<Clock::time_point> warned_at;

        std::chrono::milliseconds running_for() const {
            const auto now = Clock::now();
            return std::chrono::floor<std::chrono::milliseconds>(now - started_at.value_or(now));
        }
    };

    State(Lookup function, std::chrono::milliseconds threshold)
        : lookup(std::move(function)), slow_after(threshold) {}

    /// Null if too many lookups are running. Requires `mutex`.
    Host* find_or_add(const std::string& name) {
        constexpr size_t max_hosts = 4096;
        if (hosts.size() == max_hosts && !hosts.contains(name)) {
            std::erase_if(hosts, [](const auto& entry) { return !entry.second.started_at; });
            if (hosts.size() == max_hosts) return nullptr;
        }
        return &hosts[name];
    }

    void finish(const std::string& name, const base::Result<Addresses>& result) {
        std::unique_lock lock(mutex);
        Host& host = hosts.at(name);
        host.status = result.status();
        if (!absl::IsUnavailable(host.status)) host.addresses = result.value_or(Addresses{});
        host.took = host.running_for();
        host.started_at.reset();
        const auto waiters = std::exchange(host.waiters, {});
        lock.unlock();
        for (const auto& waiter : waiters) notify(waiter, result);
    }

    static void notify(const std::weak_ptr<Waiter>& waiter, const base::Result<Addresses>& result) {
        if (const auto alive = waiter.lock()) alive->on_resolved(result);
    }

    /// On a thread of its own, a lookup delays no other lookup, no sync and no shutdown.
    static void start(const std::shared_ptr<State>& state, const std::string& name) {
        try {
            std::thread([state, name] { state->finish(name, state->lookup(name)); }).detach();
        } catch (const std::system_error& error) {
            state->finish(name, base::unavailable(name + ": " + error.what()));
        }
    }

    const Lookup lookup;
    const std::chrono::milliseconds slow_after;
    std::mutex mutex;
    std::map<std::string, Host> hosts;
};

Resolver::Resolver(Lookup lookup, std::chrono::milliseconds slow_after)
    : state_(std::make_shared<State>(std::move(lookup), slow_after)) {}

Resolver::Previous Resolver::resolve(const std::string& host, const std::weak_ptr<Waiter>& waiter) {
    std::unique_lock lock(state_->mutex);
    State::Host* const entry = state_->find_or_add(host);
    if (entry == nullptr) {
        lock.unlock();
        State::notify(waiter, base::unavailable(host + ": too many lookups are running"));
        return {};
    }
    std::erase_if(entry->waiters, [](const auto& other) { return other.expired(); });
    entry->waiters.push_back(waiter);
    Previous previous{
        .addresses = entry->addresses,
        .was_slow = entry->took >= state_->slow_after || absl::IsUnavailable(entry->status),
        .slow_in =
            std::max(state_->slow_after - entry->running_for(), std::chrono::milliseconds(0))};
    if (entry->started_at) return previous;
    entry->started_at = State::Clock::now();
    lock.unlock();
    State::start(state_, host);
    return previous;
}

std::optional<Resolver::Warning> Resolver::take_warning(const std::string& host) {
    const std::scoped_lock lock(state_->mutex);
    const auto found = state_->hosts.find(host);
    if (found == state_->hosts.end()) return std::nullopt;
    State::Host& entry = found->second;
    const auto now = State::Clock::now();
    if (entry.warned_at && now - *entry.warned_at < std::chrono::minutes(1)) return std::nullopt;
    const auto waited = std::max(entry.running_for(), entry.took);
    if (entry.status.ok() && waited < state_->slow_after) return std::nullopt;
    entry.warned_at = now;
    return Warning{entry.status, waited};
}

namespace {

base::Result<Resolver::Addresses> system_lookup(const std::string& host) {
    ASSIGN_OR_RETURN(const auto endpoints, resolve(host, 0));
    Resolver::Addresses addresses;
    addresses.reserve(endpoints.size());
    for (const auto& endpoint : endpoints) addresses.push_back(endpoint.address());
    return addresses;
}

}  // namespace

Resolver& shared_resolver() {
    // Never destroyed, because other threads may still connect while the process exits.
    static auto* const resolver = new Resolver(system_lookup, std::chrono::seconds(1));
    return *resolver;
}

std::optional<boost::asio::ip::address> parse_ip(const std::string& host) {
    boost::system::error_code error;
    const auto ip = boost::asio::ip::make_address(host, error);
    if (error) return std::nullopt;
    return ip;
}

}  // namespace io
