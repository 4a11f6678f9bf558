// The part of Conductor that adds and removes brokers, and waits for the balancer.
#include <algorithm>
#include <optional>
#include <utility>

#include "cli/cluster/alter_configs.h"
#include "cli/cluster/balance.h"
#include "cli/cluster/balance_view.h"
#include "cli/cluster/brokers.h"
#include "cli/lab/cluster/placement.h"
#include "cli/lab/run/conductor.h"
#include "cli/partitions/elect.h"
#include "common/base/contains.h"
#include "common/config/balancer_options.h"

namespace lab {
namespace {

using kafka::BalanceStatus;

constexpr double emptying_timeout_seconds = 300;

/// A condition for wait_for_balancer(). The state of an unregistered broker is empty.
auto are_in_states(std::vector<int32_t> brokers, std::vector<std::string> states) {
    return [brokers = std::move(brokers), states = std::move(states)](const BalanceStatus& status) {
        return std::ranges::all_of(brokers, [&](int32_t id) {
            return base::contains(states, cli::balance_state_of(status, id));
        });
    };
}

/// The brokers of an `add` step, which must all be absent.
base::Result<std::vector<int32_t>> brokers_to_add(const BrokerSelector& selector,
                                                  const std::vector<int32_t>& absent) {
    std::vector<int32_t> out;
    for (int32_t id = selector.id; id <= selector.last_id; ++id) {
        if (!base::contains(absent, id))
            return base::precondition("can't add broker " + std::to_string(id) +
                                      ": it is in the cluster already");
        out.push_back(id);
    }
    return out;
}

}  // namespace

base::Status Conductor::resize(const Instruction& line) {
    recorder_.expect_fault();
    ASSIGN_OR_RETURN(const std::vector<int32_t> brokers,
                     line.verb == Verb::add ? brokers_to_add(line.selector, target_.absent())
                                            : find(line.selector));
    Step& step = steps_.back();
    step.brokers = last_ = brokers;
    step.detail = line.verb == Verb::add ? cli::brokers_text(brokers) : describe(brokers);
    leaderless_.reset();
    RETURN_IF_ERROR(change_brokers(line.verb, brokers));
    step.healed = recorder_.now();
    screen_.note(verb_info(line.verb).past_tense + step.detail);
    return base::ok();
}

base::Status Conductor::change_brokers(Verb verb, const std::vector<int32_t>& brokers) {
    if (verb == Verb::add) return perform({FaultAction::add, brokers});
    // A heal would start them again.
    const std::vector<int32_t> healthy = healthy_brokers();
    for (const int32_t id : brokers)
        if (verb != Verb::begin_removing && !base::contains(healthy, id))
            return base::precondition("broker " + std::to_string(id) +
                                      " has a fault: `heal` it before it is removed or destroyed");
    if (verb == Verb::destroy) return destroy(brokers);
    RETURN_IF_ERROR(begin_removing(brokers));
    return verb == Verb::remove ? remove(brokers) : base::ok();
}

base::Status Conductor::begin_removing(const std::vector<int32_t>& brokers) {
    RETURN_IF_ERROR(
        send_request([&](cli::KafkaClient& client) { return cli::set_leaving(client, brokers); }));
    return wait_for_balancer(are_in_states(brokers, {"leaving", "left"}), effect_timeout_seconds,
                             "not all of them are leaving");
}

base::Status Conductor::remove(const std::vector<int32_t>& brokers) {
    RETURN_IF_ERROR(wait_for_balancer(are_in_states(brokers, {"left"}), emptying_timeout_seconds,
                                      "not all of them are empty"));
    RETURN_IF_ERROR(perform({FaultAction::remove, brokers}));
    return wait_for_balancer(are_in_states(brokers, {""}), recovery_timeout_seconds,
                             "not all of them are unregistered");
}

base::Status Conductor::destroy(const std::vector<int32_t>& brokers) {
    RETURN_IF_ERROR(wait_in_sync(in_sync_timeout_seconds));
    RETURN_IF_ERROR(perform({FaultAction::destroy, brokers}));
    return wait_until([&] { return are_out(brokers, watch_.now()); }, effect_timeout_seconds,
                      "a destroyed broker is still in an ISR");
}

/// A request may fail while a controller is elected, so only a signal, or a cluster without a
/// running balancer, ends the wait early.
base::Status Conductor::wait_for_balancer(base::Function<bool(const BalanceStatus&)> reached,
                                          double seconds, const std::string& what) {
    BalanceStatus last;
    base::Status fetched;
    const auto is_over = [&] {
        fetched = send_request([&](cli::KafkaClient& client) -> base::Status {
            ASSIGN_OR_RETURN(last, cli::balance_status(client));
            return cli::require_balancer_on(last);
        });
        if (fetched.ok()) return reached(last);
        return absl::IsFailedPrecondition(fetched) || absl::IsCancelled(fetched);
    };
    base::Status waited = wait_until(is_over, seconds, what);
    if (waited.ok()) return fetched;
    if (!absl::IsDeadlineExceeded(waited)) return waited;
    std::string cause = fetched.ok() ? cli::balance_headline(last) : base::message(fetched);
    if (fetched.ok() && !last.stalls.empty()) cause += "; " + cli::stall_text(last.stalls.front());
    return absl::DeadlineExceededError(base::message(waited) + "; balancer: " + cause);
}

/// Small moves may begin and end between two requests, so it also ends if none is left.
base::Status Conductor::wait_for_moves(double seconds) {
    return wait_for_balancer(
        [&](const BalanceStatus& status) {
            return !status.moves.empty() || is_balanced(status, all());
        },
        seconds, "no replica moves");
}

base::Status Conductor::wait_until_balanced(double seconds) {
    RETURN_IF_ERROR(
        wait_for_balancer([&](const BalanceStatus& status) { return is_balanced(status, all()); },
                          seconds, "the cluster is not balanced"));
    RETURN_IF_ERROR(wait_in_sync(seconds));
    if (!runs_balancer()) return base::ok();
    // The balancer evens out the preferred leaders. After a failover, which an overloaded machine
    // causes too, the controller returns leadership to them only every five minutes.
    return send_request([](cli::KafkaClient& client) {
        return cli::elect_leaders(client, std::nullopt, cli::Election::preferred).status();
    });
}

base::Status Conductor::set_balancer_mode(const char* mode) {
    const cli::Alteration change{.owner = load_.options.topics.front(),
                                 .options = {{config::balancer_mode, mode}}};
    return send_request([&](cli::KafkaClient& client) {
        return cli::alter_configs(client, {change}, "can't set the balancer's mode");
    });
}

base::Status Conductor::finish() {
    base::Status counted = send_request([&](cli::KafkaClient& client) -> base::Status {
        ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::nullopt));
        placement_ = placement_of(metadata, all());
        return base::ok();
    });
    // After any other error only the expectations that need the counts are missed.
    if (absl::IsCancelled(counted)) return counted;
    if (!runs_balancer()) return base::ok();
    base::Status status =
        send_request([](cli::KafkaClient& client) { return cli::enable_balancer(client, false); });
    if (status.ok()) status = wait_in_sync(in_sync_timeout_seconds);
    if (!status.ok()) failed_ = "wait until the last moves have ended";
    return status;
}

base::Status Conductor::send_request(base::Function<base::Status(cli::KafkaClient&)> send) const {
    cli::Interruption interruption([this] { return signals_.wait({}).has_value(); });
    ASSIGN_OR_RETURN(cli::KafkaClient client, connect());
    const base::Status sent = client.retry([&] { return send(client); });
    return interruption.has_come() ? absl::CancelledError("interrupted") : sent;
}

}  // namespace lab
