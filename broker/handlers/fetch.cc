#include "common/kafka/messages/fetch.h"

#include <algorithm>

#include "broker/handlers/fetch_item.h"
#include "broker/handlers/fetch_read.h"
#include "broker/handlers/fetch_response.h"
#include "broker/handlers/fetch_routing.h"
#include "broker/handlers/handlers.h"
#include "broker/requests/quotas.h"
#include "broker/shard/fair_worker.h"
#include "common/io/shard.h"
#include "common/io/turns.h"
#include "replication/disk_read.h"
#include "replication/partitions.h"

namespace broker::handlers {

namespace {

using kafka::ErrorCode;
using kafka::FetchRequest;
using kafka::FetchResponse;
using replication::DiskRead;
using replication::Partition;

/// One Fetch in progress. All its partitions are read concurrently, each on its own shard; then the
/// response is put together in the order of the session, within the limits. If that is too little,
/// the partitions are watched, and all are read again when one of them has more or the time is up.
class Fetch : public std::enable_shared_from_this<Fetch> {
  public:
    Fetch(CallPtr call, FetchRequest request, Reply<FetchResponse> reply)
        : call_(std::move(call)), request_(std::move(request)), reply_(std::move(reply)) {}

    void run() {
        auto& sessions = call_->local.fetch_sessions;
        const auto opened = sessions.open({request_.session_id, request_.session_epoch, by_id()},
                                          io::monotonic_clock());
        if (opened.error != ErrorCode::none) return refuse(opened.error);
        session_ = opened.session;
        if (session_ && !change_session()) {
            close_session();
            return refuse(ErrorCode::fetch_session_id_not_found);  // the client starts a new one
        }
        if (opened.create) create_session();
        full_ = !opened.session;
        max_by_quota_ = max_burst(*call_, rights::Quota::consumer_byte_rate);
        // One more, for the part of a millisecond that has gone by already.
        deadline_ = call_->local.shard.now() + request_.max_wait_ms + 1;
        start();
    }

  private:
    bool by_id() const { return fetches_by_id(call_->version); }
    bool committed() const { return reads_committed(request_); }

    FetchTarget target(const std::string& name, const base::Uuid& id, int32_t index) const {
        return by_id() ? FetchTarget{id, {}, index} : FetchTarget{{}, name, index};
    }
    template <class Use>
    void each_requested(Use use) {
        for (const auto& topic : request_.topics)
            for (const auto& p : topic.partitions)
                use(FetchWant{.target = target(topic.topic, topic.topic_id, p.partition),
                              .offset = p.fetch_offset,
                              .max_bytes = p.partition_max_bytes,
                              .current_epoch = p.current_leader_epoch,
                              .last_fetched_epoch = p.last_fetched_epoch});
    }

    size_t requested_partitions() const {
        size_t partitions = 0;
        for (const auto& topic : request_.topics) partitions += topic.partitions.size();
        return partitions;
    }

    void refuse(ErrorCode error) {
        FetchResponse refused;
        refused.error_code = error;
        reply_(refused);
    }

    /// A session remembers each of its partitions for as long as it lives.
    void create_session() {
        constexpr size_t max_partitions = 10'000;
        const size_t partitions = requested_partitions();
        if (partitions == 0 || partitions > max_partitions) return;
        auto& sessions = call_->local.fetch_sessions;
        auto& budget = call_->services.memory.fetch_sessions;
        const auto now = io::monotonic_clock();
        if (budget.is_full()) sessions.evict_idle(now);
        session_ = sessions.create(by_id(), call_->local.random(), now);
        if (session_ && !session_->reserve(partitions, budget)) close_session();
    }

    void close_session() {
        call_->local.fetch_sessions.close(std::exchange(session_, nullptr)->id());
    }

    /// Returns false if the session has outgrown the memory.
    bool change_session() {
        each_requested([this](FetchWant want) { session_->want(std::move(want)); });
        for (const auto& topic : request_.forgotten_topics_data)
            for (const auto index : topic.partitions)
                session_->forget(target(topic.topic, topic.topic_id, index));
        return session_->reserve(session_->wants().size(), call_->services.memory.fetch_sessions);
    }

    /// A fetch of few partitions is part of what each connection costs. Others take turns while
    /// memory is short.
    void start() {
        constexpr size_t max_uncounted_partitions = 16;
        constexpr size_t partition_bytes = sizeof(FetchItem) + 256;  // with its watch
        const size_t partitions = full_ ? requested_partitions() : session_->wants().size();
        if (partitions > max_uncounted_partitions) {
            auto& budget = call_->services.memory.fetches;
            if (budget.is_full()) return await_memory();
            memory_ = budget.charge(partitions * partition_bytes);
        }
        items_.reserve(partitions);
        collect();
        read();
    }

