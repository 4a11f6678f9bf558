#include "broker/rpc/share_sessions.h"

#include <algorithm>

#include "common/kafka/session_epoch.h"

namespace broker::rpc {

using kafka::ErrorCode;
using std::chrono::milliseconds;

namespace {

constexpr kafka::Version kShareVersion = 2;
constexpr int32_t kShareFetchBytes = 1 << 20;
constexpr int8_t kRecordLimitMode = 1;
/// Bounds the rate of fetches, also if they fail immediately.
constexpr milliseconds kMinFetchInterval{10};

/// Returns the last element of `topics`, after appending one if that is for another topic.
template <class Topic>
Topic& last_topic(std::vector<Topic>& topics, const base::TopicId& id) {
    if (topics.empty() || topics.back().topic_id != id) topics.emplace_back().topic_id = id;
    return topics.back();
}

template <class Row>
kafka::Error error_in(const Row& row) {
    return {row.error_code, row.error_message.value_or("")};
}

bool is_fatal_for_fetch(ErrorCode code) {
    return code != ErrorCode::none && !kafka::retriable(code);
}

}  // namespace

ShareSessions::ShareSessions(std::shared_ptr<MemberBroker> broker,
                             std::shared_ptr<ShareMember> member)
    : broker_(std::move(broker)), member_(std::move(member)) {}

/// Sends the next request of a session. `handle` gets the response's bytes, unless it is closing.
template <class Request, class Handle>
void ShareSessions::send(base::BrokerId leader, Request request, milliseconds wait, Handle handle) {
    request.group_id = member_->group();
    request.member_id = member_->member_id();
    request.share_session_epoch = closing_ ? kafka::final_session_epoch : sessions_[leader].epoch;
    ++in_flight_;
    broker_->send_to(
        leader, member_frame(request, kShareVersion),
        [self = shared_from_this(), handle = std::move(handle)](auto&& bytes) {
            --self->in_flight_;
            if (self->closing_) self->continue_closing();
            else handle(std::forward<decltype(bytes)>(bytes));
        },
        wait + member_request_timeout);
}

/// After an error the leader's epoch is unknown, so the next fetch starts a new session.
void ShareSessions::on_session_response(base::BrokerId leader, ErrorCode code) {
    if (code == ErrorCode::none) {
        auto& epoch = sessions_[leader].epoch;
        epoch = kafka::next_session_epoch(epoch);
        return;
    }
    sessions_[leader] = {};
    std::erase_if(sources_, [leader](const auto& row) { return row.second.leader == leader; });
}

void ShareSessions::acknowledge(const std::vector<Acknowledgement>& all, Acknowledged done) {
    results_.assign(all.size(), {ErrorCode::invalid_record_state,
                                 "the records are not locked for this member"});
    std::map<base::BrokerId, Positions> by_leader;
    for (size_t i = 0; i < all.size(); ++i) {
        const auto source = sources_.find({all[i].topic, all[i].partition});
        if (source == sources_.end()) continue;
        by_leader[source->second.leader][{source->second.topic, all[i].partition}].push_back(i);
    }
    if (by_leader.empty()) return done(std::exchange(results_, {}));
    on_acknowledged_ = std::move(done);
    for (auto& [leader, positions] : by_leader)
        send_acknowledgements(leader, all, std::move(positions));
}

void ShareSessions::send_acknowledgements(base::BrokerId leader,
                                          const std::vector<Acknowledgement>& all,
                                          Positions positions) {
    kafka::ShareAcknowledgeRequest request;
    for (const auto& [partition, indexes] : positions) {
        auto& row = last_topic(request.topics, partition.topic).partitions.emplace_back();
        row.partition_index = partition.index;
        for (const size_t i : indexes) {
            row.acknowledgement_batches.push_back(
                {all[i].first, all[i].last, {static_cast<int8_t>(all[i].type)}});
            if (all[i].type == Acknowledgement::Type::renew) request.is_renew_ack = true;
        }
        std::ranges::sort(row.acknowledgement_batches, {},
                          &kafka::AcknowledgementBatch::first_offset);
    }
    send(leader, std::move(request), milliseconds(0),
         [this, leader, positions = std::move(positions)](const base::Result<base::Bytes>& bytes) {
             const auto response =
                 decode_member_response<kafka::ShareAcknowledgeResponse>(bytes, kShareVersion);
             on_session_response(leader, response.error_code);
             on_acknowledged(response, positions);
         });
}

void ShareSessions::on_acknowledged(const kafka::ShareAcknowledgeResponse& response,
                                    const Positions& positions) {
    std::map<base::TopicPartition, kafka::Error> outcomes;
    for (const auto& topic : response.responses)
        for (const auto& row : topic.partitions)
            outcomes[{topic.topic_id, row.partition_index}] = error_in(row);
    for (const auto& [partition, indexes] : positions) {
        auto result = error_in(response);
        if (result.code == ErrorCode::none) {
            const auto found = outcomes.find(partition);
            result = found != outcomes.end() ? found->second
                                             : kafka::Error{ErrorCode::network_exception,
                                                            "the leader sent no result for it"};
        }
        for (const size_t i : indexes) results_[i] = result;
    }
    if (in_flight_ == 0) std::exchange(on_acknowledged_, nullptr)(std::exchange(results_, {}));
}

void ShareSessions::fetch(int32_t max_records, milliseconds max_wait, Fetched done) {
    on_fetched_ = std::move(done);
    max_records_ = max_records;
    deadline_ = broker_->shard().now() + max_wait.count();
    fetches_ = 0;
    fetch_next();
}

std::map<base::BrokerId, ShareSessions::PartitionSet> ShareSessions::partitions_by_leader() const {
    std::map<base::BrokerId, PartitionSet> out;
    for (const auto& assigned : member_->assignment().topic_partitions) {
        const auto topic = broker_->topic(assigned.topic_id);
        if (topic == nullptr) continue;
        for (const auto index : assigned.partitions)
            if (const auto* row = topic->partition(index); row != nullptr && row->leader.value >= 0)
                out[row->leader].insert({topic->id, index});
    }
    return out;
}

void ShareSessions::fetch_next() {
    if (const auto& error = member_->error()) return std::exchange(on_fetched_, nullptr)(*error);
    auto leaders = partitions_by_leader();
    const auto now = broker_->shard().now();
    const milliseconds left(std::max<int64_t>(0, deadline_ - now));
    const bool first_round = fetches_ < leaders.size();
    if (!first_round && left.count() == 0) return std::exchange(on_fetched_, nullptr)(Acquired{});
    if (leaders.empty()) return fetch_next_at(now + kMinFetchInterval.count());
    milliseconds wait = max_fetch_wait;
    if (leaders.size() > 1)
        wait = first_round ? milliseconds(0)
                           : std::max(kMinFetchInterval, round_time / std::ssize(leaders));
    auto next = leaders.upper_bound(last_leader_);
    if (next == leaders.end()) next = leaders.begin();
    last_leader_ = next->first;
    ++fetches_;
    send_fetch(next->first, std::move(next->second), std::min(wait, left));
}

void ShareSessions::send_fetch(base::BrokerId leader, PartitionSet partitions, milliseconds wait) {
    kafka::ShareFetchRequest request;
    request.max_wait_ms = static_cast<int32_t>(wait.count());
    request.min_bytes = 1;
    request.max_bytes = kShareFetchBytes;
    request.max_records = request.batch_size = max_records_;
    request.share_acquire_mode = kRecordLimitMode;
    auto& session = sessions_[leader];
    for (const auto& added : partitions)
        last_topic(request.topics, added.topic).partitions.push_back({added.index, {}});
    for (const auto& removed : session.partitions)
        if (!partitions.contains(removed))
            last_topic(request.forgotten_topics_data, removed.topic)
                .partitions.push_back(removed.index);
    session.partitions = std::move(partitions);
    const auto next_at = broker_->shard().now() + std::min(wait, kMinFetchInterval).count();
    send(leader, std::move(request), wait,
         [this, leader, next_at](base::Result<base::Bytes> bytes) {
             const auto response =
                 decode_member_response<kafka::ShareFetchResponse>(bytes, kShareVersion);
             on_session_response(leader, response.error_code);
             auto acquired = acquired_in(leader, response);
             if (acquired && acquired->partitions.empty()) return fetch_next_at(next_at);
             // Moving the bytes keeps the views into them valid.
             if (acquired) acquired->memory = base::Slice(*std::move(bytes));
             std::exchange(on_fetched_, nullptr)(std::move(acquired));
         });
}

/// An error of one partition is reported only if the others have no records.
kafka::Outcome<Acquired> ShareSessions::acquired_in(base::BrokerId leader,
                                                    const kafka::ShareFetchResponse& response) {
    auto error = error_in(response);
    Acquired out;
    out.lock_timeout_ms = response.acquisition_lock_timeout_ms;
    for (const auto& fetched : response.responses) {
        const auto topic = broker_->topic(fetched.topic_id);
        if (topic == nullptr) continue;
        for (const auto& row : fetched.partitions) {
            if (is_fatal_for_fetch(row.error_code)) error = error_in(row);
            if (row.acquired_records.empty()) continue;
            sources_[{topic->name, row.partition_index}] = {leader, topic->id};
            auto& partition = out.partitions.emplace_back();
            partition.topic = topic->name;
            partition.index = row.partition_index;
            if (row.records) partition.batches = row.records->bytes();
            for (const auto& range : row.acquired_records)
                partition.ranges.push_back(
                    {range.first_offset, range.last_offset, range.delivery_count});
            std::ranges::sort(partition.ranges, {}, &Acquired::Range::first);
        }
    }
    if (out.partitions.empty() && is_fatal_for_fetch(error.code)) return error;
    return out;
}

void ShareSessions::fetch_next_at(base::InstantMs at) {
    const milliseconds pause(at - broker_->shard().now());
    if (pause.count() <= 0) return fetch_next();
    timer_ = broker_->shard().after(pause, [this] { fetch_next(); });
}

void ShareSessions::close(base::Function<void()> done) {
    on_closed_ = std::move(done);
    if (std::exchange(closing_, true)) return;
    timer_.reset();
    on_fetched_ = nullptr;
    on_acknowledged_ = nullptr;
    continue_closing();
}

/// Waits for the requests in flight, which may acquire records, then ends the sessions, then
/// leaves.
void ShareSessions::continue_closing() {
    if (in_flight_ > 0) return;
    if (sessions_.empty())
        return member_->leave(
            [self = shared_from_this()] { std::exchange(self->on_closed_, nullptr)(); });
    for (const auto& session : std::exchange(sessions_, {}))
        send(session.first, kafka::ShareAcknowledgeRequest{}, milliseconds(0),
             [](const base::Result<base::Bytes>&) {});
}

}  // namespace broker::rpc
