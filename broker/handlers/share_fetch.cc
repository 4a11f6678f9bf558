#include "common/kafka/messages/share_fetch.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "broker/handlers/handlers.h"
#include "broker/handlers/share_requests.h"
#include "broker/requests/quotas.h"
#include "replication/partitions.h"
#include "services/share/leader/leaders.h"

namespace broker::handlers {

namespace {

using kafka::ErrorCode;
using kafka::ShareFetchRequest;
using kafka::ShareFetchResponse;

constexpr auto kShareFetchRights = share_rights(kafka::ApiKey::share_fetch);
/// So that one request can acknowledge each of them separately, within its limits.
constexpr int32_t kMaxShareFetchRecords = 50'000;

/// One ShareFetch. Its acknowledgements are written while it acquires records, and the response
/// waits for both.
///
/// Acquiring can't be undone, so the partitions are not read side by side as for Fetch. A round
/// visits their shards in turn, and carries the remaining limits along. If it acquires nothing, the
/// next round begins when a partition wakes the request. With a min_bytes above 1, a probe that
/// only counts the available bytes comes first.
class ShareFetch : public std::enable_shared_from_this<ShareFetch> {
  public:
    ShareFetch(CallPtr call, ShareFetchRequest request, Reply<ShareFetchResponse> reply)
        : call_(std::move(call)),
          request_(std::move(request)),
          reply_(std::move(reply)),
          leaders_(*call_->services.share_leaders),
          home_(call_->local.shard),
          batches_(take_acknowledgements(request_)),
          // One more, for the part of a millisecond that has passed.
          deadline_(home_.now() +
                    (request_.max_wait_ms > 0 ? int64_t{request_.max_wait_ms} + 1 : 0)) {}

    void run() {
        auto key =
            share_session_key(*call_, kShareFetchRights, request_.group_id, request_.member_id);
        if (!key.ok()) return fail(key.error());
        share::SessionRequest update{.key = *std::move(key),
                                     .epoch = request_.share_session_epoch,
                                     .max_wait_ms = request_.max_wait_ms};
        for (const auto& [id, batches] : batches_) update.added.push_back(id);
        for (const auto& topic : request_.forgotten_topics_data)
            for (const int32_t index : topic.partitions)
                update.forgotten.push_back({topic.topic_id, index});
        std::erase_if(batches_, [](const auto& entry) { return entry.second.empty(); });
        if (const char* why = why_invalid()) return fail({ErrorCode::invalid_request, why});
        leaders_.update_session(
            home_, std::move(update),
            [self = shared_from_this()](kafka::Outcome<share::SessionView> session) {
                if (session.ok()) return self->begin(*std::move(session));
                if (session.error().code != ErrorCode::share_session_limit_reached)
                    return self->fail(session.error());
                self->fail_at_deadline(session.error());
            });
    }

  private:
    struct Item {
        base::TopicPartition id;
        io::Shard* shard = nullptr;
        kafka::Error error;
        share::Fetched fetched = {};
    };

    const char* why_invalid() const {
        if (request_.is_renew_ack && (request_.max_bytes != 0 || request_.min_bytes != 0 ||
                                      request_.max_records != 0 || request_.max_wait_ms != 0))
            return "With IsRenewAck, MaxBytes, MinBytes, MaxRecords and MaxWaitMs must be 0.";
        if (request_.share_session_epoch == kafka::initial_session_epoch && !batches_.empty())
            return "The request that opens a share session can't acknowledge records.";
        if (request_.share_acquire_mode != 0 && request_.share_acquire_mode != 1)
            return "ShareAcquireMode must be 0 or 1.";
        return nullptr;
    }

    void fail(const kafka::Error& error) {
        reply_(share_error_response<ShareFetchResponse>(error));
    }

    /// Clients retry at once, so the delay keeps them from spinning.
    void fail_at_deadline(const kafka::Error& error) {
        if (home_.now() >= deadline_ || !reply_.is_open()) return fail(error);
        timer_ = home_.after(time_to_wait(), [self = shared_from_this(), error] {
            const auto timer = std::move(self->timer_);
            self->fail_at_deadline(error);
        });
    }

