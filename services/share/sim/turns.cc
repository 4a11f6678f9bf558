#include "services/share/sim/turns.h"

#include <algorithm>
#include <vector>

#include "common/base/check.h"
#include "services/share/leader/sessions.h"

namespace share::sim {

namespace {

class TurnSimulation {
  public:
    explicit TurnSimulation(World& world) : world_(world) {
        const int64_t shards = 1 + world_.below(4);
        partitions_.resize(static_cast<size_t>(2 + world_.below(11)));
        for (Partition& partition : partitions_)
            partition = {.shard = static_cast<size_t>(world_.below(shards)),
                         .inflow = world_.chance(30) ? 0 : 1 + world_.below(2 * max_records)};
        workers_.resize(static_cast<size_t>(1 + world_.below(3)));
        for (size_t i = 0; i < workers_.size(); ++i) {
            workers_[i].key = {"g", "m" + std::to_string(i)};
            if (world_.chance(75)) workers_[i].requests_between_fetches = world_.below(4);
            assign(workers_[i]);
        }
    }

    std::optional<std::string> run() {
        for (int step = 0; step < 150 && !violation_; ++step) {
            for (Partition& partition : partitions_)
                if (world_.chance(70)) partition.backlog += partition.inflow;
            Worker& worker = workers_[static_cast<size_t>(world_.below(std::ssize(workers_)))];
            if (world_.chance(2)) assign(worker);
            fetch(worker);
            for (auto n = worker.requests_between_fetches.value_or(world_.below(4)); n > 0; --n)
                send(worker, {});
        }
        return violation_;
    }

  private:
    static constexpr int64_t max_records = 10;

    struct Partition {
        size_t shard = 0;
        int64_t inflow = 0;
        int64_t backlog = 0;
    };
    struct Worker {
        SessionKey key;
        int32_t epoch = kafka::initial_session_epoch;
        std::optional<int64_t> requests_between_fetches;  // nullopt: at random
        /// By partition: the consecutive fetches that have passed over its backlog.
        std::vector<int64_t> waits;
    };

    Partition& partition_of(const base::TopicPartition& id) {
        return partitions_[static_cast<size_t>(id.index)];
    }

    SessionView send(Worker& worker, SessionRequest request) {
        request.key = worker.key;
        request.epoch = worker.epoch++;
        auto session = sessions_.update(request, 0);
        CHECK(session.ok()) << session.error().message;
        return *std::move(session);
    }

    void assign(Worker& worker) {
        SessionRequest request;
        for (int32_t index = 0; index < std::ssize(partitions_); ++index)
            (world_.chance(85) ? request.added : request.forgotten).push_back({{1, 1}, index});
        send(worker, std::move(request));
        worker.waits.assign(partitions_.size(), 0);
    }

    void fetch(Worker& worker) {
        const SessionView session = send(worker, {});
        const auto order =
            fetch_order(session, [this](const auto& id) { return partition_of(id).shard; });
        const auto with_records = std::ranges::count_if(
            order, [this](const auto& id) { return partition_of(id).inflow > 0; });
        int64_t room = max_records;
        for (size_t position = 0; position < order.size(); ++position) {
            const int32_t index = order[position].index;
            int64_t& backlog = partition_of(order[position]).backlog;
            const int64_t acquired = std::min(room, backlog);
            if (acquired > 0 && room == max_records) {
                world_.trace("%s is served from partition %d first", worker.key.member.c_str(),
                             index);
                end_turn(session, position);
            }
            int64_t& waits = worker.waits[static_cast<size_t>(index)];
            waits = acquired == 0 && backlog > 0 ? waits + 1 : 0;
            if (waits > 0 && waits >= with_records)
                violation_ = "a partition with a backlog has missed its turn (partition " +
                             std::to_string(index) + ")";
            room -= acquired;
            backlog -= acquired;
        }
    }

    World& world_;
    std::atomic<size_t> session_count_{0};
    Sessions sessions_{{}, session_count_};
    std::vector<Partition> partitions_;  // by index
    std::vector<Worker> workers_;
    std::optional<std::string> violation_;
};

}  // namespace

std::optional<std::string> simulate_turns(World& world) { return TurnSimulation(world).run(); }

}  // namespace share::sim
