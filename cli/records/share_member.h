#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cli/client/kafka_client.h"
#include "common/kafka/messages/share_group_heartbeat.h"

namespace cli {

/// Membership in a share group. It sends heartbeats only when it is called, so a blocked output
/// lets its session expire; it then joins again. `client` must outlive it.
class ShareMember {
  public:
    /// Assigned partitions, by leader. Those without a leader are left out.
    using Assignment = std::map<int32_t, std::vector<kafka::TopicIdPartitions>>;

    ShareMember(KafkaClient& client, std::string group, const std::set<std::string>& topics);

    /// Sends a heartbeat if one is due, and looks up leaders if necessary. Makes one attempt.
    base::Status maintain();
    /// The next maintain() looks up the leaders.
    void forget_leaders() { leaders_known_ = false; }
    void leave();

    const std::string& group() const { return group_; }
    const std::string& id() const { return id_; }
    const Assignment& assignment() const { return assignment_; }
    /// Whether it has partitions, and all of them have leaders.
    bool is_ready() const { return leaders_known_ && !assignment_.empty(); }
    /// Returns the name of an assigned topic.
    std::string topic_name(const base::Uuid& id) const;

  private:
    base::Status heartbeat();
    base::Status find_leaders();

    KafkaClient& client_;
    std::string group_;
    std::string id_;
    std::vector<std::string> topics_;
    int32_t epoch_ = 0;
    Deadline next_heartbeat_{};
    Deadline eager_until_;  // heartbeats are frequent until then, while a topic is unassigned
    std::vector<kafka::TopicIdPartitions> assigned_;
    std::map<base::Uuid, std::string> names_;
    Assignment assignment_;
    bool leaders_known_ = false;
};

}  // namespace cli
