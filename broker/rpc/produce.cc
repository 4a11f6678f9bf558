#include "broker/rpc/produce.h"

#include <grpcpp/support/byte_buffer.h>

#include <algorithm>
#include <utility>

#include "broker/handlers/auto_create_topics.h"
#include "broker/peers/forwarder.h"
#include "broker/requests/append.h"
#include "broker/requests/auditing.h"
#include "broker/requests/quotas.h"
#include "broker/requests/rights.h"
#include "broker/requests/worker_job.h"
#include "broker/rpc/replies.h"
#include "common/io/transport/connection.h"
#include "common/io/transport/convert.h"
#include "common/io/transport/security.h"
#include "common/kafka/records/batch.h"
#include "common/metadata/internal_topics.h"
#include "controller/decisions/names.h"

namespace broker::rpc {

using kafka::ApiKey;
using kafka::ErrorCode;
using std::chrono::milliseconds;

namespace {

// The leader's answer to an append is small.
constexpr size_t kMostReplyBytes = 1 << 20;
/// Added to the deadline of a forwarded call, so that the leader reports a timeout itself.
constexpr milliseconds kProduceGrace{500};

/// Whether a forwarded call that failed with this status has certainly appended nothing.
bool never_reached_log(const base::Status& status) {
    return transport::never_sent(status) || status.message() == not_taken ||
           status.code() == absl::StatusCode::kResourceExhausted;
}

bool has_producer(base::View batch) {
    return batch.size() >= kafka::batch_header_size && kafka::BatchView(batch).has_producer();
}

}  // namespace

Produce::Produce(Host& host, const Client& client, ProduceAsk ask, std::shared_ptr<Message> memory)
    : host_(host),
      call_(call_of(host, client)),
      ask_(std::move(ask)),
      memory_(std::move(memory)),
      deadline_(io::monotonic_clock() + ask_.timeout.count()),
      quota_(*call_, rights::Quota::producer_byte_rate),
      connection_(client.connection) {}

void Produce::run(Done done) {
    place(std::move(done), [self = shared_from_this()](bool placed) {
        if (placed) self->wait_for_turn();
    });
}

void Produce::wait_for_turn() {
    // The broker that forwards a call has held it back already, and its clients share a connection.
    if (ask_.forwarded) return go(true);
    auto& queues = *host_.produce_queues;
    if (queues.try_begin({connection_, at_}, bytes(), io::monotonic_clock())) {
        turn_in_ = host_.produce_queues;
        return go(true);
    }
    queues.enqueue({connection_, at_}, bytes(), [weak = weak_from_this()] {
        const auto self = weak.lock();
        if (!self || !self->done_) return false;
        self->resume();
        return true;
    });
    timer_ = host_.local.shard.after(left(), [this] {
        fail(ErrorCode::request_timed_out,
             "not appended: earlier records of this connection are still being replicated");
    });
}

void Produce::resume() {
    timer_.reset();
    turn_in_ = host_.produce_queues;
    host_.local.shard.post([self = shared_from_this()] {
        if (self->done_) self->go(true);
        else self->end_turn();
    });
}

void Produce::end_turn() {
    if (const auto queues = std::exchange(turn_in_, nullptr))
        queues->complete({connection_, at_}, bytes(), io::monotonic_clock());
}

void Produce::cancel() {
    timer_.reset();
    quota_.cancel();
    done_ = nullptr;
    if (placed_) std::exchange(placed_, nullptr)(false);
}

milliseconds Produce::left() const {
    return milliseconds(std::max<base::InstantMs>(0, deadline_ - io::monotonic_clock()));
}

void Produce::place(Done done, base::Function<void(bool)> placed) {
    done_ = std::move(done);
    placed_ = std::move(placed);
    // The broker that forwards a call has applied the quotas.
    if (!ask_.forwarded && quota_.is_needed()) return wait_for_quota();
    look_for_topic();
}

void Produce::wait_for_quota() {
    const auto* held = memory_->hold ? &host_.services.memory.requests : nullptr;
    quota_.start(held, [this](bool over) {
        const auto self = shared_from_this();  // `done_` may drop the last reference
        if (!over)
            return fail(ErrorCode::request_timed_out,
                        "not appended: the client is over its quota, and others wait for memory");
        // As on a muted connection, the timeout begins when the request is taken up.
        deadline_ = io::monotonic_clock() + ask_.timeout.count();
        look_for_topic();
    });
}

/// For a step that visits every record. If those may be many, it gets a turn of its own.
template <class Step>
void Produce::next_step(Step step) {
    constexpr size_t max_inline_bytes = 32 << 10;
    if (ask_.has_batch || ask_.message.size() <= max_inline_bytes) return step();
    host_.local.shard.post([self = shared_from_this(), step = std::move(step)] {
        const RequestTime time(self->call_);
        if (self->done_) step();
    });
}

void Produce::look_for_topic() {
    const RequestTime time(call_);
    const auto topic = find_topic(*host_.local.image, ask_.topic.ref());
    if (const auto why = why_refused(topic.get())) return fail(why->code, why->message);
    // Later batches of its client may be in the log already. On this error, 0.4.0 sends the client
    // here with NOT_LEADER_OR_FOLLOWER.
    if (ask_.from_previous_leader)
        return fail(ErrorCode::fenced_leader_epoch, "a previous leader may not forward batches");
    if (topic) return next_step([this, topic] { choose(*topic); });
    const bool may_create = host_.services.settings.auto_create_topics && !ask_.topic.by_id() &&
                            !ask_.forwarded && !created_ &&
                            !controller::refused_name(ask_.topic.name) &&
                            !metadata::is_reserved(ask_.topic.name);
    if (may_create) {
        constexpr auto to_create =
            kafka::right(ApiKey::metadata, rights::Operation::create, rights::ResourceType::topic);
        const auto why = broker::authorization_error(*call_, to_create, ask_.topic.name);
        return why ? fail(why->code, why->message) : create_topic();
    }
    if (ask_.topic.by_id()) fail(ErrorCode::unknown_topic_id, "no topic has that id");
    else fail(ErrorCode::unknown_topic_or_partition, "there is no such topic");
}

/// As on the Kafka port. Whoever forwards it has asked its client's rights.
std::optional<kafka::Error> Produce::why_refused(const metadata::Topic* topic) const {
    constexpr auto to_write =
        kafka::right(ApiKey::produce, rights::Operation::write, rights::ResourceType::topic);
    constexpr auto to_write_as_id = kafka::right(ApiKey::produce, rights::Operation::write,
                                                 rights::ResourceType::transactional_id);
    const std::string& name = topic == nullptr ? ask_.topic.name : topic->name;
    const auto& policy =
        topic == nullptr ? metadata::topic_policy(name) : metadata::topic_policy(*topic);
    if (policy.produced_by_brokers() && from_broker()) return std::nullopt;
    if (ask_.forwarded) return broker::authorization_error(*call_, to_forward);
    if (!ask_.transactional_id.empty())
        if (auto why = broker::authorization_error(*call_, to_write_as_id, ask_.transactional_id))
            return why;
    if (topic == nullptr && ask_.topic.by_id()) return std::nullopt;
    auto why = broker::authorization_error(*call_, to_write, name);
    // Here, because the leader would take the forwarded call for one of this broker's own.
    if (why || !policy.produced_by_brokers()) return why;
    if (metadata::written_by_audit_trail(name)) audit_refused_forgery(*call_);
    return internal_topic_error(policy, /*from_broker=*/false);
}

bool Produce::from_broker() const {
    return ask_.forwarded && may_be_node(host_, *call_->principal);
}

bool may_be_node(const Host& host, const Principal& caller) {
    return caller.node || host.security == nullptr || host.security->mixed();
}

void Produce::create_topic() {
    created_ = true;
    auto_create_topics(
        call_, {ask_.topic.name},
        [self = shared_from_this()](const std::map<std::string, kafka::Error>& failed) {
            if (!self->done_) return;
            if (failed.empty()) return self->look_for_topic();
            const auto& error = failed.begin()->second;
            self->fail(error.code, error.message);
        });
}

/// The next partition that has a leader; if none has one, whichever comes.
base::PartitionIndex Produce::in_turn(const metadata::Topic& topic) {
    const size_t count = topic.partitions.size();
    for (size_t i = 0; i < count; ++i)
        if (const auto& p = *topic.partitions[++host_.turn % count]; p.leader.value >= 0)
            return p.index;
    return static_cast<base::PartitionIndex>(++host_.turn % count);
}

void Produce::choose(const metadata::Topic& topic) {
    ask_.topic = {.name = {}, .id = topic.id};
    if (!ask_.partition) {
        auto by_key = partition_of(ask_.message, static_cast<int32_t>(topic.partitions.size()));
        if (!by_key.ok()) return finish({.status = std::move(by_key).status()});
        ask_.partition = by_key->has_value() ? **by_key : in_turn(topic);
    }
    at_ = {topic.id, *ask_.partition};
    if (topic.partition(at_.index) == nullptr)
        return fail(ErrorCode::unknown_topic_or_partition, "the topic has no such partition");
    if (!ask_.has_batch) return next_step([this] { build_batch(); });
    owner_ = memory_;
    records_ = memory_->records;
    end_placing();
}

void Produce::build_batch() {
    constexpr size_t max_records_on_shard = 20'000;
    if (memory_->field_count <= max_records_on_shard)
        return take_built_batch(batch_of(ask_.message, io::wall_clock()));
    run_on_worker(call_, [self = shared_from_this(), owner = memory_, message = ask_.message] {
        return [self, built = batch_of(message, io::wall_clock())]() mutable {
            if (self->done_) self->take_built_batch(std::move(built));
        };
    });
}

void Produce::take_built_batch(base::Result<base::Bytes> built) {
    if (!built.ok()) return finish({.status = std::move(built).status()});
    const auto batch = std::make_shared<base::Bytes>(*std::move(built));
    ask_.batch = *batch;
    owner_ = batch;
    ask_.message = {};
    memory_->memory.reset();  // what it has reserved is the batch's now
    end_placing();
}

void Produce::end_placing() {
    idempotent_ = has_producer(ask_.batch);
    // Charged now, so that calls that are cancelled or run side by side count too.
    if (!ask_.forwarded)
        throttle_ms(*call_, rights::Quota::producer_byte_rate, static_cast<double>(bytes()));
    std::exchange(placed_, nullptr)(true);
}

bool Produce::here() const {
    const auto* row = host_.local.image->partition(at_);
    return row != nullptr && row->leader == host_.services.settings.id;
}

void Produce::go(bool may_repeat) {
    may_repeat_ = may_repeat && !ask_.forwarded;
    if (done_) attempt();
}

void Produce::attempt() {
    const RequestTime time(call_);
    // An earlier attempt may have numbered it; that is outside of its checksum.
    if (retries_ > 0 && ask_.batch.size() >= kafka::batch_header_size)
        kafka::BatchEditor(ask_.batch).set_base_offset(0);
    const auto* row = host_.local.image->partition(at_);
    AppendOutcome elsewhere;
    if (row == nullptr) return fail(ErrorCode::unknown_topic_id, "the topic was deleted");
    if (row->leader == host_.services.settings.id) return append();
    elsewhere.error.code = ErrorCode::not_leader_or_follower;
    elsewhere.leader = row->leader;
    elsewhere.leader_epoch = row->leader_epoch;
    if (ask_.forwarded) return ended(std::move(elsewhere));
    if (row->leader.value >= 0) return forward(row->leader);
    elsewhere.error = {ErrorCode::leader_not_available, "the partition has no leader"};
    ended(std::move(elsewhere));
}

void Produce::append() {
    AppendRequest request{
        .topic = ask_.topic.ref(), .partition = at_.index, .acks = ask_.acks, .timeout = left()};
    request.from_broker = from_broker();
    request.principal = call_->principal.get();
    request.guards_order = differs(*call_, config::Difference::order_at_new_leader);
    request.waits_for_topic = differs(*call_, config::Difference::wait_for_new_topic);
    if (!ask_.transactional_id.empty())
        request.transactional = {
            .id = ask_.transactional_id, .version = 2, .knows_abortable = true};
    broker::append(
        host_.services, host_.local, request, batch(), owner_,
        [self = shared_from_this()](AppendOutcome outcome) { self->ended(std::move(outcome)); });
}

void Produce::forward(base::BrokerId leader) {
    if (!records_.empty()) {  // seldom: clients know who leads
        const auto joined = std::make_shared<base::Bytes>(batch().joined());
        ask_.batch = *joined;
        owner_ = joined;
        records_ = {};
    }
    ask_.timeout = std::max(left(), milliseconds(1));
    const auto request = to_grpc(encode_head(ask_), base::Slice(owner_, ask_.batch));
    host_.forwarder.call(
        host_.local.shard, leader, kProduceMethod, *request, ask_.timeout + kProduceGrace,
        [self = shared_from_this()](const base::Status& status, const grpc::ByteBuffer& reply) {
            self->forwarded(status, reply);
        });
}

void Produce::forwarded(const base::Status& status, const grpc::ByteBuffer& reply) {
    AppendOutcome outcome;
    if (status.ok() && reply.Length() <= kMostReplyBytes) {
        const auto bytes = transport::from_grpc(reply);
        if (auto read = read_produce_reply(base::as_bytes(bytes)); read.ok())
            return ended(*std::move(read));
    }
    const bool late = status.code() == absl::StatusCode::kDeadlineExceeded;
    outcome.error = {late ? ErrorCode::request_timed_out : ErrorCode::network_exception,
                     "the partition's leader: " + base::message(status)};
    outcome.not_appended = never_reached_log(status);
    ended(std::move(outcome));
}

bool Produce::worth_repeating(const AppendOutcome& outcome) const {
    if (!outcome.not_appended && !idempotent_) return false;
    switch (outcome.error.code) {
        case ErrorCode::not_leader_or_follower:
        case ErrorCode::leader_not_available:
        case ErrorCode::not_enough_replicas:
        case ErrorCode::network_exception:
        // Of a leader that has not heard of the topic yet.
        case ErrorCode::unknown_topic_or_partition:
        case ErrorCode::unknown_topic_id:
            return true;
        default:
            return false;
    }
}

void Produce::ended(AppendOutcome outcome) {
    // Not when it is cancelled: a client that gives up early must not outrun replication either.
    end_turn();
    if (!done_) return;
    if (outcome.error.code == ErrorCode::none || !may_repeat_ || !worth_repeating(outcome))
        return answer(outcome);
    const milliseconds pause(retry_backoff.delay_ms(retries_++));
    if (pause > left()) return answer(outcome);
    timer_ = host_.local.shard.after(pause, [this] { attempt(); });
}

void Produce::fail(ErrorCode code, const std::string& why) {
    AppendOutcome outcome;
    outcome.error = {code, why};
    answer(outcome);
}

void Produce::answer(const AppendOutcome& outcome) {
    finish({.status = base::ok(),
            .reply = to_grpc(encode(outcome, ask_.partition.value_or(-1))),
            .hold = {},
            .error = outcome.error.code});
}

void Produce::finish(Answer answer) {
    const auto self = shared_from_this();  // who is told may let go of it
    timer_.reset();
    end_turn();
    if (auto done = std::exchange(done_, nullptr)) done(std::move(answer));
    if (placed_) std::exchange(placed_, nullptr)(false);
}

}  // namespace broker::rpc
