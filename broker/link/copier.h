#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "broker/link/led_copy.h"
#include "broker/link/peers.h"
#include "broker/link/rate_limits.h"
#include "broker/link/source.h"
#include "broker/services.h"
#include "broker/shard/link_figures.h"
#include "common/config/link_options.h"
#include "common/metadata/link.h"

namespace broker::linking {

/// Serves the read-only copies that one shard leads: fetches them, ends them at a cut-over, and
/// reports to the controller. It follows the shard's image and stores nothing, so a new leader
/// repeats whatever the metadata does not show as done. It must outlive the shard's work.
class Copier {
  public:
    Copier(Services& services, Local& local, Peers& peers, RateLimits& rate_limits)
        : services_(services), local_(local), peers_(peers), rate_limits_(rate_limits) {}

    /// All of these run on the shard.
    void on_image();
    LinkFiguresByName figures() const;
    void stop();

  private:
    struct Topic {
        std::shared_ptr<const metadata::Topic> metadata;
        LedCopies copies;
    };
    struct Link {
        std::shared_ptr<const metadata::Link> metadata;
        config::LinkSettings settings;
        std::map<base::TopicId, Topic> topics;  // its read-only copies
        std::unique_ptr<Source> source;         // null while nothing is fetched
        std::string source_error;               // why there is none otherwise
        bool changed = false;                   // by the image that is being applied
        LinkFigures figures;                    // as of the last complete report
        int reports_with_errors = 0;            // in a row
    };

    // copier.cc
    void update_links();
    void update_topic(const Link&, Topic&);
    void update_source(Link&);
    static void drop(const Topic&);

    // copier_reports.cc
    struct Report;
    /// Never postpones a report that is due earlier.
    void report_within(int64_t delay_ms);
    void report();
    void report_link(Link&, Report&);
    void add_progress(Link&, LedCopy&, replication::Partition&, Report&) const;
    void add_event(const std::shared_ptr<LedCopy>&, replication::Partition&, Report&);
    void end_copy(const std::shared_ptr<LedCopy>&, replication::Partition&);
    static void log_errors(Link&, const Report&);
    void send(Report);

    Services& services_;
    Local& local_;
    Peers& peers_;
    RateLimits& rate_limits_;
    metadata::ImagePtr image_;
    std::map<base::Uuid, Link> links_;  // by id
    bool stopped_ = false;

    std::unique_ptr<io::Timer> report_timer_;
    base::InstantMs report_at_ = 0;
    base::InstantMs complete_report_at_ = 0;  // the last one
    size_t reported_partitions_ = 0;          // in that one
    size_t requests_in_flight_ = 0;
};

}  // namespace broker::linking
