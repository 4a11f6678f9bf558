#pragma once
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/lab/scenario/fault_action.h"
#include "cli/terminal/common.h"
#include "common/base/status.h"

namespace lab {

/// As in "kill broker 2".
inline std::string_view name_of(FaultAction action) {
    return action_names[static_cast<size_t>(action)];
}

struct ActionRequest {
    FaultAction action = FaultAction::start;
    std::vector<int32_t> brokers;
    std::vector<int32_t> others{};
    double seconds = 0;  // of a pause, of each slow sync or DNS lookup, or the clock offset
    std::string topic{};
    /// Whether the effect is visible to clients yet. Empty if it never will be.
    std::function<bool()> is_observed{};
    int megabytes = 0;  // the size of a bulk
    int bytes = 0;  // per second on a slow network, or the size of the largest packet that passes
    Damage damage = Damage::flip_tail;
    std::string option{};  // key=value, or the rule of an aimed fault
    /// Receives a description of any random choice that was made, or a command's response. May be
    /// empty.
    std::function<void(const std::string&)> on_detail{};
};

/// HOST:PORT, by broker.
using Addresses = std::map<int32_t, std::string>;
/// "kill broker 2", "cut broker 0 from broker 1, broker 2"; with any addresses that are given.
std::string text_of(const ActionRequest&, const Addresses& = {});

/// Returns kFailedPrecondition with "kill is not possible here, because ", the reason and advice.
base::Status not_possible(FaultAction, const std::string& reason);

/// The cluster that faults are injected into, whatever it runs on.
class Target {
  public:
    virtual ~Target() = default;

    /// "3 local brokers, Moldau 0.1.0"
    virtual std::string text() const = 0;
    /// How clients connect.
    virtual const cli::Common& clients() const = 0;
    /// Returns kFailedPrecondition, with the reason, if this cluster does not support the action.
    virtual base::Status check_supported(FaultAction) const = 0;
    /// Blocks until the action is complete; for a start, until all its brokers serve. kCancelled:
    /// interrupted.
    virtual base::Status execute(const ActionRequest&) = 0;
    /// Called after an interruption, from which on the operator is no longer prompted.
    virtual void on_interrupt() {}
    /// Brokers that are known to be down.
    virtual std::vector<int32_t> ended() const { return {}; }
    /// Brokers that are not in the cluster: not added yet, removed or destroyed.
    virtual std::vector<int32_t> absent() const { return {}; }
    /// Returns kInternal, with the exit status and the end of the log, if a broker has exited
    /// although no fault explains it. Each crash is reported once.
    virtual base::Status check_for_crashes() { return base::ok(); }
    /// Whether the action is certain to take effect even if that is never observed, because a
    /// terminated broker is replaced immediately.
    virtual bool is_certain(FaultAction) const { return false; }
    /// Whether the operator must perform the action, which may start after any delay.
    virtual bool is_manual(FaultAction) const { return false; }
    /// Whether the lab did not start the cluster. It then outlives the lab, and a terminated broker
    /// may be restarted before the heal.
    virtual bool is_external() const { return false; }
    /// Whether a broker has hit a fault that may be invisible to other nodes; nullopt if unknown.
    virtual std::optional<bool> has_hit_fault(FaultAction, int32_t /*broker*/) const {
        return std::nullopt;
    }
    /// The number of requests that an armed rule has hit.
    virtual uint64_t hits_of(const std::string& /*rule*/) const { return 0; }
    /// Whether every partition of any topic has a running leader, if most of its replicas run.
    virtual bool is_led() const { return true; }
    /// Whether the cluster has recovered, given whether the load's replicas are `in_sync`. It is
    /// polled after a fault. A local cluster also acts as its brokers' supervisor here.
    virtual base::Result<bool> is_settled(bool in_sync) { return in_sync; }
    /// Why the last is_settled() was false apart from those replicas, or empty if no reason is
    /// known.
    virtual std::string unsettled() const { return ""; }

    /// A broker's log directory, for comparing replicas.
    struct Data {
        int32_t broker = 0;
        std::string directory;
    };
    /// Shuts down all brokers cleanly if the lab started them, and returns their log directories.
    virtual base::Result<std::vector<Data>> end() { return std::vector<Data>{}; }
};

}  // namespace lab
