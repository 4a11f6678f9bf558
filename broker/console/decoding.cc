#include "broker/console/decoding.h"

#include "common/base/contains.h"
#include "services/registry/formats/frame.h"

namespace broker::console {

namespace {

constexpr size_t kMaxSchemasPerScan = 32;
constexpr size_t kMaxDecodedBytes = 4 << 20;

std::optional<registry::Framed> frame_in(const Payload::Field& field) {
    const auto frame = field ? registry::read_frame(base::as_bytes(*field)) : std::nullopt;
    return frame && frame->schema_id > 0 ? frame : std::nullopt;
}

}  // namespace

std::vector<int32_t> schema_ids_in(const Scan& scan) {
    std::vector<int32_t> out;
    const auto add = [&out](const Payload::Field& field) {
        const auto frame = frame_in(field);
        if (frame && out.size() < kMaxSchemasPerScan && !base::contains(out, frame->schema_id))
            out.push_back(frame->schema_id);
    };
    // Values first: binary keys may look like many ids.
    for (const auto part : {&Payload::value, &Payload::key})
        for (const auto& range : scan.ranges)
            for (const auto& message : range.messages) add(message.payload.*part);
    return out;
}

Json MessageDecoder::decode(const Payload::Field& field, size_t size) {
    const auto frame = frame_in(field);
    if (!frame) return nullptr;
    Json out{{"id", frame->schema_id}};
    const auto schema = schemas_.find(frame->schema_id);
    if (schema == schemas_.end()) return out;
    if (schema->second.ok() && (field->size() < size || json_bytes_ >= kMaxDecodedBytes))
        return out;
    const auto json =
        schema->second.ok() ? (*schema->second)->to_json(frame->payload) : schema->second.status();
    if (json.ok()) {
        json_bytes_ += json->size();
        out["json"] = *json;
        return out;
    }
    // A conversion that hit its limit has cost as much as a large one.
    if (schema->second.ok() && absl::IsResourceExhausted(json.status()))
        json_bytes_ += kMaxDecodedBytes;
    out["error"] = base::message(json.status());
    return out;
}

}  // namespace broker::console
