// What a monitor answers, by path.
#include <charconv>

#include "absl/strings/str_replace.h"
#include "broker/metrics/table.h"
#include "broker/monitor/cluster_json.h"
#include "broker/monitor/core.h"
#include "broker/schema_registry.h"
#include "broker/services.h"
#include "common/io/process.h"
#include "replication/partitions.h"
#include "storage/producer_budget.h"

namespace broker {

using http::Response;
using http::Target;

namespace {

Response not_found(const Target& target) {
    return {404, "there is no " + target.path + "; / lists what there is\n"};
}

Response method_not_allowed(const std::string& allow) {
    return {.status = 405, .body = "use " + allow + "\n", .headers = {{"Allow", allow}}};
}

Response response(const probes::Verdict& verdict, const Target& target) {
    return {verdict.ok() ? 200 : 503, verdict.text(target.query.contains("verbose"))};
}

Response json(int status, std::string body) {
    return {status, std::move(body), "application/json"};
}

/// Returns -1 if the text is not a number.
base::BrokerId parse_broker_id(std::string_view text) {
    int32_t id = -1;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), id);
    const bool whole = error == std::errc{} && end == text.data() + text.size();
    return {whole ? id : -1};
}

size_t failed_dirs(const replication::Partitions& partitions) {
    size_t out = 0;
    for (size_t dir = 0; dir < partitions.log_dirs().size(); ++dir)
        out += partitions.fenced(dir) ? 1 : 0;
    return out;
}

}  // namespace

struct Monitor::Core::Route {
    http::Method method;
    std::string_view pattern;
    /// Null for the console, which has its own routes and authorization.
    void (Core::*handler)(const Target&, Reply);
    std::string_view help = {};  // if empty, the index omits the route
};

const http::Router<Monitor::Core::Route>& Monitor::Core::router() {
    using enum http::Method;
    static const http::Router<Route> all(
        "", {
                {get, "/", &Core::index},
                {get, "/console", nullptr, "the web console: brokers, topics, messages and groups"},
                {get, "/console/{path...}", nullptr},
                {post, "/console/api/{path...}", nullptr},
                {get, "/livez", &Core::live, "200 unless the process should be restarted"},
                {get, "/startedz", &Core::started,
                 "200 once it has started; /livez covers a start that takes long"},
                {get, "/readyz", &Core::ready,
                 "200 if it serves; after a start, once its replicas are in sync"},
                {get, "/metrics", &Core::tell_metrics, "for Prometheus"},
                {get, "/v1/cluster", &Core::cluster, "cluster health and brokers"},
                {get, "/v1/partitions", &Core::partitions, "?topic= &state= &limit= &after="},
                {get, "/v1/brokers/{ID...}/can-restart", &Core::can_restart,
                 "200 if that broker can be taken down, or 409 with what blocks it"},
            });
    return all;
}

bool Monitor::Core::has_route(http::Method method, std::string_view path) const {
    const auto* route = router().find(method, path).route;
    // This is what enforces console.write.
    return route != nullptr && (route->handler != nullptr || console_writes(settings_));
}

void Monitor::Core::answer(const http::Request& request, Reply reply) {
    auto match = router().find(request.method, request.target.path);
    if (match.route != nullptr && match.route->handler == nullptr)
        return console(request, std::move(reply));
    auto dispatch = [this, match = std::move(match), target = request.target,
                     reply = std::move(reply)](std::optional<Response> refusal) mutable {
        if (refusal) return reply(*std::move(refusal));
        if (match.route == nullptr)
            return reply(match.allow.empty() ? not_found(target) : method_not_allowed(match.allow));
        target.parameters = std::move(match.parameters);
        (this->*match.route->handler)(target, std::move(reply));
    };
    auth_.admit(request, std::move(dispatch));
}

/// Who may see what there is decided by the console itself.
void Monitor::Core::console(const http::Request& request, Reply reply) {
    if (!console_)
        return reply({503, "brokers have a console once they serve; see /readyz?verbose\n"});
    if (console_->is_public(request.target.path))
        return console_->handle(request, std::make_shared<const Principal>(), std::move(reply));
    auth_.identify(request, [this, request,
                             reply = std::move(reply)](monitor::HttpAuth::Identity who) mutable {
        if (!who.ok()) return reply(who.error());
        console_->handle(request, *who,
                         [this, who = *who, peer = request.peer, path = request.target.path,
                          reply = std::move(reply)](Response response) mutable {
                             if (response.status == 403) auth_.note_denial(who->name, peer, path);
                             reply(std::move(response));
                         });
    });
}

void Monitor::Core::index(const Target&, Reply reply) {
    std::string out;
    for (const auto& route : router().routes()) {
        if (route.help.empty()) continue;
        out += absl::StrReplaceAll(std::string(route.pattern), {{"{", ""}, {"...", ""}, {"}", ""}});
        out.append("  ").append(route.help).append("\n");
    }
    reply({200, out});
}

