#include <fmt/core.h>
#include <google/protobuf/util/field_mask_util.h>
#include <google/protobuf/util/time_util.h>

#include <bit>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "services/registry/formats/json_text.h"
#include "services/registry/formats/protobuf/builtins.h"
#include "services/registry/formats/protobuf/record.h"
#include "services/registry/formats/protobuf/record_json.h"
#include "services/registry/formats/schema.h"

namespace registry::protobuf {
namespace {

void append_text(std::string& out, std::string_view bytes) {
    append_json_string(out, base::to_utf8(bytes));
}

void append_enum(std::string& out, const pb::EnumDescriptor& type, int32_t number) {
    const pb::EnumValueDescriptor* value = type.FindValueByNumber(number);
    if (type.full_name() == "google.protobuf.NullValue") out += "null";
    else if (value != nullptr) append_json_string(out, value->name());
    else out += std::to_string(number);
}

void append_scalar(std::string& out, const pb::FieldDescriptor& field, const WireValue& value) {
    using Type = pb::FieldDescriptor;
    const auto low = static_cast<uint32_t>(value.number);
    const std::string_view text = base::as_text(value.bytes);
    switch (field.type()) {
        case Type::TYPE_DOUBLE:
            return append_json_number(out, std::bit_cast<double>(value.number));
        case Type::TYPE_FLOAT:
            return append_json_number(out, std::bit_cast<float>(low));
        case Type::TYPE_INT64:
        case Type::TYPE_SINT64:
        case Type::TYPE_UINT64:
        case Type::TYPE_FIXED64:
        case Type::TYPE_SFIXED64:
            return append_text(out, integer_text(field, value.number));
        case Type::TYPE_STRING:
            return append_text(out, text);
        case Type::TYPE_BYTES:
            return append_text(out, absl::Base64Escape({text.data(), text.size()}));
        case Type::TYPE_ENUM:
            return append_enum(out, *field.enum_type(), static_cast<int32_t>(low));
        case Type::TYPE_BOOL:
            out += value.number != 0 ? "true" : "false";
            return;
        default:
            out += integer_text(field, value.number);
    }
}

template <class Time>
Time time_of(const FieldValues& values) {
    Time time;
    time.set_seconds(static_cast<int64_t>(values.last(Time::kSecondsFieldNumber).number));
    time.set_nanos(static_cast<int32_t>(values.last(Time::kNanosFieldNumber).number));
    return time;
}

/// Nothing if the value is out of range. It is then shown as an object.
std::optional<std::string> string_form(const pb::Descriptor& type, const FieldValues& values) {
    using pb::util::TimeUtil;
    constexpr int32_t kMaxNanos = 999'999'999;
    if (type.well_known_type() == pb::Descriptor::WELLKNOWNTYPE_TIMESTAMP) {
        const auto time = time_of<pb::Timestamp>(values);
        if (time.seconds() >= TimeUtil::kTimestampMinSeconds &&
            time.seconds() <= TimeUtil::kTimestampMaxSeconds && time.nanos() >= 0 &&
            time.nanos() <= kMaxNanos)
            return TimeUtil::ToString(time);
    } else if (type.well_known_type() == pb::Descriptor::WELLKNOWNTYPE_DURATION) {
        const auto time = time_of<pb::Duration>(values);
        if (time.seconds() >= TimeUtil::kDurationMinSeconds &&
            time.seconds() <= TimeUtil::kDurationMaxSeconds &&
            time.nanos() >= (time.seconds() > 0 ? 0 : -kMaxNanos) &&
            time.nanos() <= (time.seconds() < 0 ? 0 : kMaxNanos))
            return TimeUtil::ToString(time);
    } else if (type.well_known_type() == pb::Descriptor::WELLKNOWNTYPE_FIELDMASK) {
        pb::FieldMask mask;
        for (const WireValue& path : values.all(pb::FieldMask::kPathsFieldNumber))
            mask.add_paths(std::string(base::as_text(path.bytes)));
        if (std::string text; pb::util::FieldMaskUtil::ToJsonString(mask, &text)) return text;
    }
    return std::nullopt;
}

class RecordPrinter {
  public:
    explicit RecordPrinter(const pb::DescriptorPool& pool) : pool_(pool) {}

    base::Result<std::string> print(const pb::Descriptor& type, base::View message) {
        const WireValue whole{.bytes = message};
        RETURN_IF_ERROR(print_message(type, {&whole, 1}, 1));
        RETURN_IF_ERROR(check_size());
        return std::move(out_);
    }

  private:
    base::Status print_message(const pb::Descriptor& type, std::span<const WireValue> parts,
                               size_t depth) {
        if (depth > kMaxRecordDepth) return record_depth_error();
        FieldValues values(*type.file()->pool());
        RETURN_IF_ERROR(values.read(type, parts));
        if (is_well_known(type)) return print_well_known(type, values, depth);
        out_ += '{';
        return print_members(type, values, depth);
    }

    /// Continues and closes an object.
    base::Status print_members(const pb::Descriptor& type, const FieldValues& values,
                               size_t depth) {
        for (int i = 0; i < type.field_count(); ++i) {
            const pb::FieldDescriptor& field = *type.field(i);
            if (field.has_presence() && values.all(field.number()).empty()) {
                ++absent_fields_;
                continue;
            }
            print_key(field.json_name());
            RETURN_IF_ERROR(print_field(field, values, depth));
        }
        for (const auto& present : values.by_number()) {
            const pb::FieldDescriptor& field = *present.second.field;
            if (!field.is_extension()) continue;
            print_key(extension_key(field));
            RETURN_IF_ERROR(print_field(field, values, depth));
        }
        if (!values.unknown().empty()) {
            print_key(kUnknownFieldsKey);
            append_text(out_, absl::Base64Escape(values.unknown()));
        }
        out_ += '}';
        return check_size();
    }

