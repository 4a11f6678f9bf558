#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"
#include "common/kafka/messages/create_acls.h"
#include "common/kafka/messages/link_status.h"

namespace kafka {

/// Applies what a link's supervisor found at the source. Specific to Moldau: only nodes send it,
/// from metadata.version 12 on. Every list may be empty, and repeating a request is harmless.
struct SyncLinkRequest {
    static constexpr Api api = api_of(ApiKey::sync_link);

    /// Creates a copy with its configs, or adds partitions and changes configs. Ignored for a copy
    /// that is paused or cut over. A config that is rejected is reported, and the others apply.
    struct Topic {
        std::string name;
        base::Uuid source_topic_id;
        int32_t partitions = 0;
        std::vector<ConfigValue> configs;  // a null value removes the config; others stay

        static void fields(auto& m, auto& f) {
            f("name", m.name);
            f("source_topic_id", m.source_topic_id);
            f("partitions", m.partitions);
            f("configs", m.configs);
        }
        bool operator==(const Topic&) const = default;
    };

    enum class Step : int8_t {
        drained,         // draining → stopping
        drain_failed,    // draining → copying; `message` names the partitions
        source_deleted,  // fails all partitions of a topic that is copying or draining
    };

    /// Applies after `topics`, and is ignored if the state epoch is stale. If a `drained` is stale,
    /// has a failed partition or the wrong number of partitions, none of them applies.
    struct Transition {
        base::Uuid topic_id;
        int32_t state_epoch = 0;
        Step step = Step::drained;
        int32_t partitions = 0;  // drained: the number of partitions at the source
        std::string message;

        static void fields(auto& m, auto& f) {
            f("topic_id", m.topic_id);
            f("state_epoch", m.state_epoch);
            f("step", m.step);
            f("partitions", m.partitions);
            f("message", m.message);
        }
        bool operator==(const Transition&) const = default;
    };

    /// Ignored if the quota exists and the link has not created it.
    struct Quota {
        std::vector<QuotaEntityPart> entity;
        std::string key;
        double value = 0;
        bool remove = false;

        static void fields(auto& m, auto& f) {
            f("entity", m.entity);
            f("key", m.key);
            f("value", m.value);
            f("remove", m.remove);
        }
        bool operator==(const Quota&) const = default;
    };

    /// Ends the promotion of the whole link.
    enum class Promotion : int8_t {
        unchanged,
        finished,  // ignored unless all topics are cut over, with this request's transitions
        failed,    // the link and its draining topics return to copying
    };

    int32_t broker_id = 0;
    int64_t broker_epoch = -1;
    std::string name;
    base::Uuid link_id;
    int32_t link_epoch = 0;
    std::vector<Topic> topics;
    std::vector<Transition> transitions;
    std::vector<CreateAclsRequest::AclCreation> added_acls;
    std::vector<CreateAclsRequest::AclCreation> removed_acls;  // only those that the link created
    std::vector<Quota> quotas;
    Promotion promotion = Promotion::unchanged;
    std::string promotion_error;
    std::vector<SyncProgress> progress;  // replaces the last report of each part
    bool start_applied = false;          // sets metadata::Link::start_applied

    static void fields(auto& m, auto& f) {
        f("broker_id", m.broker_id);
        f("broker_epoch", m.broker_epoch);
        f("name", m.name);
        f("link_id", m.link_id);
        f("link_epoch", m.link_epoch);
        f("topics", m.topics);
        f("transitions", m.transitions);
        f("added_acls", m.added_acls);
        f("removed_acls", m.removed_acls);
        f("quotas", m.quotas);
        f("promotion", m.promotion);
        f("promotion_error", m.promotion_error);
        f("progress", m.progress);
        f.tag(0, "start_applied", m.start_applied, always);
    }
    bool operator==(const SyncLinkRequest&) const = default;
};

struct SyncLinkResponse {
    static constexpr Api api = api_of(ApiKey::sync_link);

    /// Something that was not applied.
    struct Rejection {
        std::string part;  // topics, options, acls or quotas
        std::string name;  // of the topic, or a description of the ACL or quota
        std::string message;

        static void fields(auto& m, auto& f) {
            f("part", m.part);
            f("name", m.name);
            f("message", m.message);
        }
        bool operator==(const Rejection&) const = default;
    };

    /// Nothing was applied. resource_not_found: no such link; fenced_leader_epoch: the link has
    /// changed since; stale_broker_epoch; policy_violation: more than
    /// 10,000 ACLs and quotas.
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    std::vector<Rejection> rejections;

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("rejections", m.rejections);
    }
    bool operator==(const SyncLinkResponse&) const = default;
};

}  // namespace kafka
