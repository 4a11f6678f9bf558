#include "cli/records/share_member.h"

#include <chrono>
#include <random>
#include <utility>

#include "cli/cluster/groups.h"

namespace cli {
namespace {

std::string new_share_member_id() {
    std::random_device device;
    std::uniform_int_distribution<uint64_t> bits;
    return base::Uuid::from_random(bits(device), bits(device)).to_string();
}

}  // namespace

ShareMember::ShareMember(KafkaClient& client, std::string group,
                         const std::set<std::string>& topics)
    : client_(client),
      group_(std::move(group)),
      id_(new_share_member_id()),
      topics_(topics.begin(), topics.end()),
      eager_until_(std::chrono::steady_clock::now() + std::chrono::seconds(10)) {}

base::Status ShareMember::maintain() {
    if (std::chrono::steady_clock::now() >= next_heartbeat_) RETURN_IF_ERROR(heartbeat());
    return leaders_known_ ? base::ok() : find_leaders();
}

base::Status ShareMember::heartbeat() {
    using enum kafka::ErrorCode;
    // With the topics, the response always has the assignment, so a lost one does no harm.
    const kafka::ShareGroupHeartbeatRequest request{.group_id = group_,
                                                    .member_id = id_,
                                                    .member_epoch = epoch_,
                                                    .subscribed_topic_names = topics_};
    ASSIGN_OR_RETURN(Connection* const coordinator, client_.coordinator(group_));
    if (!coordinator->serves(request.api.key)) return share_groups_disabled();
    ASSIGN_OR_RETURN(const auto response,
                     client_.call<kafka::ShareGroupHeartbeatResponse>(coordinator, request));
    const kafka::ErrorCode code = response.error_code;
    if (code == unsupported_version) return share_groups_disabled();
    if (code == unknown_member_id || code == fenced_member_epoch ||
        (code == group_id_not_found && epoch_ != 0)) {
        epoch_ = 0;
        return absl::AbortedError("the session in group '" + group_ + "' has expired");
    }
    if (code == group_id_not_found)
        return base::precondition("group '" + group_ +
                                  "' is not a share group\nChoose another name, or use --group.");
    RETURN_IF_ERROR(check_error(response, "can't join the share group '" + group_ + "'"));
    epoch_ = response.member_epoch;
    if (response.assignment && response.assignment->topic_partitions != assigned_) {
        assigned_ = response.assignment->topic_partitions;
        leaders_known_ = false;
    }
    // A new group has partitions as soon as their state is initialized.
    constexpr int32_t unassigned_interval_ms = 100;
    const int32_t interval_ms =
        assigned_.size() < topics_.size() && std::chrono::steady_clock::now() < eager_until_
            ? unassigned_interval_ms
            : response.heartbeat_interval_ms;
    next_heartbeat_ = std::chrono::steady_clock::now() + std::chrono::milliseconds(interval_ms);
    return base::ok();
}

base::Status ShareMember::find_leaders() {
    ASSIGN_OR_RETURN(const auto metadata, client_.metadata(topics_));
    std::map<std::pair<base::Uuid, int32_t>, int32_t> leaders;
    names_.clear();
    for (const auto& topic : metadata.topics) {
        names_[topic.topic_id] = topic.name.value_or("");
        for (const auto& p : topic.partitions)
            if (p.leader_id >= 0) leaders[{topic.topic_id, p.partition_index}] = p.leader_id;
    }
    assignment_.clear();
    leaders_known_ = true;
    for (const auto& topic : assigned_)
        for (const int32_t index : topic.partitions) {
            const auto leader = leaders.find({topic.topic_id, index});
            if (leader == leaders.end()) {
                leaders_known_ = false;
                continue;
            }
            auto& led = assignment_[leader->second];
            if (led.empty() || led.back().topic_id != topic.topic_id)
                led.push_back({topic.topic_id, {}});
            led.back().partitions.push_back(index);
        }
    return base::ok();
}

std::string ShareMember::topic_name(const base::Uuid& id) const {
    const auto found = names_.find(id);
    return found == names_.end() ? id.to_string() : found->second;
}

void ShareMember::leave() {
    if (epoch_ == 0) return;
    constexpr int32_t leave_epoch = -1;
    const kafka::ShareGroupHeartbeatRequest request{
        .group_id = group_, .member_id = id_, .member_epoch = leave_epoch};
    // If this fails, the member's session expires.
    client_.call<kafka::ShareGroupHeartbeatResponse>(client_.coordinator(group_), request)
        .IgnoreError();
}

}  // namespace cli