    /// At its deadline the fetch gets the response of a throttled one in Kafka: it has no
    /// partitions, so a full fetch has begun no session.
    void await_memory() {
        constexpr int32_t retry_ms = 20;
        const auto left_ms = deadline_ - call_->local.shard.now();
        if (left_ms > 0) return start_after(std::min<base::InstantMs>(left_ms, retry_ms));
        if (full_ && session_) close_session();
        FetchResponse response;
        response.throttle_time_ms = retry_ms;
        response.session_id = session_ ? session_->id() : 0;
        reply_(response);
    }

    /// Holds no memory for its partitions meanwhile.
    void start_after(base::InstantMs delay_ms) {
        items_ = FetchItems();
        memory_ = {};
        timer_ = call_->local.shard.after(std::chrono::milliseconds(delay_ms),
                                          [self = shared_from_this()] {
                                              const auto spent = std::move(self->timer_);
                                              if (self->reply_.is_open()) self->start();
                                          });
    }

    /// Half of the budget is kept for fetches that read, as a watch may last for minutes.
    bool may_watch() const {
        const auto& budget = call_->services.memory.fetches;
        return !memory_ || budget.used() <= budget.size() / 2;
    }

    void collect() {
        if (full_)
            each_requested([this](FetchWant want) {
                if (session_) session_->want(want);
                items_.push_back({.want = std::move(want)});
            });
        else
            for (const auto& want : session_->wants()) items_.push_back({.want = want});
        route_fetch(*call_, request_, items_);
    }

    uint32_t limit() const {
        return std::min({static_cast<uint32_t>(request_.max_bytes),
                         call_->services.settings.fetch_max_bytes, max_by_quota_});
    }

    void read() {
        left_ = 1;
        read_from(0);
    }

    /// Thousands of partitions take several turns, between which the shard serves other clients.
    void read_from(size_t first) {
        constexpr size_t kItemsPerCheck = 16;
        for (size_t i = first; i < items_.size(); ++i) {
            if (i > first && i % kItemsPerCheck == 0 && io::is_turn_used_up())
                return call_->local.long_tasks.run(
                    user_for_turns(call_->principal.get(), call_->client_host),
                    [self = shared_from_this(), i] {
                        if (self->reply_.is_open()) self->read_from(i);
                    });
            if (items_[i].error == ErrorCode::none && items_[i].preferred.value < 0) read_one(i);
        }
        done_one();
    }

    void read_one(size_t i) {
        ++left_;
        FetchItem& item = items_[i];
        const Partition::ReadFrom from{
            .offset = item.want.offset,
            .max_bytes = std::min(static_cast<uint32_t>(item.want.max_bytes), limit()),
            .at_least_one = true,
            .current_epoch = item.want.current_epoch,
            .last_fetched_epoch = item.want.last_fetched_epoch,
            .from_follower = item.from_follower,
            .committed = committed()};
        call_->services.partitions.home(item.place.id)
            .run([self = shared_from_this(),
                  read = FetchRead{i, item.place.id, from, item.nearer}]() mutable {
                self->read_partition(std::move(read), true);
            });
    }

    /// Runs on the partition's shard. It loads only the batches' headers, as fit_records() may
    /// leave the records out.
    void read_partition(FetchRead read, bool checks_cache) {
        const auto partition = call_->services.partitions.find(read.id);
        if (!partition.ok()) return have_read(read.item, {.found = partition.error()});
        Partition& here = **partition;
        const bool is_behind = read.from.offset < here.high_watermark();
        if (is_behind && checks_cache) {
            DiskRead headers(here, read.from.offset, read.from.max_bytes,
                             DiskRead::Extent::headers);
            if (headers.is_needed())
                return std::move(headers).start(
                    here.shard(), [self = shared_from_this(), read = std::move(read)]() mutable {
                        self->read_partition(std::move(read), false);
                    });
        }
        // A client takes an empty response for the end of the log.
        if (is_behind || here.settled()) return read_now(here, read);
        here.settle([self = shared_from_this(), &here, read = std::move(read)](bool) {
            self->read_now(here, read);
        });
    }

    void read_now(const Partition& here, const FetchRead& read) {
        have_read(read.item, read_for_fetch(here, read, request_.min_bytes));
    }

    /// Runs on any shard.
    void have_read(size_t i, FetchResult result) {
        call_->local.shard.run(
            [self = shared_from_this(), i, result = std::move(result)]() mutable {
                FetchItem& item = self->items_[i];
                item.preferred = result.preferred;
                item.in_older_segment = result.in_older_segment;
                if (result.found.ok()) item.read = std::move(result.found).value();
                else item.error = result.found.error().code;
                if (item.preferred.value >= 0) item.leave_out_records();
                self->done_one();
            });
    }

