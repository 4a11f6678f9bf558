#pragma once
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/status.h"
#include "common/base/time_limit.h"

/// Schemas in the formats that a registry stores. Unless stated otherwise, an error is
/// kInvalidArgument (the input is wrong) or kResourceExhausted (it exceeds a limit). All have a
/// message for the user.
namespace registry {

enum class SchemaType : uint8_t { Avro, Protobuf, Json };

/// "AVRO", "PROTOBUF" or "JSON", as in `schemaType`.
std::string_view type_name(SchemaType type);
std::optional<SchemaType> type_named(std::string_view name);

/// Counted, not timed, so that all brokers reach the same verdict.
struct Limits {
    /// This limits a schema's text together with those of its references.
    size_t max_bytes = size_t{1} << 20;
    /// Nesting of brackets and braces in a schema's text.
    size_t max_depth = 200;
    /// JSON values, or Protobuf declarations, in one text.
    size_t max_nodes = 200'000;
    /// Direct and indirect references.
    size_t max_references = 1000;
};

/// Nesting of a record that is validated or converted.
inline constexpr size_t kMaxRecordDepth = 200;
/// This limits a record as JSON text, in either direction.
inline constexpr size_t kMaxRecordJsonBytes = size_t{16} << 20;
/// Recursion of a comparison, which follows named types and so can exceed Limits::max_depth.
inline constexpr size_t kMaxComparisonDepth = 400;
/// A comparison reports only the first ones.
inline constexpr size_t kMaxIncompatibilities = 20;

/// The steps that all comparisons of one request may take together. A step is one pair of types,
/// fields or values, and takes about constant time and memory.
class Budget {
  public:
    /// `time`, if any, must outlive it, and exhausts it too.
    explicit Budget(uint64_t steps = 2'000'000, base::TimeLimit* time = nullptr)
        : limit_(steps), time_(time) {}

    /// False from the first call that exceeds the limit.
    [[nodiscard]] bool spend(uint64_t steps = 1) {
        spent_ += steps;
        return has_time_for(steps) && spent_ <= limit_;
    }
    /// For work that may take as long as `steps`, but seldom does. It spends none.
    [[nodiscard]] bool has_time_for(uint64_t steps) { return !time_ || time_->allows(steps); }
    bool exhausted() const { return spent_ > limit_ || is_out_of_time(); }
    bool is_out_of_time() const { return time_ && time_->exceeded(); }
    /// The error of a comparison that exhausted this budget.
    base::Status error() const;

  private:
    uint64_t limit_;
    uint64_t spent_ = 0;
    base::TimeLimit* time_;
};

/// The error of work that was given up at this limit.
base::Status out_of_time(const base::TimeLimit&);

/// One reason why a reader can't read what a writer wrote.
struct Incompatibility {
    /// Confluent's name for the rule, such as READER_FIELD_MISSING_DEFAULT_VALUE.
    std::string rule;
    /// In the user's terms, such as `Order.customer.email`.
    std::string path;
    /// Without a final period: "the new schema adds this field without a default".
    std::string cause;
    /// An imperative, without a final period: "give it a default".
    std::string remedy;

    bool operator==(const Incompatibility&) const = default;
};
using Incompatibilities = std::vector<Incompatibility>;

/// "PATH: CAUSE; REMEDY (RULE)"
std::string describe(const Incompatibility& incompatibility);

struct CompareOptions {
    /// True for a backward check and false for a forward check. It changes only the messages.
    bool reader_is_new = true;
    /// `compatibilityPolicy: LENIENT`, for JSON Schema.
    bool lenient = false;

    std::string_view reader() const { return reader_is_new ? "the new schema" : "the old schema"; }
    std::string_view writer() const { return reader_is_new ? "the old schema" : "the new schema"; }
};

/// How a reader resolves the indexes by which a writer names its nested Protobuf messages, from
/// best to worst. A descriptor counts the entry types of maps, and a text with `map<K, V>` does
/// not.
enum class IndexMatch : uint8_t {
    Same,
    /// The records of some nested messages can't be decoded.
    Unresolved,
    /// The records of some nested message would be decoded as another type.
    OtherMessage,
};

using Names = std::set<std::string, std::less<>>;

/// Immutable, and safe to use from several threads at once. A payload is what follows a record's
/// frame (frame.h), so for Protobuf it starts with the message indexes.
class Schema {
  public:
    virtual ~Schema() = default;

