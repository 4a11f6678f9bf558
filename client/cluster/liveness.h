#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/base/time.h"

namespace client {

/// Finds brokers that are frozen or cut off from their cluster. Such a broker keeps its connections
/// open and, if it responds at all, names itself as the leader. But the controller fences it within
/// seconds, and from then on the other brokers omit it from their metadata. So the client probes
/// each address in turn for its list of brokers. Pure.
class Liveness {
  public:
    /// Probe intervals. Urgent: while a request is overdue. Routine: while a consumer polls, since
    /// it can't distinguish an idle partition from a lost leader.
    static constexpr base::InstantMs urgent_interval_ms = 100, routine_interval_ms = 250;
    /// A request is overdue after this, which is well below broker.session.timeout.ms.
    static constexpr base::InstantMs overdue_ms = 1000;

    /// Records which broker advertises which address.
    void identify(const std::map<int32_t, std::string>& brokers);

    /// When the next probe is due.
    base::InstantMs due_at(base::InstantMs interval_ms) const { return probed_at_ + interval_ms; }
    /// Picks the next of `addresses`, round robin, if any can be probed. The address is not picked
    /// again until one of the three functions below ends its probe.
    std::optional<std::string> start_probe(const std::set<std::string>& addresses,
                                           base::InstantMs now);
    /// False if the response was ignored, because its sender is isolated.
    bool responded(const std::string& address, const std::map<int32_t, std::string>& brokers,
                   base::InstantMs now);
    void failed(const std::string& address, base::InstantMs now);
    void cancelled(const std::string& address);

    /// Addresses of brokers that another broker has recently omitted.
    const std::set<std::string>& isolated(base::InstantMs now);

  private:
    /// The brokers that one response listed.
    struct View {
        std::set<int32_t> brokers;
        base::InstantMs received_at = 0;
    };
    struct Peer {
        int32_t broker = -1;      // -1: unknown
        bool advertised = false;  // otherwise `broker` is inferred: see identify_aliases()
        bool probing = false;
        base::InstantMs probed_at = 0;
        base::InstantMs retry_at = 0;
        std::optional<View> view;  // dropped once another peer omits this one
    };

    void identify_aliases(const View& before, const View& after);
    bool is_omitted(int32_t broker) const;
    void update(base::InstantMs now);

    std::map<std::string, Peer> peers_;
    std::set<std::string> isolated_;
    std::optional<base::InstantMs> expires_at_;  // of the oldest view
    std::string last_probed_;
    base::InstantMs probed_at_ = 0;
};

}  // namespace client
