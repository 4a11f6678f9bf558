#include "services/registry/formats/avro/encoder.h"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <limits>

#include "absl/functional/function_ref.h"
#include "absl/strings/numbers.h"
#include "common/base/utf8.h"
#include "common/base/varint.h"
#include "services/registry/formats/avro/defaults.h"
#include "services/registry/formats/avro/logical.h"

namespace registry::avro {
namespace {

/// Each character is one byte. Nothing if one is above U+00FF, or the bytes don't fit `type`.
std::optional<base::Bytes> characters_as_content(const Type& type, const OrderedJson& value) {
    if (!value.is_string()) return std::nullopt;
    const auto& utf8 = value.get_ref<const std::string&>();
    base::Bytes bytes;
    for (size_t i = 0; i < utf8.size(); ++i) {
        const auto lead = static_cast<unsigned char>(utf8[i]);
        if (lead > 0xC3) return std::nullopt;
        bytes.push_back(
            static_cast<std::byte>(lead < 0x80 ? lead : (lead & 3) << 6 | (utf8[++i] & 0x3F)));
    }
    if ((type.kind == Kind::Fixed && bytes.size() != type.size) || !is_valid_content(type, bytes))
        return std::nullopt;
    return bytes;
}

std::optional<double> to_real(const OrderedJson& value) {
    if (value.is_number()) return value.get<double>();
    if (double number = 0; value.is_binary()) {
        const std::string literal(value.get_binary().begin(), value.get_binary().end());
        return absl::SimpleAtod(literal, &number) ? std::optional(number) : std::nullopt;
    }
    if (!value.is_string()) return std::nullopt;
    const auto& text = value.get_ref<const std::string&>();
    if (text == "NaN") return std::numeric_limits<double>::quiet_NaN();
    if (text == "Infinity") return std::numeric_limits<double>::infinity();
    if (text == "-Infinity") return -std::numeric_limits<double>::infinity();
    return std::nullopt;
}

/// A whole number with a point or an exponent, or a date or time as text.
std::optional<int64_t> converted_integer(const Type& type, const OrderedJson& value) {
    if (!value.is_binary()) return integer_from_readable(type, value);
    const OrderedJson integer = exact_integer(value);
    if (!is_integer_of(type.kind, integer)) return std::nullopt;
    return integer.get<int64_t>();
}

/// Branches that would change a plain value, or round it, come later.
int trial_round(Kind kind) {
    if (kind == Kind::Float) return 2;
    return kind == Kind::Double || kind == Kind::Bytes || kind == Kind::Fixed ? 1 : 0;
}

/// Most failures only end the trial of a branch, so the text is made at the end.
struct Mismatch {
    enum class Problem { WrongValue, MissingField, UnknownField, AmbiguousDecimal };

    Problem problem = Problem::WrongValue;
    const Type* type = nullptr;
    const OrderedJson* value = nullptr;
    /// Innermost first.
    std::vector<Step> path;

    std::string text() const {
        if (problem == Problem::MissingField) return "the field is missing, and has no default";
        if (problem == Problem::UnknownField) return type_text(*type) + " has no such field";
        if (problem == Problem::AmbiguousDecimal) return ambiguity_text();
        if (type->logical.kind != LogicalKind::None)
            return fmt::format("expected {} ({}), not {}", logical_text(*type),
                               logical_example(*type), json_excerpt(*value));
        std::string expected = type_text(*type);
        if (type->kind == Kind::Enum) expected += fmt::format(" ({})", short_list(type->symbols));
        if (type->kind == Kind::Bytes) expected += " (a string of characters up to U+00FF)";
        if (type->kind == Kind::Fixed)
            expected += fmt::format(" (a string of {} characters up to U+00FF)", type->size);
        return fmt::format("expected {}, not {}", expected, json_excerpt(*value));
    }

    std::string ambiguity_text() const {
        const auto& quoted = value->get_ref<const std::string&>();
        return fmt::format(
            "{} can mean that number, or the bytes of {}; write the decimal without quotes",
            json_excerpt(*value),
            readable_content(*type, base::as_bytes(quoted)).value_or("another one"));
    }
};

class Encoder {
  public:
    explicit Encoder(size_t json_bytes) : budget_(1'000'000 + 8 * json_bytes) {}

