#include "broker/membership/node_reporter.h"

#include <utility>

#include "common/config/shared_options.h"
#include "common/io/trusted_clock.h"

namespace broker {

namespace {

constexpr std::chrono::milliseconds kNodeReportInterval{2000};
constexpr std::chrono::milliseconds kNodeReportBackoff{20};
/// Lasts longer than the other nodes' interval. Nodes of older releases never report.
constexpr int kMaxUncomparedReports = 125;

}  // namespace

NodeReporter::NodeReporter(io::Shard& home, ControllerLink& link, const Settings& settings,
                           const base::Uuid& disk, FillHealth fill_health)
    : home_(home),
      link_(link),
      fill_health_(std::move(fill_health)),
      request_{.node_id = settings.id.value, .disk = disk, .is_broker = settings.cluster.broker} {
    for (const auto& [name, value] : config::shared_entries(settings.static_configs))
        request_.options.push_back({name, value});
    request_.memory_limit_bytes = static_cast<int64_t>(settings.memory_limit_bytes);
    send();
}

void NodeReporter::stop() {
    stopped_ = true;
    timer_.reset();
}

void NodeReporter::send() {
    request_.wall_clock_ms = io::wall_clock();
    fill_health_(request_);
    link_.ask(request_, kNodeReportInterval, home_,
              [this](const Response& response) { receive(response); });
}

void NodeReporter::receive(const Response& outcome) {
    if (stopped_) return;
    const auto code = outcome ? outcome->response.error_code : outcome.error().code;
    if (code == kafka::ErrorCode::none) {
        // A new controller has heard few clocks at first.
        if (outcome->response.by_majority || !had_majority_)
            io::set_cluster_time(outcome->response.cluster_time_ms);
        had_majority_ = had_majority_ || outcome->response.by_majority;
    } else if (!kafka::retriable(code)) {
        io::set_cluster_time(std::nullopt);
        had_majority_ = false;
    }
    // The active controller's own clock may be the only one that it has heard so far.
    const bool uncompared = code == kafka::ErrorCode::none && !had_majority_ &&
                            link_.controller_id() == request_.node_id;
    if (!has_reported_ && !kafka::retriable(code))
        has_reported_ = !uncompared || ++uncompared_reports_ > kMaxUncomparedReports;
    timer_ =
        home_.after(has_reported_ ? kNodeReportInterval : kNodeReportBackoff, [this] { send(); });
}

}  // namespace broker
