#include "broker/console/console.h"

#include <algorithm>
#include <utility>

#include "broker/console/acls.h"
#include "broker/console/configs.h"
#include "broker/console/controllers.h"
#include "broker/console/groups.h"
#include "broker/console/messages.h"
#include "broker/console/offsets.h"
#include "broker/console/produce.h"
#include "broker/console/reset.h"
#include "broker/console/safety.h"
#include "broker/console/topic_admin.h"
#include "broker/console/topic_stats.h"
#include "broker/console/users.h"
#include "broker/services.h"
#include "io/host.h"

namespace broker::console {

// The files of page/ and base/theme/, embedded by CMake.
extern const std::string_view api_js, charts_js, cluster_js, configs_js, console_css, console_html,
    console_js, decode_js, dom_js, forms_js, groups_js, icon_svg, theme_css, message_js,
    messages_js, produce_js, reader_js, reset_js, security_js, status_js, topic_stats_js, topics_js;

namespace {

using rights::Operation;
using rights::ResourceType;

/// Each request may hold a few megabytes.
constexpr size_t kMaxConcurrentRequests = 16;

struct File {
    std::string_view path;
    const std::string_view& text;
    const char* type;
};
constexpr const char* kScript = "text/javascript; charset=utf-8";
constexpr const char* kStyle = "text/css; charset=utf-8";
constexpr File kPage{"/console/", console_html, "text/html; charset=utf-8"};
constexpr File kFiles[] = {{"/console/api.js", api_js, kScript},
                           {"/console/charts.js", charts_js, kScript},
                           {"/console/cluster.js", cluster_js, kScript},
                           {"/console/configs.js", configs_js, kScript},
                           {"/console/console.css", console_css, kStyle},
                           {"/console/console.js", console_js, kScript},
                           {"/console/decode.js", decode_js, kScript},
                           {"/console/dom.js", dom_js, kScript},
                           {"/console/forms.js", forms_js, kScript},
                           {"/console/groups.js", groups_js, kScript},
                           {"/console/icon.svg", icon_svg, "image/svg+xml"},
                           {"/console/look.css", theme_css, kStyle},
                           {"/console/message.js", message_js, kScript},
                           {"/console/messages.js", messages_js, kScript},
                           {"/console/produce.js", produce_js, kScript},
                           {"/console/reader.js", reader_js, kScript},
                           {"/console/reset.js", reset_js, kScript},
                           {"/console/security.js", security_js, kScript},
                           {"/console/status.js", status_js, kScript},
                           {"/console/topic_stats.js", topic_stats_js, kScript},
                           {"/console/topics.js", topics_js, kScript}};

http::Response file_response(const File& file) {
    return {.body = std::string(file.text), .type = file.type};
}

http::Response wrong_method(const std::string& allowed) {
    auto response = error_response(405, "use " + allowed);
    response.headers.emplace_back("Allow", allowed);
    return response;
}

const File* file_at(const std::string& path) {
    const auto found = std::ranges::find(kFiles, path, &File::path);
    return found == std::end(kFiles) ? nullptr : found;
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
    enum Kind : uint8_t {
        reads,
        reads_records,
        writes,  // by POST, which the server passes on only with console.write
    };
    std::string_view path;  // below /console/api/
    Requirement requirement;
    void (*handler)(Console&, const RequestContext&, Reply);
    Kind kind = reads;
};

const std::vector<Console::Route>& Console::routes() {
    using Self = Console&;
    using Context = const RequestContext&;
    static const std::vector<Route> all{
        {"visitor", Route::none,
         [](Self c, Context ctx, Reply r) { c.serve_session(ctx, std::move(r)); }},
        {"overview", Route::cluster,
         [](Self c, Context ctx, Reply r) { c.serve_overview(ctx, std::move(r)); }},
        {"charts", Route::cluster,
         [](Self c, Context ctx, Reply r) { c.serve_charts(ctx, std::move(r)); }},
        {"group-chart", Route::none,
         [](Self c, Context ctx, Reply r) { c.serve_group_chart(ctx, std::move(r)); }},
        {"timeline", Route::cluster,
         [](Self c, Context ctx, Reply r) { c.serve_timeline(ctx, std::move(r)); }},
        {"topics", Route::none,
         [](Self c, Context ctx, Reply r) { c.serve_topics(ctx, std::move(r)); }},
        {"topic-sizes", Route::cluster,
         [](Self c, Context ctx, Reply r) { c.serve_topic_stats(ctx, topic_sizes, std::move(r)); }},
        {"topic-ends", Route::none,
         [](Self c, Context ctx, Reply r) { c.serve_topic_stats(ctx, topic_ends, std::move(r)); }},
        {"topic-readers", Route::none,
         [](Self c, Context ctx, Reply r) {
             c.serve_topic_stats(ctx, topic_readers, std::move(r));
         }},
        {"create-topic", Route::none, with_body<create_topic>, Route::writes},
        {"configure-topic", Route::none, with_body<configure_topic>, Route::writes},
        {"add-partitions", Route::none, with_body<add_partitions>, Route::writes},
        {"users", Route::login,
         [](Self, Context ctx, Reply r) { list_users(ctx.session, std::move(r)); }},
        {"set-password", Route::login, with_body<set_password>, Route::writes},
        {"delete-password", Route::login, with_body<delete_password>, Route::writes},
        {"acls", Route::login,
         [](Self, Context ctx, Reply r) { list_acls(ctx.session, ctx.query(), std::move(r)); }},
        {"create-acl", Route::login, with_body<create_acl>, Route::writes},
        {"delete-acl", Route::login, with_body<delete_acl>, Route::writes},
        {"partitions", Route::topic,
         [](Self c, Context ctx, Reply r) { c.serve_partitions(ctx, std::move(r)); }},
        {"offsets", Route::topic,
         [](Self, Context ctx, Reply r) { list_offsets(ctx.session, ctx.query(), std::move(r)); }},
        {"messages", Route::topic,
         [](Self, Context ctx, Reply r) { list_messages(ctx.session, ctx.query(), std::move(r)); },
         Route::reads_records},
        {"scan", Route::topic,
         [](Self, Context ctx, Reply r) { scan_messages(ctx.session, ctx.query(), std::move(r)); },
         Route::reads_records},
        {"copy", Route::none,
         [](Self, Context ctx, Reply r) {
             copy_message(ctx.session, *ctx.request.posted, std::move(r));
         },
         Route::writes},
        {"reset-preview", Route::topic,
         [](Self, Context ctx, Reply r) { preview_reset(ctx.session, ctx.query(), std::move(r)); }},
        {"reset", Route::none,
         [](Self, Context ctx, Reply r) {
             reset_offsets(ctx.session, *ctx.request.posted, std::move(r));
         },
         Route::writes},
        {"groups", Route::none,
         [](Self, Context ctx, Reply r) { list_groups(ctx.session, ctx.query(), std::move(r)); }},
        {"group", Route::none,
         [](Self, Context ctx, Reply r) {
             describe_group(ctx.session, ctx.query(), std::move(r));
         }},
        {"configs", Route::none,
         [](Self, Context ctx, Reply r) {
             describe_configs(ctx.session, ctx.query(), std::move(r));
         }},
        {"controllers", Route::cluster,
         [](Self c, Context ctx, Reply r) {
             if (c.contact_.controller < 0) return r(no_quorum(c.settings_.cluster.voters));
             describe_controllers(ctx.session, std::move(r));
         }},
        {"produce", Route::none,
         [](Self, Context ctx, Reply r) {
             produce(ctx.session, *ctx.request.posted, std::move(r));
         },
         Route::writes},
    };
    return all;
}

Console::Console(const Services& services, const std::vector<std::unique_ptr<Local>>& locals,
                 io::Shards& monitor_shards, KafkaClient& kafka)
    : settings_(services.settings),
      monitor_shards_(monitor_shards),
      kafka_(std::make_shared<KafkaClient*>(&kafka)),
      timeline_(io::wall_clock()),
      charts_(settings_.id) {
    if (settings_.authorizer) authorizer_.emplace(*settings_.authorizer, nullptr);
    sampler_.emplace(monitor_shards.at(0), services, locals, [this](const Sample& sample) {
        charts_.add(sample, *image_, contact_.stale(), io::monotonic_clock());
    });
}

void Console::detach() {
    *kafka_ = nullptr;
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

bool Console::is_public(const std::string& path) const { return file_at(path) != nullptr; }

std::optional<std::string> Console::origin_error(const http::Request& request) const {
    if (request.posted)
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
    constexpr std::string_view api = "/console/api/";
    // Exactly one of the paths below calls it.
    const auto shared_reply = std::make_shared<Reply>(std::move(reply));
    const auto send = [shared_reply](http::Response response) {
        (*shared_reply)(with_security_headers(std::move(response)));
    };
    const std::string_view path = request.target.path;
    if (const auto* file = file_at(request.target.path)) return send(file_response(*file));
    if (path == "/console") return send({.status = 302, .headers = {{"Location", "console/"}}});
    if (path == kPage.path) return send(file_response(kPage));
    const auto& all = routes();
    const auto route = std::ranges::find_if(all, [&](const Route& candidate) {
        return path.starts_with(api) && path.substr(api.size()) == candidate.path;
    });
    if (route == all.end()) return send(error_response(404, "there is no such page"));
    if (const auto reason = origin_error(request)) return send(error_response(403, *reason));
    if (in_flight_ >= kMaxConcurrentRequests)
        return send(error_response(503, "too much is asked for at once; try again"));
    ++in_flight_;
    const RequestContext context{
        request, principal, Session(kafka_, monitor_shards_, image_, {principal, request.peer})};
    dispatch(context, *route, [this, send](http::Response response) {
        --in_flight_;
        if (contact_.stale())
            response.headers.emplace_back("Moldau-Stale",
                                          contact_.controller < 0 ? "no-controller" : "no-session");
        send(std::move(response));
    });
}

void Console::dispatch(const RequestContext& context, const Route& route, Reply reply) {
    if ((route.kind == Route::writes) != context.request.posted.has_value())
        return reply(wrong_method(route.kind == Route::writes ? "POST" : "GET"));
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
    if (route.kind != Route::reads)
        if (const auto reason = message_access_error(context))
            return reply(error_response(403, *reason));
    route.handler(*this, context, std::move(reply));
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

void Console::serve_overview(const RequestContext&, Reply reply) {
    reply(overview(*image_, settings_.static_configs, contact_));
}

void Console::serve_topics(const RequestContext& context, Reply reply) {
    const auto page = select_topics(*image_, settings_.static_configs, context.query(),
                                    topic_visibility(context));
    reply(page.ok() ? topics(*image_, settings_.static_configs, *page)
                    : error_response(400, base::message(page.status())));
}

void Console::serve_topic_stats(const RequestContext& context, TopicStatsHandler handler,
                                Reply reply) {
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

void Console::serve_timeline(const RequestContext&, Reply reply) {
    reply(json_response(timeline_.json(io::wall_clock())));
}

}  // namespace broker::console
