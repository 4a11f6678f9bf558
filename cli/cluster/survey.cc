#include "cli/cluster/survey.h"

#include <algorithm>
#include <thread>

#include "absl/strings/str_split.h"
#include "cli/cluster/backups.h"
#include "cli/cluster/describe.h"
#include "common/base/contains.h"
#include "common/config/pseudo_options.h"

namespace cli {
namespace {

using std::chrono::milliseconds;

constexpr char kMigrationOption[] = "controller.listener.ssl.migration.enable";

/// Those of the options that the broker has, if it shows them to this user.
std::vector<Config> own_configs(KafkaClient& client, const Witness& of,
                                const std::vector<std::string>& names) {
    const auto& brokers = of.cluster.brokers;
    const auto self = std::ranges::find_if(brokers, [&of](const auto& b) {
        return same_place({b.host, static_cast<uint16_t>(b.port)}, of.address);
    });
    // Who asks without the right to is in the log.
    constexpr int32_t may_describe_configs = 1 << 10;
    if (self == brokers.end() ||
        (of.cluster.cluster_authorized_operations & may_describe_configs) == 0)
        return {};
    const auto connection = client.any();
    if (!connection.ok()) return {};
    return describe_configs(**connection, ConfigOf::broker, {std::to_string(self->broker_id)},
                            names, client.deadline())
        .value_or(std::vector<Config>());
}

base::Status ask(Witness& witness, const Access& access, Deadline deadline) {
    ASSIGN_OR_RETURN(KafkaClient client,
                     KafkaClient::connect(witness.address.text(), access, deadline));
    ASSIGN_OR_RETURN(witness.cluster, client.retry([&] { return describe_cluster(client); }));
    for (const Config& config :
         own_configs(client, witness, {kMigrationOption, config::kCertificateWarnings})) {
        if (config.name == kMigrationOption) witness.mixed = config.value == "true";
        if (config.name == config::kCertificateWarnings)
            witness.certificate_warnings = absl::StrSplit(config.value, '\n', absl::SkipEmpty());
    }
    if (const auto broker = broker_with_backups(client);
        !absl::IsFailedPrecondition(broker.status()))
        witness.backups = describe_backups(client, broker, false);
    // Between two controllers there is none for a moment.
    const auto quorum = client.retry([&]() -> base::Result<Quorum> {
        auto described = describe_quorum(client);
        // Kafka's protocol has no error code for this.
        const std::string error = base::message(described.status());
        if (const size_t at = error.find("The majority is lost"); at != std::string::npos) {
            witness.lost_majority = error.substr(at, error.find('\n', at) - at);
            return base::data_loss(witness.lost_majority);
        }
        ASSIGN_OR_RETURN(Quorum out, std::move(described));
        if (out.leader_id < 0) return absl::AbortedError("no controller is active");
        return out;
    });
    witness.quorum_known = !absl::IsFailedPrecondition(quorum.status());
    if (quorum.ok()) witness.quorum = *quorum;
    return base::ok();
}

/// A line: what to do about it is for who knows what else is wrong.
std::string first_line(const std::string& text) { return text.substr(0, text.find('\n')); }

/// The first broker that answers decides which cluster is meant.
void disregard_other_clusters(Survey& survey) {
    std::string meant;
    for (Witness& witness : survey.witnesses) {
        const std::string id = witness.answers() ? witness.cluster.cluster_id : "";
        if (meant.empty()) meant = id;
        if (id.empty() || id == meant) continue;
        witness = {witness.address, witness.address.text() + " belongs to another cluster, " + id};
    }
}

void ask_each(const std::vector<Endpoint>& addresses, const Access& access, milliseconds patience,
              Survey& out) {
    const Deadline deadline = std::chrono::steady_clock::now() + patience;
    const size_t first = out.witnesses.size();
    for (const Endpoint& address : addresses) out.witnesses.emplace_back().address = address;
    std::vector<std::thread> threads;
    for (size_t i = first; i < out.witnesses.size(); ++i)
        threads.emplace_back([&witness = out.witnesses[i], &access, deadline] {
            if (const auto asked = ask(witness, access, deadline); !asked.ok())
                witness.silence = first_line(base::message(asked));
        });
    for (auto& thread : threads) thread.join();
    disregard_other_clusters(out);
}

}  // namespace

const Witness* Survey::best() const {
    const auto epoch = [](const Witness& w) { return w.quorum ? w.quorum->leader_epoch : -1; };
    const Witness* out = nullptr;
    for (const Witness& w : witnesses)
        if (w.answers() && (out == nullptr || epoch(w) > epoch(*out))) out = &w;
    return out;
}

const Witness* Survey::at(const Endpoint& address) const {
    const auto found = std::ranges::find_if(
        witnesses, [&](const Witness& w) { return same_place(w.address, address); });
    return found == witnesses.end() ? nullptr : &*found;
}

Survey survey(const std::vector<Endpoint>& named, const Access& access, milliseconds patience) {
    Survey out;
    std::vector<Endpoint> once;
    for (const Endpoint& address : named)
        if (!base::contains(once, address)) once.push_back(address);
    ask_each(once, access, patience, out);
    const Witness* best = out.best();
    if (best == nullptr) return out;
    std::vector<Endpoint> others;
    for (const auto& b : best->cluster.brokers) {
        const Endpoint address{b.host, static_cast<uint16_t>(b.port)};
        if (!b.is_fenced && out.at(address) == nullptr) others.push_back(address);
    }
    ask_each(others, access, patience, out);
    return out;
}

}  // namespace cli
