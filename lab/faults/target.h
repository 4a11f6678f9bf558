#pragma once
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "cli/terminal/common.h"
#include "lab/scenario/fault_action.h"

namespace cli::trial {

using lab::Deed;

/// As in "kill broker 2".
inline std::string_view name_of(Deed deed) { return lab::deed_names[static_cast<size_t>(deed)]; }

struct Act {
    Deed deed = Deed::start;
    std::vector<int32_t> brokers;
    std::vector<int32_t> others{};
    double seconds = 0;  // that each sync takes on a slow disk, or a clock is moved by
    std::string topic{};
    /// Whether clients see by now that it is done; empty: they would not.
    std::function<bool()> is_seen{};
    int megabytes = 0;  // of a bulk, or a second on a slow network
    lab::Damage damage = lab::Damage::flip_tail;
    /// Receives what exactly was done, where that is left to chance; may be empty.
    std::function<void(const std::string&)> tell{};
};

/// HOST:PORT, by broker.
using Addresses = std::map<int32_t, std::string>;
/// "kill broker 2", "cut broker 0 from broker 1, broker 2"; with the addresses that are given.
std::string text_of(const Act&, const Addresses& = {});

/// kFailedPrecondition: "kill is not possible here, because ", and what to do about it.
base::Status not_possible(Deed, const std::string& reason);

/// The cluster that faults are done to, whatever it runs on.
class Target {
  public:
    virtual ~Target() = default;

    /// "3 local brokers, Moldau 0.1.0"
    virtual std::string text() const = 0;
    /// How clients get in.
    virtual const Common& clients() const = 0;
    /// kFailedPrecondition, with the reason: it is not possible here.
    virtual base::Status can(Deed) const = 0;
    /// Returns once it is done; of a start, once all of them serve. kCancelled: interrupted.
    virtual base::Status carry_out(const Act&) = 0;
    /// The lab was interrupted: people are asked for nothing any more.
    virtual void hurry() {}
    /// Brokers that are known not to run.
    virtual std::vector<int32_t> ended() const { return {}; }
    /// kInternal: a broker has ended, and nothing that was done to it may have ended it; how it
    /// did, and what it said last. Each is told once.
    virtual base::Status look_for_crashes() { return base::ok(); }
    /// Whether a deed surely had its effect, though it may be that nobody saw it: what ended is
    /// replaced at once.
    virtual bool is_sure(Deed) const { return false; }
    /// Whether a person has to do it, who may take any time to begin.
    virtual bool is_manual(Deed) const { return false; }
    /// Whether it is somebody else's: it goes on after the lab, and what was ended may be started
    /// again before it is healed.
    virtual bool is_foreign() const { return false; }
    /// Whether a broker has run into a fault that others need not see. Nothing: nobody can tell.
    virtual std::optional<bool> has_met(Deed, int32_t /*broker*/) const { return std::nullopt; }
    /// Whether every partition of any topic has a running leader, if most of its replicas run.
    virtual bool is_led() const { return true; }
    /// Whether all is well beside the replicas, which are `in_sync` or not; asked again and again
    /// after a fault. The lab's own brokers get what a supervisor would do for them meanwhile.
    virtual base::Result<bool> is_settled(bool in_sync) { return in_sync; }
    /// What was not well beside them when that was asked last; empty: nothing that is known.
    virtual std::string unsettled() const { return ""; }

    /// Where a broker has its logs, for who compares replicas.
    struct Data {
        int32_t broker = 0;
        std::string directory;
    };
    /// Ends all brokers in order, if they are the lab's own; the data that is left.
    virtual base::Result<std::vector<Data>> end() { return std::vector<Data>{}; }
};

}  // namespace cli::trial
