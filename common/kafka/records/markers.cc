#include "common/kafka/records/markers.h"

#include <array>

#include "common/base/endian.h"
#include "common/kafka/records/builder.h"
#include "common/kafka/records/records.h"

namespace kafka {
namespace {

// The key is a version and a type, the value a version and the coordinator epoch. Newer versions
// may append fields.
constexpr size_t key_size = 4;
constexpr size_t value_size = 6;
constexpr int16_t version = 0;
constexpr int16_t abort_type = 0;
constexpr int16_t commit_type = 1;

}  // namespace

base::Bytes build_marker(const TransactionMarker& marker, base::TimestampMs now) {
    std::array<std::byte, key_size> key;
    base::store_be(key.data(), version);
    base::store_be(key.data() + 2, marker.committed ? commit_type : abort_type);
    std::array<std::byte, value_size> value;
    base::store_be(value.data(), version);
    base::store_be(value.data() + 2, marker.coordinator_epoch);
    BatchBuilder builder({.producer_id = marker.producer,
                          .producer_epoch = marker.producer_epoch,
                          .transactional = true,
                          .control = true});
    builder.add({.timestamp = now, .key = key, .value = value});
    return std::move(builder).build();
}

std::optional<TransactionMarker> parse_marker(const BatchView& batch) {
    if (!batch.control() || !batch.has_producer()) return std::nullopt;
    RecordReader reader(batch, batch.records());
    if (!reader.next()) return std::nullopt;
    const auto& key = reader.record().key;
    const auto& value = reader.record().value;
    if (!key || key->size() < key_size || !value || value->size() < value_size) return std::nullopt;
    const auto type = base::load_be<int16_t>(key->data() + 2);
    if (type != abort_type && type != commit_type) return std::nullopt;
    return TransactionMarker{.producer = batch.producer_id(),
                             .producer_epoch = batch.producer_epoch(),
                             .coordinator_epoch = base::load_be<int32_t>(value->data() + 2),
                             .committed = type == commit_type};
}

}  // namespace kafka
