#include "broker/console/cluster.h"

#include <algorithm>
#include <cctype>
#include <set>
#include <vector>

#include "broker/monitor/cluster_json.h"
#include "io/host.h"
#include "metadata/drained.h"
#include "metadata/partition_state.h"
#include "spdlog/fmt/fmt.h"

namespace broker::console {

namespace {

using base::BrokerId;
using metadata::Image;
using metadata::Partition;
using metadata::PartitionState;

using Ids = std::set<BrokerId>;

/// What a broker has to do.
struct Load {
    size_t leads = 0;
    size_t replicas = 0;
    size_t out_of_sync = 0;
};

/// One look at all partitions.
struct Totals {
    size_t partitions = 0;
    size_t offline = 0;
    size_t under_min_isr = 0;     // with a leader
    size_t under_replicated = 0;  // and nothing worse
    size_t moving = 0;
    size_t alone = 0;        // with one replica
    Ids awaited;             // any of these can lead what is offline
    bool may_force = false;  // an unclean election would give some of those a leader
    size_t offline_replicas = 0;
    std::string first_offline_replica;  // "orders-3 on broker 2"
    Ids missing;                        // whose replicas are not in sync
    std::map<BrokerId, Load> loads;
};

void count(const Partition& p, const PartitionState& state, Totals& out) {
    ++out.partitions;
    if (state.offline) {
        ++out.offline;
        const auto awaited = metadata::awaited_replicas(p);
        out.awaited.insert(awaited.begin(), awaited.end());
        if (!p.log_reports.empty()) out.may_force = true;
    } else if (state.under_min_isr) {
        ++out.under_min_isr;
    } else if (state.under_replicated) {
        ++out.under_replicated;
    }
    if (!p.adding_replicas.empty() || !p.removing_replicas.empty()) ++out.moving;
    if (p.replicas.size() == 1) ++out.alone;
    if (!state.offline) ++out.loads[p.leader].leads;
    for (const auto id : p.replicas) {
        auto& load = out.loads[id];
        ++load.replicas;
        if (std::ranges::find(p.isr, id) != p.isr.end()) continue;
        ++load.out_of_sync;
        if (state.under_replicated) out.missing.insert(id);
    }
}

Totals count(const Image& image, const config::Configs& static_configs) {
    Totals out;
    const metadata::PartitionStates states(image, static_configs);
    for (const auto& [name, topic] : image.topics())
        for (const auto& p : topic->partitions) {
            count(*p, states.of(*topic, *p), out);
            for (const auto id : p->replicas)
                if ((p->is_offline(id) || p->is_corrupt(id)) && out.offline_replicas++ == 0)
                    out.first_offline_replica =
                        fmt::format("{}-{} on broker {}", name, p->index, id.value);
        }
    return out;
}

/// "2, 3 and 4".
std::string listed(const Ids& ids, const char* last) {
    std::string out;
    size_t left = ids.size();
    for (const auto id : ids) {
        out += std::to_string(id.value);
        --left;
        if (left > 0) out += left == 1 ? last : ", ";
    }
    return out;
}
std::string brokers(const Ids& ids) {
    return (ids.size() == 1 ? "broker " : "brokers ") + listed(ids, " and ");
}

std::string capital(std::string text) {
    text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
    return text;
}

std::string partitions(size_t count, const char* one, const char* more) {
    return count == 1 ? fmt::format("1 partition {}", one)
                      : fmt::format("{} partitions {}", count, more);
}

/// What is wrong, the worst first.
class Problems {
  public:
    void bad(const std::string& what, const std::string& to_do, const char* see) {
        add("bad", what, to_do, see);
    }
    void warn(const std::string& what, const std::string& to_do, const char* see) {
        add("warn", what, to_do, see);
    }
    void note(const std::string& what, const std::string& to_do, const char* see) {
        add("info", what, to_do, see);
    }
    Json take() { return std::move(all_); }