    base::Result<base::Bytes> encode(const Type& root, const OrderedJson& value) {
        if (root.kind == Kind::Bytes ? write_bytes(root, value, {}, false) : write(root, value, {}))
            return std::move(out_);
        if (stopped_)
            return base::exhausted(
                "the record is too large or too deep to encode, or has too many ambiguous unions; "
                "name each union's branch as {\"TYPE\": value}");
        std::reverse(mismatch_.path.begin(), mismatch_.path.end());
        return base::invalid(
            fmt::format("{}: {}", path_text(root, mismatch_.path), mismatch_.text()));
    }

  private:
    struct Context {
        size_t depth = 0;
        /// Inside a schema's default, unions are never wrapped, and unknown fields are ignored.
        bool in_default = false;
        /// Whether a value may have a form that Avro's JSON encoding lacks: the readable one of a
        /// logical type, or 12.0 for an integer.
        bool converts = true;

        Context inner(bool is_default = false) const {
            return {depth + 1, in_default || is_default, converts && !is_default};
        }
    };

    bool spend(size_t steps) {
        stopped_ |= !budget_.spend(steps) || out_.size() > kMaxRecordJsonBytes;
        return !stopped_;
    }

    bool reject(const Type& type, const OrderedJson& value) {
        mismatch_ = {.type = &type, .value = &value};
        return false;
    }

    bool reject_field(Mismatch::Problem problem, const Type& record, std::string_view name) {
        mismatch_ = {.problem = problem, .type = &record, .path = {{.field = name}}};
        return false;
    }

    void put(base::View bytes) { out_.insert(out_.end(), bytes.begin(), bytes.end()); }
    void put_count(size_t count) { base::put_zigzag(out_, static_cast<int64_t>(count)); }

    bool put_string(std::string_view text) {
        put_count(text.size());
        put(base::as_bytes(text));
        return spend(text.size() / 8);
    }

    bool write(const Type& type, const OrderedJson& value, Context context) {
        stopped_ |= context.depth > kMaxRecordDepth;
        if (!spend(1)) return false;
        switch (type.kind) {
            case Kind::Null:
                return value.is_null() || reject(type, value);
            case Kind::Boolean:
                if (!value.is_boolean()) return reject(type, value);
                out_.push_back(static_cast<std::byte>(value.get<bool>()));
                return true;
            case Kind::Int:
            case Kind::Long:
                return write_integer(type, value, context);
            case Kind::Float:
                return write_real<float>(type, value);
            case Kind::Double:
                return write_real<double>(type, value);
            case Kind::String:
                return write_string(type, value);
            case Kind::Bytes:
            case Kind::Fixed:
                return write_bytes(type, value, context, type.kind == Kind::Bytes);
            case Kind::Enum:
                return write_enum(type, value);
            case Kind::Array:
            case Kind::Map:
                return write_elements(type, value, context);
            case Kind::Record:
                return write_record(type, value, context);
            case Kind::Union:
                return write_union(type, value, context);
        }
        return false;
    }

    bool write_integer(const Type& type, const OrderedJson& value, Context context) {
        std::optional<int64_t> number;
        if (is_integer_of(type.kind, value)) number = value.get<int64_t>();
        else if (context.converts) number = converted_integer(type, value);
        if (!number || !is_valid_integer(type, *number)) return reject(type, value);
        base::put_zigzag(out_, *number);
        return true;
    }

    bool write_string(const Type& type, const OrderedJson& value) {
        if (!value.is_string()) return reject(type, value);
        const auto& text = value.get_ref<const std::string&>();
        return is_valid_content(type, base::as_bytes(text)) ? put_string(text)
                                                            : reject(type, value);
    }

    template <class Real>
    bool write_real(const Type& type, const OrderedJson& value) {
        const auto number = to_real(value);
        if (!number) return reject(type, value);
        const auto real = static_cast<Real>(*number);
        if (std::isinf(real) && !std::isinf(*number)) return reject(type, value);
        put(std::as_bytes(std::span(&real, 1)));
        return true;
    }

    bool write_bytes(const Type& type, const OrderedJson& value, Context context,
                     bool with_length) {
        if (value.is_string() && !spend(value.get_ref<const std::string&>().size() / 8))
            return false;
        std::optional<base::Bytes> content = characters_as_content(type, value);
        if (content && !context.in_default && is_quoted_decimal(type, base::as_text(*content))) {
            mismatch_ = {Mismatch::Problem::AmbiguousDecimal, &type, &value};
            return false;
        }
        if (!content && context.converts) content = content_from_readable(type, value);
        if (!content) return reject(type, value);
        if (with_length) put_count(content->size());
        put(*content);
        return spend(content->size() / 8);
    }