    void done_one() {
        if (--left_ > 0) return;
        const bool is_enough = fit_records(items_, request_, limit());
        const auto now = call_->local.shard.now();
        if (is_enough || now >= deadline_) return load_records();
        if (!reply_.is_open()) return;
        constexpr base::InstantMs poll_ms = 500;
        if (may_watch()) wait(deadline_ - now);
        else start_after(std::min(deadline_ - now, poll_ms));
    }

    void wait(base::InstantMs max_ms) {
        // It wakes now and then, so that a long wait does not outlive its connection by much.
        const auto delay = std::min<base::InstantMs>(max_ms, 10'000);
        const uint64_t round = ++round_;
        timer_ =
            call_->local.shard.after(std::chrono::milliseconds(delay),
                                     [self = shared_from_this(), round] { self->wake(round); });
        for (size_t i = 0; i < items_.size(); ++i) {
            FetchItem& item = items_[i];
            // All that may be sent was read. An empty batch that compaction has left may reach
            // further than a new leader knows to be committed, so a client within it waits too.
            const auto beyond =
                std::max(item.want.offset, item.read ? readable_end(*item.read, committed()) : 0);
            auto& partitions = call_->services.partitions;
            partitions.home(item.place.id)
                .run(
                    [self = shared_from_this(), &partitions, i, beyond, round, id = item.place.id] {
                        auto& home = self->call_->local.shard;
                        const auto wake = [self, &home, round] {
                            home.post([self, round] { self->wake(round); });
                        };
                        const auto partition = partitions.find(id);
                        if (!partition.ok()) return wake();
                        const uint64_t key = (*partition)->watch(beyond, wake, self->committed());
                        home.run([self, i, id, key, round] { self->watched(i, id, key, round); });
                    });
        }
    }

    void watched(size_t i, const base::TopicPartition& id, uint64_t key, uint64_t round) {
        if (round == round_) items_[i].watch = key;
        else unwatch(id, key);
    }

    void wake(uint64_t round) {
        if (round != round_) return;
        ++round_;
        timer_.reset();
        for (FetchItem& item : items_) unwatch(item.place.id, std::exchange(item.watch, 0));
        for (FetchItem& item : items_) item.read.reset();
        read();
    }

    void unwatch(const base::TopicPartition& id, uint64_t key) {
        if (key == 0) return;
        auto& partitions = call_->services.partitions;
        partitions.home(id).run([&partitions, id, key] {
            if (const auto partition = partitions.find(id); partition.ok())
                (*partition)->unwatch(key);
        });
    }

    /// The connection sends them from the page cache, on its shard.
    void load_records() {
        left_ = 1;
        for (const FetchItem& item : items_) {
            if (!item.read) continue;
            DiskRead records(item.read->dir, item.read->records.slices);
            if (!records.is_needed()) continue;
            ++left_;
            std::move(records).start(call_->local.shard, [self = shared_from_this()] {
                if (--self->left_ == 0) self->complete();
            });
        }
        if (--left_ == 0) complete();
    }

    void complete() {
        if (!finishing_blocks(items_)) {
            finish_records(items_);
            return respond();
        }
        // No other code uses the items meanwhile: nothing is being read, and no watch is out.
        call_->services.shards.block([self = shared_from_this()]() mutable {
            finish_records(self->items_);
            auto& home = self->call_->local.shard;
            home.post([self = std::move(self)] { self->respond(); });
        });
    }

    void respond() {
        FetchResponseParts parts;
        uint64_t bytes = 0;
        for (FetchItem& item : items_) {
            bytes += item.bytes();
            call_->local.record_fetch(item.place.id, item.bytes(), item.error);
            const bool is_news =
                !session_ || session_->must_tell(item.want.target, session_view(item));
            if (is_news || full_) parts.add(*call_, request_, item);
        }
        // Kafka would keep the records back until then, and one batch above the quota for ever.
        parts.response.throttle_time_ms =
            throttle_ms(*call_, rights::Quota::consumer_byte_rate, static_cast<double>(bytes));
        // A session that has nothing left to fetch ends here.
        if (session_ && session_->empty()) close_session();
        parts.response.session_id = session_ ? session_->id() : 0;
        reply_(parts.response, std::move(parts.files));
    }

    CallPtr call_;
    FetchRequest request_;
    Reply<FetchResponse> reply_;
    std::shared_ptr<FetchSession> session_;
    bool full_ = true;  // names every partition, changed or not
    uint32_t max_by_quota_ = 0;
    FetchItems items_;
    io::MemoryHold memory_;  // for `items_`, if they are many
    base::InstantMs deadline_ = 0;
    size_t left_ = 0;
    uint64_t round_ = 0;  // of waiting; late events of an earlier round are ignored
    std::unique_ptr<io::Timer> timer_;
};

}  // namespace

void fetch(CallPtr call, FetchRequest request, Reply<FetchResponse> reply) {
    std::make_shared<Fetch>(std::move(call), std::move(request), std::move(reply))->run();
}

}  // namespace broker::handlers
