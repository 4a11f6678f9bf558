#include "kafka/messages/offset_fetch.h"

#include <algorithm>
#include <utility>

#include "broker/handlers/denials.h"
#include "broker/handlers/handlers.h"
#include "groups/coordinators.h"
#include "groups/groups.h"

namespace broker::handlers {

namespace {

using kafka::ApiKey;
using kafka::ErrorCode;
using kafka::OffsetFetchRequest;
using kafka::OffsetFetchResponse;
using rights::Operation;
using rights::ResourceType;

/// Keeps denied groups, denied topics and unknown topic ids away from the coordinators, and adds
/// their errors to the response. Resolves the other topic ids to names.
class Untold {
  public:
    Untold(CallPtr call, OffsetFetchRequest& request) : call_(std::move(call)) {
        std::erase_if(request.groups, [this](const auto& asked) {
            const auto code = authorize(*call_, of_group, asked.group_id);
            if (code != ErrorCode::none) groups_.push_back(groups::refuse(asked, code));
            return code != ErrorCode::none;
        });
        for (auto& group : request.groups) {
            auto& untold = topics_.emplace_back();
            if (group.topics)
                std::erase_if(*group.topics, [&](auto& asked) { return take(asked, untold); });
        }
    }

    /// `response`: the coordinators' response to the filtered request.
    void add_to(OffsetFetchResponse& response) {
        for (size_t g = 0; g < topics_.size(); ++g) {
            auto& topics = response.groups.at(g).topics;
            std::erase_if(topics, [this](auto& topic) { return !tell(topic); });
            std::ranges::move(topics_[g], std::back_inserter(topics));
        }
        std::ranges::move(groups_, std::back_inserter(response.groups));
    }

  private:
    static constexpr auto of_group =
        kafka::right(ApiKey::offset_fetch, Operation::describe, ResourceType::group);
    static constexpr auto of_topic =
        kafka::right(ApiKey::offset_fetch, Operation::describe, ResourceType::topic);
    using Topic = OffsetFetchResponse::OffsetFetchResponseTopics;

    bool by_id() const { return call_->version >= 10; }

    bool take(OffsetFetchRequest::OffsetFetchRequestTopics& asked,
              std::vector<Topic>& untold) const {
        const auto topic = by_id() ? call_->local.image->topic(asked.topic_id) : nullptr;
        if (topic) asked.name = topic->name;
        const auto code = by_id() && !topic ? ErrorCode::unknown_topic_id
                                            : authorize(*call_, of_topic, asked.name);
        if (code == ErrorCode::none) return false;
        auto& out = untold.emplace_back();
        out.name = asked.name;
        out.topic_id = asked.topic_id;
        for (const auto index : asked.partition_indexes) {
            auto& p = out.partitions.emplace_back();
            p.partition_index = index;
            p.committed_offset = -1;
            p.error_code = code;
        }
        return true;
    }

    /// Sets the id of a topic that the coordinator returned, and reports whether to keep the topic.
    /// One that was deleted in the meantime has no id, and is dropped.
    bool tell(Topic& topic) const {
        if (by_id()) {
            const auto known = call_->local.image->topic(topic.name);
            if (!known) return false;
            topic.topic_id = known->id;
        }
        return is_authorized(*call_, of_topic, topic.name);
    }

    const CallPtr call_;
    std::vector<std::vector<Topic>> topics_;  // per remaining group
    std::vector<OffsetFetchResponse::OffsetFetchResponseGroup> groups_;
};

void fetch_groups(CallPtr call, OffsetFetchRequest request,
                  base::Function<void(OffsetFetchResponse)> done) {
    Untold untold(call, request);
    auto& coordinators = call->services.groups;
    coordinators.fetch(
        call->local.shard, std::move(request),
        [untold = std::move(untold), done = std::move(done)](OffsetFetchResponse all) mutable {
            untold.add_to(all);
            done(std::move(all));
        });
}

}  // namespace

void offset_fetch(CallPtr call, OffsetFetchRequest request, Reply<OffsetFetchResponse> reply) {
    constexpr kafka::Version with_groups = 8;
    if (call->version >= with_groups)
        return fetch_groups(
            std::move(call), std::move(request),
            [reply = std::move(reply)](const OffsetFetchResponse& all) mutable { reply(all); });
    auto one = groups::in_groups(request);
    fetch_groups(
        std::move(call), std::move(one),
        [asked = std::move(request), reply = std::move(reply)](OffsetFetchResponse all) mutable {
            reply(groups::single_group(asked, std::move(all.groups.at(0))));
        });
}

}  // namespace broker::handlers
