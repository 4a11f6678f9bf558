#include "broker/console/console.h"

#include <utility>

#include "broker/backup_service.h"
#include "broker/console/acls.h"
#include "broker/console/backups.h"
#include "broker/console/balance.h"
#include "broker/console/configs.h"
#include "broker/console/controllers.h"
#include "broker/console/groups.h"
#include "broker/console/links.h"
#include "broker/console/messages.h"
#include "broker/console/offsets.h"
#include "broker/console/produce.h"
#include "broker/console/reset.h"
#include "broker/console/safety.h"
#include "broker/console/subjects.h"
#include "broker/console/topic_admin.h"
#include "broker/console/topic_stats.h"
#include "broker/console/users.h"
#include "broker/services.h"
#include "common/io/host.h"

namespace broker::console {

// The files of page/ and common/base/theme/, embedded by CMake.
extern const std::string_view api_js, backups_js, balance_js, charts_js, cluster_js, configs_js,
    console_css, console_html, console_js, decode_js, dom_js, forms_js, groups_js, icon_svg,
    theme_css, links_js, message_js, messages_js, produce_js, reader_js, reset_js, schemas_js,
    security_js, status_js, topic_stats_js, topics_js;

namespace {

using http::Method;
using rights::Operation;
using rights::ResourceType;

/// Each request may hold a few megabytes.
constexpr size_t kMaxConcurrentRequests = 16;

constexpr const char* kScript = "text/javascript; charset=utf-8";
constexpr const char* kStyle = "text/css; charset=utf-8";

/// A route whose response never changes.
struct StaticRoute {
    std::string_view pattern;  // below /console
    http::Response response;
    bool is_public = false;
    Method method = Method::get;
};

StaticRoute public_file(std::string_view path, std::string_view text, const char* type) {
    return {path, {.body = std::string(text), .type = type}, true};
}

const http::Router<StaticRoute>& static_routes() {
    static const http::Router<StaticRoute> all(
        "/console",
        {
            {"", {.status = 302, .headers = {{"Location", "console/"}}}},
            {"/", {.body = std::string(console_html), .type = "text/html; charset=utf-8"}},
            public_file("/api.js", api_js, kScript),
            public_file("/backups.js", backups_js, kScript),
            public_file("/balance.js", balance_js, kScript),
            public_file("/charts.js", charts_js, kScript),
            public_file("/cluster.js", cluster_js, kScript),
            public_file("/configs.js", configs_js, kScript),
            public_file("/console.css", console_css, kStyle),
            public_file("/console.js", console_js, kScript),
            public_file("/decode.js", decode_js, kScript),
            public_file("/dom.js", dom_js, kScript),
            public_file("/forms.js", forms_js, kScript),
            public_file("/groups.js", groups_js, kScript),
            public_file("/icon.svg", icon_svg, "image/svg+xml"),
            public_file("/links.js", links_js, kScript),
            public_file("/look.css", theme_css, kStyle),
            public_file("/message.js", message_js, kScript),
            public_file("/messages.js", messages_js, kScript),
            public_file("/produce.js", produce_js, kScript),
            public_file("/reader.js", reader_js, kScript),
            public_file("/reset.js", reset_js, kScript),
            public_file("/schemas.js", schemas_js, kScript),
            public_file("/security.js", security_js, kScript),
            public_file("/status.js", status_js, kScript),
            public_file("/topic_stats.js", topic_stats_js, kScript),
            public_file("/topics.js", topics_js, kScript),
        });
    return all;
}

http::Response wrong_method(const std::string& allowed) {
    auto response = error_response(405, "use " + allowed);
    response.headers.emplace_back("Allow", allowed);
    return response;
}

}  // namespace

struct Console::Route {
    enum Requirement : uint8_t {
        none,     // apart from the checks of Kafka's APIs
        cluster,  // DESCRIBE on the cluster
        topic,    // DESCRIBE on the topic in the query, if any
        /// An authorizer. Without one the console has no log-in, although the Kafka port may
        /// require one.
        login,
    };
    std::string_view pattern;  // below /console/api/
    Requirement requirement;
    void (Console::*handler)(const RequestContext&, Reply);
    Method method = Method::get;  // the server accepts other methods only with console.write
    bool reads_records = false;   // schemas count as records
};

const http::Router<Console::Route>& Console::api() {
    static const std::vector<Route> routes{
        {"visitor", Route::none, &Console::serve_session},
        {"overview", Route::cluster, &Console::serve_overview},
        {"charts", Route::cluster, &Console::serve_charts},
        {"group-chart", Route::none, &Console::serve_group_chart},
        {"timeline", Route::cluster, &Console::serve_timeline},
        {"topics", Route::none, &Console::serve_topics},
        {"topic-sizes", Route::cluster, &Console::with_topics<topic_sizes>},
        {"topic-ends", Route::none, &Console::with_topics<topic_ends>},
        {"topic-readers", Route::none, &Console::with_topics<topic_readers>},
        {"create-topic", Route::none, &Console::with_body<create_topic>, Method::post},
        {"configure-topic", Route::none, &Console::with_body<configure_topic>, Method::post},
        {"add-partitions", Route::none, &Console::with_body<add_partitions>, Method::post},
        {"users", Route::login, &Console::with_query<list_users>},
        {"set-password", Route::login, &Console::with_body<set_password>, Method::post},
        {"delete-password", Route::login, &Console::with_body<delete_password>, Method::post},
        {"acls", Route::login, &Console::with_query<list_acls>},
        {"create-acl", Route::login, &Console::with_body<create_acl>, Method::post},
        {"delete-acl", Route::login, &Console::with_body<delete_acl>, Method::post},
        {"partitions", Route::topic, &Console::serve_partitions},
        {"offsets", Route::topic, &Console::with_query<list_offsets>},
        {"messages", Route::topic, &Console::with_query<list_messages>, Method::get,
         /*reads_records=*/true},
        {"scan", Route::topic, &Console::with_query<scan_messages>, Method::get,
         /*reads_records=*/true},
        {"copy", Route::none, &Console::with_body<copy_message>, Method::post},
        {"reset-preview", Route::topic, &Console::with_query<preview_reset>},
        {"reset", Route::none, &Console::with_body<reset_offsets>, Method::post},
        {"subjects", Route::none, &Console::with_query<list_subjects>, Method::get,
         /*reads_records=*/true},
        {"subject", Route::none, &Console::with_query<describe_subject>, Method::get,
         /*reads_records=*/true},
        {"groups", Route::none, &Console::with_query<list_groups>},
        {"group", Route::none, &Console::with_query<describe_group>},
        {"configs", Route::none, &Console::with_query<describe_configs>},
        {"controllers", Route::cluster, &Console::serve_controllers},
        {"balance", Route::cluster, &Console::serve_balance},
        {"links", Route::cluster, &Console::with_query<describe_links>},
        {"backups", Route::cluster, &Console::serve_backups},
        {"deleted-topics", Route::cluster, &Console::with_query<list_deleted_topics>},
        {"produce", Route::none, &Console::with_body<produce>, Method::post},
    };
    static const http::Router<Route> all("/console/api/", routes);
    return all;
}

Console::Console(const Services& services, const std::vector<std::unique_ptr<Local>>& locals,
                 io::Shards& monitor_shards, KafkaClient& kafka)
    : settings_(services.settings),
      monitor_shards_(monitor_shards),
      kafka_(std::make_shared<KafkaClient*>(&kafka)),
      schema_registry_(std::make_shared<SchemaRegistry*>(services.schema_registry)),
      backups_(services.backups),
      timeline_(io::wall_clock()),
      charts_(settings_.id) {
    if (settings_.authorizer) authorizer_.emplace(*settings_.authorizer, nullptr);
    sampler_.emplace(monitor_shards.at(0), services, locals, [this](const Sample& sample) {
        charts_.add(sample, *image_, contact_.stale(), io::monotonic_clock());
    });
}

void Console::detach() {
    *kafka_ = nullptr;
    *schema_registry_ = nullptr;
    backups_ = nullptr;
    sampler_.reset();
}

void Console::on_image(const metadata::ImagePtr& image, const metadata::Delta& delta) {
    image_ = image;
    if (authorizer_) authorizer_->use(image->acls());
    timeline_.apply(*image, delta, io::wall_clock());
}

void Console::set_controller(int32_t id) {
    contact_.controller = id;
    timeline_.set_controller(id, io::wall_clock());
}

bool Console::is_public(const std::string& path) const {
    const auto* route = static_routes().find(Method::get, path).route;
    return route != nullptr && route->is_public;
}

std::optional<std::string> Console::origin_error(const http::Request& request) const {
    if (request.method != Method::get && request.method != Method::head)
        if (auto reason = csrf_error(request)) return reason;
    if (authorizer_) return std::nullopt;  // a log-in shows that the user meant this host
    auto known = config::ConfigView(*image_, settings_.id, settings_.static_configs)
                     .broker_list("console.hosts");
    known.push_back(io::host_name());
    for (const auto& [id, broker] : image_->brokers())
        for (const auto& at : broker->endpoints) known.push_back(at.host);
    if (is_trusted_host(request.host, known)) return std::nullopt;
    return "the name " + request.host +
           " is not known to be this cluster's. To allow it: console.hosts";
}

void Console::handle(const http::Request& request, std::shared_ptr<const Principal> principal,
                     Reply reply) {
    // Exactly one of the paths below calls it.
    const auto shared_reply = std::make_shared<Reply>(std::move(reply));
    const auto send = [shared_reply](http::Response response) {
        (*shared_reply)(with_security_headers(std::move(response)));
    };
    if (const auto* route = static_routes().find(request.method, request.target.path).route)
        return send(route->response);
    const auto match = api().find(request.method, request.target.path);
    if (match.route == nullptr && match.allow.empty())
        return send(error_response(404, "there is no such page"));
    if (const auto reason = origin_error(request)) return send(error_response(403, *reason));
    if (in_flight_ >= kMaxConcurrentRequests)
        return send(error_response(503, "too much is asked for at once; try again"));
    ++in_flight_;
    const RequestContext context{
        request, principal,
        Session(kafka_, monitor_shards_, image_, {principal, request.peer},
                {schema_registry_, monitor_shards_, principal, request.peer})};
    auto finish = [this, send](http::Response response) {
        --in_flight_;
        if (contact_.stale())
            response.headers.emplace_back("Moldau-Stale",
                                          contact_.controller < 0 ? "no-controller" : "no-session");
        send(std::move(response));
    };
    if (match.route == nullptr) return finish(wrong_method(match.allow));
    dispatch(context, *match.route, std::move(finish));
}

void Console::dispatch(const RequestContext& context, const Route& route, Reply reply) {
    if (route.requirement == Route::login && !authorizer_)
        return reply(error_response(403,
                                    "users and ACLs are managed here only by users who log in, "
                                    "which needs authorizer.class.name"));
    const auto& principal = context.principal->name;
    if (route.requirement == Route::cluster &&
        !is_allowed(context, Operation::describe, ResourceType::cluster, rights::kClusterName))
        return reply(error_response(403, principal + " may not describe the cluster"));
    const auto topic = context.query().find("topic");
    if (route.requirement == Route::topic && topic != context.query().end() &&
        !topic_visibility(context)(topic->second))
        return reply(error_response(403, principal + " may not describe such a topic"));
    if (route.method != Method::get || route.reads_records)
        if (const auto reason = message_access_error(context))
            return reply(error_response(403, *reason));
    (this->*route.handler)(context, std::move(reply));
}

std::optional<std::string> Console::message_access_error(const RequestContext& context) const {
    if (authorizer_) return std::nullopt;
    const config::ConfigView view(*image_, settings_.id, settings_.static_configs);
    return remote_access_error(context.request.peer, view.broker_bool("console.messages"));
}

bool Console::is_allowed(const RequestContext& context, Operation operation, ResourceType type,
                         std::string_view name) const {
    return !authorizer_ ||
           authorizer_->decide({context.principal->name, io::host_of(context.request.peer),
                                context.principal->groups},
                               operation, type, name);
}

monitor::Sees Console::topic_visibility(const RequestContext& context) const {
    return [this, &context](const std::string& topic) {
        return is_allowed(context, Operation::describe, ResourceType::topic, topic);
    };
}

void Console::serve_session(const RequestContext& context, Reply reply) {
    reply(json_response(
        {{"user", authorizer_ ? Json(context.principal->name) : Json()},
         {"broker", settings_.id.value},
         {"cluster", image_->cluster_id()},
         {"write", console_writes(settings_) && !message_access_error(context)},
         {"describes_cluster",
          is_allowed(context, Operation::describe, ResourceType::cluster, rights::kClusterName)}}));
}

void Console::serve_overview(const RequestContext& context, Reply reply) {
    auto finish = [this,
                   reply = std::move(reply)](const base::Result<kafka::Symptoms>& nodes) mutable {
        const auto backups = kafka::backup_status(backup_state(), io::wall_clock());
        reply(overview(*image_, settings_.static_configs, contact_, nodes, backups));
    };
    if (contact_.stale()) return finish(kafka::Symptoms{});
    request_node_problems(context.session, std::move(finish));
}

void Console::serve_topics(const RequestContext& context, Reply reply) {
    const auto page = select_topics(*image_, settings_.static_configs, context.query(),
                                    topic_visibility(context));
    reply(page.ok() ? topics(*image_, settings_.static_configs, *page)
                    : error_response(400, base::message(page.status())));
}

template <void (*handler)(const Session&, const TopicList&, Reply)>
void Console::with_topics(const RequestContext& context, Reply reply) {
    const auto page = select_topics(*image_, settings_.static_configs, context.query(),
                                    topic_visibility(context));
    if (!page.ok()) return reply(error_response(400, base::message(page.status())));
    handler(context.session, page->topics, std::move(reply));
}

void Console::serve_charts(const RequestContext&, Reply reply) {
    reply(json_response(charts_.json(io::monotonic_clock())));
}

void Console::serve_group_chart(const RequestContext& context, Reply reply) {
    const auto group = text_parameter(context.query(), "group");
    if (!is_allowed(context, Operation::describe, ResourceType::group, group))
        return reply(
            error_response(403, context.principal->name + " may not describe such a group"));
    reply(
        json_response(charts_.group_json(group, topic_visibility(context), io::monotonic_clock())));
}

void Console::serve_partitions(const RequestContext& context, Reply reply) {
    auto found = monitor::partitions_json(*image_, settings_.static_configs, context.query(),
                                          topic_visibility(context));
    if (!found.ok()) return reply(error_response(400, base::message(found.status())));
    reply({.body = *std::move(found), .type = "application/json"});
}

void Console::serve_controllers(const RequestContext& context, Reply reply) {
    if (contact_.controller < 0) return reply(no_quorum(settings_.cluster.voters));
    describe_controllers(context.session, std::move(reply));
}

void Console::serve_balance(const RequestContext& context, Reply reply) {
    if (contact_.stale())
        return reply(unknown_balance("this broker has no contact with an active controller"));
    describe_balance(context.session, std::move(reply));
}

void Console::serve_timeline(const RequestContext&, Reply reply) {
    reply(json_response(timeline_.json(io::wall_clock(), backup_state().backups)));
}

void Console::serve_backups(const RequestContext&, Reply reply) {
    reply(backups_response(backup_state(), io::wall_clock()));
}

kafka::DescribeBackupsResponse Console::backup_state() const {
    return backups_ != nullptr ? backups_->describe() : kafka::DescribeBackupsResponse();
}

}  // namespace broker::console