    base::Status print_field(const pb::FieldDescriptor& field, const FieldValues& values,
                             size_t depth) {
        const std::span<const WireValue> all = values.all(field.number());
        if (field.is_map()) return print_map(*field.message_type(), all, depth);
        if (field.is_repeated()) return print_list(field, all, depth);
        if (field.message_type() != nullptr)
            return print_message(*field.message_type(), all, depth + 1);
        append_scalar(out_, field, values.last(field.number()));
        return check_size();
    }

    base::Status print_list(const pb::FieldDescriptor& field, std::span<const WireValue> all,
                            size_t depth) {
        out_ += '[';
        for (const WireValue& value : all) {
            if (!value.packed) {
                RETURN_IF_ERROR(print_element(field, value, depth));
                continue;
            }
            WireValue element;
            for (base::View rest = value.bytes; take_packed(field, rest, element.number);)
                RETURN_IF_ERROR(print_element(field, element, depth));
        }
        out_ += ']';
        return base::ok();
    }

    base::Status print_element(const pb::FieldDescriptor& field, const WireValue& value,
                               size_t depth) {
        if (out_.back() != '[') out_ += ',';
        if (field.message_type() != nullptr)
            return print_message(*field.message_type(), {&value, 1}, depth + 1);
        append_scalar(out_, field, value);
        return check_size();
    }

    /// Sorted by the text of the key. Of entries with one key, the last counts.
    base::Status print_map(const pb::Descriptor& type, std::span<const WireValue> all,
                           size_t depth) {
        std::map<std::string, const WireValue*> entries;
        for (const WireValue& entry : all) {
            FieldValues values(*type.file()->pool());
            RETURN_IF_ERROR(values.read(type, {&entry, 1}));
            std::string key;
            append_scalar(key, *type.map_key(), values.last(type.map_key()->number()));
            entries[key.starts_with('"') ? key : '"' + key + '"'] = &entry;
        }
        out_ += '{';
        for (const auto& entry : entries) {
            FieldValues values(*type.file()->pool());
            RETURN_IF_ERROR(values.read(type, {entry.second, 1}));
            if (out_.back() != '{') out_ += ',';
            out_ += entry.first + ':';
            RETURN_IF_ERROR(print_field(*type.map_value(), values, depth + 1));
        }
        out_ += '}';
        return base::ok();
    }

    base::Status print_well_known(const pb::Descriptor& type, const FieldValues& values,
                                  size_t depth) {
        switch (type.well_known_type()) {
            case pb::Descriptor::WELLKNOWNTYPE_ANY:
                return print_any(type, values, depth);
            case pb::Descriptor::WELLKNOWNTYPE_VALUE:
                for (int i = 0; i < type.field_count(); ++i)
                    if (!values.all(type.field(i)->number()).empty())
                        return print_field(*type.field(i), values, depth);
                out_ += "null";
                return check_size();
            case pb::Descriptor::WELLKNOWNTYPE_TIMESTAMP:
            case pb::Descriptor::WELLKNOWNTYPE_DURATION:
            case pb::Descriptor::WELLKNOWNTYPE_FIELDMASK:
                if (const auto text = string_form(type, values)) {
                    append_text(out_, *text);
                    return check_size();
                }
                out_ += '{';
                return print_members(type, values, depth);
            default:  // Struct, ListValue and the wrappers
                return print_field(*type.field(0), values, depth);
        }
    }

    /// The content of an unknown type is shown in base64.
    base::Status print_any(const pb::Descriptor& any, const FieldValues& values, size_t depth) {
        const std::string_view url = base::as_text(values.last(any.field(0)->number()).bytes);
        const WireValue content = values.last(any.field(1)->number());
        if (url.empty() && content.bytes.empty()) {
            out_ += "{}";
            return check_size();
        }
        out_ += "{\"@type\":";
        append_text(out_, url);
        const pb::Descriptor* type = find_type_by_url(pool_, url);
        if (type != nullptr && !is_well_known(*type)) {
            FieldValues members(*type->file()->pool());
            RETURN_IF_ERROR(members.read(*type, {&content, 1}));
            return print_members(*type, members, depth + 1);
        }
        print_key("value");
        if (type == nullptr) append_scalar(out_, *any.field(1), content);
        else RETURN_IF_ERROR(print_message(*type, {&content, 1}, depth + 1));
        out_ += '}';
        return check_size();
    }

    void print_key(std::string_view name) {
        if (out_.back() != '{') out_ += ',';
        append_text(out_, name);
        out_ += ':';
    }

    /// An absent field counts as a byte, because it takes time too.
    base::Status check_size() const {
        if (out_.size() + absent_fields_ <= kMaxRecordJsonBytes) return base::ok();
        return base::exhausted(
            fmt::format("the record exceeds the limit of {} bytes as JSON", kMaxRecordJsonBytes));
    }

    const pb::DescriptorPool& pool_;
    std::string out_;
    size_t absent_fields_ = 0;
};

}  // namespace

base::Result<std::string> message_to_json(const pb::Descriptor& type, base::View message) {
    return RecordPrinter(*type.file()->pool()).print(type, message);
}

}  // namespace registry::protobuf
