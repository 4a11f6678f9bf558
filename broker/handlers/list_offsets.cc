#include "common/kafka/messages/list_offsets.h"

#include "broker/handlers/handlers.h"
#include "broker/handlers/scatter.h"
#include "broker/requests/resolve.h"
#include "broker/shard/fair_worker.h"
#include "services/share/leader/leaders.h"

namespace broker::handlers {

namespace {

using kafka::ErrorCode;
using kafka::ListOffsetsRequest;
using kafka::ListOffsetsResponse;
using OffsetFound = ListOffsetsResponse::ListOffsetsPartitionResponse;

/// Times that stand for a place in the log.
enum Special : int64_t {
    latest = -1,
    earliest = -2,
    max_timestamp = -3,
    earliest_local = -4,
    latest_tiered = -5,
    earliest_to_tier = -6,
};
static_assert(max_timestamp == replication::PartitionTier::max_timestamp);

/// Whether a client of that version may ask for that time.
bool is_known(int64_t timestamp, kafka::Version version) {
    switch (timestamp) {
        case max_timestamp:
            return version >= 7;
        case earliest_local:
            return version >= 8;
        case latest_tiered:
            return version >= 9;
        case earliest_to_tier:
            return version >= 11;
        default:
            return timestamp >= earliest;
    }
}

/// See Partition::knows_newest.
constexpr auto not_known_yet = ErrorCode::offset_not_available;

OffsetFound no_offset(ErrorCode code) { return {.error_code = code}; }

OffsetFound offset_of(const storage::TimestampOffset& record) {
    return {.timestamp = record.timestamp, .offset = record.offset, .leader_epoch = record.epoch};
}

/// In what lies before `limit`.
OffsetFound by_timestamp(const replication::Partition& partition, int64_t timestamp,
                         base::Offset limit, bool knows_newest,
                         storage::PostponedSearches* postponed) {
    const auto& log = partition.log();
    const auto hit = timestamp == max_timestamp ? log.max_timestamp(limit, postponed)
                                                : log.find_timestamp(timestamp, limit, postponed);
    if (!hit.ok()) return no_offset(ErrorCode::kafka_storage_error);
    if (!hit->has_value()) {
        if (!knows_newest) return no_offset(not_known_yet);
        return {.leader_epoch = -1};
    }
    return offset_of(**hit);
}

OffsetFound tier_offset(const replication::Partition& partition, int64_t which) {
    const base::Tier& tier = partition.tier().committed();
    if (!tier.has_records()) return {.offset = -1, .leader_epoch = -1};
    if (which == latest_tiered) return {.offset = tier.end - 1, .leader_epoch = tier.last_epoch};
    return {.offset = tier.end, .leader_epoch = partition.leader_epoch()};
}

/// The tier's records precede the log's. Large batches are put before the log's postponed searches.
OffsetFound with_tier(const replication::PartitionTier::Search& in_tier, int64_t timestamp,
                      OffsetFound in_log, storage::PostponedSearches& postponed) {
    const auto log_max = postponed.empty() ? in_log.timestamp : postponed.front().target;
    if (in_log.error_code != ErrorCode::none ||
        (timestamp == max_timestamp && log_max > in_tier.target))
        return in_log;
    for (auto batch = in_tier.batches.begin(); batch != in_tier.batches.end(); ++batch) {
        const auto hit = batch->run(storage::TimestampSearch::max_inline_bytes);
        if (!hit.ok()) {
            postponed.insert(postponed.begin(), batch, in_tier.batches.end());
            break;
        }
        if (const auto& record = *hit) {
            postponed.clear();
            return offset_of(*record);
        }
    }
    return in_log;
}

/// Decompresses large batches off the shard, where users take turns.
class SearchWorker {
  public:
    explicit SearchWorker(const Call& call)
        : worker_(call.services.request_worker),
          user_(std::make_shared<const std::string>(
              user_for_turns(call.principal.get(), call.client_host))) {}

    /// `done` runs on any thread. It gets `otherwise` if no search finds a record.
    void finish(storage::PostponedSearches searches, OffsetFound otherwise,
                base::Function<void(OffsetFound)> done) const {
        if (searches.empty()) return done(std::move(otherwise));
        worker_->run(*user_, [searches = std::move(searches), otherwise = std::move(otherwise),
                              done = std::move(done)](bool runs) mutable {
            if (!runs) return done(no_offset(not_known_yet));  // clients retry
            for (const auto& search : searches) {
                const auto hit = search.run();
                if (!hit.ok()) return done(no_offset(ErrorCode::kafka_storage_error));
                if (hit->has_value()) return done(offset_of(**hit));
            }
            done(std::move(otherwise));
        });
    }

