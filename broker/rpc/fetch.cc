#include "broker/rpc/fetch.h"

#include <grpcpp/support/byte_buffer.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "broker/handlers/handlers.h"
#include "broker/peers/forwarder.h"
#include "broker/replicas/assignments.h"
#include "broker/requests/quotas.h"
#include "broker/requests/resolve.h"
#include "broker/requests/rights.h"
#include "broker/rpc/message.h"
#include "common/base/protobuf.h"
#include "common/metadata/internal_topics.h"
#include "proto/broker.pb.h"
#include "replication/partitions.h"

namespace broker::rpc {

using kafka::ErrorCode;
using std::chrono::milliseconds;

namespace {

// For the way there and back, and for the leader's memory, for which a fetch that begins again has
// to wait from the end of the line. That the leader is gone shows sooner.
constexpr milliseconds kFetchGrace{30'000};
constexpr milliseconds kLookAtLeader{1000};

bool mended_by_waiting(ErrorCode code) {
    switch (code) {
        case ErrorCode::not_leader_or_follower:
        case ErrorCode::leader_not_available:
        case ErrorCode::network_exception:
        case ErrorCode::offset_not_available:
        // Of a leader that has not heard of the topic yet.
        case ErrorCode::unknown_topic_or_partition:
        case ErrorCode::unknown_topic_id:
            return true;
        default:
            return false;
    }
}

/// `committed`: for a reader of committed records. `settled`: see Partition::settle.
kafka::Outcome<base::Offset> newest_of(const replication::Partition& partition, bool committed,
                                       bool settled) {
    if (!partition.leading())
        return kafka::Error{ErrorCode::not_leader_or_follower, "not the leader of this partition"};
    if (!settled || !partition.knows_newest())
        return kafka::Error{ErrorCode::offset_not_available,
                            "the high watermark is not confirmed yet"};
    return partition.readable_end(committed);
}

struct Peeked {
    ErrorCode error = ErrorCode::none;
    base::Offset next = 0;
};

/// What stands before and behind the records, which are not copied for it.
std::optional<Peeked> peek(grpc::ByteBuffer reply) {
    using Reply = moldau::broker::v1::FetchReply;
    // Reused, so that listing the pieces allocates nothing.
    thread_local replication::streams::Received received;
    if (!received.take(reply).ok()) return std::nullopt;
    base::FieldReader fields{base::Pieces(std::span(received.pieces()))};
    Peeked out;
    while (fields.next()) {
        if (fields.tag() == base::varint_tag(Reply::kErrorCodeFieldNumber))
            out.error = static_cast<ErrorCode>(fields.value());
        if (fields.tag() == base::varint_tag(Reply::kNextOffsetFieldNumber))
            out.next = fields.int64();
    }
    received.clear();
    return fields.ok() ? std::optional(out) : std::nullopt;
}

}  // namespace

/// Takes what the handler of the Kafka port has found.
class Fetch::Found final : public ResponseSink<kafka::FetchResponse> {
  public:
    explicit Found(std::shared_ptr<Fetch> fetch) : fetch_(std::move(fetch)) {}

    void receive(const kafka::FetchResponse& response,
                 std::vector<std::vector<storage::FileSlice>> files) override {
        fetch_->found(response, std::move(files));
    }
    void no_response() override {}
    void close(const std::string& why) override { fetch_->finish({.status = base::internal(why)}); }
    bool is_open() const override { return fetch_->done_ != nullptr; }

