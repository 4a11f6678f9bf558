// What a monitor answers, by path.
#include <charconv>

#include "broker/metrics/table.h"
#include "broker/monitor/cluster_json.h"
#include "broker/monitor/core.h"
#include "broker/services.h"
#include "io/process.h"
#include "replication/partitions.h"

namespace broker {

using http::Response;
using http::Target;

namespace {

constexpr std::string_view kBrokers = "/v1/brokers/", kCanRestart = "/can-restart";
constexpr std::string_view kConsole = "/console";

Response response(const probes::Verdict& verdict, const Target& target) {
    return {verdict.ok() ? 200 : 503, verdict.text(target.query.contains("verbose"))};
}

Response json(int status, std::string body) {
    return {status, std::move(body), "application/json"};
}

/// The broker of "/v1/brokers/3/can-restart"; -1 if it is no number.
base::BrokerId broker_in(std::string_view path) {
    path.remove_prefix(kBrokers.size());
    path.remove_suffix(kCanRestart.size());
    int32_t id = -1;
    const auto [end, error] = std::from_chars(path.data(), path.data() + path.size(), id);
    const bool whole = error == std::errc{} && end == path.data() + path.size();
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
    std::string path;
    void (Core::*answer)(const Target&, Reply);
    std::string help;
};

const std::vector<Monitor::Core::Route>& Monitor::Core::routes() {
    static const std::vector<Route> all{
        {"/livez", &Core::live, "200 unless the process should be restarted"},
        {"/startedz", &Core::started,
         "200 once it has started; /livez covers a start that takes long"},
        {"/readyz", &Core::ready, "200 if it serves; after a start, once its replicas are in sync"},
        {"/metrics", &Core::tell_metrics, "for Prometheus"},
        {"/v1/cluster", &Core::cluster, "cluster health and brokers"},
        {"/v1/partitions", &Core::partitions, "?topic= &state= &limit= &after="},
    };
    return all;
}

void Monitor::Core::answer(const http::Request& request, Reply reply) {
    const auto& path = request.target.path;
    if (path == kConsole || path.starts_with(std::string(kConsole) + "/"))
        return console(request, std::move(reply));
    auth_.admit(request, [this, target = request.target,
                          reply = std::move(reply)](std::optional<Response> refusal) mutable {
        if (refusal) reply(*std::move(refusal));
        else answer_admitted(target, std::move(reply));
    });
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

void Monitor::Core::answer_admitted(const Target& target, Reply reply) {
    for (const auto& route : routes())
        if (target.path == route.path) return (this->*route.answer)(target, std::move(reply));
    if (target.path == "/") return index(target, std::move(reply));
    if (target.path.starts_with(kBrokers) && target.path.ends_with(kCanRestart) &&
        target.path.size() > kBrokers.size() + kCanRestart.size())
        return can_restart(target, std::move(reply));
    reply({404, "there is no " + target.path + "; / lists what there is\n"});
}

void Monitor::Core::index(const Target&, Reply reply) {
    std::string out =
        std::string(kConsole) + "  the web console: brokers, topics, messages and groups\n";
    for (const auto& route : routes()) out += route.path + "  " + route.help + "\n";
    out += std::string(kBrokers) + "ID" + std::string(kCanRestart) +
           "  200 if that broker can be taken down, or 409 with what blocks it\n";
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
    out.active = standing_.active;
    out.image = image_;
    out.failovers_ms = failovers_ms_;
    out.process = io::process_use();
    out.http_logins.failed = auth_.failed_logins();
    out.http_authorizations.denied = auth_.denials();
    if (audit_) out.audit_counts = audit_->counts();
    out.certificates = access_.certificates();
    out.wall_clock = io::wall_clock();
    if (services_) {
        const auto add = [&out](const char* name, const io::MemoryBudget& budget) {
            out.memory.push_back({name, budget.size(), budget.used()});
        };
        add("requests", services_->memory.requests);
        add("forwarded", services_->memory.forwarded);
        add("responses", services_->memory.responses);
        out.failed_dirs = failed_dirs(services_->partitions);
        out.cleaning = services_->partitions.cleaning();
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
    const auto id = broker_in(target.path);
    // What was true when it last heard of the cluster says nothing of now.
    if (stage_ != probes::Stage::serving || !node().hears_controller)
        return reply({503, "this node may have outdated metadata; ask another one\n"});
    if (image_->broker(id) == nullptr)
        return reply({404, "there is no such broker; /v1/cluster lists them\n"});
    auto found = monitor::restart_json(*image_, settings_.static_configs, id);
    reply(json(found.can_restart ? 200 : 409, std::move(found.json)));
}

}  // namespace broker
