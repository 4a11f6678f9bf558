#include "broker/registry/topic_log.h"

#include <utility>

#include "broker/handlers/controlled.h"
#include "broker/requests/internal_topics.h"
#include "broker/rpc/broker_fetch.h"
#include "broker/rpc/broker_produce.h"
#include "common/kafka/records/batch.h"
#include "common/metadata/features.h"
#include "common/metadata/link.h"
#include "controller/decisions/security.h"

namespace broker::schemas {

namespace {

constexpr std::chrono::milliseconds kReadWait{5000};
constexpr std::chrono::milliseconds kCallTimeout{5000};
constexpr uint32_t kReadBytes = 4 << 20;

base::Status status_of(const kafka::Error& error) {
    std::string text(kafka::name(error.code));
    if (!error.message.empty() && error.message != text) text += ": " + error.message;
    switch (error.code) {
        case kafka::ErrorCode::none:
            return base::ok();
        case kafka::ErrorCode::offset_out_of_range:
            return absl::OutOfRangeError(text);
        case kafka::ErrorCode::invalid_replication_factor:
        case kafka::ErrorCode::invalid_topic_exception:
        case kafka::ErrorCode::message_too_large:
        case kafka::ErrorCode::record_list_too_large:
            return base::precondition(text);
        default:
            return base::unavailable(text);
    }
}

rpc::FetchAsk fetch_request(const metadata::Topic& topic, base::Offset offset) {
    rpc::FetchAsk request;
    request.topic.id = topic.id;
    request.offset = offset;
    return request;
}

/// Whether the batches include records that a link's reversal has cut. A leader that has yet to
/// learn of the reversal still serves them.
bool has_cut_records(base::View batches, base::LeaderEpoch reversal_epoch, base::Offset cut) {
    while (const auto batch = kafka::take_batch(batches))
        if (batch->leader_epoch() < reversal_epoch && batch->base_offset() >= cut) return true;
    return false;
}

}  // namespace

TopicLog::TopicLog(Services& services, Local& local)
    : local_(local),
      kafka_(services, local),
      host_{services, local, services.forwarder, kafka_, nullptr},
      call_(rpc::call_of(host_, {})) {}

template <class Result>
void TopicLog::complete(Slot<Result>& slot, uint64_t id, std::type_identity_t<Result> result) {
    if (id != slot.id || !slot.done) return;
    ++slot.id;
    if (slot.fetch) slot.fetch->cancel();
    // The fetch moves along, because this may be running inside it.
    local_.shard.post([this, done = std::exchange(slot.done, nullptr),
                       fetch = std::exchange(slot.fetch, nullptr),
                       result = std::move(result)]() mutable {
        if (!stopped_) done(std::move(result));
    });
}

void TopicLog::read(base::Offset from, base::LeaderEpoch generation,
                    base::Function<void(base::Result<Chunk>)> done) {
    if (stopped_) return;
    read_.done = std::move(done);
    const auto topic = local_.image->registry_topic();
    if (!topic) return;  // on_image() ends the wait
    const base::LeaderEpoch current = topic->partitions.front()->last_recovery.epoch;
    if (from > 0 && generation != current)
        return complete(read_, read_.id, absl::OutOfRangeError("its topic was recovered"));
    const metadata::CopiedPartition& copied = metadata::copied_partition(*topic, 0);
    if (from == 0) reversal_epoch_ = copied.reversal_epoch;
    if (reversal_epoch_ != copied.reversal_epoch)
        return complete(read_, read_.id, absl::OutOfRangeError("a link has truncated its topic"));
    auto request = fetch_request(*topic, from);
    request.max_bytes = kReadBytes;
    request.max_wait = kReadWait;
    rpc::fetch_as_broker(
        host_, std::move(request), read_.fetch,
        [this, id = read_.id, current,
         cut = copied.reversal_offset](kafka::Outcome<rpc::Fetched> fetched) {
            if (!fetched.ok()) return complete(read_, id, status_of(fetched.error()));
            if (reversal_epoch_ >= 0 && has_cut_records(fetched->batches, reversal_epoch_, cut))
                return complete(read_, id, base::unavailable("its leader has old metadata"));
            complete(read_, id,
                     Chunk{std::move(fetched->batches), fetched->high_watermark, current});
        });
}

void TopicLog::find_end(base::Function<void(base::Result<base::Offset>)> done) {
    if (stopped_) return;
    end_.done = std::move(done);
    if (const auto topic = local_.image->registry_topic()) return fetch_end(*topic, end_.id);
    // Another broker may have just created it.
    handlers::when_metadata_is_current(call_, io::monotonic_clock() + kCallTimeout.count(),
                                       [this, id = end_.id](const kafka::Error& error) {
                                           if (id != end_.id) return;
                                           if (const auto topic = local_.image->registry_topic())
                                               return fetch_end(*topic, id);
                                           base::Status status = check_creatable();
                                           if (status.ok()) status = status_of(error);
                                           if (status.ok()) complete(end_, id, base::Offset{0});
                                           else complete(end_, id, status);
                                       });
}

void TopicLog::fetch_end(const metadata::Topic& topic, uint64_t id) {
    rpc::fetch_as_broker(host_, fetch_request(topic, rpc::FetchAsk::newest), end_.fetch,
                         [this, id](const kafka::Outcome<rpc::Fetched>& fetched) {
                             if (fetched.ok()) complete(end_, id, fetched->next_offset);
                             else complete(end_, id, status_of(fetched.error()));
                         });
}

void TopicLog::append(base::Bytes batch, base::Function<void(base::Status)> done) {
    if (stopped_) return;
    append_.done = std::move(done);
    if (const auto topic = local_.image->registry_topic()) {
        if (!metadata::is_read_only_copy(*topic))
            return produce(*topic, std::move(batch), append_.id);
        return complete(append_, append_.id,
                        absl::PermissionDeniedError(metadata::read_only_message(*topic)));
    }
    if (const auto status = check_creatable(); !status.ok())
        return complete(append_, append_.id, status);
    create_topic(std::move(batch), append_.id);
}

void TopicLog::create_topic(base::Bytes batch, uint64_t id) {
    kafka::CreateTopicsRequest request;
    request.timeout_ms = static_cast<int32_t>(kCallTimeout.count());
    request.topics = {internal_topic(metadata::registry_topic, *local_.image, configs(*call_))};
    request.topics.front().name = host_.services.settings.registry_topic;
    handlers::ask_controller(
        call_, std::move(request),
        [this, id, batch = std::move(batch)](const kafka::CreateTopicsResponse& response) mutable {
            if (id != append_.id) return;
            if (const auto topic = local_.image->registry_topic())
                return produce(*topic, std::move(batch), id);
            kafka::Error error{kafka::ErrorCode::unknown_topic_or_partition, {}};
            for (const auto& row : response.topics)
                if (row.error_code != kafka::ErrorCode::none)
                    error = {row.error_code, row.error_message.value_or("")};
            error.message = "its topic can't be created: " + error.message;
            complete(append_, id, status_of(error));
        },
        std::nullopt, /*for_client=*/false);
}

void TopicLog::produce(const metadata::Topic& topic, base::Bytes batch, uint64_t id) {
    rpc::produce_as_broker(
        host_.services, local_, topic, *topic.partitions.front(), std::move(batch), kCallTimeout,
        [this, id](const kafka::Error& error) {
            const bool conflict = error.code == kafka::ErrorCode::offset_out_of_range;
            complete(append_, id,
                     conflict ? absl::AbortedError("other brokers write first") : status_of(error));
        });
}

base::Status TopicLog::check_creatable() const {
    const std::string& name = host_.services.settings.registry_topic;
    if (!metadata::schema_registry_served(*local_.image))
        return base::precondition(
            controller::needs_level("Schemas", metadata::kLevelWithSchemaRegistry).message);
    if (!local_.image->topic(name)) return base::ok();
    return base::precondition(
        "the topic " + name +
        " was not created by the brokers' registry, which leaves it alone. Delete it if it is "
        "unused, or set schema.registry.topic to another name on all brokers; `moldau schema "
        "import` then copies the schemas of the other registry");
}

void TopicLog::on_image() {
    const auto topic = local_.image->registry_topic();
    if (stopped_ || !topic) return;
    const base::LeaderEpoch epoch = topic->partitions.front()->leader_epoch;
    if (std::exchange(leader_epoch_, epoch) == epoch) return;
    const base::Status changed = base::unavailable("the leader of its topic has changed");
    complete(read_, read_.id, changed);
    complete(end_, end_.id, changed);
    complete(append_, append_.id, changed);
}

void TopicLog::stop() {
    stopped_ = true;
    const base::Status stopping = base::unavailable("the broker is stopping");
    complete(read_, read_.id, stopping);
    complete(end_, end_.id, stopping);
    complete(append_, append_.id, stopping);
}

}  // namespace broker::schemas
