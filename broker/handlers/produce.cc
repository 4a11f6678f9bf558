#include "common/kafka/messages/produce.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "broker/handlers/handlers.h"
#include "broker/requests/append.h"
#include "broker/requests/auditing.h"
#include "broker/requests/quota_wait.h"
#include "broker/requests/quotas.h"
#include "broker/requests/resolve.h"
#include "broker/requests/rights.h"
#include "common/io/turns.h"
#include "common/kafka/records/batch.h"
#include "common/metadata/internal_topics.h"
#include "spdlog/spdlog.h"

namespace broker::handlers {

namespace {

using config::Difference;
using kafka::ErrorCode;
using Request = kafka::ProduceRequest;
using Response = kafka::ProduceResponse;

constexpr auto to_produce =
    kafka::right(kafka::ApiKey::produce, rights::Operation::write, rights::ResourceType::topic);
constexpr auto to_produce_as = kafka::right(kafka::ApiKey::produce, rights::Operation::write,
                                            rights::ResourceType::transactional_id);

/// One Produce in work: its partitions are appended to side by side, each on its own shard, and the
/// answer leaves when the last of them is done.
class Produce : public std::enable_shared_from_this<Produce> {
  public:
    Produce(CallPtr call, Request request, Reply<Response> reply)
        : call_(std::move(call)), request_(std::move(request)), reply_(std::move(reply)) {}

    void run() {
        response_.responses.resize(request_.topic_data.size());
        if (request_.transactional_id) {
            transactional_ = {.id = *request_.transactional_id,
                              .version = static_cast<int16_t>(call_->version >= 12 ? 2 : 0),
                              .knows_abortable = call_->version >= 11};
            why_no_transaction_ = why_no_transaction();
        }
        redirected_ = is_redirected();
        if (!redirected_) charge_quota();
        left_ = 1;  // until all are begun
        begin_from(0, 0);
    }

  private:
    void begin_from(size_t first_topic, size_t first_partition) {
        // So many that ordinary producers keep their pipelining.
        constexpr size_t partitions_per_check = 2000;
        size_t begun = 0;
        for (size_t t = first_topic; t < request_.topic_data.size(); ++t) {
            auto& topic = request_.topic_data[t];
            auto& out = response_.responses[t];
            out.name = topic.name;
            out.topic_id = topic.topic_id;
            out.partition_responses.resize(topic.partition_data.size());
            const auto refused = why_refused(topic);
            for (size_t p = std::exchange(first_partition, 0); p < topic.partition_data.size();
                 ++p) {
                if (++begun % partitions_per_check == 0 && io::is_turn_used_up())
                    return begin_later(t, p);
                refused ? refuse(t, p, *refused) : begin(t, p);
            }
        }
        done_one();
    }

    /// Exclusively, or the connection's next produce would overtake the rest.
    void begin_later(size_t t, size_t p) {
        reply_.run_exclusively([self = shared_from_this(), t, p] {
            self->call_->local.shard.post([self, t, p] {
                const RequestTime time(self->call_);
                self->begin_from(t, p);
            });
        });
    }

    /// Whether the client must refresh its metadata first. librdkafka then retries the batches
    /// without counting an attempt, and keeps their order because the connection closes.
    bool is_redirected() const {
        auto* view = call_->leader_view.get();
        if (view == nullptr || request_.acks == 0) return false;
        if (!view->watches_topics()) return view->stale();
        for (const auto& topic : request_.topic_data)
            if (const auto known =
                    find_topic(*call_->local.image, {topic.name, topic.topic_id, by_id()}))
                view->on_topic_used(known->id, io::monotonic_clock());
        return view->stale();
    }

    /// On arrival: pipelined requests behind this one would all pass before it completes.
    void charge_quota() {
        const auto bytes = static_cast<double>(call_->frame.bytes.size());
        const auto ms = throttle_ms(*call_, rights::Quota::producer_byte_rate, bytes);
        response_.throttle_time_ms = ms;
        if (ms > 0) reply_.pause(std::chrono::milliseconds(ms));
    }

    /// Why nothing of the request is taken, if some of it belongs to a transaction.
    std::optional<kafka::Error> why_no_transaction() const {
        std::optional<std::pair<base::ProducerId, int16_t>> one;
        bool many = false;  // but one producer sends at a time
        for (const auto& topic : request_.topic_data)
            for (const auto& data : topic.partition_data) {
                const auto bytes = data.records ? data.records->bytes() : base::View();
                if (bytes.size() < kafka::batch_header_size) continue;
                const kafka::BatchView batch(bytes);
                if (!batch.transactional()) continue;
                const std::pair producer(batch.producer_id(), batch.producer_epoch());
                many = many || one.value_or(producer) != producer;
                one = producer;
            }
        if (!one) return std::nullopt;
        if (auto why =
                broker::authorization_error(*call_, to_produce_as, *request_.transactional_id))
            return why;
        if (!many) return std::nullopt;
        return kafka::Error{ErrorCode::invalid_producer_id_mapping,
                            "transactional batches of more than one producer"};
    }

    bool by_id() const { return call_->version >= 13; }

