#include "common/kafka/messages/offset_fetch.h"

#include <algorithm>
#include <utility>

#include "broker/handlers/denials.h"
#include "broker/handlers/handlers.h"
#include "services/groups/coordinators.h"
#include "services/groups/groups.h"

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
class OffsetFetchFilter {
  public:
    OffsetFetchFilter(CallPtr call, OffsetFetchRequest& request) : call_(std::move(call)) {
        std::erase_if(request.groups, [this](const auto& requested) {
            const auto code = authorize(*call_, group_right, requested.group_id);
            if (code != ErrorCode::none) groups_.push_back(groups::refuse(requested, code));
            return code != ErrorCode::none;
        });
        for (auto& group : request.groups) {
            auto& filter = topics_.emplace_back();
            if (group.topics)
                std::erase_if(*group.topics,
                              [&](auto& requested) { return reject_topic(requested, filter); });
        }
    }

    /// `response`: the coordinators' response to the filtered request.
    void add_to(OffsetFetchResponse& response) {
        for (size_t g = 0; g < topics_.size(); ++g) {
            auto& topics = response.groups.at(g).topics;
            std::erase_if(topics, [this](auto& topic) { return !keep_topic(topic); });
            std::ranges::move(topics_[g], std::back_inserter(topics));
        }
        std::ranges::move(groups_, std::back_inserter(response.groups));
    }

  private:
    static constexpr auto group_right =
        kafka::right(ApiKey::offset_fetch, Operation::describe, ResourceType::group);
    static constexpr auto topic_right =
        kafka::right(ApiKey::offset_fetch, Operation::describe, ResourceType::topic);
    using Topic = OffsetFetchResponse::OffsetFetchResponseTopics;

    bool by_id() const { return call_->version >= 10; }

    bool reject_topic(OffsetFetchRequest::OffsetFetchRequestTopics& requested,
                      std::vector<Topic>& filter) const {
        const auto topic = by_id() ? call_->local.image->topic(requested.topic_id) : nullptr;
        if (topic) requested.name = topic->name;
        const auto code = by_id() && !topic ? ErrorCode::unknown_topic_id
                                            : authorize(*call_, topic_right, requested.name);
        if (code == ErrorCode::none) return false;
        auto& out = filter.emplace_back();
        out.name = requested.name;
        out.topic_id = requested.topic_id;
        for (const auto index : requested.partition_indexes) {
            auto& p = out.partitions.emplace_back();
            p.partition_index = index;
            p.committed_offset = -1;
            p.error_code = code;
        }
        return true;
    }

    /// Sets the id of a topic that the coordinator returned, and reports whether to keep the topic.
    /// One that was deleted in the meantime has no id, and is dropped.
    bool keep_topic(Topic& topic) const {
        if (by_id()) {
            const auto known = call_->local.image->topic(topic.name);
            if (!known) return false;
            topic.topic_id = known->id;
        }
        return is_authorized(*call_, topic_right, topic.name);
    }

    const CallPtr call_;
    std::vector<std::vector<Topic>> topics_;  // per remaining group
    std::vector<OffsetFetchResponse::OffsetFetchResponseGroup> groups_;
};

void fetch_groups(CallPtr call, OffsetFetchRequest request,
                  base::Function<void(OffsetFetchResponse)> done) {
    OffsetFetchFilter filter(call, request);
    auto& coordinators = call->services.groups;
    coordinators.fetch(
        call->local.shard, std::move(request),
        [filter = std::move(filter), done = std::move(done)](OffsetFetchResponse all) mutable {
            filter.add_to(all);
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
    // Only version 1 needs the requested partitions, to repeat a group's error for each.
    if (call->version >= 2) request.topics.reset();
    fetch_groups(std::move(call), std::move(one),
                 [requested = std::move(request),
                  reply = std::move(reply)](OffsetFetchResponse all) mutable {
                     reply(groups::single_group(requested, std::move(all.groups.at(0))));
                 });
}

}  // namespace broker::handlers
