#pragma once
#include <memory>

#include "broker/membership/controller_link.h"
#include "broker/settings.h"
#include "common/base/function.h"
#include "common/kafka/messages/report_node.h"

namespace broker {

/// Periodically reports this node's clock, health and shared options to the controller, and passes
/// the cluster's time to io::trusted_clock. Lives on the home shard, until the link has stopped.
class NodeReporter {
  public:
    /// Sets the degradations and the blocked queues of a report.
    using FillHealth = base::Function<void(kafka::ReportNodeRequest&)>;

    NodeReporter(io::Shard& home, ControllerLink&, const Settings&, const base::Uuid& disk,
                 FillHealth);

    /// Whether a controller has the report and has compared the clock, as far as it can.
    bool has_reported() const { return has_reported_; }
    void stop();

  private:
    using Response = kafka::Outcome<controller::Service::Answered<kafka::ReportNodeResponse>>;

    void send();
    void receive(const Response&);

    io::Shard& home_;
    ControllerLink& link_;
    FillHealth fill_health_;
    kafka::ReportNodeRequest request_;
    std::unique_ptr<io::Timer> timer_;
    int uncompared_reports_ = 0;
    bool has_reported_ = false;
    bool had_majority_ = false;
    bool stopped_ = false;
};

}  // namespace broker
