#include "broker/console/search_decoder.h"

#include <utility>

#include "services/registry/formats/frame.h"

namespace broker::console {

std::optional<std::string> SearchDecoder::decode(base::View field) {
    const auto frame = registry::read_frame(field);
    if (!frame || frame->schema_id <= 0) return std::nullopt;
    const auto schema = schemas_.find(frame->schema_id);
    if (schema == schemas_.end()) {
        // Binary data may look like any number of ids, and each lookup costs another fetch.
        constexpr size_t max_failed_lookups = 16;
        if (failed_lookups_ < max_failed_lookups) missing_ = frame->schema_id;
        return std::nullopt;
    }
    if (!schema->second.ok()) return std::nullopt;
    auto json = (*schema->second)->to_json(frame->payload);
    // A conversion that hit its limit has cost as much as a large one.
    constexpr size_t large_bytes = 4 << 20;
    if (absl::IsResourceExhausted(json.status())) decoded_bytes_ += large_bytes;
    if (!json.ok()) return std::nullopt;
    decoded_bytes_ += json->size();
    return *std::move(json);
}

void SearchDecoder::add(base::Result<registry::SchemaPtr> schema) {
    if (!schema.ok()) ++failed_lookups_;
    schemas_.emplace(*std::exchange(missing_, std::nullopt), std::move(schema));
}

}  // namespace broker::console