  private:
    void add(const char* level, const std::string& what, const std::string& to_do,
             const char* see) {
        all_.push_back({{"level", level}, {"what", what}, {"to_do", to_do}, {"see", see}});
    }
    Json all_ = Json::array();
};

std::string how_to_get_leaders(const Totals& totals) {
    std::string out = totals.awaited.empty()
                          ? "Bring back the brokers that have their replicas."
                          : fmt::format("Bring back broker {}: they recover by themselves then.",
                                        listed(totals.awaited, " or "));
    if (totals.may_force)
        out +=
            " To go on with the longest log in service, and accept that records may be lost: "
            "moldau partition elect TOPIC --unclean";
    return out;
}

void add_staleness(const Contact& contact, Problems& out) {
    if (contact.controller < 0)
        out.bad("No controller is active.",
                "Start controllers until a majority of them runs: they elect the active one by "
                "themselves. Until then nothing can be created or changed, and no partition gets a "
                "new leader.",
                "controllers");
    else if (!contact.in_session)
        out.bad("This broker has lost its session with the controller.",
                "Open the console of another broker. The log of this one has the cause.", "");
    if (contact.stale())
        out.bad("The current state of brokers and partitions is unknown.",
                "All that follows is the last state that this broker learned. More brokers may be "
                "down, and reads and writes may fail. If only this broker is cut off, the others "
                "know better.",
                "");
}

Json problems(const Image& image, const Totals& totals, const Contact& contact) {
    Problems out;
    add_staleness(contact, out);
    Ids away, drained;
    for (const auto& [id, broker] : image.brokers()) {
        if (broker->fenced) away.insert(id);
        else if (metadata::drained(image, id)) drained.insert(id);
    }
    if (totals.offline > 0)
        out.bad(partitions(totals.offline, "has", "have") + " no leader, and can't be used.",
                how_to_get_leaders(totals), "partitions?state=offline");
    if (totals.offline_replicas > 0)
        out.bad(totals.offline_replicas == 1
                    ? fmt::format("The replica of {} is offline.", totals.first_offline_replica)
                    : fmt::format("{} replicas are offline, among them {}.",
                                  totals.offline_replicas, totals.first_offline_replica),
                "A replica is offline when its log can't be opened, has failed or has a corrupt "
                "segment. Its broker's log has the cause.",
                "");
    if (!away.empty())
        out.bad(capital(brokers(away)) + (away.size() == 1 ? " is" : " are") + " out of service.",
                "Start what is not running. Where a process runs, the end of its log says what it "
                "waits for. To remove a broker for good: moldau broker decommission ID",
                "");
    const std::string wait =
        totals.missing.empty()
            ? ""
            : fmt::format("Replicas on {} are not in sync. ", brokers(totals.missing));
    if (totals.under_min_isr > 0)
        out.bad(partitions(totals.under_min_isr, "has", "have") +
                    " too few replicas in sync, so acks=all is refused.",
                wait +
                    "What was acknowledged is safe. If the brokers don't come back soon, move "
                    "their partitions: moldau partition move --from ID",
                "partitions?state=under-min-isr");
    if (totals.under_replicated > 0)
        out.warn(
            partitions(totals.under_replicated, "has", "have") + " a replica that is not in sync.",
            wait + (contact.stale() ? "Further replicas may have failed since."
                                    : "Nothing is refused, but one more failure may change that."),
            "partitions?state=under-replicated");
    if (totals.moving > 0)
        out.note(partitions(totals.moving, "moves", "move") + " to other brokers.",
                 "To see how far: moldau partition status --watch", "");
    if (!drained.empty())
        out.note(capital(brokers(drained)) + (drained.size() == 1 ? " is" : " are") + " drained.",
                 "It leads only what no other broker can. To end that: moldau broker undrain ID",
                 "");
    if (totals.alone > 0 && image.brokers().size() > 1)
        out.note(partitions(totals.alone, "has", "have") + " a single replica.",
                 "Nobody can take over if its broker dies. To give it more: moldau partition move "
                 "TOPIC:PARTITION --to ID,ID,ID",
                 "");
    return out.take();
}

Json broker_row(const Image& image, const metadata::Broker& broker, const Load& load) {
    auto listeners = Json::array();
    for (const auto& at : broker.endpoints)
        listeners.push_back(at.listener + "://" + io::host_port(at.host, at.port));
    return {{"broker", broker.id.value},
            {"state", monitor::state_of(image, broker)},
            {"rack", broker.rack ? Json(*broker.rack) : Json()},
            {"listeners", std::move(listeners)},
            {"leads", load.leads},
            {"replicas", load.replicas},
            {"out_of_sync", load.out_of_sync}};
}

}  // namespace

http::Response overview(const Image& image, const config::Configs& static_configs,
                        const Contact& contact) {
    auto totals = count(image, static_configs);
    auto rows = Json::array();
    for (const auto& [id, broker] : image.brokers())
        rows.push_back(broker_row(image, *broker, totals.loads[id]));
    return answer({{"cluster", image.cluster_id()},
                   {"controller", contact.controller < 0 ? Json() : Json(contact.controller)},
                   {"stale", contact.stale()},
                   {"topics", image.topics().size()},
                   {"partitions", totals.partitions},
                   {"problems", problems(image, totals, contact)},
                   {"brokers", std::move(rows)}});
}

}  // namespace broker::console
