#include "services/groups/sim/client.h"

#include <algorithm>

#include "common/base/contains.h"
#include "common/base/endian.h"
#include "common/kafka/consumer_assignment.h"
#include "common/kafka/consumer_protocol.h"

namespace groups::sim {

using kafka::ErrorCode;
using Assignment = kafka::SyncGroupRequest::SyncGroupRequestAssignment;

namespace {
void put(base::Bytes& out, int64_t value, int bytes) {
    for (int shift = (bytes - 1) * 8; shift >= 0; shift -= 8)
        out.push_back(static_cast<std::byte>(value >> shift));
}
/// kafka::subscription() and kafka::assignment() end with user data that is null or empty.
constexpr size_t user_data_size = 4;
}  // namespace

/// A subscription of version 1. Its user data is a nonce and the generation.
base::Bytes Client::metadata() const {
    auto out = kafka::subscription(topics_);
    base::store_be(out.data(), int16_t{1});
    out.resize(out.size() - user_data_size);
    put(out, 2 + 4, 4);
    put(out, nonce_, 2);
    put(out, generation_, 4);
    const auto owned = kafka::assignment({owned_.begin(), owned_.end()});
    out.insert(out.end(), owned.begin() + 2, owned.end() - user_data_size);
    return out;
}

Client::Claim Client::claim_of(const base::Bytes& metadata) {
    const auto topics = kafka::read_subscription(metadata).value_or(std::vector<std::string>());
    const auto data = base::View(metadata).subspan(kafka::subscription(topics).size() + 2);
    // Owned partitions are encoded like an assignment without its version.
    const auto owned = kafka::assigned_partitions(data.subspan(4 - 2));
    return {{owned.begin(), owned.end()}, base::load_be<int32_t>(data.data())};
}

PartitionSet Client::owned() const {
    PartitionSet set;
    for (const auto& [name, index] : owned_)
        if (const auto topic = cluster_.topic(name)) set.push_back({topic->id, index});
    return sorted_set(std::move(set));
}

bool Client::subscribes_to(const std::string& topic) const {
    return base::contains(topics_, topic);
}

void Client::subscribe(const Subscription& subscription) {
    topics_ = subscription.topics;
    rejoin(false);
}

template <class Response>
Network::Reply Client::expect(void (Client::*on)(const Response&)) {
    return [this, on, step = ++step_](const Answer::Body* body) {
        const auto act = [this, on, step,
                          body = body == nullptr ? std::optional<Answer::Body>() : *body] {
            if (step != step_) return;
            if (body) (this->*on)(std::get<Response>(*body));
            else join_later(0);  // no answer: begin anew, as who it was
        };
        if (paused_until_ <= world_.now()) return act();
        world_.after(paused_until_ - world_.now(), act);
    };
}

void Client::start() {
    state_ = State::joining;
    member_id_.clear();
    generation_ = -1;
    owned_.clear();
    join();
}

void Client::crash() {
    world_.trace("client %d crashes (%s generation %d)", traits_.index, member_id_.c_str(),
                 generation_);
    if (!member_id_.empty()) past_ = {member_id_, generation_};
    ++step_;
    state_ = State::down;
    owned_.clear();
}

void Client::leave() {
    kafka::LeaveGroupRequest request;
    request.group_id = traits_.group;
    request.member_id = member_id_;
    auto& identity = request.members.emplace_back();
    identity.member_id = member_id_;
    identity.group_instance_id = traits_.instance_id;
    network_.send(std::move(request),
                  traits_.instance_id ? 5 : static_cast<int16_t>(world_.chance(50) ? 2 : 5), 1'000,
                  [](const Answer::Body*) {});
    crash();
}

void Client::rejoin(bool changed) {
    if (state_ != State::stable) return;
    if (changed) ++nonce_;
    join_later(0);
}

void Client::join_later(int64_t delay) {
    state_ = State::joining;
    if (!traits_.cooperative) owned_.clear();
    world_.after(delay, [this, step = ++step_] {
        if (step == step_) join();
    });
}

void Client::lose_membership() {
    if (!member_id_.empty()) past_ = {member_id_, generation_};
    member_id_.clear();
    generation_ = -1;
    owned_.clear();
    join_later(10);
}

void Client::join() {
    kafka::JoinGroupRequest request;
    request.group_id = traits_.group;
    request.session_timeout_ms = traits_.session_timeout_ms;
    request.rebalance_timeout_ms = traits_.rebalance_timeout_ms;
    request.member_id = member_id_;
    request.group_instance_id = traits_.instance_id;
    request.protocol_type = "consumer";
    for (const auto& p : traits_.protocols) request.protocols.push_back({p, metadata()});
    joined_topics_ = topics_;
    hung_ = false;
    world_.trace("client %d joins as '%s'", traits_.index, member_id_.c_str());
    network_.send(std::move(request), traits_.join_version, traits_.rebalance_timeout_ms + 5'000,
                  expect(&Client::on_join));
}

void Client::retry(ErrorCode error) {
    world_.trace("client %d is told %d", traits_.index, static_cast<int>(error));
    switch (error) {
        case ErrorCode::fenced_instance_id:
            ++step_;
            owned_.clear();
            state_ = State::fenced;
            return;
        case ErrorCode::unknown_member_id:
            return lose_membership();
        case ErrorCode::illegal_generation:
            past_ = {member_id_, generation_};
            generation_ = -1;
            owned_.clear();
            return join_later(10);
        case ErrorCode::rebalance_in_progress:
            return join_later(10);
        default:
            return join_later(200);
    }
}

void Client::on_join(const kafka::JoinGroupResponse& response) {
    if (response.error_code == ErrorCode::member_id_required) {
        member_id_ = response.member_id;
        return join_later(0);
    }
    if (response.error_code != ErrorCode::none) return retry(response.error_code);
    member_id_ = response.member_id;
    if (generation_ != response.generation_id && generation_ >= 0)
        past_ = {member_id_, generation_};
    generation_ = response.generation_id;
    protocol_ = response.protocol_name.value_or("");
    if (!traits_.cooperative) owned_.clear();
    state_ = State::syncing;
    const bool leads = response.leader == member_id_ && !response.skip_assignment;
    world_.trace("client %d is %s in generation %d%s", traits_.index, member_id_.c_str(),
                 generation_, leads ? ", leading" : "");
    world_.after(world_.below(100), [this, step = ++step_, leads, response] {
        if (step == step_) sync(leads ? assign(response) : std::vector<Assignment>());
    });
}

std::map<std::string, Client::Partitions> Client::round_robin(
    const kafka::JoinGroupResponse& response) const {
    std::map<std::string, Partitions> target;
    std::map<std::string, std::set<std::string>> subscribers;
    for (const auto& m : response.members) {
        target[m.member_id];
        for (const auto& topic :
             kafka::read_subscription(m.metadata).value_or(std::vector<std::string>()))
            subscribers[topic].insert(m.member_id);
    }
    for (const auto& [topic, members] : subscribers) {
        auto next = members.begin();
        for (int32_t p = 0; p < cluster_.topic(topic).value_or(TopicInfo{}).partitions; ++p) {
            target[*next].emplace(topic, p);
            if (++next == members.end()) next = members.begin();
        }
    }
    return target;
}

std::vector<Assignment> Client::assign(const kafka::JoinGroupResponse& response) const {
    std::vector<Assignment> all;
    auto target = round_robin(response);
    if (traits_.cooperative) {
        // A partition that another still owns is given only after it was revoked there: in the next
        // generation. The newest claim counts; the one that made it is asked to give up the
        // partition.
        std::map<Partitions::value_type, std::pair<int32_t, std::string>> owner;
        for (const auto& m : response.members) {
            const auto claim = claim_of(m.metadata);
            for (const auto& p : claim.owned) {
                auto [it, fresh] = owner.try_emplace(p, claim.generation, m.member_id);
                if (!fresh && it->second.first < claim.generation)
                    it->second = {claim.generation, m.member_id};
            }
        }
        for (auto& [id, partitions] : target)
            std::erase_if(partitions, [&, &member = id](const auto& p) {
                const auto it = owner.find(p);
                return it != owner.end() && it->second.second != member;
            });
    }
    for (const auto& [id, partitions] : target) {
        auto& one = all.emplace_back();
        one.member_id = id;
        one.assignment = kafka::assignment({partitions.begin(), partitions.end()});
    }
    return all;
}

void Client::sync(std::vector<Assignment> assignments) {
    kafka::SyncGroupRequest request;
    request.group_id = traits_.group;
    request.generation_id = generation_;
    request.member_id = member_id_;
    request.group_instance_id = traits_.instance_id;
    request.protocol_type = "consumer";
    request.protocol_name = protocol_;
    request.assignments = std::move(assignments);
    network_.send(std::move(request), 5, 10'000, expect(&Client::on_sync));
}

void Client::on_sync(const kafka::SyncGroupResponse& response) {
    if (response.error_code != ErrorCode::none) return retry(response.error_code);
    const auto listed = kafka::assigned_partitions(response.assignment);
    Partitions assigned(listed.begin(), listed.end());
    const bool lost =
        !std::includes(assigned.begin(), assigned.end(), owned_.begin(), owned_.end());
    owned_ = std::move(assigned);
    state_ = State::stable;
    world_.trace("client %d owns %zu partitions in generation %d", traits_.index, owned_.size(),
                 generation_);
    if ((traits_.cooperative && lost) || joined_topics_ != topics_) return join_later(0);
    const auto loop = ++step_;
    world_.after(world_.below(1'000), [this, loop] { heartbeat(loop); });
}

void Client::heartbeat(uint64_t loop) {
    if (loop != step_ || state_ != State::stable) return;
    if (paused_until_ > world_.now())
        return world_.after(paused_until_ - world_.now(), [this, loop] { heartbeat(loop); });
    kafka::HeartbeatRequest request;
    request.group_id = traits_.group;
    request.generation_id = generation_;
    request.member_id = member_id_;
    request.group_instance_id = traits_.instance_id;
    network_.send(std::move(request), 2'000, [this, loop](const Answer::Body* body) {
        if (loop != step_ || state_ != State::stable) return;
        const auto error = body == nullptr ? ErrorCode::none
                                           : std::get<kafka::HeartbeatResponse>(*body).error_code;
        const bool away = error == ErrorCode::not_coordinator ||
                          error == ErrorCode::coordinator_not_available ||
                          error == ErrorCode::coordinator_load_in_progress;
        const bool ignored = hung_ && error == ErrorCode::rebalance_in_progress;
        if (error != ErrorCode::none && !away && !ignored) return retry(error);
        world_.after(1'000, [this, loop] { heartbeat(loop); });
    });
}

void Client::commit() { send_commit(member_id_, generation_); }

void Client::commit_as_zombie() {
    if (past_) send_commit(past_->first, past_->second);
}

void Client::send_commit(const std::string& member_id, int32_t generation) {
    kafka::OffsetCommitRequest request;
    request.group_id = traits_.group;
    request.member_id = member_id;
    request.generation_id_or_member_epoch = generation;
    auto& topic = request.topics.emplace_back();
    topic.name = world_.chance(90) ? "t" : "unsubscribed";
    auto& partition = topic.partitions.emplace_back();
    partition.partition_index =
        static_cast<int32_t>(world_.below(cluster_.topic("t").value_or(TopicInfo{}).partitions));
    partition.committed_offset = ++next_offset_;
    network_.send(std::move(request), 9, 5'000, [](const Answer::Body*) {});
}

}  // namespace groups::sim
