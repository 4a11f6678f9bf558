#include "broker/requests/schema_check.h"

#include <algorithm>

#include "common/base/check.h"
#include "common/base/utf8.h"
#include "fmt/format.h"
#include "services/registry/core/subject.h"

namespace broker {

namespace {

/// An id header has either a frame, or this byte and a GUID. Protobuf's message indexes follow.
constexpr std::byte kGuidMagic{1};
constexpr size_t kGuidHeaderBytes = 1 + sizeof(registry::Guid);

/// `problem` may quote a schema or a record, so it is bounded and made valid UTF-8.
std::string record_message(std::string_view part, std::string_view problem) {
    constexpr size_t max_problem_bytes = 2000;
    const std::string text = base::to_utf8(problem);
    return fmt::format("the record's {} {}", part, base::utf8_prefix(text, max_problem_bytes));
}

/// The last one counts, as in the deserializers.
std::optional<base::View> last_header(const kafka::RecordHeaders& headers, std::string_view key) {
    std::optional<base::View> found;
    for (const auto& header : headers)
        if (header.key == key) found = header.value;
    return found;
}

}  // namespace

kafka::BatchRefused schema_refusal(std::vector<kafka::RecordError> errors) {
    std::ranges::stable_sort(errors, {}, &kafka::RecordError::index);
    // Clients fail a record once for each error that names it.
    const auto repeated = std::ranges::unique(errors, {}, &kafka::RecordError::index);
    errors.erase(repeated.begin(), repeated.end());
    auto message = errors.front().message;
    return {kafka::ErrorCode::invalid_record, std::move(message), std::move(errors)};
}

SchemaCheck::SchemaCheck(const SchemaRules& rules, const registry::State& state, Parser parser,
                         Decoding decoding, base::TimeLimit::Clock cpu_clock)
    : state_(state),
      parser_(std::move(parser)),
      decoding_(decoding),
      key_{rules.key, "key", "__key_schema_id"},
      value_{rules.value, "value", "__value_schema_id"},
      time_(std::move(cpu_clock), min_seconds) {}

void SchemaCheck::visit(const kafka::Record& record, int32_t index) {
    index_ = index;
    if (key_.rule.enabled && record.key) check(key_, *record.key, record.headers);
    if (value_.rule.enabled && record.value) check(value_, *record.value, record.headers);
}

void SchemaCheck::visit_all(const kafka::BatchBytes& bytes) {
    const kafka::BatchView batch(bytes.front());
    base::Bytes copy;
    base::View records = bytes.records().whole(copy);
    kafka::Decompressed decompressed;
    if (const auto codec = batch.codec(); codec && batch.compressed()) {
        auto result = kafka::decompress(*codec, records, kafka::max_decompressed_bytes);
        CHECK(result.ok()) << "a validated batch decompresses";
        decompressed = *std::move(result);
        records = decompressed.bytes();
    }
    for (kafka::RecordReader reader(batch, records); reader.next();)
        visit(reader.record(), reader.index());
}

inline void SchemaCheck::check(Part& part, base::View data, const kafka::RecordHeaders& headers) {
    if (errors_ >= kafka::max_record_errors) return;
    if (!headers.empty())
        if (const auto header = last_header(headers, part.id_header))
            return check_with_header(part, *header, data);
    const auto framed = registry::read_frame(data);
    if (!framed)
        return add_invalid(part,
                           "does not start with a schema id (a zero byte, then the id in four "
                           "bytes); produce it with a schema registry serializer");
    if (framed->schema_id != part.last_id) check_framed(part, *framed);
}

void SchemaCheck::check_with_header(Part& part, base::View header, base::View data) {
    auto framed = registry::read_frame(header);
    if (header.size() >= kGuidHeaderBytes && header[0] == kGuidMagic) {
        registry::Guid guid;
        std::ranges::transform(header.subspan(1, guid.size()), guid.begin(),
                               [](std::byte byte) { return std::to_integer<uint8_t>(byte); });
        const auto* version = state_.find_by_guid(guid, [](const registry::Version& candidate) {
            return registry::context_of(candidate.subject) == registry::kDefaultContext;
        });
        if (version == nullptr)
            return add_unregistered(
                part,
                fmt::format("has a GUID in header {} that is not registered", part.id_header));
        framed = registry::Framed{version->id, header.subspan(kGuidHeaderBytes)};
    }
    if (!framed)
        return add_invalid(part, fmt::format("has neither a schema id nor a GUID in header {}; "
                                             "produce it with a schema registry serializer",
                                             part.id_header));
    if (framed->schema_id == part.last_id) return;
    base::Bytes payload(framed->payload.begin(), framed->payload.end());
    payload.insert(payload.end(), data.begin(), data.end());
    check_framed(part, {framed->schema_id, payload});
}

void SchemaCheck::check_framed(Part& part, const registry::Framed& framed) {
    const int32_t id = framed.schema_id;
    const bool by_topic = part.rule.strategy == SubjectStrategy::topic;
    if (by_topic && !is_registered(part, id, {})) return;
    const bool decodes = part.rule.strict && decoding_ == Decoding::done;
    if (part.rule.strict && !decodes) verdict_.is_partial = true;
    if (by_topic && !decodes) {
        part.last_id = id;
        return;
    }
    const auto* schema = schema_of(part, id);
    if (schema == nullptr) return;
    if (!by_topic) {
        auto name = schema->record_name(framed.payload);
        if (!name.ok())
            return add_invalid(part, fmt::format("has no record name in schema id {}, which the "
                                                 "topic's subject name strategy needs: {}",
                                                 id, base::message(name.status())));
        if (!is_registered(part, id, *std::move(name))) return;
    }
    if (decodes) decode(part, *schema, framed);
}

void SchemaCheck::decode(const Part& part, const registry::Schema& schema,
                         const registry::Framed& framed) {
    constexpr size_t bytes_per_step = 16;
    const int32_t id = framed.schema_id;
    allow_time_for(framed.payload.size());
    if (!time_.allows(1 + framed.payload.size() / bytes_per_step)) return give_up(part);
    const base::Status status = schema.validate_within(framed.payload, time_);
    if (time_.exceeded()) return give_up(part);
    if (absl::IsFailedPrecondition(status))
        add_invalid(part, fmt::format("has schema id {}, which strict validation does not fully "
                                      "support, so {}, or validate by id only",
                                      id, base::message(status)));
    else if (!status.ok())
        add_invalid(part, fmt::format("does not match its schema, id {}: {}; encode it with that "
                                      "schema, or put the right id before it",
                                      id, base::message(status)));
}

void SchemaCheck::allow_time_for(size_t bytes) {
    time_.set_seconds(
        std::min(time_.seconds() + seconds_per_byte * static_cast<double>(bytes), max_seconds));
}

void SchemaCheck::give_up(const Part& part) {
    add_invalid(part, fmt::format("is in a batch that takes more than {:.1f} s of CPU time to "
                                  "validate; send smaller batches, or simplify the schema",
                                  time_.seconds()));
    errors_ = kafka::max_record_errors;
}

bool SchemaCheck::is_registered(Part& part, int32_t id, std::string record_name) {
    std::pair key(id, std::move(record_name));
    if (part.registered.contains(key)) return true;
    const std::string subject = part.rule.subject + key.second;
    const auto* version = state_.find_in_subject(subject, id);
    // A schema that was deleted and registered again has two versions.
    const bool is_deleted =
        version != nullptr && version->deleted &&
        state_.find_by_id(registry::kDefaultContext, id, [&](const registry::Version& other) {
            return !other.deleted && other.subject == subject;
        }) == nullptr;
    if (version != nullptr && !is_deleted) {
        part.registered.insert(std::move(key));
        return true;
    }
    add_unregistered(
        part, fmt::format("has schema id {}, which {} subject '{}'", id,
                          is_deleted ? "was deleted from" : "is not registered under", subject));
    return false;
}

const registry::Schema* SchemaCheck::schema_of(const Part& part, int32_t id) {
    auto found = schemas_.find(id);
    if (found == schemas_.end()) {
        const auto* version = state_.find_by_id(registry::kDefaultContext, id,
                                                [](const registry::Version&) { return true; });
        if (version == nullptr) {
            add_unregistered(part, fmt::format("has schema id {}, which is not registered", id));
            return nullptr;
        }
        if (schema_bytes_ > max_schema_bytes) {
            add_invalid(part, fmt::format("is in a batch whose schemas take more than {} bytes of "
                                          "memory; send smaller batches",
                                          max_schema_bytes));
            return nullptr;
        }
        if (!time_.allows_long_work()) {
            give_up(part);
            return nullptr;
        }
        found = schemas_.emplace(id, parser_(*version)).first;
        if (found->second.ok()) {
            schema_bytes_ += found->second->memory_bytes;
            allow_time_for(found->second->bytes);
        }
    }
    const auto& parsed = found->second;
    if (!parsed.ok()) {
        add_invalid(part, fmt::format("has schema id {}, which the broker cannot parse: {}; "
                                      "register a corrected schema, or validate by id only",
                                      id, base::message(parsed.status())));
        return nullptr;
    }
    if (!parsed->schema) verdict_.is_partial = true;
    return parsed->schema.get();
}

void SchemaCheck::add_invalid(const Part& part, std::string_view problem) {
    ++errors_;
    verdict_.invalid.push_back({index_, record_message(part.name, problem)});
}

void SchemaCheck::add_unregistered(const Part& part, std::string_view problem) {
    ++errors_;
    verdict_.unregistered.push_back(
        {index_, record_message(part.name, problem) +
                     "; register the schema, or produce with a registered version"});
}

}  // namespace broker