    bool write_enum(const Type& type, const OrderedJson& value) {
        if (!value.is_string()) return reject(type, value);
        const auto position = type.position(value.get_ref<const std::string&>());
        if (!position) return reject(type, value);
        put_count(*position);
        return true;
    }

    bool write_elements(const Type& type, const OrderedJson& value, Context context) {
        const bool is_map = type.kind == Kind::Map;
        if (is_map ? !value.is_object() : !value.is_array()) return reject(type, value);
        if (!value.empty()) put_count(value.size());
        size_t index = 0;
        for (auto element = value.begin(); element != value.end(); ++element, ++index) {
            if (is_map && !put_string(element.key())) return false;
            if (write(*type.element, *element, context.inner())) continue;
            mismatch_.path.push_back(is_map ? key_step(element.key()) : Step{.index = index});
            return false;
        }
        put_count(0);
        return true;
    }

    static Step key_step(std::string_view key) {
        return {.field = base::utf8_prefix(key, kMaxNameBytes)};
    }

    bool write_record(const Type& record, const OrderedJson& value, Context context) {
        if (!value.is_object()) return reject(record, value);
        if (!spend(record.fields.size() + value.size())) return false;
        for (auto member = value.begin(); member != value.end() && !context.in_default; ++member)
            if (!record.position(member.key()))
                return reject_field(Mismatch::Problem::UnknownField, record,
                                    key_step(member.key()).field);
        const auto values = field_values(record, value);
        for (size_t i = 0; i < values.size(); ++i) {
            const Field& field = record.fields[i];
            const OrderedJson* given = values[i] != nullptr ? values[i] : field.default_value;
            if (given == nullptr)
                return reject_field(Mismatch::Problem::MissingField, record, field.name);
            if (write(*field.type, *given, context.inner(values[i] == nullptr))) continue;
            mismatch_.path.push_back({.field = field.name});
            return false;
        }
        return true;
    }

    bool write_union(const Type& type, const OrderedJson& value, Context context) {
        // The most helpful failure: that of a named branch, or else the one that got furthest.
        std::optional<Mismatch> best;
        if (const Type* branch = context.in_default ? nullptr : named_branch(type, value)) {
            if (write_branch(type, *branch, value.front(), context)) return true;
            best = std::move(mismatch_);
        }
        const bool named = best.has_value();
        const bool optional = type.branches.size() == 2 && type.branch({.simple = "null"});
        const auto keep_best = [&](const Type& branch) {
            if (named || branch.kind == Kind::Null) return;
            if (optional || mismatch_.path.size() > (best ? best->path.size() : 0))
                best = std::move(mismatch_);
        };
        // A branch that fits the value as it is precedes one that would convert it.
        if (context.converts && !optional &&
            try_branches(type, value, {context.depth, false, false}, [](const Type&) {}))
            return true;
        if (try_branches(type, value, context, keep_best)) return true;
        if (!best) return reject(type, value);
        mismatch_ = std::move(*best);
        return false;
    }

    bool try_branches(const Type& type, const OrderedJson& value, Context context,
                      absl::FunctionRef<void(const Type& branch)> on_mismatch) {
        for (int round = 0; round <= trial_round(Kind::Float); ++round) {
            for (const Type* branch : type.branches) {
                if (!spend(1)) return false;
                if (round != (context.in_default ? 0 : trial_round(branch->kind))) continue;
                if (write_branch(type, *branch, value, context)) return true;
                on_mismatch(*branch);
            }
        }
        return false;
    }

    /// The branch of a value that has the form {"branch": ...}.
    static const Type* named_branch(const Type& type, const OrderedJson& value) {
        if (!value.is_object() || value.size() != 1) return nullptr;
        const std::string& key = value.get_ref<const OrderedJson::object_t&>().front().first;
        return key.size() > 2 * kMaxNameBytes + 1 ? nullptr : type.branch(Name::parse(key));
    }

    /// Writes nothing if it fails.
    bool write_branch(const Type& type, const Type& branch, const OrderedJson& value,
                      Context context) {
        const size_t before = out_.size();
        put_count(type.positions.at(branch.name));
        if (write(branch, value, context)) return true;
        out_.resize(before);
        return false;
    }

    Budget budget_;
    bool stopped_ = false;
    base::Bytes out_;
    Mismatch mismatch_;
};

}  // namespace

base::Result<base::Bytes> json_to_payload(const Type& root, std::string_view json) {
    ASSIGN_OR_RETURN(const OrderedJson value, parse_input_record(json));
    return Encoder(json.size()).encode(root, value);
}

}  // namespace registry::avro
