#include "cli/lab/load/native.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "moldau/client.h"

namespace lab::load {
namespace {

using std::chrono::milliseconds;

moldau::Cluster connect_to(const GrpcAccess& access) {
    if (access.trusted.empty()) return moldau::Cluster(access.brokers);
    return {access.brokers,
            {.ca = access.trusted, .certificate = access.identity, .key = access.identity}};
}

/// Empty bytes become null.
std::optional<std::string_view> text_of(const base::Bytes& bytes) {
    return bytes.empty() ? std::nullopt : std::optional(base::as_text(bytes));
}
std::optional<base::View> bytes_of(const std::optional<std::string_view>& text) {
    return text ? std::optional(base::as_bytes(*text)) : std::nullopt;
}

class NativeSender final : public Sender {
  public:
    NativeSender(Shared& shared, uint32_t process, Counts& counts, uint64_t& counter)
        : Sender(shared, process, counts, counter),
          producer_(
              connect_to(*shared.options.native),
              {.batch_bytes = max_batch_bytes, .max_block = timeout, .delivery_timeout = timeout}) {
    }

    /// Delivery callbacks run without polling.
    void poll(int wait_ms) override { std::this_thread::sleep_for(milliseconds(wait_ms)); }

  private:
    /// A producer can't be stopped sooner than this, even if the run is given up.
    static constexpr std::chrono::seconds timeout{30};

    void produce(Ticket* ticket, const Partition& to, base::Bytes key, base::Bytes value) override {
        const auto report = [this, ticket](const moldau::Delivery& delivery) {
            if (delivery.error == nullptr) finish_send(ticket, Phase::ok, delivery.offset, 0);
            else finish_send(ticket, Phase::info, -1, delivery.error->code());
        };
        try {
            producer_.send(to.topic,
                           {.key = text_of(key), .value = text_of(value), .partition = to.number},
                           report);
        } catch (const moldau::Error& error) {
            finish_send(ticket, Phase::fail, -1, error.code());  // the producer did not accept it
        }
    }

    moldau::Producer producer_;
};

/// A consumer, and its progress in each partition. Without a group it reads all partitions.
class NativeConsumer final : public Reader {
  public:
    NativeConsumer(Shared& shared, uint32_t process, const std::string& group)
        : shared_(shared),
          process_(process),
          is_member_(!group.empty()),
          consumer_(connect_to(*shared.options.native), {.group = group}),
          next_(shared.partitions.size(), is_member_ ? unknown : 0) {
        if (is_member_) consumer_.subscribe(shared.options.topics);
        else
            for (const Partition& p : shared.partitions) consumer_.assign(p.topic, p.number, 0);
    }

    bool commit() { return consumer_.commit(); }

    void step() override {
        constexpr milliseconds wait{100};
        try {
            moldau::Records records = consumer_.poll(wait);
            if (records.empty()) return;
            const uint32_t partition = shared_.number_of(records.topic(), records.partition());
            for (const moldau::Record& record : records) on_record(partition, record);
        } catch (const moldau::Error& error) {
            shared_.log("process " + std::to_string(process_) + ": " + error.what());
            record_poll_error(shared_, process_, error.code());
            if (error.code() == moldau::Error::offset_out_of_range && shared_.options.removal)
                seek_to_beginning();
        }
    }

    int64_t position(uint32_t partition) const override {
        return std::max<int64_t>(0, next_offset(partition).value_or(0));
    }

    /// The next offset to read; negative for the start of the log. Returns nullopt if another
    /// member owns the partition.
    std::optional<int64_t> next_offset(uint32_t partition) const {
        const Partition& p = shared_.partitions[partition];
        try {
            return consumer_.position(p.topic, p.number);
        } catch (const moldau::Error&) {
            return std::nullopt;
        }
    }

  private:
    static constexpr int64_t unknown = -1;

    void on_record(uint32_t partition, const moldau::Record& record) {
        int64_t& next = next_[partition];
        // A member is not notified of assignments and revocations. If it continues at an unexpected
        // offset, the partition has been reassigned to it.
        if (next == unknown || (is_member_ && next != record.offset))
            shared_.history.add({.op = Op::assign,
                                 .process = process_,
                                 .partition = partition,
                                 .offset = record.offset});
        record_message(shared_, process_, Op::poll,
                       {.partition = partition,
                        .offset = record.offset,
                        .key = bytes_of(record.key),
                        .value = bytes_of(record.value)});
        next = record.offset + 1;
    }

    /// Retention has overtaken the consumer. Only the error's text names the partition, so reset
    /// all.
    void seek_to_beginning() {
        for (uint32_t i = 0; i < next_.size(); ++i) {
            if (!next_offset(i)) continue;
            const Partition& p = shared_.partitions[i];
            consumer_.seek(p.topic, p.number, moldau::oldest);
            next_[i] = unknown;
        }
    }

    Shared& shared_;
    const uint32_t process_;
    const bool is_member_;
    moldau::Consumer consumer_;
    std::vector<int64_t> next_;  // the offset after the last message; unknown: accept any
};

class NativeMember final : public Member {
  public:
    NativeMember(Shared& shared, uint32_t process)
        : shared_(shared),
          process_(process),
          partitions_(shared.partitions_for(Use::plain)),
          group_(shared.options.group("group")),
          consumer_(shared, process, group_) {}

    void step() override { consumer_.step(); }
    void commit() override {
        std::map<uint32_t, int64_t> offsets;
        for (const uint32_t partition : partitions_)
            if (const int64_t offset = consumer_.next_offset(partition).value_or(-1); offset >= 0)
                offsets[partition] = offset;
        if (offsets.empty()) return;
        record_commit(shared_, process_, offsets, Phase::invoke);
        try {
            const bool done = consumer_.commit();
            record_commit(shared_, process_, offsets, done ? Phase::ok : Phase::info);
        } catch (const moldau::Error& error) {
            record_commit(shared_, process_, offsets, Phase::info, error.code());
        }
    }

    /// Whether the group has committed everything, including the partitions of members that are
    /// stuck.
    bool is_done() override {
        constexpr std::chrono::milliseconds poll_interval{500};
        const auto now = std::chrono::steady_clock::now();
        if (now < next_poll_) return false;
        next_poll_ = now + poll_interval;
        try {
            // A consumer that assigns itself a topic starts at the group's committed offsets.
            moldau::Consumer probe(connect_to(*shared_.options.native), {.group = group_});
            for (const std::string& topic : shared_.options.topics) probe.assign(topic);
            return std::ranges::all_of(partitions_, [&](uint32_t partition) {
                const Partition& p = shared_.partitions[partition];
                return std::max<int64_t>(0, probe.position(p.topic, p.number)) >=
                       shared_.ends[partition].second;
            });
        } catch (const moldau::Error& error) {
            shared_.log("process " + std::to_string(process_) + ": " + error.what());
            return false;
        }
    }

  private:
    Shared& shared_;
    const uint32_t process_;
    const std::vector<uint32_t> partitions_;
    const std::string group_;
    NativeConsumer consumer_;
    std::chrono::steady_clock::time_point next_poll_;
};

}  // namespace

std::unique_ptr<Sender> native_sender(Shared& shared, uint32_t process, Counts& counts,
                                      uint64_t& counter) {
    return std::make_unique<NativeSender>(shared, process, counts, counter);
}

std::unique_ptr<Reader> native_reader(Shared& shared, uint32_t process) {
    return std::make_unique<NativeConsumer>(shared, process, "");
}

std::unique_ptr<Member> native_member(Shared& shared, uint32_t process) {
    return std::make_unique<NativeMember>(shared, process);
}

}  // namespace lab::load