  private:
    FairWorker* worker_;
    std::shared_ptr<const std::string> user_;  // shared, as each partition gets a copy
};

/// `committed`: for a reader of committed records. `settled`: see Partition::settle.
OffsetFound look_up(const replication::Partition& partition,
                    const ListOffsetsRequest::ListOffsetsPartition& asked, bool committed,
                    bool settled, storage::PostponedSearches* postponed = nullptr) {
    const auto end = partition.readable_end(committed);
    const bool knows_newest = settled && partition.knows_newest();
    const auto stale = check_epoch(asked.current_leader_epoch, partition.leader_epoch());
    if (stale != ErrorCode::none) return no_offset(stale);
    if (!partition.leading()) return no_offset(ErrorCode::not_leader_or_follower);
    switch (asked.timestamp) {
        case latest:
            if (!knows_newest) return no_offset(not_known_yet);
            return {.offset = end, .leader_epoch = partition.leader_epoch()};
        case earliest:
            return {.offset = partition.tier().start(), .leader_epoch = partition.leader_epoch()};
        case earliest_local:
            return {.offset = partition.log().start(), .leader_epoch = partition.leader_epoch()};
        case latest_tiered:
        case earliest_to_tier:
            return tier_offset(partition, asked.timestamp);
        default:
            return by_timestamp(partition, asked.timestamp, end, knows_newest, postponed);
    }
}

/// Says what blocks the request's share group in a partition, on that partition's shard.
class BlockedQueueLookup {
  public:
    BlockedQueueLookup(const Call& call, const std::string& group)
        : leaders_(call.services.share_leaders) {
        constexpr auto to_describe =
            kafka::right(kafka::ApiKey::describe_share_group_offsets, rights::Operation::describe,
                         rights::ResourceType::group);
        if (!group.empty() && is_authorized(call, to_describe, group))
            group_ = std::make_shared<const std::string>(group);
    }

    OffsetFound add_cause(OffsetFound found, const base::TopicPartition& partition) const {
        if (!group_) return found;
        if (auto blocked = leaders_->blocked({*group_, partition}))
            found.blocked_by = std::move(blocked->cause);
        return found;
    }

  private:
    share::Leaders* leaders_;
    std::shared_ptr<const std::string> group_;  // shared, as each partition gets a copy
};

/// Finds the offset for one partition of a request, on that partition's shard.
class OffsetLookup {
  public:
    using Request = ListOffsetsRequest::ListOffsetsPartition;
    using Done = base::Function<void(OffsetFound)>;

    OffsetLookup(const Call& call, const ListOffsetsRequest& request)
        : committed_(request.isolation_level != 0),
          worker_(call),
          queue_(call, request.share_group) {
        if (request.timeout_ms > 0) timeout_ = std::chrono::milliseconds(request.timeout_ms);
    }

    void operator()(replication::Partition& partition, const Request& request, Done done) const {
        if (request.timestamp == latest) return search_log(partition, request, {}, std::move(done));
        if (request.timestamp < 0 && request.timestamp != max_timestamp)
            return done(look_up(partition, request, committed_, true));
        partition.tier().search(
            request.timestamp, timeout_,
            [*this, &partition, request, done = std::move(done)](auto in_tier) mutable {
                if (!in_tier.ok()) return done(no_offset(in_tier.error().code));
                search_log(partition, request, *std::move(in_tier), std::move(done));
            });
    }

  private:
    void search_log(replication::Partition& partition, const Request& request,
                    replication::PartitionTier::Search in_tier, Done done) const {
        partition.settle([*this, &partition, request, in_tier = std::move(in_tier),
                          done = std::move(done)](bool settled) mutable {
            storage::PostponedSearches postponed;
            const auto in_log = look_up(partition, request, committed_, settled, &postponed);
            const auto offset = with_tier(in_tier, request.timestamp, in_log, postponed);
            worker_.finish(std::move(postponed), queue_.add_cause(offset, partition.id()),
                           std::move(done));
        });
    }

    bool committed_;
    std::optional<std::chrono::milliseconds> timeout_;
    SearchWorker worker_;
    BlockedQueueLookup queue_;
};

}  // namespace

void list_offsets(CallPtr call, ListOffsetsRequest request, Reply<ListOffsetsResponse> reply) {
    constexpr auto to_describe = kafka::right(
        kafka::ApiKey::list_offsets, rights::Operation::describe, rights::ResourceType::topic);
    const auto place = [&](const auto& topic, const auto& p) {
        if (!is_known(p.timestamp, call->version))
            return Resolved{.error = ErrorCode::unsupported_version};
        return resolve(*call->local.image, *call->local.newest, {topic.name, {}, false},
                       p.partition_index, call->services.settings.id, p.current_leader_epoch);
    };
    scatter<OffsetFound>(
        call, to_describe, request.topics, place, OffsetLookup(*call, request),
        [](const kafka::Error& error) { return no_offset(error.code); },
        [call, topics = request.topics,
         reply = std::move(reply)](std::vector<std::vector<OffsetFound>> found) mutable {
            ListOffsetsResponse response;
            for (size_t t = 0; t < topics.size(); ++t) {
                for (size_t p = 0; p < found[t].size(); ++p) {
                    auto& one = found[t][p];
                    one.partition_index = topics[t].partitions[p].partition_index;
                    if (one.error_code == not_known_yet && call->version < 5)
                        one.error_code = ErrorCode::leader_not_available;
                }
                response.topics.push_back({topics[t].name, std::move(found[t])});
            }
            reply(response);
        });
}

}  // namespace broker::handlers