  private:
    const std::shared_ptr<Fetch> fetch_;
};

Fetch::Fetch(Host& host, const Client& client, FetchAsk ask, milliseconds patience)
    : host_(host),
      call_(call_of(host, client, kafka::FetchRequest::api.versions.to)),
      ask_(std::move(ask)),
      began_(io::monotonic_clock()),
      patience_(patience),
      room_(host.services.memory, host.local.shard),
      quota_(*call_, rights::Quota::consumer_byte_rate) {}

void Fetch::cancel() {
    timer_.reset();
    room_.cancel();
    quota_.cancel();
    done_ = nullptr;
}

milliseconds Fetch::wait_left() const {
    const auto passed = io::monotonic_clock() - began_;
    return milliseconds(std::max<base::InstantMs>(0, ask_.max_wait.count() - passed));
}

void Fetch::run(Done done) {
    done_ = std::move(done);
    // The broker that forwards a call has applied the quotas.
    if (ask_.forwarded || !quota_.is_needed()) return begin();
    quota_.start(nullptr, [this](bool) {
        const auto self = shared_from_this();  // `done_` may drop the last reference
        begin();
    });
}

void Fetch::begin() {
    const RequestTime time(call_);
    const auto topic = find_topic(*host_.local.image, ask_.topic.ref());
    // Every broker follows the schema registry's topic, also where it can't prove that it is one.
    if (ask_.forwarded && topic && metadata::is_registry_topic(*topic) &&
        may_be_node(host_, *call_->principal))
        call_->principal = std::make_shared<const Principal>(Principal{.node = true});
    if (const auto why = why_refused(topic.get())) return fail(why->code, why->message);
    if (!topic)
        return ask_.topic.by_id()
                   ? fail(ErrorCode::unknown_topic_id, "no topic has that id")
                   : fail(ErrorCode::unknown_topic_or_partition, "there is no such topic");
    ask_.topic = {.name = {}, .id = topic->id};
    at_ = {topic->id, ask_.partition};
    if (topic->partition(at_.index) == nullptr)
        return fail(ErrorCode::unknown_topic_or_partition, "the topic has no such partition");
    attempt();
}

/// As on the Kafka port. Whoever forwards it has asked its client's rights.
std::optional<kafka::Error> Fetch::why_refused(const metadata::Topic* topic) const {
    constexpr auto to_read =
        kafka::right(kafka::ApiKey::fetch, rights::Operation::read, rights::ResourceType::topic);
    if (ask_.forwarded) return broker::authorization_error(*call_, to_forward);
    if (topic == nullptr && ask_.topic.by_id()) return std::nullopt;
    return broker::authorization_error(*call_, to_read,
                                       topic == nullptr ? ask_.topic.name : topic->name);
}

void Fetch::attempt() {
    ++attempts_;
    const auto* row = host_.local.image->partition(at_);
    if (row == nullptr) return fail(ErrorCode::unknown_topic_id, "the topic was deleted");
    const auto self = host_.services.settings.id;
    if (ask_.forwarded && ask_.any_replica && has_replica(*row, self)) return give();
    if (row->leader == self) return ask_.offset < 0 ? look_up_offset() : read();
    if (!ask_.forwarded && row->leader.value >= 0) return forward(row->leader);
    FetchHead told = reply_head(
        {ask_.forwarded ? ErrorCode::not_leader_or_follower : ErrorCode::leader_not_available, {}});
    told.leader = row->leader;
    told.leader_epoch = row->leader_epoch;
    trouble(told);
}

void Fetch::give() {
    auto& partitions = host_.services.partitions;
    partitions.home(at_).run([self = shared_from_this(), &partitions] {
        const auto partition = partitions.find(self->at_);
        kafka::Outcome<storage::LogRead> held =
            kafka::Error{ErrorCode::kafka_storage_error, "the replica can't be read"};
        if (partition.ok()) held = (*partition)->held(self->ask_.offset, self->ask_.max_bytes);
        self->host_.local.shard.run([self, held = std::move(held)]() mutable {
            if (!held) return self->fail(held.error().code, held.error().message);
            const auto room = RenderRoom::first(self->ask_, held->slices);
            self->render(self->reply_head(), std::move(held->slices), room);
        });
    });
}

void Fetch::look_up_offset() {
    auto& partitions = host_.services.partitions;
    partitions.home(at_).run([self = shared_from_this(), &partitions] {
        const auto partition = partitions.find(self->at_);
        if (!partition.ok())
            return self->looked_up(
                kafka::Error{ErrorCode::kafka_storage_error, "the replica can't be read"});
        auto& here = **partition;
        if (self->ask_.offset == FetchAsk::oldest) return self->looked_up(here.tier().start());
        here.settle([self, &here](bool settled) {
            self->looked_up(newest_of(here, self->ask_.isolation != 0, settled));
        });
    });
}

/// From any shard.
void Fetch::looked_up(kafka::Outcome<base::Offset> place) {
    host_.local.shard.run([self = shared_from_this(), place = std::move(place)] {
        if (!self->done_) return;
        if (place) {
            self->ask_.offset = *place;
            return self->read();
        }
        self->trouble(self->reply_head(place.error()));
    });
}

/// As a consumer that asks for this partition alone.
void Fetch::read() {
    kafka::FetchRequest request;
    request.session_epoch = -1;  // without a session
    request.max_wait_ms = static_cast<int32_t>(wait_left().count());
    request.min_bytes = ask_.min_bytes;
    request.max_bytes = static_cast<int32_t>(ask_.max_bytes);
    request.isolation_level = ask_.isolation;
    auto& topic = request.topics.emplace_back();
    topic.topic_id = at_.topic;
    auto& partition = topic.partitions.emplace_back();
    partition.partition = at_.index;
    partition.fetch_offset = ask_.offset;
    partition.partition_max_bytes = static_cast<int32_t>(ask_.max_bytes);
    handlers::fetch(call_, std::move(request),
                    Reply<kafka::FetchResponse>(std::make_shared<Found>(shared_from_this())));
}

void Fetch::found(const kafka::FetchResponse& response,
                  std::vector<std::vector<storage::FileSlice>> files) {
    if (!done_) return;
    const auto& p = response.responses.at(0).partitions.at(0);
    FetchHead told = reply_head({p.error_code, {}});
    if (p.error_code == ErrorCode::kafka_storage_error)
        told.error.message =
            "the records can't be read from the disk or the bucket; the leader's log has the cause";
    told.high_watermark = p.high_watermark;
    told.last_stable_offset = p.last_stable_offset;
    told.log_start = p.log_start_offset;
    if (p.aborted_transactions) told.aborted = *p.aborted_transactions;
    const auto* row = host_.local.newest->partition(at_);
    if (row != nullptr) {
        told.leader = row->leader;
        told.leader_epoch = row->leader_epoch;
    }
    if (told.error.code != ErrorCode::none) return trouble(told);
    if (files.empty() || files.front().empty()) return rendered(encode(told), {});
    const auto room = RenderRoom::first(ask_, files.front());
    render(told, std::move(files.front()), room);
}

/// Everything that the blocking pool needs, so that it reads no member of the Fetch.
struct Fetch::RenderJob {
    FetchAsk request;
    FetchHead head;
    std::vector<storage::FileSlice> files;
    RenderRoom room;
    io::MemoryHold hold;
    std::optional<FetchBytes> reply;  // unset if `room` was too small

