#pragma once
#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/metrics/changes.h"
#include "broker/monitor/console_handler.h"
#include "broker/monitor/history.h"
#include "broker/monitor/http_auth.h"
#include "broker/monitor/monitor.h"
#include "broker/monitor/survey.h"
#include "common/io/http/server.h"

namespace broker {

/// What a monitor knows, and what it answers. On its thread.
class Monitor::Core {
  public:
    Core(const Settings& settings, const Access&, io::Shards& own);

    void enter(probes::Stage stage) { stage_ = stage; }
    void wait(const char* what) { waits_for_ = what; }
    void watch(io::Shard& home, controller::Service&);
    void watch(const Services&, const std::vector<std::unique_ptr<Local>>& locals);
    void take(const metadata::ImagePtr&, const metadata::Delta&, base::InstantMs now);
    void take(const quorum::Standing&);
    void set_in_session(bool in_session);
    void set_degradations(std::vector<kafka::Degradation> all) { degradations_ = std::move(all); }
    void failed_over(const controller::Failover&);
    void open_console(base::Function<std::unique_ptr<ConsoleHandler>(io::Shards&)>& make);
    void close_console();
    void let_go();

    /// See http::Server::Options::has_route.
    bool has_route(http::Method, std::string_view path) const;
    void answer(const http::Request&, http::Server::Reply);

  private:
    using Reply = http::Server::Reply;
    using Turns = Survey<bool>;
    using Metrics = Survey<metrics::Figures>;

    void add_loop(const std::string& name, io::Shard&, std::function<metrics::Figures()>);
    void begin_surveys();
    probes::Node node() const;
    /// The active controller; -1: none is known.
    int32_t active_controller() const;

    // routes.cc
    struct Route;
    static const http::Router<Route>& router();
    void console(const http::Request&, Reply);
    void index(const http::Target&, Reply);
    void live(const http::Target&, Reply);
    void started(const http::Target&, Reply);
    void ready(const http::Target&, Reply);
    void tell_metrics(const http::Target&, Reply);
    void cluster(const http::Target&, Reply);
    void partitions(const http::Target&, Reply);
    void can_restart(const http::Target&, Reply);
    metrics::Observed observed(const Metrics::Answers&);

    const Settings settings_;
    const base::InstantMs began_ = io::monotonic_clock();
    const Access& access_;
    io::Shards& own_;
    monitor::HttpAuth auth_;
    probes::Stage stage_ = probes::Stage::starting;
    const char* waits_for_ = "for the other controllers";
    metadata::ImagePtr image_ = metadata::Image::empty();
    quorum::Standing standing_;
    bool in_session_ = true;
    std::vector<kafka::Degradation> degradations_;
    const Services* services_ = nullptr;   // null: not there yet, or any more
    std::shared_ptr<audit::Trail> audit_;  // null: not there yet, or off
    std::vector<Turns::Thread> loops_;
    std::vector<Metrics::Thread> sources_;
    std::unique_ptr<Turns> turns_;
    std::unique_ptr<Metrics> metrics_;
    std::unique_ptr<ConsoleHandler> console_;  // null: not there yet
    monitor::History history_;
    metrics::Changes changes_;
    std::map<std::string, base::Histogram> failovers_ms_;
    probes::Progress progress_;
    probes::Readiness readiness_;
};

}  // namespace broker
