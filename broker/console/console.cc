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

// The files of page/ and of base/look/, as CMake compiles them in.
extern const std::string_view api_js, charts_js, cluster_js, configs_js, console_css, console_html,
    console_js, decode_js, dom_js, forms_js, groups_js, icon_svg, look_css, message_js, messages_js,
    produce_js, reader_js, reset_js, security_js, status_js, topic_stats_js, topics_js;

namespace {

using rights::Operation;
using rights::ResourceType;

/// Each may hold a few megabytes.
constexpr size_t kMostAnswering = 16;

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
                           {"/console/look.css", look_css, kStyle},
                           {"/console/message.js", message_js, kScript},
                           {"/console/messages.js", messages_js, kScript},
                           {"/console/produce.js", produce_js, kScript},
                           {"/console/reader.js", reader_js, kScript},
                           {"/console/reset.js", reset_js, kScript},
                           {"/console/security.js", security_js, kScript},
                           {"/console/status.js", status_js, kScript},
                           {"/console/topic_stats.js", topic_stats_js, kScript},
                           {"/console/topics.js", topics_js, kScript}};

http::Response response(const File& file) {
    return {.body = std::string(file.text), .type = file.type};
}

http::Response wrong_method(const std::string& allowed) {
    auto response = refusal(405, "use " + allowed);
    response.headers.emplace_back("Allow", allowed);
    return response;
}

const File* file_at(const std::string& path) {
    const auto found = std::ranges::find(kFiles, path, &File::path);
    return found == std::end(kFiles) ? nullptr : found;
}

}  // namespace

struct Console::Route {
    enum Needs : uint8_t {
        nothing,  // or what Kafka's APIs ask for
        cluster,  // to describe it
        topic,    // to describe the one in the query, if there is one
        /// Without an authorizer the Kafka port may still ask for a log-in, which this one does
        /// not.
        login,
    };
    enum Kind : uint8_t {
        reads,
        reads_records,
        writes,  // by POST, which the server passes on only with console.write
    };
    std::string_view path;  // below /console/api/
    Needs needs;
    void (*answer)(Console&, const Visit&, Reply);
    Kind kind = reads;
};

const std::vector<Console::Route>& Console::routes() {
    using Self = Console&;
    using One = const Visit&;
    static const std::vector<Route> all{
        {"visitor", Route::nothing,
         [](Self c, One v, Reply r) { c.tell_visitor(v, std::move(r)); }},
        {"overview", Route::cluster,
         [](Self c, One v, Reply r) { c.tell_overview(v, std::move(r)); }},
        {"charts", Route::cluster, [](Self c, One v, Reply r) { c.tell_charts(v, std::move(r)); }},
        {"group-chart", Route::nothing,
         [](Self c, One v, Reply r) { c.tell_group_chart(v, std::move(r)); }},
        {"timeline", Route::cluster,
         [](Self c, One v, Reply r) { c.tell_timeline(v, std::move(r)); }},
        {"topics", Route::nothing, [](Self c, One v, Reply r) { c.tell_topics(v, std::move(r)); }},
        {"topic-sizes", Route::cluster,
         [](Self c, One v, Reply r) { c.tell_figures(v, topic_sizes, std::move(r)); }},
        {"topic-ends", Route::nothing,
         [](Self c, One v, Reply r) { c.tell_figures(v, topic_ends, std::move(r)); }},
        {"topic-readers", Route::nothing,
         [](Self c, One v, Reply r) { c.tell_figures(v, topic_readers, std::move(r)); }},
        {"create-topic", Route::nothing, posted<create_topic>, Route::writes},
        {"configure-topic", Route::nothing, posted<configure_topic>, Route::writes},
        {"add-partitions", Route::nothing, posted<add_partitions>, Route::writes},
        {"users", Route::login, [](Self, One v, Reply r) { list_users(v.session, std::move(r)); }},
        {"set-password", Route::login, posted<set_password>, Route::writes},
        {"delete-password", Route::login, posted<delete_password>, Route::writes},
        {"acls", Route::login,
         [](Self, One v, Reply r) { list_acls(v.session, v.query(), std::move(r)); }},
        {"create-acl", Route::login, posted<create_acl>, Route::writes},
        {"delete-acl", Route::login, posted<delete_acl>, Route::writes},
        {"partitions", Route::topic,
         [](Self c, One v, Reply r) { c.tell_partitions(v, std::move(r)); }},
        {"offsets", Route::topic,
         [](Self, One v, Reply r) { tell_offsets(v.session, v.query(), std::move(r)); }},
        {"messages", Route::topic,
         [](Self, One v, Reply r) { tell_messages(v.session, v.query(), std::move(r)); },
         Route::reads_records},
        {"scan", Route::topic,
         [](Self, One v, Reply r) { scan_messages(v.session, v.query(), std::move(r)); },
         Route::reads_records},
        {"copy", Route::nothing,
         [](Self, One v, Reply r) { copy_message(v.session, *v.request.posted, std::move(r)); },
         Route::writes},
        {"reset-preview", Route::topic,
         [](Self, One v, Reply r) { preview_reset(v.session, v.query(), std::move(r)); }},
        {"reset", Route::nothing,
         [](Self, One v, Reply r) { reset_offsets(v.session, *v.request.posted, std::move(r)); },
         Route::writes},
        {"groups", Route::nothing,
         [](Self, One v, Reply r) { tell_groups(v.session, v.query(), std::move(r)); }},
        {"group", Route::nothing,
         [](Self, One v, Reply r) { tell_group(v.session, v.query(), std::move(r)); }},
        {"configs", Route::nothing,
         [](Self, One v, Reply r) { tell_configs(v.session, v.query(), std::move(r)); }},
        {"controllers", Route::cluster,
         [](Self c, One v, Reply r) {
             if (c.contact_.controller < 0) return r(no_quorum(c.settings_.cluster.voters));
             tell_controllers(v.session, std::move(r));
         }},
        {"produce", Route::nothing,
         [](Self, One v, Reply r) { produce(v.session, *v.request.posted, std::move(r)); },
         Route::writes},
    };
    return all;
}