    /// Bounded, so that a long wait does not outlive its connection by much.
    std::chrono::milliseconds time_to_wait() const {
        return std::chrono::milliseconds(
            std::clamp<base::InstantMs>(deadline_ - home_.now(), 0, 10'000));
    }

    void begin(share::SessionView session) {
        session_ = std::move(session);
        acknowledge_share_records(call_, kShareFetchRights, session_.key, batches_,
                                  request_.is_renew_ack,
                                  [self = shared_from_this()](AcknowledgeResults results) {
                                      self->acknowledged_ = std::move(results);
                                      self->finish_part();
                                  });
        if (request_.share_session_epoch == kafka::final_session_epoch) {
            leaders_.release(session_);
            return finish_part();
        }
        collect();
        if (request_.max_records <= 0 || request_.max_bytes <= 0) return finish_part();
        records_left_ = differs(*call_, config::Difference::request_limits)
                            ? std::min(request_.max_records, kMaxShareFetchRecords)
                            : request_.max_records;
        max_bytes_ = std::min({static_cast<uint32_t>(request_.max_bytes),
                               call_->services.settings.fetch_max_bytes,
                               max_burst(*call_, rights::Quota::consumer_byte_rate)});
        min_bytes_ = std::min(static_cast<uint32_t>(std::max(request_.min_bytes, 0)), max_bytes_);
        begin_round();
    }

    void collect() {
        auto& partitions = call_->services.partitions;
        const auto shard_of = [&](const auto& id) { return partitions.home(id).index(); };
        for (const auto& id : share::fetch_order(session_, shard_of))
            items_.push_back(
                {id, &partitions.home(id), share_partition_error(*call_, kShareFetchRights, id)});
        for (const Item& item : items_)
            if (item.error.code == ErrorCode::none &&
                std::ranges::binary_search(session_.added, item.id))
                leaders_.added_to_session({session_.key.group, item.id});
        if (items_.empty()) return;
        // Behind one address, a new session is what takes the client to the right broker.
        if (call_->services.settings.single_endpoint && std::ranges::all_of(items_, has_moved))
            leaders_.update_session(home_, {session_.key, kafka::final_session_epoch},
                                    [](const auto&) {});
    }

    static bool has_moved(const Item& item) {
        return item.error.code == ErrorCode::not_leader_or_follower;
    }
    bool abandoned() const { return !reply_.is_open() || *session_.ended; }

    void begin_round(bool may_probe = true) {
        if (abandoned()) return finish_part();
        probing_ = may_probe && min_bytes_ > 1 && home_.now() < deadline_;
        available_ = 0;
        woken_ = false;
        waiter_ =
            std::make_shared<share::Waiter>(home_, [weak = weak_from_this(), round = ++round_] {
                if (const auto self = weak.lock(); self && self->round_ == round) self->wake();
            });
        visit(0);
    }

    /// On any shard. Until end_round(), the connection's shard leaves the items and limits alone.
    void visit(size_t i) {
        for (; i < items_.size() && records_left_ > 0 && (bytes_ == 0 || bytes_ < max_bytes_);
             ++i) {
            Item& item = items_[i];
            if (item.error.code != ErrorCode::none) continue;
            if (!item.shard->here())
                return item.shard->post([self = shared_from_this(), i] { self->visit(i); });
            const auto served = leaders_.open({session_.key.group, item.id});
            if (!served.ok()) item.error = served.error();
            else if (probing_) probe(item, **served);
            else acquire(item, **served);
        }
        home_.run([self = shared_from_this()] { self->end_round(); });
    }

    void probe(Item& item, share::ServedPartition& served) {
        const auto bytes = served.available_bytes(min_bytes_, waiter_);
        if (bytes.ok()) available_ += *bytes;
        else item.error = bytes.error();
    }

    void acquire(Item& item, share::ServedPartition& served) {
        auto fetched = served.fetch({.acquire = {.member = session_.key.member,
                                                 .max_records = static_cast<int32_t>(records_left_),
                                                 .batch_size = request_.batch_size,
                                                 .record_limit = request_.share_acquire_mode == 1},
                                     .max_bytes = max_bytes_ - bytes_,
                                     .at_least_one = bytes_ == 0},
                                    waiter_);
        if (!fetched.ok()) {
            item.error = fetched.error();
            return;
        }
        item.fetched = *std::move(fetched);
        bytes_ += item.fetched.bytes;
        for (const auto& records : item.fetched.acquired) records_left_ -= records.size();
    }

    /// Other errors don't end the wait: the client would repeat the request at once.
    bool must_respond() const {
        const auto failed = [](const Item& item) { return item.error.code != ErrorCode::none; };
        return home_.now() >= deadline_ || std::ranges::all_of(items_, failed) ||
               std::ranges::any_of(items_, has_moved);
    }

    void end_round() {
        if (probing_ && (available_ >= min_bytes_ || must_respond())) return begin_round(false);
        if (bytes_ > 0 || must_respond()) return finish_part();
        if (woken_) return home_.post([self = shared_from_this()] { self->begin_round(); });
        timer_ = home_.after(time_to_wait(), [self = shared_from_this()] { self->wake(); });
    }

    void wake() {
        woken_ = true;
        const auto self = shared_from_this();
        if (std::exchange(timer_, nullptr)) begin_round();
    }

    /// The two parts are the acknowledgements and the fetch.
    void finish_part() {
        if (--parts_left_ > 0) return;
        waiter_.reset();
        if (abandoned()) release_acquired();
        pass_turn_on();
        respond();
    }

    void pass_turn_on() const {
        const auto served =
            std::ranges::find_if(items_, [](const Item& item) { return item.fetched.bytes > 0; });
        if (served != items_.end())
            share::end_turn(session_, static_cast<size_t>(served - items_.begin()));
    }

    /// The end of the session may have released the member's records before these were acquired.
    void release_acquired() {
        for (Item& item : items_) {
            std::vector<share::Acknowledgement> releases;
            for (const auto& records : std::exchange(item.fetched, {}).acquired)
                releases.push_back(
                    {records.first_offset, records.last_offset, share::AcknowledgeType::release});
            if (releases.empty()) continue;
            item.shard->run([&leaders = leaders_, key = share::Key{session_.key.group, item.id},
                             member = session_.key.member, releases = std::move(releases)] {
                leaders.acknowledge(key, member, releases, [](const kafka::Error&) {});
            });
        }
    }

    /// After the first response of a session, partitions with nothing to report are left out.
    void respond() {
        struct Row {
            Item* item = nullptr;
            kafka::Error acknowledged;
        };
        std::map<base::TopicPartition, Row> rows;
        for (auto& [id, error] : acknowledged_) rows[id].acknowledged = std::move(error);
        for (Item& item : items_) {
            // Clients choose unknown ids, so those get no counters of their own.
            const bool known = item.error.code != ErrorCode::unknown_topic_id;
            call_->local.record_fetch(known ? item.id : base::TopicPartition(), item.fetched.bytes,
                                      item.error.code);
            if (item.fetched.bytes > 0 || item.error.code != ErrorCode::none ||
                request_.share_session_epoch == kafka::initial_session_epoch)
                rows[item.id].item = &item;
        }
        ShareFetchResponse response;
        response.throttle_time_ms = throttle_ms(*call_, rights::Quota::consumer_byte_rate, bytes_);
        response.acquisition_lock_timeout_ms =
            leaders_.settings(home_, session_.key.group).record_lock_duration_ms;
        std::vector<std::vector<storage::FileSlice>> files;
        for (const auto& [id, row] : rows) {
            const bool moved = row.acknowledged.code == ErrorCode::not_leader_or_follower ||
                               (row.item != nullptr && has_moved(*row.item));
            auto& out = add_share_partition(response, *call_, id, moved);
            out.acknowledge_error_code = row.acknowledged.code;
            out.acknowledge_error_message = optional_message(row.acknowledged);
            out.records = kafka::Records();
            if (row.item != nullptr) describe(*row.item, out, files);
        }
        reply_(response, std::move(files));
    }

    static void describe(Item& item, ShareFetchResponse::PartitionData& out,
                         std::vector<std::vector<storage::FileSlice>>& files) {
        out.error_code = item.error.code;
        out.error_message = optional_message(item.error);
        if (item.fetched.bytes == 0) return;
        for (const auto& records : item.fetched.acquired)
            out.acquired_records.push_back(
                {records.first_offset, records.last_offset, records.delivery_count});
        out.records = kafka::Records::splice(item.fetched.bytes);
        files.push_back(std::move(item.fetched.slices));
    }

    const CallPtr call_;
    ShareFetchRequest request_;
    Reply<ShareFetchResponse> reply_;
    share::Leaders& leaders_;
    io::Shard& home_;
    AcknowledgementBatches batches_;
    const base::InstantMs deadline_;
    share::SessionView session_;
    AcknowledgeResults acknowledged_;
    int parts_left_ = 2;

    std::vector<Item> items_;  // in the order of their visits
    uint32_t min_bytes_ = 0;
    uint32_t max_bytes_ = 0;
    int64_t records_left_ = 0;
    uint32_t bytes_ = 0;
    bool probing_ = false;
    uint64_t available_ = 0;  // bytes that the probe has found

    uint64_t round_ = 0;
    std::shared_ptr<share::Waiter> waiter_;  // of this round
    bool woken_ = false;
    std::unique_ptr<io::Timer> timer_;  // set while it waits between rounds
};

}  // namespace

void share_fetch(CallPtr call, ShareFetchRequest request, Reply<ShareFetchResponse> reply) {
    std::make_shared<ShareFetch>(std::move(call), std::move(request), std::move(reply))->run();
}

}  // namespace broker::handlers
