#include "broker/handlers/share_requests.h"

#include <memory>
#include <utility>

#include "broker/handlers/share_feature.h"
#include "broker/handlers/when_all.h"
#include "broker/requests/rights.h"
#include "replication/partitions.h"
#include "services/share/leader/leaders.h"

namespace broker::handlers {

namespace {

using kafka::ErrorCode;

/// Makes the closing of the call's connection end the share sessions that it opens.
share::ConnectionId share_connection_id(const Call& call) {
    if (!call.close_hook) return 0;
    CloseHook& hook = *call.close_hook;
    if (hook.run) return hook.id;
    auto& leaders = *call.services.share_leaders;
    hook.id = leaders.new_connection_id();
    hook.run = [&leaders, id = hook.id] { leaders.close_connection(id); };
    // Closing it to refresh the client's metadata would release records that are being processed.
    if (call.leader_view) call.leader_view->pin();
    return hook.id;
}

/// Validates the batches, and splits them into ranges of one type.
kafka::Outcome<std::vector<share::Acknowledgement>> parse_acknowledgements(
    const std::vector<kafka::AcknowledgementBatch>& batches, bool may_renew) {
    const auto invalid = [](const char* why) {
        return kafka::Error{ErrorCode::invalid_request, why};
    };
    using Type = share::AcknowledgeType;
    const auto max_type = static_cast<int8_t>(may_renew ? Type::renew : Type::reject);
    std::vector<share::Acknowledgement> ranges;
    for (const auto& batch : batches) {
        const base::Offset previous = ranges.empty() ? -1 : ranges.back().last_offset;
        if (batch.first_offset <= previous || batch.last_offset < batch.first_offset)
            return invalid("Acknowledgement batches must be ascending and must not overlap.");
        const auto& types = batch.acknowledge_types;
        if (types.size() != 1 && std::ssize(types) - 1 != batch.last_offset - batch.first_offset)
            return invalid("An acknowledgement batch needs one type, or one for each offset.");
        for (int64_t i = 0; i < std::ssize(types); ++i) {
            const int8_t type = types[static_cast<size_t>(i)];
            if (type < 0 || type > max_type)
                return invalid("An acknowledge type must be 0 to 3, or 4 with IsRenewAck.");
            if (i == 0 || ranges.back().type != static_cast<Type>(type))
                ranges.push_back({batch.first_offset + i, 0, static_cast<Type>(type)});
            ranges.back().last_offset = batch.first_offset + i;
        }
        ranges.back().last_offset = batch.last_offset;
    }
    return ranges;
}

}  // namespace

kafka::Outcome<share::SessionKey> share_session_key(const Call& call, const ShareRights& rights,
                                                    const std::optional<std::string>& group,
                                                    const std::optional<std::string>& member) {
    constexpr size_t max_member_id_length = 36;
    if (auto off = share_groups_error(call)) return *std::move(off);
    if (!group || group->empty())
        return kafka::Error{ErrorCode::invalid_request, "The group id must not be empty."};
    if (auto denial = authorization_error(call, rights.group, *group)) return *std::move(denial);
    if (!member || member->empty() || member->size() > max_member_id_length)
        return kafka::Error{ErrorCode::invalid_request,
                            "The member id must have 1 to 36 characters."};
    return share::SessionKey{*group, *member, share_connection_id(call)};
}

kafka::Error share_partition_error(const Call& call, const ShareRights& rights,
                                   const base::TopicPartition& id) {
    const auto place = resolve(*call.local.image, *call.local.newest, {{}, id.topic, true},
                               id.index, call.services.settings.id);
    if (place.topic)
        if (auto denial = authorization_error(call, rights.topic, place.topic->name))
            return *std::move(denial);
    return {place.error, {}};
}

void acknowledge_share_records(const CallPtr& call, const ShareRights& rights,
                               const share::SessionKey& session,
                               const AcknowledgementBatches& batches, bool may_renew,
                               base::Function<void(AcknowledgeResults)> done) {
    const auto results = std::make_shared<AcknowledgeResults>();
    const auto count_one = when_all(batches.size(), [results, done = std::move(done)]() mutable {
        std::exchange(done, nullptr)(std::move(*results));
    });
    for (const auto& [id, own] : batches) {
        auto ranges = parse_acknowledgements(own, may_renew);
        // Kafka's order: an unknown topic id, malformed batches, rights, and then the partition.
        const bool malformed = !ranges.ok() && call->local.image->topic(id.topic);
        const kafka::Error error =
            malformed ? ranges.error() : share_partition_error(*call, rights, id);
        auto report = [results, count_one, &home = call->local.shard,
                       partition = id](kafka::Error result) {
            home.run([results, count_one, partition, result = std::move(result)]() mutable {
                results->emplace(partition, std::move(result));
                count_one();
            });
        };
        if (error.code != ErrorCode::none || own.empty()) {
            report(error);
            continue;
        }
        call->services.partitions.home(id).run(
            [&leaders = *call->services.share_leaders, key = share::Key{session.group, id},
             member = session.member, ranges = *std::move(ranges),
             report = std::move(report)] { leaders.acknowledge(key, member, ranges, report); });
    }
}

}  // namespace broker::handlers
