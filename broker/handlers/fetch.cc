#include "common/kafka/messages/fetch.h"

#include <algorithm>

#include "broker/handlers/handlers.h"
#include "broker/replicas/assignments.h"
#include "broker/requests/cluster_view.h"
#include "broker/requests/quotas.h"
#include "broker/requests/read_replicas.h"
#include "broker/requests/resolve.h"
#include "broker/requests/rights.h"
#include "common/base/contains.h"
#include "common/io/shard.h"
#include "common/io/turns.h"
#include "replication/disk_read.h"
#include "replication/partitions.h"
#include "spdlog/spdlog.h"
#include "storage/empty_batches.h"

namespace broker::handlers {

namespace {

using kafka::ErrorCode;
using kafka::FetchRequest;
using kafka::FetchResponse;
using replication::DiskRead;
using replication::Partition;

constexpr auto to_fetch =
    kafka::right(kafka::ApiKey::fetch, rights::Operation::read, rights::ResourceType::topic);
constexpr auto to_replicate = kafka::right(kafka::ApiKey::fetch, rights::Operation::cluster_action,
                                           rights::ResourceType::cluster);

/// One Fetch in work. All its partitions are read side by side, each on its own shard; then the
/// answer is put together in the order of the session, within the limits. If that is too little,
/// the partitions are watched, and all is read again when one of them has more or the time is up.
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
            sessions.close(session_->id());
            return refuse(ErrorCode::fetch_session_id_not_found);  // the client begins anew
        }
        if (opened.create) create_session();
        full_ = !opened.session;
        most_by_quota_ = max_burst(*call_, rights::Quota::consumer_byte_rate);
        // One more, for the part of a millisecond that has gone by already.
        deadline_ = io::monotonic_clock() + request_.max_wait_ms + 1;
        start();
    }

  private:
    struct Item {
        FetchWant want;
        Resolved place;
        ErrorCode error = ErrorCode::none;
        std::optional<Partition::Read> read;
        std::vector<storage::AbortedTransaction> aborted;  // for committed readers
        uint64_t watch = 0;
        bool from_follower = false;          // this broker has a replica, but does not lead
        std::vector<base::BrokerId> nearer;  // replicas in the client's rack
        base::BrokerId preferred{-1};        // the replica to fetch from instead
        bool in_older_segment = false;       // see starts_in_older_segment(); or in the tier
    };

    /// What a partition's shard needs of an item.
    struct PartitionRead {
        size_t item = 0;
        base::TopicPartition id;
        Partition::ReadFrom from;
        std::vector<base::BrokerId> nearer;
    };

    bool by_id() const { return call_->version >= 13; }
    bool committed() const { return request_.isolation_level != 0; }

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
        if (session_ && !session_->reserve(partitions, budget))
            sessions.close(std::exchange(session_, nullptr)->id());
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
        constexpr size_t partition_bytes = sizeof(Item) + 256;  // with its watch
        constexpr base::InstantMs retry_ms = 20;
        const size_t partitions = full_ ? requested_partitions() : session_->wants().size();
        if (partitions > max_uncounted_partitions) {
            auto& budget = call_->services.memory.fetches;
            if (budget.is_full()) return start_after(retry_ms);
            memory_ = budget.charge(partitions * partition_bytes);
        }
        items_.reserve(partitions);
        collect();
        read();
    }

    /// Holds no memory for its partitions meanwhile.
    void start_after(base::InstantMs delay_ms) {
        items_ = std::vector<Item>();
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
        const auto refused = refusal_of_replica();
        for (Item& item : items_) {
            const auto& t = item.want.target;
            item.place = resolve(*call_->local.image, *call_->local.newest,
                                 {t.name, t.topic, by_id()}, t.index, call_->services.settings.id);
            item.error = item.place.error;
            if (const auto& view = call_->leader_view; view && view->watches_topics())
                view->on_topic_used(item.place.id.topic, io::monotonic_clock());
            const auto forbidden = refused == ErrorCode::none ? refusal_of(item) : refused;
            if (forbidden != ErrorCode::none) item.error = forbidden;
            else if (request_.max_bytes < 0 || item.want.max_bytes < 0)
                item.error = ErrorCode::invalid_request;
            if (call_->version >= 11) look_for_followers(item);
        }
    }

    /// Of all partitions. Followers speak gRPC; who says here that it is one would move the high
    /// watermark.
    ErrorCode refusal_of_replica() const {
        const int32_t replica =
            call_->version >= 15 ? request_.replica_state.replica_id : request_.replica_id;
        if (replica < 0) return ErrorCode::none;
        const auto refused = authorize(*call_, to_replicate);
        return refused == ErrorCode::none ? ErrorCode::cluster_authorization_failed : refused;
    }

    /// Whether there is such a topic or not. Only of an id that no topic has that is told.
    ErrorCode refusal_of(const Item& item) const {
        if (!by_id()) return authorize(*call_, to_fetch, item.want.target.name);
        const auto& topic = item.place.topic;
        return topic ? authorize(*call_, to_fetch, topic->name) : ErrorCode::none;
    }

    /// KIP-392: any replica may serve committed records, but a consumer that is placed by its rack
    /// reads only from in-sync ones. A broker without a session can't tell which those are.
    void look_for_followers(Item& item) {
        const auto* p =
            item.place.topic ? item.place.topic->partition(item.place.id.index) : nullptr;
        if (p == nullptr) return;
        const auto self = call_->services.settings.id;
        if (item.error == ErrorCode::not_leader_or_follower && has_replica(*p, self)) {
            if (selects_by_rack() && !(in_session(*call_) && base::contains(p->isr, self)))
                return send_back_to_leader(item);
            item.error = ErrorCode::none;
            item.from_follower = true;
        } else if (item.error == ErrorCode::none && selects_by_rack() && in_session(*call_)) {
            item.nearer = replicas_in_rack(request_.rack_id, *call_->local.image, *p, self);
        }
    }

    /// Without an error, because librdkafka 2.0 stays with a follower after NOT_LEADER_OR_FOLLOWER.
    static void send_back_to_leader(Item& item) {
        if (item.place.leader == metadata::kNoBroker) return;
        item.error = ErrorCode::none;
        item.preferred = item.place.leader;
    }

    bool selects_by_rack() const {
        return !request_.rack_id.empty() && call_->services.settings.selects_replicas_by_rack;
    }

    /// Whoever is told that it has read past the end begins anew, mostly at the start of the log.
    /// So nobody says that but a leader that knows it: others may have what this one lacks.
    static kafka::Outcome<Partition::Read> read_of(const Partition& partition,
                                                   const Partition::ReadFrom& from) {
        auto out = partition.read(from);
        const bool past_the_end = out.ok() ? out->diverging.has_value()
                                           : out.error().code == ErrorCode::offset_out_of_range &&
                                                 from.offset >= partition.tier().start();
        if (!past_the_end || partition.knows_end()) return out;
        return kafka::Error{ErrorCode::not_leader_or_follower,
                            "leadership not confirmed, refresh metadata"};
    }

    uint32_t limit() const {
        return std::min({static_cast<uint32_t>(request_.max_bytes),
                         call_->services.settings.fetch_max_bytes, most_by_quota_});
    }

    void read() {
        left_ = 1;
        read_from(0);
    }

    /// Thousands of partitions take several turns.
    void read_from(size_t first) {
        constexpr size_t kItemsPerCheck = 64;
        for (size_t i = first; i < items_.size(); ++i) {
            if (i > first && i % kItemsPerCheck == 0 && io::is_turn_used_up())
                return call_->local.shard.post(
                    [self = shared_from_this(), i] { self->read_from(i); });
            if (items_[i].error == ErrorCode::none && items_[i].preferred.value < 0) read_one(i);
        }
        done_one();
    }

    void read_one(size_t i) {
        ++left_;
        Item& item = items_[i];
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
                  read = PartitionRead{i, item.place.id, from, item.nearer}]() mutable {
                self->read_partition(std::move(read), true);
            });
    }

    /// Runs on the partition's shard. It loads only the batches' headers, as fit() may leave the
    /// records out.
    void read_partition(PartitionRead read, bool checks_cache) {
        const auto partition = call_->services.partitions.find(read.id);
        if (!partition.ok()) return have_read(read.item, partition.error(), {-1}, false);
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
        // Whoever reads to the end takes an empty answer for it.
        if (is_behind || here.settled()) return read_now(here, read);
        here.settle([self = shared_from_this(), &here, read = std::move(read)](bool) {
            self->read_now(here, read);
        });
    }

    void read_now(const Partition& here, const PartitionRead& read) {
        auto found = read_of(here, read.from);
        base::BrokerId there{-1};
        const auto offset = read.from.offset;
        // Each follower deletes uploaded records at its own time.
        if (found.ok() && !read.nearer.empty() && offset >= here.tier().committed().end)
            there = preferred_read_replica(read.nearer, here, offset);
        const bool older =
            found.ok() && (here.tier().has_only(offset) || starts_in_older_segment(here, *found));
        have_read(read.item, std::move(found), there, older);
    }

    /// Whether the records are fewer than min_bytes, and begin in an older segment than the last
    /// readable batch. Runs on the partition's shard.
    bool starts_in_older_segment(const Partition& partition, const Partition::Read& read) const {
        const auto& records = read.records;
        if (records.bytes == 0 || int64_t{records.bytes} >= request_.min_bytes) return false;
        const auto end = readable_end(read);
        if (records.next >= end) return records.slices.size() > 1;
        const auto last = partition.log().read(end - 1, end, 0, true);
        return !last.ok() || last->slices.empty() ||
               last->slices.front().file != records.slices.front().file;
    }

    /// From any shard.
    void have_read(size_t i, kafka::Outcome<Partition::Read> found, base::BrokerId there,
                   bool older) {
        call_->local.shard.run(
            [self = shared_from_this(), i, there, older, found = std::move(found)]() mutable {
                Item& item = self->items_[i];
                item.preferred = there;
                item.in_older_segment = older;
                if (there.value >= 0) leave_out(*found, item.want.offset);
                if (found.ok()) item.read = std::move(found).value();
                else item.error = found.error().code;
                self->done_one();
            });
    }

    static void leave_out(Partition::Read& read, base::Offset from) {
        read.records = {.slices = {}, .next = from};
        read.aborted = {};
    }

    void done_one() {
        if (--left_ > 0) return;
        fit();
        const auto now = io::monotonic_clock();
        if (enough_ || now >= deadline_) return load_records();
        if (!reply_.is_open()) return;
        constexpr base::InstantMs poll_ms = 500;
        if (may_watch()) wait(deadline_ - now);
        else start_after(std::min(deadline_ - now, poll_ms));
    }

    base::Offset readable_end(const Partition::Read& read) const {
        return committed() ? read.last_stable_offset : read.high_watermark;
    }

    /// Keeps what fits the limits, in order. The first partition that has something gives at least
    /// one batch, whatever its size, so that a client always makes progress; and so does the first
    /// with a record, as others may have nothing but what compaction has left, again and again.
    ///
    /// Also decides whether that is enough, by the rules of Kafka's DelayedFetch: each partition
    /// counts towards min_bytes up to its own limit, and a consumer that is a segment behind never
    /// waits.
    void fit() {
        bytes_ = 0;
        uint64_t available = 0;
        bool record_given = false;
        enough_ = request_.max_wait_ms <= 0 || items_.empty();
        for (Item& item : items_) {
            enough_ |= item.error != ErrorCode::none || (item.read && item.read->diverging) ||
                       item.preferred.value >= 0 || item.in_older_segment;
            if (!item.read) continue;
            auto& records = item.read->records;
            const uint32_t room = limit() > bytes_ ? limit() - bytes_ : 0;
            const auto max_bytes = static_cast<uint32_t>(item.want.max_bytes);
            const bool has_more = records.bytes > 0 && records.next < readable_end(*item.read);
            available += has_more ? max_bytes : std::min(records.bytes, max_bytes);
            const bool fits = records.bytes <= room && records.bytes <= max_bytes;
            const bool first = bytes_ == 0 || (records.has_record && !record_given);
            if (!first && !fits) leave_out(*item.read, item.want.offset);
            bytes_ += records.bytes;
            record_given |= records.bytes > 0 && records.has_record;
        }
        const auto min_bytes = static_cast<uint32_t>(std::max(request_.min_bytes, 0));
        enough_ |= std::max(bytes_, available) >= std::min(min_bytes, limit());
    }

    void wait(base::InstantMs at_most) {
        // Looked at now and then, so that a long wait does not outlive its connection by much.
        const auto delay = std::min<base::InstantMs>(at_most, 10'000);
        const uint64_t round = ++round_;
        timer_ =
            call_->local.shard.after(std::chrono::milliseconds(delay),
                                     [self = shared_from_this(), round] { self->wake(round); });
        for (size_t i = 0; i < items_.size(); ++i) {
            Item& item = items_[i];
            // All that may be sent was read. An empty batch that compaction has left may reach
            // further than a new leader knows to be committed: whoever stands in it waits for that,
            // too.
            const auto beyond =
                std::max(item.want.offset, item.read ? readable_end(*item.read) : 0);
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
        for (Item& item : items_) unwatch(item.place.id, std::exchange(item.watch, 0));
        for (Item& item : items_) item.read.reset();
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
        for (const Item& item : items_) {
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

    /// For what is sent, so last. What was aborted long ago has to be read from the store, and
    /// empty batches are found by reading headers.
    void complete() {
        const auto blocks = [](const Item& item) {
            return item.read && (item.read->aborted.blocks() || needs_filtering(item));
        };
        if (std::ranges::none_of(items_, blocks)) {
            find_aborted();
            return answer();
        }
        // Nobody else uses the items meanwhile: nothing is read, and no watch is out.
        call_->services.shards.block([self = shared_from_this()]() mutable {
            self->find_aborted();
            self->drop_empty_batches();
            auto& home = self->call_->local.shard;
            home.post([self = std::move(self)] { self->answer(); });
        });
    }

    /// Where no record is left, the last empty batch is sent: it moves the consumer to the end.
    static bool needs_filtering(const Item& item) {
        return item.read && item.read->records.has_record &&
               item.read->records.may_have_empty_batches;
    }

    /// Kafka has gaps in their place, and kafka-go panics at two in a row.
    void drop_empty_batches() {
        for (Item& item : items_) {
            if (!needs_filtering(item)) continue;
            bytes_ -= item.read->records.bytes;
            storage::drop_empty_batches(item.read->records);
            bytes_ += item.read->records.bytes;
        }
    }

    void find_aborted() {
        for (Item& item : items_) {
            if (!item.read) continue;
            auto found = std::move(item.read->aborted).run();
            if (found.ok()) {
                item.aborted = *std::move(found);
                continue;
            }
            if (absl::IsFailedPrecondition(found.status())) {
                leave_out(*item.read, item.want.offset);  // as the log has changed, it asks again
                continue;
            }
            spdlog::error("[{}-{}] reading aborted transactions failed: {}", item.place.topic->name,
                          item.want.target.index, base::message(found.status()));
            item.error = ErrorCode::kafka_storage_error;
            item.read.reset();
        }
    }

    void answer() {
        FetchResponse response;
        // Kafka would keep the records back until then, and one batch above the quota for ever.
        response.throttle_time_ms =
            throttle_ms(*call_, rights::Quota::consumer_byte_rate, static_cast<double>(bytes_));
        std::vector<std::vector<storage::FileSlice>> files;
        // One that has nothing left to fetch ends here.
        response.session_id = session_ && !session_->empty() ? session_->id() : 0;
        for (Item& item : items_) {
            call_->local.counters.fetched(item.place.id.topic,
                                          item.read ? item.read->records.bytes : 0, item.error);
            const FetchFound found{
                .error = item.error,
                .bytes = item.read ? item.read->records.bytes : 0,
                .high_watermark = item.read ? item.read->high_watermark : -1,
                .last_stable_offset = item.read ? item.read->last_stable_offset : -1,
                .log_start = item.read ? item.read->log_start : -1,
                .diverging = item.read && item.read->diverging,
                .elsewhere = item.preferred.value >= 0};
            const bool tell = !session_ || session_->must_tell(item.want.target, found);
            if (!tell && !full_) continue;
            topic_of(response, item).partitions.push_back(describe(item, response, files));
        }
        if (session_ && session_->empty()) call_->local.fetch_sessions.close(session_->id());
        reply_(response, std::move(files));
    }

    /// Partitions of one topic stand together if they follow each other.
    FetchResponse::FetchableTopicResponse& topic_of(FetchResponse& response, const Item& item) {
        const auto& t = item.want.target;
        auto& topics = response.responses;
        if (topics.empty() || topics.back().topic != t.name || topics.back().topic_id != t.topic)
            topics.push_back({.topic = t.name, .topic_id = t.topic, .partitions = {}});
        return topics.back();
    }

    FetchResponse::PartitionData describe(Item& item, FetchResponse& response,
                                          std::vector<std::vector<storage::FileSlice>>& files) {
        FetchResponse::PartitionData out;
        out.partition_index = item.want.target.index;
        out.error_code = item.error;
        out.records = kafka::Records();
        if (!committed()) out.aborted_transactions.reset();
        for (const auto& t : item.aborted)
            out.aborted_transactions->push_back({t.producer.value, t.first});
        out.preferred_read_replica = item.preferred.value;
        if (!item.read) {
            out.high_watermark = -1;
            if (item.error == ErrorCode::none) return out;  // sent back to the leader
            spdlog::debug("[{}-{}] fetch of client {} at {} rejected: {}",
                          item.place.topic ? item.place.topic->name : item.want.target.name,
                          out.partition_index, call_->client_id, call_->client_host,
                          kafka::name(item.error));
            // Error 56 came with version 6; clients before it know 6 as "look again".
            if (item.error == ErrorCode::kafka_storage_error && call_->version <= 5)
                out.error_code = ErrorCode::not_leader_or_follower;
            if (item.error == ErrorCode::not_leader_or_follower ||
                item.error == ErrorCode::fenced_leader_epoch) {
                out.current_leader = {item.place.leader.value, item.place.leader_epoch};
                add_endpoint(response.node_endpoints, *call_, item.place.leader);
            }
            return out;
        }
        out.high_watermark = item.read->high_watermark;
        out.last_stable_offset = item.read->last_stable_offset;
        out.log_start_offset = item.read->log_start;
        if (item.read->diverging)
            out.diverging_epoch = {item.read->diverging->epoch, item.read->diverging->end};
        if (item.read->records.bytes > 0) {
            out.records = kafka::Records::splice(item.read->records.bytes);
            files.push_back(std::move(item.read->records.slices));
        }
        return out;
    }

    CallPtr call_;
    FetchRequest request_;
    Reply<FetchResponse> reply_;
    std::shared_ptr<FetchSession> session_;
    bool full_ = true;  // names every partition, changed or not
    uint32_t most_by_quota_ = 0;
    std::vector<Item> items_;
    io::MemoryHold memory_;  // for `items_`, if they are many
    base::InstantMs deadline_ = 0;
    size_t left_ = 0;
    uint64_t bytes_ = 0;
    bool enough_ = false;
    uint64_t round_ = 0;  // of waiting; what comes late from an earlier one is left alone
    std::unique_ptr<io::Timer> timer_;
};

}  // namespace

void fetch(CallPtr call, FetchRequest request, Reply<FetchResponse> reply) {
    std::make_shared<Fetch>(std::move(call), std::move(request), std::move(reply))->run();
}

}  // namespace broker::handlers
