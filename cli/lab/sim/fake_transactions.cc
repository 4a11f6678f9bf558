#include "cli/lab/sim/fake_transactions.h"

#include <algorithm>
#include <array>
#include <map>
#include <random>
#include <set>
#include <string>
#include <utility>

namespace lab::sim {
namespace transactional {
namespace {

constexpr int steps = 600;
constexpr uint32_t group = 1;

struct Record {
    enum class State : uint8_t { open, visible, hidden };
    Value value;
    uint64_t key = 0;
    bool deletes = false;
    State state = State::visible;
};
using State = Record::State;

class Run {
  public:
    explicit Run(uint64_t seed) : random_(seed) {}

    std::vector<Event> all() {
        names();
        for (uint32_t p = 0; p < partitions; ++p) emit(Op::assign, consumer, p).offset = 0;
        for (int i = 0; i < steps; ++i) step();
        settle();
        compact();
        drain();
        return std::move(events_);
    }

  private:
    struct Open {  // a transaction
        uint64_t first = 0;
        std::vector<std::pair<uint32_t, size_t>> records;  // partition and offset
    };

    uint32_t below(uint32_t n) { return static_cast<uint32_t>(random_() % n); }

    Event& emit(Op op, uint32_t process, uint32_t partition, Phase phase = Phase::ok) {
        now_ += 1 + below(1000);
        events_.push_back({.time_ns = now_,
                           .op = op,
                           .phase = phase,
                           .process = process,
                           .partition = partition});
        return events_.back();
    }
    void names() {
        for (uint32_t p = 0; p < partitions; ++p) {
            Event& e = emit(Op::name_partition, 0, p);
            e.name = "topic/" + std::to_string(p);
            e.flags = p == keys ? flag::compacted : uint8_t{0};
        }
        for (uint32_t i = 0; i <= last_reader; ++i) {
            const bool transactional = i >= first_producer && i <= transformer;
            Event& e = emit(Op::name_process, i, 0);
            e.name = "process-" + std::to_string(i);
            e.group = i == transformer ? group : 0;
            if (i < consumer) e.flags = flag::idempotent;
            if (transactional) e.flags |= flag::transactional;
        }
    }

    void step() {
        const uint32_t producer = first_producer + below(2);
        switch (below(10)) {
            case 0:
            case 1:
                send(input_producer, input, {});
                break;
            case 2:
            case 3:
            case 4:
                send_in_transaction(producer);
                break;
            case 5:
                end(producer);
                break;
            case 6:
                transform();
                break;
            case 7:
                write_key();
                break;
            case 8:
                list_stable_end(below(partitions));
                break;
            default:
                poll(below(partitions));
        }
    }

    /// Writes and acknowledges the record immediately. Returns its offset.
    size_t send(uint32_t process, uint32_t p, Record record) {
        record.value = {process, counters_[process]++};
        logs_[p].push_back(record);
        for (const Phase phase : {Phase::invoke, Phase::ok}) {
            Event& e = emit(Op::send, process, p, phase);
            e.value = record.value;
            e.hash = record.key;
            e.flags = record.deletes ? flag::deletes : uint8_t{0};
            if (phase == Phase::ok) e.offset = end_of(p) - 1;
        }
        return logs_[p].size() - 1;
    }
    void send_in_transaction(uint32_t process) {
        Open& open = open_[process];
        if (open.records.empty()) open.first = counters_[process];
        const uint32_t p = first_output + below(2);
        open.records.emplace_back(p, send(process, p, {.state = State::open}));
    }
    /// Ends the transaction, and returns whether it was committed.
    bool end(uint32_t process) {
        const Open open = std::exchange(open_[process], {});
        if (open.records.empty()) return false;
        const uint32_t fate = below(8);
        const bool aborted_on_purpose = fate < 2;
        const bool in_doubt = fate == 2 || fate == 3;
        const bool commits = fate > 2;
        if (!aborted_on_purpose) emit_commit(process, open, Phase::invoke);
        std::set<uint32_t> marked;
        for (const auto& [p, offset] : open.records) {
            logs_[p][offset].state = commits ? State::visible : State::hidden;
            marked.insert(p);
        }
        for (const uint32_t p : marked) logs_[p].push_back({.state = State::hidden});
        if (!aborted_on_purpose) emit_commit(process, open, in_doubt ? Phase::info : Phase::ok);
        return commits;
    }
    void emit_commit(uint32_t process, const Open& open, Phase phase) {
        Event& e = emit(Op::commit_values, process, 0, phase);
        e.value = {process, open.first};
        e.until = static_cast<int64_t>(open.first + open.records.size());
    }