    virtual SchemaType type() const = 0;
    /// The text that Confluent's registry stores and compares.
    virtual std::string canonical_text() const = 0;
    /// The same with `normalize=true`.
    virtual std::string normalized_text() const = 0;
    /// `format=resolved`: Avro's canonical text with the referenced types written inline.
    virtual std::string resolved_text() const { return canonical_text(); }
    /// `format=serialized`: Protobuf's FileDescriptorProto in base64.
    virtual std::string serialized_text() const { return canonical_text(); }
    /// Whether it was parsed from that form.
    virtual bool is_descriptor() const { return false; }
    /// Whether a nested Protobuf message has other indexes in normalized_text().
    virtual bool normalizing_changes_indexes() const { return false; }
    /// For a writer with the same normalized text.
    virtual IndexMatch match_indexes(const Schema&) const { return IndexMatch::Same; }

    /// The memory that its compiled patterns may take, which its text says little about.
    virtual size_t pattern_bytes() const { return 0; }

    /// The names in it and its references that Strictness::New rejects.
    virtual Names invalid_names() const { return {}; }
    /// The parts of it that validation or a comparison does not cover, as messages for the user.
    virtual std::vector<std::string> warnings() const { return {}; }

    /// Empty if this schema can read everything that `writer` can write. Schemas of different
    /// types are incompatible.
    base::Result<Incompatibilities> incompatibilities(const Schema& writer,
                                                      const CompareOptions& options,
                                                      Budget& budget) const;

    /// Whether `payload` is exactly one record of this schema, in time linear in its size.
    /// kFailedPrecondition if it needs a part of the schema that can't be checked.
    virtual base::Status validate(base::View payload) const = 0;
    /// The same, but it gives up at `time` if the schema can make each byte costly.
    virtual base::Status validate_within(base::View payload, base::TimeLimit& /*time*/) const {
        return validate(payload);
    }
    /// The name by which RecordNameStrategy finds the subject: Avro's or Protobuf's full name of
    /// the payload's type, or JSON Schema's `title`.
    virtual base::Result<std::string> record_name(base::View payload) const = 0;
    /// One line of valid UTF-8.
    virtual base::Result<std::string> to_json(base::View payload) const = 0;
    /// `message` names a Protobuf message; empty means the first. Other formats ignore it.
    virtual base::Result<base::Bytes> from_json(std::string_view json,
                                                std::string_view message) const = 0;

  private:
    /// `writer` has the same type(), and so the same class.
    virtual base::Result<Incompatibilities> compare(const Schema& writer,
                                                    const CompareOptions& options,
                                                    Budget& budget) const = 0;
};
using SchemaPtr = std::shared_ptr<const Schema>;

/// The text of a schema that another one refers to.
struct ResolvedReference {
    /// An Avro full name, a Protobuf import path or a JSON `$ref`.
    std::string name;
    std::string text;
};

enum class Strictness : uint8_t {
    /// A schema to register: names and defaults are checked.
    New,
    /// Already accepted, perhaps by another registry. References are always parsed this way.
    Stored,
};

/// Needed only during the call that parses it.
struct SchemaSource {
    std::string_view text;
    /// Direct and indirect ones, each name once, each after those that it refers to.
    std::span<const ResolvedReference> references;
    Strictness strictness = Strictness::New;
    /// Invalid names that a New schema may have nevertheless.
    Names accepted_names = {};
};

/// Never reads from the network or the disk. If a New schema is accepted, its canonical and
/// normalized texts are accepted as Stored.
base::Result<SchemaPtr> parse_schema(SchemaType type, const SchemaSource& source,
                                     const Limits& limits = {});

}  // namespace registry