Console::Console(const Services& services, const std::vector<std::unique_ptr<Local>>& locals,
                 io::Shards& own, KafkaClient& kafka)
    : settings_(services.settings),
      own_(own),
      kafka_(std::make_shared<KafkaClient*>(&kafka)),
      timeline_(io::wall_clock()),
      charts_(settings_.id) {
    if (settings_.authorizer) authorizer_.emplace(*settings_.authorizer, nullptr);
    sampler_.emplace(own.at(0), services, locals, [this](const Sample& sample) {
        charts_.add(sample, *image_, contact_.stale(), io::monotonic_clock());
    });
}

void Console::let_go() {
    *kafka_ = nullptr;
    sampler_.reset();
}

void Console::take(const metadata::ImagePtr& image, const metadata::Delta& delta) {
    image_ = image;
    if (authorizer_) authorizer_->use(image->acls());
    timeline_.take(*image, delta, io::wall_clock());
}

void Console::set_controller(int32_t id) {
    contact_.controller = id;
    timeline_.set_controller(id, io::wall_clock());
}

bool Console::open_to_all(const std::string& path) const { return file_at(path) != nullptr; }

std::optional<std::string> Console::why_refused(const http::Request& request) const {
    if (request.posted)
        if (auto why = forged(request)) return why;
    if (authorizer_) return std::nullopt;  // whoever logs in means to
    auto known = config::ConfigView(*image_, settings_.id, settings_.static_configs)
                     .broker_list("console.hosts");
    known.push_back(io::host_name());
    for (const auto& [id, broker] : image_->brokers())
        for (const auto& at : broker->endpoints) known.push_back(at.host);
    if (is_own_name(request.host, known)) return std::nullopt;
    return "the name " + request.host +
           " is not known to be this cluster's. To allow it: console.hosts";
}

void Console::answer(const http::Request& request, std::shared_ptr<const Who> who, Reply reply) {
    constexpr std::string_view api = "/console/api/";
    const auto to = std::make_shared<Reply>(std::move(reply));  // of many ways one is taken
    const auto tell = [to](http::Response response) { (*to)(guarded(std::move(response))); };
    const std::string_view path = request.target.path;
    if (const auto* file = file_at(request.target.path)) return tell(response(*file));
    if (path == "/console") return tell({.status = 302, .headers = {{"Location", "console/"}}});
    if (path == kPage.path) return tell(response(kPage));
    const auto& all = routes();
    const auto route = std::ranges::find_if(all, [&](const Route& one) {
        return path.starts_with(api) && path.substr(api.size()) == one.path;
    });
    if (route == all.end()) return tell(refusal(404, "there is no such page"));
    if (const auto why = why_refused(request)) return tell(refusal(403, *why));
    if (answering_ >= kMostAnswering)
        return tell(refusal(503, "too much is asked for at once; try again"));
    ++answering_;
    const Visit visit{request, who, Session(kafka_, own_, image_, {who, request.peer})};
    give(visit, *route, [this, tell](http::Response response) {
        --answering_;
        if (contact_.stale())
            response.headers.emplace_back("Moldau-Stale",
                                          contact_.controller < 0 ? "no-controller" : "no-session");
        tell(std::move(response));
    });
}