    /// Why nothing is written to the topic, whether there is one or not. Which topic an id means
    /// may not be known here yet: then append() asks.
    std::optional<kafka::Error> why_refused(const Request::TopicProduceData& topic) const {
        if (redirected_)
            return kafka::Error{ErrorCode::not_leader_or_follower,
                                "leaders have changed, refresh metadata"};
        if (why_no_transaction_) return why_no_transaction_;
        if (!by_id()) return broker::authorization_error(*call_, to_produce, topic.name);
        const auto known = call_->local.image->topic(topic.topic_id);
        return known ? broker::authorization_error(*call_, to_produce, known->name) : std::nullopt;
    }

    void refuse(size_t t, size_t p, const kafka::Error& why) {
        response_.responses[t].partition_responses[p].index =
            request_.topic_data[t].partition_data[p].index;
        ++left_;
        finished(t, p, {.error = why});
    }

    void begin(size_t t, size_t p) {
        auto& topic = request_.topic_data[t];
        auto& data = topic.partition_data[p];
        response_.responses[t].partition_responses[p].index = data.index;
        AppendRequest ask{.topic = {topic.name, topic.topic_id, by_id()},
                          .partition = data.index,
                          .acks = request_.acks,
                          .timeout = std::chrono::milliseconds(request_.timeout_ms),
                          .zstd_allowed = call_->version >= 7,
                          .transactional = transactional_,
                          .refused_batches = call_->refused_batches,
                          .guards_order = differs(*call_, Difference::order_at_new_leader),
                          .waits_for_topic = differs(*call_, Difference::wait_for_new_topic),
                          .principal = call_->principal.get()};
        if (by_id() && !call_->local.image->topic(topic.topic_id))
            ask.why_refused = [call = call_](const std::string& name) {
                return broker::authorization_error(*call, to_produce, name);
            };
        const auto batch = data.records ? writable(data.records->bytes()) : base::MutableView();
        ++left_;
        broker::append(call_->services, call_->local, ask, batch, call_,
                       [self = shared_from_this(), t, p,
                        is_tracked = may_lack_retries(batch)](const AppendOutcome& done) {
                           if (is_tracked && done.error.code == ErrorCode::none)
                               self->call_->leader_view->on_written(done.partition);
                           self->finished(t, p, done);
                       });
    }

    /// Producers with an id always retry, and so does librdkafka after a move.
    bool may_lack_retries(base::View batch) const {
        return batch.size() >= kafka::batch_header_size &&
               !kafka::BatchView(batch).has_producer() && call_->leader_view &&
               differs(*call_, Difference::forward_after_move);
    }

    void finished(size_t t, size_t p, const AppendOutcome& done) {
        auto& out = response_.responses[t].partition_responses[p];
        if (done.error.code == ErrorCode::none) {
            out.base_offset = done.appended.first;
            out.log_append_time_ms = done.appended.log_append_time;
            out.log_start_offset = done.log_start;
        } else {
            out.error_code = done.error.code;
            out.base_offset = -1;
            if (!done.error.message.empty()) out.error_message = done.error.message;
            for (const auto& record : done.records)
                out.record_errors.push_back({record.index, record.message});
            failed_ = true;
            record_refusal(request_.topic_data[t], done.error, out.index);
        }
        if (out.error_code == ErrorCode::not_leader_or_follower) {
            out.current_leader = {done.leader.value, done.leader_epoch};
            add_endpoint(response_.node_endpoints, *call_, done.leader);
        }
        done_one();
    }

    void record_refusal(const Request::TopicProduceData& topic, const kafka::Error& why,
                        int32_t partition) const {
        const auto known = call_->local.image->topic(topic.topic_id);
        const std::string& name = known ? known->name : topic.name;
        if (why.code == ErrorCode::invalid_topic_exception &&
            metadata::written_by_audit_trail(name))
            audit_refused_forgery(*call_);
        spdlog::debug("[{}-{}] produce of client {} at {} rejected: {} {}", name, partition,
                      call_->client_id, call_->client_host, kafka::name(why.code), why.message);
    }

    void done_one() {
        if (--left_ > 0) return;
        if (request_.acks != 0) return reply_(response_);
        // Without an answer this is the only way to tell the client.
        if (failed_) reply_.close("a produce with acks=0 failed");
        else reply_.none(response_.throttle_time_ms);
    }

    /// The frame is this request's alone, so its batches may be numbered in place.
    static base::MutableView writable(base::View in_frame) {
        return {const_cast<std::byte*>(in_frame.data()), in_frame.size()};
    }

    CallPtr call_;
    Request request_;
    Reply<Response> reply_;
    Response response_;
    std::optional<TransactionalClient> transactional_;  // none: it named no transactional id
    std::optional<kafka::Error> why_no_transaction_;
    size_t left_ = 0;
    bool failed_ = false;
    bool redirected_ = false;
};

}  // namespace

void produce(CallPtr call, Request request, Reply<Response> reply) {
    std::make_shared<Produce>(std::move(call), std::move(request), std::move(reply))->run();
}

}  // namespace broker::handlers
