#include "cli/lab/sim/fake_queue.h"

#include <algorithm>
#include <array>
#include <random>
#include <string>

namespace lab::sim {
namespace {

class QueueRun {
  public:
    explicit QueueRun(uint64_t seed) : random_(seed) {}

    std::vector<Event> all() {
        begin();
        while (!std::ranges::all_of(records_, &Record::done)) {
            if (one_in(20)) drop_locks();
            step(1 + static_cast<uint32_t>(random_() % queue_members));
        }
        for (base::Offset offset = 0; offset < count; ++offset)
            events_.push_back(
                {.op = Op::drain, .process = reader, .offset = offset, .value = value_at(offset)});
        for (const Op op : {Op::drained, Op::queue_finished})
            events_.push_back({.op = op, .process = reader, .offset = 0, .until = count});
        return std::move(events_);
    }

  private:
    static constexpr base::Offset count = 60;
    static constexpr uint32_t reader = queue_members + 1;

    struct Record {
        uint32_t holder = 0;  // 0: none
        int32_t deliveries = 0;
        bool done = false;
    };
    /// A member goes through these in order. The leader acts in `fetching` and `acknowledging`.
    enum class Stage : uint8_t { idle, fetching, fetched, holding, acknowledging, acknowledged };
    struct QueueMember {
        Stage stage = Stage::idle;
        Event event;  // about its record
    };

    bool one_in(uint32_t n) { return random_() % n == 0; }
    static Value value_at(base::Offset offset) { return {0, static_cast<uint64_t>(offset)}; }
    Record& record_at(base::Offset offset) { return records_.at(static_cast<size_t>(offset)); }

    void begin() {
        events_.push_back({.op = Op::name_partition, .name = "jobs/0"});
        events_.push_back(
            {.op = Op::name_group, .group = 1, .until = queue_delivery_limit, .name = "queue"});
        for (uint32_t process = 0; process <= reader; ++process)
            events_.push_back({.op = Op::name_process,
                               .process = process,
                               .name = "process-" + std::to_string(process)});
        for (base::Offset offset = 0; offset < count; ++offset) {
            events_.push_back({.op = Op::send, .phase = Phase::invoke, .value = value_at(offset)});
            events_.push_back({.op = Op::send, .offset = offset, .value = value_at(offset)});
        }
    }

    void step(uint32_t process) {
        auto& [stage, event] = members_.at(process);
        switch (stage) {
            case Stage::idle:
                events_.push_back(
                    {.op = Op::share_fetch, .phase = Phase::invoke, .process = process});
                stage = Stage::fetching;
                break;
            case Stage::fetching:
                stage = acquire(process, event) && !one_in(10) ? Stage::fetched : Stage::idle;
                break;
            case Stage::fetched:
                events_.push_back(event);
                stage = Stage::holding;
                break;
            case Stage::holding:
                event.op = one_in(3) ? Op::release : one_in(5) ? Op::reject : Op::accept;
                event.phase = Phase::invoke;
                events_.push_back(event);
                stage = Stage::acknowledging;
                break;
            case Stage::acknowledging:
                event.phase = acknowledge(event) && !one_in(10) ? Phase::ok : Phase::info;
                stage = Stage::acknowledged;
                break;
            case Stage::acknowledged:
                events_.push_back(event);
                stage = Stage::idle;
        }
    }

    bool acquire(uint32_t process, Event& event) {
        const auto free = std::ranges::find_if(
            records_, [](const Record& r) { return !r.done && r.holder == 0; });
        if (free == records_.end()) return false;
        free->holder = process;
        const base::Offset offset = free - records_.begin();
        event = {.op = Op::acquire,
                 .process = process,
                 .epoch = ++free->deliveries,
                 .offset = offset,
                 .value = value_at(offset)};
        return true;
    }

    bool acknowledge(const Event& event) {
        Record& record = record_at(event.offset);
        const auto start = std::ranges::find(records_, false, &Record::done) - records_.begin();
        if (event.offset < start) return true;
        if (record.holder != event.process) return false;
        if (event.op == Op::accept) record = {.done = true};
        else unlock(event.offset, event.op == Op::reject);
        return true;
    }

    void unlock(base::Offset offset, bool rejected) {
        Record& record = record_at(offset);
        record.holder = 0;
        record.done = rejected || record.deliveries == queue_delivery_limit;
        if (record.done)
            events_.push_back({.op = Op::dead_letter, .process = reader, .offset = offset});
    }

    /// Locks expire, or a new leader knows nothing of them.
    void drop_locks() {
        const bool new_leader = one_in(2);
        for (base::Offset offset = 0; offset < count; ++offset) {
            if (record_at(offset).holder == 0) continue;
            if (new_leader) --record_at(offset).deliveries;
            unlock(offset, false);
        }
    }

    std::mt19937_64 random_;
    std::vector<Event> events_;
    std::array<Record, count> records_{};
    std::array<QueueMember, queue_members + 1> members_{};
};

}  // namespace

std::vector<Event> fake_queue(uint64_t seed) { return QueueRun(seed).all(); }

}  // namespace lab::sim
