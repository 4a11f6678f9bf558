#pragma once
#include <memory>
#include <vector>

#include "broker/shard/local.h"
#include "services/share/state/coordinators.h"
#include "services/share/state_client.h"

namespace broker {

class ControllerLink;
struct Settings;
namespace rpc {
class Forwarder;
}

/// This broker's share coordinators, and its client of the share coordinators of all brokers.
class ShareStateLinks final : public share::StateClient, private share::state::Environment {
  public:
    /// All arguments must outlive this object. `locals` is indexed by shard.
    ShareStateLinks(const Settings&, io::Shards&, const std::vector<std::unique_ptr<Local>>& locals,
                    ControllerLink&, rpc::Forwarder&);
    ~ShareStateLinks() override;
    /// Fails all pending and future calls. Call before the shards stop.
    void stop();

    share::state::Coordinators& coordinators() { return coordinators_; }
    /// Any call of share::StateClient.
    void submit(io::Shard& from, share::state::Request, share::state::Reply);

    void initialize(io::Shard& from, share::InitializeRequest, Done) override;
    void read(io::Shard& from, share::ReadRequest,
              base::Function<void(kafka::Outcome<share::State>)>) override;
    void write(io::Shard& from, share::WriteRequest, Done) override;
    void remove(io::Shard& from, share::DeleteRequest, Done) override;
    void summarize(io::Shard& from, share::SummaryRequest,
                   base::Function<void(kafka::Outcome<share::StateSummary>)>) override;

  private:
    class ShardLink;

    bool exists(const io::Shard& here, const base::TopicPartition&) const override;
    bool can_be_undeleted(const io::Shard& here, const base::TopicId&) const override;
    base::TimestampMs wall_clock() const override { return io::wall_clock(); }

    const Settings& settings_;
    ControllerLink& controller_;
    rpc::Forwarder& forwarder_;
    std::vector<std::unique_ptr<ShardLink>> shard_links_;  // by shard
    share::state::Coordinators coordinators_;              // last: its replies use the others
};

}  // namespace broker