void Monitor::Core::live(const Target& target, Reply reply) {
    const size_t dirs = services_ ? settings_.log_dirs.size() : 0;
    const size_t failed = services_ ? failed_dirs(services_->partitions) : 0;
    const probes::Recovered so_far{services_ ? services_->partitions.opened() : 0,
                                   io::bytes_read()};
    const auto recovery = progress_.look(stage_, so_far, io::monotonic_clock());
    auto tell = [=, reply = std::move(reply)](const std::vector<std::string>& hanging) mutable {
        auto verdict = probes::alive(hanging, dirs, failed);
        verdict.checks.push_back(recovery);
        reply(response(verdict, target));
    };
    if (!turns_) return tell({});
    turns_->ask([this, tell = std::move(tell)](const Turns::Answers& answers) mutable {
        std::vector<std::string> hanging;
        for (size_t i = 0; i < answers.size(); ++i)
            if (!answers[i]) hanging.push_back(loops_[i].name);
        tell(hanging);
    });
}

void Monitor::Core::started(const Target& target, Reply reply) {
    reply(response(probes::started(stage_, waits_for_, io::monotonic_clock() - began_), target));
}

void Monitor::Core::ready(const Target& target, Reply reply) {
    reply(response(readiness_.look(node(), io::monotonic_clock()), target));
}

metrics::Observed Monitor::Core::observed(const Metrics::Answers& answers) {
    metrics::Observed out;
    out.settings = &settings_;
    out.changes = &changes_;
    out.now = io::monotonic_clock();
    out.state = probes::state_of(node());
    out.degradations = degradations_;
    out.active = standing_.active;
    out.image = image_;
    out.failovers_ms = failovers_ms_;
    out.process = io::process_use();
    out.http_logins.failed = auth_.failed_logins();
    out.http_authorizations.denied = auth_.denials();
    if (audit_) out.audit_counts = audit_->counts();
    out.certificates = access_.certificates();
    out.wall_clock = io::wall_clock();
    if (services_ != nullptr && services_->schema_registry != nullptr) {
        const auto& registry = out.registry.emplace(services_->schema_registry->figures());
        out.http_logins.failed += registry.failed_logins;
        out.http_authorizations.denied += registry.denials;
    }
    if (services_) {
        const auto add = [&out](const char* name, const io::MemoryBudget& budget) {
            out.memory.push_back({name, budget.size(), budget.used()});
        };
        add("requests", services_->memory.requests);
        add("slow_requests", services_->memory.slow_requests);
        add("forwarded", services_->memory.forwarded);
        add("responses", services_->memory.responses);
        add("received", services_->memory.received);
        add("read_ahead", services_->memory.read_ahead);
        add("pipelines", services_->memory.pipelines);
        add("fetches", services_->memory.fetches);
        add("fetch_sessions", services_->memory.fetch_sessions);
        if (const auto& producers = storage::ProducerBudget::of_process();
            producers.size() != storage::ProducerBudget::unlimited)
            out.memory.push_back({"producers", producers.size(), producers.used()});
        out.failed_dirs = failed_dirs(services_->partitions);
        out.cleaning = services_->partitions.cleaning();
        out.background_bytes_per_s = services_->partitions.background().bytes_per_s();
        out.set_aside = services_->partitions.set_aside_stats();
    }
    history_.take(sources_, answers, out);
    return out;
}

void Monitor::Core::tell_metrics(const Target&, Reply reply) {
    auto tell = [this, reply = std::move(reply)](const Metrics::Answers& answers) mutable {
        reply({200, metrics::text_of(metrics::Scrape(observed(answers))),
               "text/plain; version=0.0.4; charset=utf-8"});
    };
    if (metrics_) metrics_->ask(std::move(tell));
    else tell({});
}

void Monitor::Core::cluster(const Target&, Reply reply) {
    reply(json(200, monitor::cluster_json(*image_, settings_.static_configs, active_controller())));
}

void Monitor::Core::partitions(const Target& target, Reply reply) {
    auto found = monitor::partitions_json(*image_, settings_.static_configs, target.query);
    if (!found.ok()) return reply({400, base::message(found.status()) + "\n"});
    reply(json(200, *std::move(found)));
}

void Monitor::Core::can_restart(const Target& target, Reply reply) {
    const auto& id_text = target.parameters.at("ID");
    if (id_text.empty()) return reply(not_found(target));
    const auto id = parse_broker_id(id_text);
    // What was true when it last heard of the cluster says nothing of now.
    if (stage_ != probes::Stage::serving || !node().hears_controller)
        return reply({503, "this node may have outdated metadata; ask another one\n"});
    if (image_->broker(id) == nullptr)
        return reply({404, "there is no such broker; /v1/cluster lists them\n"});
    auto found = monitor::restart_json(*image_, settings_.static_configs, id);
    reply(json(found.can_restart ? 200 : 409, std::move(found.json)));
}

}  // namespace broker
