#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/console/charts.h"
#include "broker/console/cluster.h"
#include "broker/console/sampler.h"
#include "broker/console/session.h"
#include "broker/console/timeline.h"
#include "broker/console/topics.h"
#include "broker/monitor/cluster_json.h"
#include "broker/monitor/console_handler.h"
#include "broker/settings.h"
#include "common/security/rights/authorizer.h"

namespace broker::console {

/// Serves the web console at /console: see docs/console.md. Apart from the timeline and the charts'
/// samples, everything is computed on request.
class Console final : public ConsoleHandler {
  public:
    /// Uses the broker's services and shards until the monitor detaches it from the broker.
    Console(const Services&, const std::vector<std::unique_ptr<Local>>& locals,
            io::Shards& monitor_shards, KafkaClient&);

    bool is_public(const std::string& path) const override;
    void handle(const http::Request&, std::shared_ptr<const Principal>, Reply) override;
    void on_image(const metadata::ImagePtr&, const metadata::Delta&) override;
    void set_controller(int32_t id) override;
    void set_in_session(bool in_session) override { contact_.in_session = in_session; }
    void detach() override;

  private:
    /// The context of one HTTP request while its handler runs.
    struct RequestContext {
        const http::Request& request;
        const std::shared_ptr<const Principal>& principal;
        Session session;

        const Query& query() const { return request.target.query; }
    };
    struct Route;
    static const http::Router<Route>& api();
    /// These adapt a function of the query, of the posted body, or of the topics that the query
    /// selects to a route handler.
    template <void (*handler)(const Session&, const Query&, Reply)>
    void with_query(const RequestContext& context, Reply reply) {
        handler(context.session, context.query(), std::move(reply));
    }
    template <void (*handler)(const Session&, const std::string& posted, Reply)>
    void with_body(const RequestContext& context, Reply reply) {
        handler(context.session, context.request.body, std::move(reply));
    }
    template <void (*handler)(const Session&, const TopicList&, Reply)>
    void with_topics(const RequestContext&, Reply);

    std::optional<std::string> origin_error(const http::Request&) const;
    bool is_allowed(const RequestContext&, rights::Operation, rights::ResourceType,
                    std::string_view name) const;
    monitor::Sees topic_visibility(const RequestContext&) const;
    /// Why the user may neither read nor write messages; nullopt leaves the decision to Kafka's
    /// APIs.
    std::optional<std::string> message_access_error(const RequestContext&) const;
    void dispatch(const RequestContext&, const Route&, Reply);

    void serve_session(const RequestContext&, Reply);
    void serve_overview(const RequestContext&, Reply);
    void serve_topics(const RequestContext&, Reply);
    void serve_controllers(const RequestContext&, Reply);
    void serve_balance(const RequestContext&, Reply);
    void serve_partitions(const RequestContext&, Reply);
    void serve_backups(const RequestContext&, Reply);
    kafka::DescribeBackupsResponse backup_state() const;
    void serve_timeline(const RequestContext&, Reply);
    void serve_charts(const RequestContext&, Reply);
    void serve_group_chart(const RequestContext&, Reply);

    const Settings& settings_;
    io::Shards& monitor_shards_;
    const std::shared_ptr<KafkaClient*> kafka_;
    const std::shared_ptr<SchemaRegistry*> schema_registry_;
    const BackupService* backups_;                  // null once detached
    std::optional<rights::Authorizer> authorizer_;  // unset: every user may see everything
    metadata::ImagePtr image_ = metadata::Image::empty();
    ControllerContact contact_;
    Timeline timeline_;
    Charts charts_;
    std::optional<Sampler> sampler_;  // unset once the broker stops
    size_t in_flight_ = 0;
};

}  // namespace broker::console
