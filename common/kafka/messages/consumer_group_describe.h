#pragma once
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/group_common.h"

namespace kafka {

/// Describes groups of the consumer protocol (KIP-848).
struct ConsumerGroupDescribeRequest {
    static constexpr Api api = api_of(ApiKey::consumer_group_describe);

    std::vector<std::string> group_ids;
    bool include_authorized_operations = false;

    static void fields(auto& m, auto& f) {
        f("group_ids", m.group_ids);
        f("include_authorized_operations", m.include_authorized_operations);
    }
    bool operator==(const ConsumerGroupDescribeRequest&) const = default;
};

struct ConsumerGroupDescribeResponse {
    static constexpr Api api = api_of(ApiKey::consumer_group_describe);

    struct Member {
        std::string member_id;
        std::optional<std::string> instance_id;
        std::optional<std::string> rack_id;
        int32_t member_epoch = 0;
        std::string client_id;
        std::string client_host;
        std::vector<std::string> subscribed_topic_names;
        std::optional<std::string> subscribed_topic_regex;
        DescribedAssignment assignment;
        DescribedAssignment target_assignment;
        int8_t member_type = -1;  // -1: unknown, 0: classic, 1: consumer

        static void fields(auto& m, auto& f) {
            f("member_id", m.member_id);
            f("instance_id", m.instance_id);
            f("rack_id", m.rack_id);
            f("member_epoch", m.member_epoch);
            f("client_id", m.client_id);
            f("client_host", m.client_host);
            f("subscribed_topic_names", m.subscribed_topic_names);
            f("subscribed_topic_regex", m.subscribed_topic_regex);
            f("assignment", m.assignment);
            f("target_assignment", m.target_assignment);
            f("member_type", m.member_type, since(1));
        }
        bool operator==(const Member&) const = default;
    };

    struct DescribedGroup {
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message;
        std::string group_id;
        std::string group_state;
        int32_t group_epoch = 0;
        int32_t assignment_epoch = 0;
        std::string assignor_name;
        std::vector<Member> members;
        int32_t authorized_operations = std::numeric_limits<int32_t>::min();

        static void fields(auto& m, auto& f) {
            f("error_code", m.error_code);
            f("error_message", m.error_message);
            f("group_id", m.group_id);
            f("group_state", m.group_state);
            f("group_epoch", m.group_epoch);
            f("assignment_epoch", m.assignment_epoch);
            f("assignor_name", m.assignor_name);
            f("members", m.members);
            f("authorized_operations", m.authorized_operations);
        }
        bool operator==(const DescribedGroup&) const = default;
    };

    int32_t throttle_time_ms = 0;
    std::vector<DescribedGroup> groups;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("groups", m.groups);
    }
    bool operator==(const ConsumerGroupDescribeResponse&) const = default;
};

}  // namespace kafka
