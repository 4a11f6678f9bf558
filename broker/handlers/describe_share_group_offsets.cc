// The group's coordinator knows the partitions, the share coordinators their start offsets, and
// their leaders the end offsets.
#include "common/kafka/messages/describe_share_group_offsets.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "broker/handlers/denials.h"
#include "broker/handlers/end_offsets.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/share_feature.h"
#include "broker/handlers/when_all.h"
#include "services/groups/coordinators.h"
#include "services/share/state_client.h"

namespace broker::handlers {

namespace {

using kafka::ApiKey;
using kafka::DescribeShareGroupOffsetsRequest;
using kafka::DescribeShareGroupOffsetsResponse;
using kafka::ErrorCode;
using rights::Operation;
using rights::ResourceType;

/// Describes the offsets of one group.
class ShareOffsetsQuery : public std::enable_shared_from_this<ShareOffsetsQuery> {
  public:
    using Requested = DescribeShareGroupOffsetsRequest::Group;
    using Described = DescribeShareGroupOffsetsResponse::Group;

    /// `done` must keep `out` alive.
    ShareOffsetsQuery(CallPtr call, Described& out, base::Function<void()> done)
        : call_(std::move(call)), out_(out), done_(std::move(done)) {}

    void start(Requested requested) {
        call_->services.groups.share_partitions(
            call_->local.shard, out_.group_id,
            [self = shared_from_this(), requested = std::move(requested)](
                const groups::share::InitializedPartitions& initialized) {
                self->out_.error_code = initialized.error_code;
                if (initialized.error_code != ErrorCode::none) return self->done_();
                if (requested.topics) self->add_requested(*requested.topics);
                else self->add_all(initialized.partitions);
                self->read_summaries();
            });
    }

  private:
    using Row = DescribeShareGroupOffsetsResponse::Partition;
    static constexpr auto to_describe = kafka::right(ApiKey::describe_share_group_offsets,
                                                     Operation::describe, ResourceType::topic);

    /// As in OffsetFetch, a partition that does not exist has no offset, and no error.
    void add_requested(const std::vector<DescribeShareGroupOffsetsRequest::Topic>& topics) {
        for (const auto& requested : topics) {
            const auto error = authorize(*call_, to_describe, requested.topic_name);
            const auto topic = error == ErrorCode::none
                                   ? call_->local.newest->topic(requested.topic_name)
                                   : nullptr;
            auto& rows = out_.topics.emplace_back();
            rows.topic_name = requested.topic_name;
            if (topic) rows.topic_id = topic->id;
            for (const auto index : requested.partitions) {
                rows.partitions.push_back(
                    {.partition_index = index, .start_offset = -1, .error_code = error});
                if (topic && topic->partition(index) != nullptr) summaries_[{topic->id, index}];
            }
        }
    }

    void add_all(const groups::PartitionSet& partitions) {
        std::vector<DescribeShareGroupOffsetsRequest::Topic> visible;
        for (auto& entry : groups::by_topic<kafka::DescribedTopicPartitions>(partitions)) {
            const auto topic = call_->local.newest->topic(entry.topic_id);
            if (topic && is_authorized(*call_, to_describe, topic->name))
                visible.push_back({topic->name, std::move(entry.partitions)});
        }
        add_requested(visible);
    }

    void read_summaries() {
        const auto one_done =
            when_all(summaries_.size(), [self = shared_from_this()] { self->read_end_offsets(); });
        for (auto& entry : summaries_)
            call_->services.share_state->summarize(
                call_->local.shard, {{out_.group_id, entry.first}},
                [&entry, one_done](const kafka::Outcome<share::StateSummary>& summary) {
                    if (summary.ok()) entry.second.state = *summary;
                    else entry.second.error = summary.error().code;
                    one_done();
                });
    }

    void read_end_offsets() {
        EndOffsets wanted;
        for (const auto& [partition, summary] : summaries_)
            if (call_->version >= 1 && summary.state.start_offset != share::kNoStartOffset &&
                summary.state.delivery_complete_count >= 0)
                wanted[partition];
        find_end_offsets(call_, out_.group_id, std::move(wanted),
                         [self = shared_from_this()](const EndOffsets& ends) {
                             for (auto& topic : self->out_.topics)
                                 for (auto& row : topic.partitions)
                                     self->fill({topic.topic_id, row.partition_index}, ends, row);
                             self->done_();
                         });
    }

    void fill(const base::TopicPartition& partition, const EndOffsets& ends, Row& row) const {
        const auto summary = summaries_.find(partition);
        if (summary == summaries_.end()) return;
        const auto& [state, error] = summary->second;
        row.error_code = error;
        row.start_offset = state.start_offset;
        row.leader_epoch = state.leader_epoch;
        const auto end = ends.find(partition);
        if (end == ends.end()) return;
        row.error_code = end->second.error;
        row.blocked_by = end->second.blocked_by;
        if (row.error_code == ErrorCode::none && state.start_offset <= end->second.offset)
            row.lag = std::max<int64_t>(
                0, end->second.offset - state.start_offset - state.delivery_complete_count);
    }

    struct Summary {
        share::StateSummary state;
        ErrorCode error = ErrorCode::none;
    };

    const CallPtr call_;
    Described& out_;
    base::Function<void()> done_;
    std::map<base::TopicPartition, Summary> summaries_;
};

void describe_own_share_offsets(const CallPtr& call, DescribeShareGroupOffsetsRequest request,
                                Reply<DescribeShareGroupOffsetsResponse> reply) {
    const auto response = std::make_shared<DescribeShareGroupOffsetsResponse>();
    response->groups.resize(request.groups.size());
    const auto one_done =
        when_all(request.groups.size(),
                 [response, reply = std::move(reply)]() mutable { reply(*response); });
    for (size_t i = 0; i < request.groups.size(); ++i) {
        response->groups[i].group_id = request.groups[i].group_id;
        std::make_shared<ShareOffsetsQuery>(call, response->groups[i], one_done)
            ->start(std::move(request.groups[i]));
    }
}

}  // namespace

void describe_share_group_offsets(CallPtr call, DescribeShareGroupOffsetsRequest request,
                                  Reply<DescribeShareGroupOffsetsResponse> reply) {
    using Response = DescribeShareGroupOffsetsResponse;
    constexpr auto to_describe = kafka::right(ApiKey::describe_share_group_offsets,
                                              Operation::describe, ResourceType::group);
    std::vector<Response::Group> rejected;
    std::erase_if(request.groups, [&](const auto& group) {
        auto error = authorization_error(*call, to_describe, group.group_id);
        if (!error) error = share_groups_error(*call);
        if (error)
            rejected.push_back({.group_id = group.group_id,
                                .error_code = error->code,
                                .error_message = error->message});
        return error.has_value();
    });
    if (request.groups.empty()) return reply({.groups = std::move(rejected)});
    reply = with_denied_rows(std::move(rejected), &Response::groups, std::move(reply));
    ask_all(std::move(call), std::move(request), std::move(reply), describe_own_share_offsets,
            [](Response& all, const Response& part) {
                add_coordinated(all.groups, part.groups, &Response::Group::group_id);
            });
}

}  // namespace broker::handlers
