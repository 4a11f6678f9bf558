#pragma once
#include <array>
#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "broker/audit/trail.h"
#include "broker/requests/call.h"
#include "io/shard.h"

namespace broker::rpc {

/// Writes a broker's audit trail to the audit topic, which it creates when it is first needed. Each
/// category has one batch in flight, which is retried until all in-sync replicas have it. So a
/// record may be written twice, with the same id. Lives on one shard, which it outlives.
class AuditWriter {
  public:
    /// `local` has a trail. Starts at once. Not from the shard, like flush() and stop().
    AuditWriter(Services&, Local& local);

    /// Blocks until all that is recorded is written, or for at most `timeout`.
    void flush(std::chrono::milliseconds timeout);
    void stop();

  private:
    struct Lane {
        bool in_flight = false;
        std::optional<base::InstantMs> failing_since;
        bool warned = false;
    };

    void tick();
    void write_all();
    void write(audit::Category);
    void forward(base::BrokerId leader, const base::TopicPartition&, base::Bytes batch,
                 base::Function<void(const kafka::Error&)> done);
    void note_result(audit::Category, const kafka::Error&);
    void create_topic();
    void update_configs();
    Lane& lane(audit::Category category) { return lanes_.at(static_cast<size_t>(category)); }

    const CallPtr call_;  // of this broker itself
    Local& local_;
    audit::Trail& trail_;
    std::array<Lane, audit::kCategories> lanes_;
    std::unique_ptr<io::Timer> timer_;
    bool controller_busy_ = false;  // a request to it is in flight
    kafka::Error creation_error_{kafka::ErrorCode::unknown_topic_or_partition, {}};
    bool configs_updated_ = false;  // once: brokers with different options must not take turns
    bool stopped_ = false;
};

}  // namespace broker::rpc
