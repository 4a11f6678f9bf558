#include "cli/lab/load/heartbeat_member.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <random>
#include <set>

#include "cli/cluster/groups.h"
#include "cli/lab/load/protocol_client.h"
#include "common/kafka/messages/consumer_group_heartbeat.h"
#include "common/kafka/messages/offset_commit.h"

namespace lab::load {
namespace {

class HeartbeatMember final : public Member {
  public:
    HeartbeatMember(Shared& shared, uint32_t process, std::string group)
        : shared_(shared),
          process_(process),
          group_(std::move(group)),
          topic_(shared.options.topics.front()),
          random_(shared.options.run + process),
          client_(shared),
          consumer_(make_consumer(shared)) {
        become_new_member();
    }

    void step() override {
        if (Clock::now() >= replaced_at_) replace();
        if (Clock::now() >= next_heartbeat_) {
            next_heartbeat_ = Clock::now() + std::chrono::milliseconds(100);  // if it fails
            client_.attempt([this](cli::KafkaClient& client) { return heartbeat(client); });
        }
        poll();
    }

    void commit() override {
        if (positions_.empty()) return;
        kafka::OffsetCommitRequest request{.group_id = group_,
                                           .generation_id_or_member_epoch = epoch_,
                                           .member_id = id_,
                                           .topics = {{.name = topic_, .topic_id = topic_id_}}};
        for (const auto& [index, offset] : positions_) {
            request.topics[0].partitions.push_back({index, offset});
            record(Op::commit, Phase::invoke, index, offset);
        }
        std::set<int32_t> accepted;
        client_.attempt([&](cli::KafkaClient& client) -> base::Status {
            ASSIGN_OR_RETURN(const auto response, client.call<kafka::OffsetCommitResponse>(
                                                      client.coordinator(group_), request));
            for (const auto& topic : response.topics)
                for (const auto& p : topic.partitions)
                    if (p.error_code == kafka::ErrorCode::none) accepted.insert(p.partition_index);
            return base::ok();
        });
        for (const auto& [index, offset] : positions_)
            record(Op::commit, accepted.contains(index) ? Phase::ok : Phase::info, index, offset);
    }

  private:
    using Clock = std::chrono::steady_clock;

    void become_new_member() {
        id_ = base::Uuid::from_random(random_(), random_()).to_string();
        replaced_at_ = Clock::now() + std::chrono::seconds(3 + random_() % 15);
        forget_membership();
    }

    void forget_membership() {
        epoch_ = 0;
        assigned_.clear();
        revoke_unassigned();
    }

    /// Two times in three it leaves; otherwise its session expires.
    void replace() {
        if (random_() % 3 != 0) {
            commit();
            const kafka::ConsumerGroupHeartbeatRequest leave{
                .group_id = group_, .member_id = id_, .member_epoch = -1};
            client_.attempt([&](cli::KafkaClient& client) {
                return client
                    .call<kafka::ConsumerGroupHeartbeatResponse>(client.coordinator(group_), leave)
                    .status();
            });
        }
        become_new_member();
    }

    kafka::ConsumerGroupHeartbeatRequest heartbeat_request() const {
        std::vector<kafka::TopicIdPartitions> owned;
        if (!positions_.empty()) owned.push_back({topic_id_, {}});
        for (const auto& [index, offset] : positions_) owned[0].partitions.push_back(index);
        return {.group_id = group_,
                .member_id = id_,
                .member_epoch = epoch_,
                .rebalance_timeout_ms = 10'000,
                .subscribed_topic_names = std::vector{topic_},
                .topic_partitions = owned};
    }

