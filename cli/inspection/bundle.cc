#include "cli/inspection/bundle.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "cli/client/access.h"
#include "cli/inspection/checklist.h"
#include "cli/schemas/transport.h"
#include "cli/terminal/progress.h"
#include "cli/terminal/time_text.h"
#include "common/config/listeners.h"
#include "common/io/host.h"

namespace cli {
namespace {

constexpr std::chrono::seconds kHttpTimeout{5};

Json changed_options_json(const Inspection::Options& options) {
    auto out = Json::object();
    for (const auto& [name, option] : options)
        if (!option.is_default) out[name] = without_url_secrets(option.value);
    return out;
}

Json balancer_json(const BalanceStatus& status) {
    return {{"state", status.state},
            {"detail", status.detail},
            {"moves", status.moves.size()},
            {"stalls", status.stall_count}};
}

base::Result<std::string> http_url_of(const Inspection::Broker& broker) {
    RETURN_IF_ERROR(broker.options.status());
    ASSIGN_OR_RETURN(
        const auto listener,
        config::resolve_http("http.listener", value_of(*broker.options, "http.listener")));
    if (!listener) return base::precondition("it has no http.listener");
    return (config::uses_tls(listener->protocol) ? "https://" : "http://") +
           io::host_port(broker.host, listener->port);
}

class BundleCollector {
  public:
    explicit BundleCollector(RegistryTransport http) : http_(std::move(http)) {}

    Bundle collect(const Inspection& cluster) {
        const auto quorum_json = [](const Quorum& quorum) { return json_of(rows_of(quorum)); };
        Json content{{"version", MOLDAU_VERSION},
                     {"time", utc_text(io::wall_clock())},
                     {"status", cluster.health.json()},
                     {"checks", json_of(run_checklist(cluster))},
                     {"quorum", part("the quorum", cluster.quorum, quorum_json)},
                     {"features", part("the features", cluster.features,
                                       [](const auto& all) { return json_of(all); })},
                     {"balancer", part("the balancer", cluster.balance, balancer_json)},
                     {"topics_may_be_stale", !cluster.health.controller},
                     {"topics", part("the topics", cluster.topics,
                                     [this](const auto& all) { return topics_json(all); })},
                     {"brokers", part("the brokers", cluster.brokers,
                                      [this](const auto& all) { return brokers_json(all); })}};
        content["missing"] = missing_;
        return {std::move(content), missing_};
    }

  private:
    /// Returns null for a part that could not be read, and records why.
    template <class T, class ToJson>
    Json part(const std::string& subject, const base::Result<T>& value, ToJson to_json) {
        if (value.ok()) return to_json(*value);
        const std::string error = base::message(value.status());
        missing_.push_back(subject + ": " + error.substr(0, error.find('\n')));
        return nullptr;
    }

    base::Result<std::string> get(const std::string& url, const std::string& path) {
        ASSIGN_OR_RETURN(auto response, http_(url, {"GET", path}, kHttpTimeout));
        // A probe explains itself with 503.
        if (response.status == 200 || response.status == 503) return std::move(response.body);
        return base::precondition(absl::StrCat(url, path, " returns ", response.status));
    }

    base::Result<Json> read_http(const Inspection::Broker& broker, const std::string& subject) {
        const auto lines = [](const std::string& text) {
            return Json(std::vector<std::string>(absl::StrSplit(text, '\n', absl::SkipEmpty())));
        };
        const auto parse = [](const std::string& text) {
            Json parsed = Json::parse(text, nullptr, false);
            return parsed.is_discarded() ? Json(text) : parsed;
        };
        ASSIGN_OR_RETURN(const std::string url, http_url_of(broker));
        ASSIGN_OR_RETURN(const std::string probe, get(url, "/readyz?verbose"));
        return Json{
            {"readyz", lines(probe)},
            {"timeline", part(subject + "timeline", get(url, "/console/api/timeline"), parse)},
            {"metrics", part(subject + "metrics", get(url, "/metrics"), lines)}};
    }

    Json topics_json(const std::vector<Inspection::Topic>& topics) {
        auto out = Json::array();
        for (const auto& [metadata, min_isr, options] : topics) {
            const std::string name = metadata.name.value_or("");
            auto partitions = Json::array();
            for (const auto& p : metadata.partitions)
                partitions.push_back({{"partition", p.partition_index},
                                      {"leader", p.leader_id},
                                      {"replicas", p.replica_nodes},
                                      {"isr", p.isr_nodes},
                                      {"offline", p.offline_replicas}});
            out.push_back(
                {{"topic", name},
                 {"min_isr", min_isr > 0 ? Json(min_isr) : Json()},
                 {"options", part("topic " + name + ", options", options, changed_options_json)},
                 {"partitions", std::move(partitions)}});
        }
        return out;
    }

    Json brokers_json(const std::vector<Inspection::Broker>& brokers) {
        Progress progress;
        auto out = Json::array();
        for (const Inspection::Broker& broker : brokers) {
            const std::string subject = absl::StrCat("broker ", broker.id, ", ");
            progress.tell(absl::StrCat("reading the metrics of broker ", broker.id), std::nullopt);
            out.push_back(
                {{"broker", broker.id},
                 {"host", broker.host},
                 {"rack", broker.rack ? Json(*broker.rack) : Json()},
                 {"options", part(subject + "options", broker.options, changed_options_json)},
                 {"log_dirs", part(subject + "log directories", broker.log_dirs, std::identity())},
                 {"http", part(subject + "HTTP", read_http(broker, subject), std::identity())}});
        }
        return out;
    }

    RegistryTransport http_;
    std::vector<std::string> missing_;
};

}  // namespace

std::string without_url_secrets(const std::string& value) {
    const size_t url = value.find("://");
    return url != std::string::npos && value.find_first_of("@?", url) != std::string::npos
               ? kHiddenValue
               : value;
}

base::Result<Bundle> collect_bundle(const Common& common) {
    ASSIGN_OR_RETURN(auto properties,
                     read_client_settings(common.command_config, common.properties));
    // The HTTP port accepts the brokers' credentials. Those of a registry must not reach it.
    std::erase_if(properties, [](const auto& entry) {
        return entry.first.starts_with("schema.registry.") ||
               entry.first.starts_with("basic.auth.") || entry.first.starts_with("bearer.auth.");
    });
    ASSIGN_OR_RETURN(RegistrySettings http, parse_registry_settings(properties));
    http.discovered = true;
    ASSIGN_OR_RETURN(const Inspection inspection, inspect(common));
    if (inspection.health.answering == 0)
        return base::unavailable(inspection.health.problems().front());
    return BundleCollector(curl_transport(http)).collect(inspection);
}

}  // namespace cli
