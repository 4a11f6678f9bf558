#include "services/transactions/records.h"

#include <vector>

#include "common/kafka/codec.h"
#include "services/coordination/record_format.h"

namespace transactions::format {

struct Key {
    static constexpr kafka::Format format{{0, 0}};
    std::string transactional_id;

    static void fields(auto& m, auto& f) { f("transactional_id", m.transactional_id); }
};

struct Topic {
    std::string topic;
    std::vector<int32_t> partitions;

    static void fields(auto& m, auto& f) {
        f("topic", m.topic);
        f("partitions", m.partitions);
    }
    bool operator==(const Topic&) const = default;
};

struct Value {
    static constexpr kafka::Format format{{0, 1}, 1};
    TransactionValue value;  // its partitions are in `topics`
    std::optional<std::vector<Topic>> topics;

    /// Tag 3 belongs to two-phase commit, which is not supported: it is neither written nor read.
    static void fields(auto& m, auto& f) {
        f("producer_id", m.value.producer.id);
        f.tag(0, "previous_producer_id", m.value.previous_producer_id, kafka::always, -1);
        f.tag(1, "next_producer_id", m.value.next_producer_id, kafka::always, -1);
        f("producer_epoch", m.value.producer.epoch);
        f("timeout_ms", m.value.timeout_ms);
        f("status", m.value.state);
        f("partitions", m.topics);
        f("last_update", m.value.last_update);
        f("start", m.value.start);
        f.tag(2, "client_version", m.value.client_version, kafka::always, 0);
        f.tag(4, "last_epoch", m.value.last_epoch, kafka::always, -1);
    }
};

}  // namespace transactions::format

namespace kafka {
MOLDAU_WIRE(transactions::format::Key);
MOLDAU_WIRE(transactions::format::Value);
}  // namespace kafka

namespace transactions {

using coordination::read_versioned;
using coordination::versioned;

Record to_record(const std::string& transactional_id, const TransactionValue& value,
                 int16_t transaction_version) {
    format::Value message{value, {}};
    message.value.partitions.clear();
    // Kafka writes null here for an id without a transaction, but not for a completed transaction.
    if (value.state != State::empty) message.topics.emplace();
    for (const auto& p : value.partitions) {
        if (message.topics->empty() || message.topics->back().topic != p.topic)
            message.topics->push_back({p.topic, {}});
        message.topics->back().partitions.push_back(p.index);
    }
    // A client may still use the newer protocol after the cluster's level has been lowered.
    const bool flexible = transaction_version >= 1 || value.client_version >= 2;
    return {tombstone(transactional_id).key, versioned(message, flexible ? 1 : 0)};
}

Record tombstone(const std::string& transactional_id) {
    return {versioned(format::Key{transactional_id}, 0), std::nullopt};
}

base::Result<TransactionRecord> parse(base::View key, std::optional<base::View> value) {
    ASSIGN_OR_RETURN(auto id, read_versioned<format::Key>(key, "a key"));
    TransactionRecord record{std::move(id.transactional_id), {}};
    if (!value) return record;
    ASSIGN_OR_RETURN(auto message, read_versioned<format::Value>(*value, "a value"));
    if (message.value.state < State::empty || message.value.state > State::complete_abort)
        return base::invalid("a transaction of unknown state " +
                             std::to_string(static_cast<int>(message.value.state)));
    if (message.topics)
        for (const auto& topic : *message.topics)
            for (const auto index : topic.partitions)
                message.value.partitions.insert({topic.topic, index});
    record.value = std::move(message.value);
    return record;
}

}  // namespace transactions