    base::Status heartbeat(cli::KafkaClient& client) {
        ASSIGN_OR_RETURN(const auto response, client.call<kafka::ConsumerGroupHeartbeatResponse>(
                                                  client.coordinator(group_), heartbeat_request()));
        using enum kafka::ErrorCode;
        const kafka::ErrorCode code = response.error_code;
        if (code == unknown_member_id || code == fenced_member_epoch || code == group_id_not_found)
            forget_membership();
        RETURN_IF_ERROR(cli::check_error(response, "heartbeat"));
        epoch_ = response.member_epoch;
        next_heartbeat_ = Clock::now() + std::chrono::milliseconds(response.heartbeat_interval_ms);
        if (response.assignment) {
            assigned_.clear();
            for (const auto& topic : response.assignment->topic_partitions) {
                topic_id_ = topic.topic_id;
                assigned_.insert(topic.partitions.begin(), topic.partitions.end());
            }
        }
        return reconcile(client);
    }

    /// A change is reported at once.
    base::Status reconcile(cli::KafkaClient& client) {
        if (std::ranges::equal(assigned_, positions_, {}, {}, &Positions::value_type::first))
            return base::ok();
        commit();
        revoke_unassigned();
        RETURN_IF_ERROR(start_assigned(client));
        next_heartbeat_ = Clock::now();
        return base::ok();
    }

    void revoke_unassigned() {
        std::erase_if(positions_, [this](const auto& position) {
            if (assigned_.contains(position.first)) return false;
            record(Op::revoke, Phase::ok, position.first, -1);
            change_assignment(rd_kafka_incremental_unassign, position.first, 0);
            return true;
        });
    }

    base::Status start_assigned(cli::KafkaClient& client) {
        std::vector<int32_t> added;
        for (const int32_t index : assigned_)
            if (!positions_.contains(index)) added.push_back(index);
        for (const int32_t index : added) record(Op::fetch_committed, Phase::invoke, index, -1);
        ASSIGN_OR_RETURN(const auto fetched,
                         cli::fetch_group_offsets(client, group_, /*shared=*/false));
        auto commits = kafka_client::committed_offsets(fetched);
        for (const int32_t index : added) {
            const auto found = commits.find({topic_, index});
            const int64_t committed = found == commits.end() ? -1 : found->second;
            record(Op::fetch_committed, Phase::ok, index, committed);
            const int64_t start = positions_[index] = std::max<int64_t>(committed, 0);
            record(Op::assign, Phase::ok, index, start);
            change_assignment(rd_kafka_incremental_assign, index, start);
        }
        return base::ok();
    }

    void change_assignment(decltype(rd_kafka_incremental_assign)& change, int32_t index,
                           int64_t offset) {
        const cli::RdPartitions list(rd_kafka_topic_partition_list_new(1));
        cli::rd_add(list, {topic_, index}, offset);
        CHECK(RdError(change(consumer_.get(), list.get())) == nullptr);
    }

    void poll() {
        constexpr int wait_ms = 50;
        const cli::RdMessage message = poll_consumer(shared_, process_, consumer_, wait_ms);
        if (!message || message->err != RD_KAFKA_RESP_ERR_NO_ERROR) return;
        const auto position = positions_.find(message->partition);
        if (position == positions_.end()) return;
        position->second = message->offset + 1;
        record_message(shared_, process_, Op::poll,
                       read_message(shared_.number_of(topic_, message->partition), *message));
    }

    void record(Op op, Phase phase, int32_t index, int64_t offset) {
        shared_.history.add({.op = op,
                             .phase = phase,
                             .process = process_,
                             .partition = shared_.number_of(topic_, index),
                             .epoch = epoch_,
                             .offset = offset});
    }

    using Positions = std::map<int32_t, int64_t>;

    Shared& shared_;
    const uint32_t process_;
    const std::string group_, topic_;
    std::mt19937_64 random_;
    ProtocolClient client_;
    cli::RdKafka consumer_;
    base::Uuid topic_id_;
    std::string id_;
    int32_t epoch_ = 0;
    std::set<int32_t> assigned_;  // by the coordinator
    Positions positions_;         // of the partitions that it reads
    Clock::time_point next_heartbeat_, replaced_at_;
};

}  // namespace

std::unique_ptr<Member> heartbeat_member(Shared& shared, uint32_t process,
                                         const std::string& group) {
    return std::make_unique<HeartbeatMember>(shared, process, group);
}

}  // namespace lab::load
