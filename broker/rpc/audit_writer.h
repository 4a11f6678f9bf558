#pragma once
#include <array>
#include <chrono>
#include <memory>
#include <optional>

#include "broker/audit/trail.h"
#include "broker/requests/call.h"
#include "common/io/shard.h"

namespace broker::rpc {

/// Writes a broker's audit trail to the audit topic, creating the topic on first use. Each category
/// has one batch in flight, which is retried until all in-sync replicas have it, so a record may be
/// written twice with the same id. Runs on one shard, and must outlive it.
class AuditWriter {
  public:
    /// Starts immediately; `local` must have a trail. The constructor, flush() and stop() must not
    /// be called from the shard.
    AuditWriter(Services&, Local& local);

    /// Blocks until all recorded events are written, or until `timeout` expires.
    void flush(std::chrono::milliseconds timeout);
    void stop();

  private:
    struct CategoryState {
        bool in_flight = false;
        std::optional<base::InstantMs> failing_since;
        bool warned = false;
    };

    void tick();
    void write_all();
    void write(audit::Category);
    void record_result(audit::Category, const kafka::Error&);
    void create_topic();
    void update_configs();
    CategoryState& state_of(audit::Category category) {
        return states_.at(static_cast<size_t>(category));
    }

    const CallPtr call_;  // the broker's own context for requests
    Local& local_;
    audit::Trail& trail_;
    std::array<CategoryState, audit::kCategories> states_;
    std::unique_ptr<io::Timer> timer_;
    bool controller_busy_ = false;  // a request to the controller is in flight
    kafka::Error creation_error_{kafka::ErrorCode::unknown_topic_or_partition, {}};
    // Set only once, so that brokers with different options don't keep overwriting each other.
    bool configs_updated_ = false;
    bool stopped_ = false;
};

}  // namespace broker::rpc