    /// Produces one output for each of the next inputs, all in one transaction with their offsets.
    void transform() {
        const base::Offset from = transformed_;
        const base::Offset until = std::min<base::Offset>(end_of(input), from + 1 + below(3));
        emit(Op::assign, transformer, input).offset = from;
        for (base::Offset offset = from; offset < until; ++offset) {
            read(Op::poll, transformer, input, offset);
            Event& e = emit(Op::made_of, transformer, input);
            e.offset = offset;
            e.value = {transformer, counters_[transformer]};
            send_in_transaction(transformer);
        }
        if (until == from) return;
        emit(Op::commit, transformer, input, Phase::invoke).offset = until;
        const bool committed = end(transformer);
        if (committed) transformed_ = until;
        const bool acknowledged = committed && events_.back().phase == Phase::ok;
        emit(Op::commit, transformer, input, acknowledged ? Phase::ok : Phase::info).offset = until;
    }

    void write_key() {
        constexpr uint32_t in_use = 8;
        const uint64_t key = counters_[key_writer] / in_use + below(in_use);
        send(key_writer, keys, {.key = key, .deletes = below(4) == 0});
        if (below(8) != 0) return;
        Event& e = events_.back();  // in doubt, and written
        e.phase = Phase::info;
        e.offset = -1;
    }

    base::Offset end_of(uint32_t p) const { return static_cast<base::Offset>(logs_[p].size()); }
    base::Offset stable_end_of(uint32_t p) const {
        return std::ranges::find(logs_[p], State::open, &Record::state) - logs_[p].begin();
    }
    void list_stable_end(uint32_t p) {
        emit(Op::list_stable_end, consumer, p, Phase::invoke);
        emit(Op::list_stable_end, consumer, p).offset = stable_end_of(p);
    }
    void read(Op op, uint32_t process, uint32_t p, base::Offset offset) {
        const Record& record = logs_[p][static_cast<size_t>(offset)];
        if (record.state != State::visible) return;
        Event& e = emit(op, process, p);
        e.offset = offset;
        e.hash = record.key;
        if (record.deletes) e.flags = flag::deletes;
        else e.value = record.value;
    }
    void poll(uint32_t p) {
        const base::Offset end = stable_end_of(p);
        for (uint32_t n = 1 + below(8); n > 0 && read_[p] < end; --n)
            read(Op::poll, consumer, p, read_[p]++);
    }

    void settle() {
        for (const uint32_t producer : {first_producer, first_producer + 1}) end(producer);
        while (transformed_ < end_of(input)) transform();
        for (uint32_t p = 0; p < partitions; ++p) {
            while (read_[p] < end_of(p)) poll(p);
            emit(Op::finished, consumer, p).offset = end_of(p);
            list_stable_end(p);
        }
    }
    /// Up to a random offset, keeps only the last record of each key, unless that is a deletion.
    void compact() {
        std::map<uint64_t, size_t> last;
        auto& log = logs_[keys];
        const size_t until = log.empty() ? 0 : below(static_cast<uint32_t>(log.size()));
        for (size_t i = 0; i < until; ++i) last[log[i].key] = i;
        for (size_t i = 0; i < until; ++i)
            if (last[log[i].key] != i || log[i].deletes) log[i].state = State::hidden;
    }
    void drain() {
        for (uint32_t p = 0; p < partitions; ++p) {
            emit(Op::assign, last_reader, p).offset = 0;
            for (base::Offset at = 0; at < end_of(p); ++at) read(Op::drain, last_reader, p, at);
            Event& e = emit(Op::drained, last_reader, p);
            e.offset = 0;
            e.until = end_of(p);
        }
    }

    std::mt19937_64 random_;
    std::vector<Event> events_;
    int64_t now_ = 1;
    std::array<uint64_t, last_reader + 1> counters_{};
    std::array<Open, last_reader + 1> open_;
    std::array<std::vector<Record>, partitions> logs_;
    std::array<base::Offset, partitions> read_{};  // by the consumer
    base::Offset transformed_ = 0;
};

}  // namespace
}  // namespace transactional

std::vector<Event> fake_transactions(uint64_t seed) { return transactional::Run(seed).all(); }

}  // namespace lab::sim
