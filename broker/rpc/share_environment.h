#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/services.h"
#include "common/kafka/messages/blocked_queue.h"
#include "common/metadata/group_settings.h"
#include "services/share/leader/dead_letters.h"
#include "services/share/leader/environment.h"

namespace broker::rpc {

/// Gives share partitions their groups' settings, writes their dead letters (KIP-1191), and
/// collects the blocked ones on `home`. Must outlive the threads of the shards and of `home`.
class ShareEnvironment final : public share::Environment {
  public:
    ShareEnvironment(Services&, const std::vector<std::unique_ptr<Local>>&, io::Shard& home);

    config::ShareGroupSettings settings(const io::Shard&, const std::string& group) override;
    void write_dead_letters(io::Shard&, share::DeadLetterRequest,
                            base::Function<void(kafka::Outcome<base::Offset>)> done) override;
    void report_blocked(const io::Shard&, const std::vector<share::BlockedPartition>&) override;

    /// Returns at most 100 blocked queues of all shards. It runs on the home shard.
    std::vector<kafka::BlockedQueue> blocked_queues() const;

  private:
    using Done = base::Function<void(kafka::Outcome<base::Offset>)>;

    void create_topic(Local&, share::DeadLetterRequest, Done);
    void build(Local&, share::DeadLetterRequest, Done);
    void produce(Local&, const metadata::Topic&, base::PartitionIndex source,
                 share::DeadLetterBatch, Done);
    config::ConfigView configs_of(const Local&) const;

    Services& services_;
    const std::vector<std::unique_ptr<Local>>& locals_;
    std::vector<metadata::GroupSettings> settings_;  // by shard
    io::Shard& home_;
    std::vector<std::vector<kafka::BlockedQueue>> blocked_;  // by shard; used on `home_`
};

}  // namespace broker::rpc
