#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cli/client/rdkafka.h"
#include "cli/lab/load/shared.h"
#include "common/base/function.h"

namespace lab::load {

/// A consumer in a group, which records its assignments, messages and commits.
class Membership {
  public:
    Membership(Shared&, uint32_t process, const std::string& group,
               const std::vector<std::string>& topics);
    ~Membership();
    Membership(const Membership&) = delete;

    /// Called within poll() before partitions are revoked.
    base::Function<void()> before_revocation;

    /// The next message, or null after `wait_ms`.
    cli::RdMessage poll(int wait_ms);
    /// The next offset to consume, for each partition that was polled since its assignment.
    const std::map<uint32_t, int64_t>& positions() const { return positions_; }

    /// Commits the positions by calling `send_commit`.
    using SendCommit = base::Function<rd_kafka_resp_err_t(rd_kafka_topic_partition_list_t*)>;
    bool commit(SendCommit send_commit);
    /// Resumes from the committed offsets.
    void rewind();
    /// Whether the group has committed at least these offsets.
    bool has_committed(const std::map<uint32_t, int64_t>& offsets);
    rd_kafka_t* client() { return client_.get(); }

  private:
    void rebalance(rd_kafka_resp_err_t event, rd_kafka_topic_partition_list_t* list);
    void assign(rd_kafka_topic_partition_list_t* list);
    bool fetch_committed(rd_kafka_topic_partition_list_t* list);
    int32_t generation();
    template <class Each>
    void each(const rd_kafka_topic_partition_list_t* list, Each visit);
    void record_event(Op op, Phase phase, uint32_t number, int64_t offset, int32_t generation,
                      int code = 0);

    Shared& shared_;
    uint32_t process_;
    cli::RdKafka client_;
    std::map<uint32_t, int64_t> positions_;
};

}  // namespace lab::load
