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
#include "security/rights/authorizer.h"

namespace broker::console {

/// Pages for people at /console: see docs/console.md. Nothing is computed until somebody looks, but
/// for the timeline and the samples of the charts.
class Console final : public Guest {
  public:
    /// `own`: the monitor's. The broker's parts are used until let_go().
    Console(const Services&, const std::vector<std::unique_ptr<Local>>& locals, io::Shards& own,
            KafkaClient&);

    bool open_to_all(const std::string& path) const override;
    void answer(const http::Request&, std::shared_ptr<const Who>, Reply) override;
    void take(const metadata::ImagePtr&, const metadata::Delta&) override;
    void set_controller(int32_t id) override;
    void set_in_session(bool in_session) override { contact_.in_session = in_session; }
    void let_go() override;

  private:
    /// One request, as long as it is answered.
    struct Visit {
        const http::Request& request;
        const std::shared_ptr<const Who>& who;
        Session session;

        const Query& query() const { return request.target.query; }
    };
    struct Route;
    static const std::vector<Route>& routes();
    /// The handler of a route that writes.
    template <void (*change)(const Session&, const std::string& posted, Reply)>
    static void posted(Console&, const Visit& visit, Reply reply) {
        change(visit.session, *visit.request.posted, std::move(reply));
    }

    std::optional<std::string> why_refused(const http::Request&) const;
    bool may(const Visit&, rights::Operation, rights::ResourceType, std::string_view name) const;
    monitor::Sees sees(const Visit&) const;
    /// Why the visitor neither reads nor writes messages; nothing: Kafka's APIs decide.
    std::optional<std::string> why_no_messages(const Visit&) const;
    void give(const Visit&, const Route&, Reply);

    void tell_visitor(const Visit&, Reply);
    void tell_overview(const Visit&, Reply);
    void tell_topics(const Visit&, Reply);
    using TopicFigures = void (*)(const Session&, const TopicList&, Reply);
    void tell_figures(const Visit&, TopicFigures, Reply);
    void tell_partitions(const Visit&, Reply);
    void tell_timeline(const Visit&, Reply);
    void tell_charts(const Visit&, Reply);
    void tell_group_chart(const Visit&, Reply);

    const Settings& settings_;
    io::Shards& own_;
    const std::shared_ptr<KafkaClient*> kafka_;
    std::optional<rights::Authorizer> authorizer_;  // nothing: everybody may see everything
    metadata::ImagePtr image_ = metadata::Image::empty();
    Contact contact_;
    Timeline timeline_;
    Charts charts_;
    std::optional<Sampler> sampler_;  // nothing after let_go()
    size_t answering_ = 0;
};

}  // namespace broker::console
