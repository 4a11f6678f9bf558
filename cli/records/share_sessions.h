#pragma once
#include <cstdint>
#include <map>
#include <vector>

#include "cli/records/share_member.h"
#include "common/kafka/messages/share_acknowledge.h"
#include "common/kafka/messages/share_fetch.h"

namespace cli {

using ShareAcknowledgements = std::vector<kafka::ShareAcknowledgeRequest::AcknowledgeTopic>;

/// A member's share sessions, one with each leader. Each call makes one attempt. After a failure,
/// disconnect the client and call clear(). `client` and `member` must outlive it.
class ShareSessions {
  public:
    ShareSessions(KafkaClient& client, const ShareMember& member)
        : client_(client), member_(member) {}

    /// Acquires up to `max_records`; brokers before ShareFetch version 2 round up to whole batches.
    /// The records are views into `body`. The errors of partitions are left to the caller.
    base::Result<kafka::ShareFetchResponse> fetch(
        int32_t leader, const std::vector<kafka::TopicIdPartitions>& partitions,
        int32_t max_records, int32_t wait_ms, base::Bytes& body);
    /// Fails if any partition does.
    base::Status acknowledge(int32_t leader, ShareAcknowledgements topics);
    /// Ends all sessions, which releases their records. A session that can't be ended expires.
    void close();
    /// Forgets all sessions.
    void clear() { sessions_.clear(); }

  private:
    struct Session {
        int32_t epoch = 0;  // of the next request
        std::vector<kafka::TopicIdPartitions> partitions;

        int32_t take_epoch();
    };

    KafkaClient& client_;
    const ShareMember& member_;
    std::map<int32_t, Session> sessions_;  // by leader
};

}  // namespace cli