    void run() {
        reply = broker::rpc::render(request, head, files, room);
        if (reply) hold.shrink(reply->head.size() + reply->payload.size());
        else hold = {};  // released before waiting for more
    }
};

void Fetch::render(const FetchHead& head, std::vector<storage::FileSlice> files,
                   const RenderRoom& room) {
    if (!done_) return;
    room_.reserve(room.all(),
                  [this, head, files = std::move(files), room](io::MemoryHold hold) mutable {
                      start_render({ask_, head, std::move(files), room, std::move(hold)});
                  });
}

void Fetch::start_render(RenderJob job) {
    host_.services.shards.block([self = shared_from_this(), job = std::move(job)]() mutable {
        job.run();
        // `self` moves along, so that the Fetch is destroyed on its shard.
        auto& shard = self->host_.local.shard;
        shard.post([self = std::move(self), job = std::move(job)]() mutable {
            self->finish_render(std::move(job));
        });
    });
}

void Fetch::finish_render(RenderJob job) {
    if (job.reply) rendered(*job.reply, std::move(job.hold));
    else render(job.head, std::move(job.files), job.room.more());
}

void Fetch::rendered(const FetchBytes& bytes, io::MemoryHold hold) {
    finish({.status = base::ok(),
            .reply = to_grpc(bytes.head, bytes.payload),
            .hold = std::move(hold),
            .error = bytes.told.error.code,
            .next_offset = bytes.told.next});
}

void Fetch::forward(base::BrokerId leader) {
    FetchAsk there = ask_;
    there.max_wait = wait_left();
    look_at_leader(leader);  // first: the call may fail at once, and sets a timer of its own then
    host_.forwarder.call(host_.local.shard, leader, kFetchMethod, *to_grpc(encode(there)),
                         there.max_wait + kFetchGrace,
                         [self = shared_from_this(), attempt = attempts_](
                             const base::Status& status, const grpc::ByteBuffer& reply) {
                             if (attempt == self->attempts_) self->forwarded(status, reply);
                         });
}

/// One that hangs or is cut off may never answer, but soon another one leads.
void Fetch::look_at_leader(base::BrokerId asked) {
    timer_ = host_.local.shard.after(kLookAtLeader, [this, asked] {
        const auto* row = host_.local.image->partition(at_);
        const bool moved = row == nullptr || (row->leader != asked && row->leader.value >= 0);
        moved ? attempt() : look_at_leader(asked);
    });
}

void Fetch::forwarded(const base::Status& status, const grpc::ByteBuffer& reply) {
    if (!done_) return;
    timer_.reset();
    const auto peeked = status.ok() ? peek(reply) : std::nullopt;
    if (!peeked)
        return trouble(reply_head(
            {ErrorCode::network_exception, "the partition's leader: " + base::message(status)}));
    if (mended_by_waiting(peeked->error)) return trouble(reply_head({peeked->error, {}}));
    pass_on(std::make_shared<grpc::ByteBuffer>(reply), peeked->error, peeked->next);
}

void Fetch::pass_on(std::shared_ptr<grpc::ByteBuffer> reply, ErrorCode error, base::Offset next) {
    const size_t bytes = reply->Length();
    throttle_ms(*call_, rights::Quota::consumer_byte_rate, static_cast<double>(bytes));
    room_.reserve_or_reject(
        bytes, [this, reply = std::move(reply), error, next](base::Result<io::MemoryHold> hold) {
            if (!hold.ok()) return finish({.status = hold.status()});
            finish({.status = base::ok(),
                    .reply = reply,
                    .hold = *std::move(hold),
                    .error = error,
                    .next_offset = next});
        });
}

void Fetch::trouble(const FetchHead& told) {
    if (!done_) return;
    const auto pause = retry_backoff.delay_ms(retries_++);
    const auto last = began_ + ask_.max_wait.count() + patience_.count();
    if (ask_.forwarded || !mended_by_waiting(told.error.code) ||
        io::monotonic_clock() + pause > last)
        return rendered(encode(told), {});
    timer_ = host_.local.shard.after(milliseconds(pause), [this] { attempt(); });
}

void Fetch::fail(ErrorCode code, const std::string& why) {
    rendered(encode(reply_head({code, why})), {});
}

FetchHead Fetch::reply_head(kafka::Error error) const {
    return {.error = std::move(error), .next = ask_.offset};
}

void Fetch::finish(Answer answer) {
    timer_.reset();
    if (auto done = std::exchange(done_, nullptr)) done(std::move(answer));
}

}  // namespace broker::rpc