void Console::give(const Visit& visit, const Route& route, Reply reply) {
    if ((route.kind == Route::writes) != visit.request.posted.has_value())
        return reply(wrong_method(route.kind == Route::writes ? "POST" : "GET"));
    if (route.needs == Route::login && !authorizer_)
        return reply(refusal(403,
                             "users and ACLs are managed here only by users who log in, "
                             "which needs authorizer.class.name"));
    const auto& principal = visit.who->principal;
    if (route.needs == Route::cluster &&
        !may(visit, Operation::describe, ResourceType::cluster, rights::kClusterName))
        return reply(refusal(403, principal + " may not describe the cluster"));
    const auto topic = visit.query().find("topic");
    if (route.needs == Route::topic && topic != visit.query().end() && !sees(visit)(topic->second))
        return reply(refusal(403, principal + " may not describe such a topic"));
    if (route.kind != Route::reads)
        if (const auto why = why_no_messages(visit)) return reply(refusal(403, *why));
    route.answer(*this, visit, std::move(reply));
}

std::optional<std::string> Console::why_no_messages(const Visit& visit) const {
    if (authorizer_) return std::nullopt;
    const config::ConfigView view(*image_, settings_.id, settings_.static_configs);
    return too_far_for_messages(visit.request.peer, view.broker_bool("console.messages"));
}

bool Console::may(const Visit& visit, Operation operation, ResourceType type,
                  std::string_view name) const {
    return !authorizer_ || authorizer_->decide({visit.who->principal,
                                                io::host_of(visit.request.peer), visit.who->groups},
                                               operation, type, name);
}

monitor::Sees Console::sees(const Visit& visit) const {
    return [this, &visit](const std::string& topic) {
        return may(visit, Operation::describe, ResourceType::topic, topic);
    };
}

void Console::tell_visitor(const Visit& visit, Reply reply) {
    reply(
        console::answer({{"user", authorizer_ ? Json(visit.who->principal) : Json()},
                         {"broker", settings_.id.value},
                         {"cluster", image_->cluster_id()},
                         {"write", console_writes(settings_) && !why_no_messages(visit)},
                         {"describes_cluster", may(visit, Operation::describe,
                                                   ResourceType::cluster, rights::kClusterName)}}));
}

void Console::tell_overview(const Visit&, Reply reply) {
    reply(overview(*image_, settings_.static_configs, contact_));
}

void Console::tell_topics(const Visit& visit, Reply reply) {
    const auto page = select_topics(*image_, settings_.static_configs, visit.query(), sees(visit));
    reply(page.ok() ? topics(*image_, settings_.static_configs, *page)
                    : refusal(400, base::message(page.status())));
}

void Console::tell_figures(const Visit& visit, TopicFigures figures, Reply reply) {
    const auto page = select_topics(*image_, settings_.static_configs, visit.query(), sees(visit));
    if (!page.ok()) return reply(refusal(400, base::message(page.status())));
    figures(visit.session, page->topics, std::move(reply));
}

void Console::tell_charts(const Visit&, Reply reply) {
    reply(console::answer(charts_.json(io::monotonic_clock())));
}

void Console::tell_group_chart(const Visit& visit, Reply reply) {
    const auto group = text_in(visit.query(), "group");
    if (!may(visit, Operation::describe, ResourceType::group, group))
        return reply(refusal(403, visit.who->principal + " may not describe such a group"));
    reply(console::answer(charts_.group_json(group, sees(visit), io::monotonic_clock())));
}

void Console::tell_partitions(const Visit& visit, Reply reply) {
    auto found =
        monitor::partitions_json(*image_, settings_.static_configs, visit.query(), sees(visit));
    if (!found.ok()) return reply(refusal(400, base::message(found.status())));
    reply({.body = *std::move(found), .type = "application/json"});
}

void Console::tell_timeline(const Visit&, Reply reply) {
    reply(console::answer(timeline_.json(io::wall_clock())));
}

}  // namespace broker::console
