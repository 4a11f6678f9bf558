#include "services/registry/formats/protobuf/record.h"

#include <fmt/core.h>
#include <google/protobuf/wire_format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "common/base/varint.h"
#include "services/registry/formats/protobuf/package_names.h"
#include "services/registry/formats/schema.h"

namespace registry::protobuf {
namespace {

using Wire = pb::internal::WireFormatLite;

constexpr size_t kMaxVarintBytes = 10;

Wire::WireType wire_type_of(const pb::FieldDescriptor& field) {
    return pb::internal::WireFormat::WireTypeForFieldType(field.type());
}

uint64_t load_little_endian(base::View bytes) {
    uint64_t number = 0;
    for (size_t i = 0; i < bytes.size(); ++i)
        number |= std::to_integer<uint64_t>(bytes[i]) << 8 * i;
    return number;
}

base::Status field_error(const pb::FieldDescriptor& field, std::string_view cause) {
    return base::invalid(fmt::format("{}: {}", real_name(field), cause));
}

}  // namespace

base::Result<const pb::Descriptor*> take_message_indexes(const pb::FileDescriptor& file,
                                                         base::View& payload) {
    const auto malformed = [] {
        return base::invalid("the record does not start with Protobuf's message indexes");
    };
    const std::optional<int32_t> count = base::take_zigzag32(payload);
    if (!count || *count < 0) return malformed();
    const pb::Descriptor* type = nullptr;
    // A count of 0 is short for the single index 0.
    for (int32_t i = 0; i < std::max(*count, 1); ++i) {
        const std::optional<int32_t> index = *count == 0 ? 0 : base::take_zigzag32(payload);
        if (!index || *index < 0) return malformed();
        if (*index >= (type == nullptr ? file.message_type_count() : type->nested_type_count()))
            return base::invalid(fmt::format("{} has no message with the index {}",
                                             type == nullptr ? "the schema" : real_name(*type),
                                             *index));
        type = type == nullptr ? file.message_type(*index) : type->nested_type(*index);
        if (type->options().map_entry())
            return base::invalid(fmt::format(
                "the message indexes select {}, the entry of a map, so the serializer numbers "
                "nested messages in another way than the registered text; let it register its own "
                "schema, or declare the maps after the nested messages",
                real_name(*type)));
    }
    return type;
}

void put_message_indexes(base::Bytes& out, const pb::Descriptor& type) {
    std::vector<int> indexes;
    for (const pb::Descriptor* inner = &type; inner != nullptr; inner = inner->containing_type())
        indexes.insert(indexes.begin(), inner->index());
    if (indexes == std::vector{0}) indexes.clear();
    base::put_zigzag(out, std::ssize(indexes));
    for (const int index : indexes) base::put_zigzag(out, index);
}

void put_value(base::Bytes& out, const pb::FieldDescriptor& field, const WireValue& value) {
    const Wire::WireType wire_type = wire_type_of(field);
    if (wire_type == Wire::WIRETYPE_LENGTH_DELIMITED)
        return base::put_field(out, field.number(), value.bytes);
    base::put_varint(out, Wire::MakeTag(field.number(), wire_type));
    if (wire_type == Wire::WIRETYPE_VARINT) {
        base::put_varint(out, value.number);
    } else if (wire_type == Wire::WIRETYPE_START_GROUP) {
        out.insert(out.end(), value.bytes.begin(), value.bytes.end());
        base::put_varint(out, Wire::MakeTag(field.number(), Wire::WIRETYPE_END_GROUP));
    } else {
        for (int i = 0; i < (wire_type == Wire::WIRETYPE_FIXED32 ? 4 : 8); ++i)
            out.push_back(static_cast<std::byte>(value.number >> 8 * i & 0xFF));
    }
}

std::string integer_text(const pb::FieldDescriptor& field, uint64_t number) {
    using Type = pb::FieldDescriptor;
    const auto low = static_cast<uint32_t>(number);
    if (field.type() == Type::TYPE_SINT64) return std::to_string(base::unzigzag(number));
    if (field.type() == Type::TYPE_SINT32) return std::to_string(base::unzigzag(low));
    switch (field.cpp_type()) {
        case Type::CPPTYPE_INT64:
            return std::to_string(static_cast<int64_t>(number));
        case Type::CPPTYPE_UINT64:
            return std::to_string(number);
        case Type::CPPTYPE_UINT32:
            return std::to_string(low);
        default:
            return std::to_string(static_cast<int32_t>(low));
    }
}

const pb::FieldDescriptor* find_field(const pb::Descriptor& type, int number,
                                      const pb::DescriptorPool& pool) {
    const pb::FieldDescriptor* field = type.FindFieldByNumber(number);
    if (field != nullptr || type.extension_range_count() == 0) return field;
    return pool.FindExtensionByNumber(&type, number);
}

std::vector<const pb::FieldDescriptor*> extensions_of(const pb::Descriptor& type) {
    std::vector<const pb::FieldDescriptor*> extensions;
    type.file()->pool()->FindAllExtensions(&type, &extensions);
    return extensions;
}

const pb::Descriptor* find_type_by_url(const pb::DescriptorPool& pool, std::string_view url) {
    return pool.FindMessageTypeByName(std::string(url.substr(url.rfind('/') + 1)));
}

bool KnownFields::next() {
    for (size_t left = reader_.remaining(); reader_.next(); left = reader_.remaining()) {
        field_ = find_field(type_, static_cast<int>(reader_.number()), pool_);
        const base::View encoded = message_.last(left).first(left - reader_.remaining());
        if (field_ != nullptr) return read_value(encoded);
        if (unknown_ != nullptr) *unknown_ += base::as_text(encoded);
    }
    if (!reader_.ok())
        status_ = base::invalid(real_name(type_) + ": the message is malformed or cut short");
    return false;
}

bool KnownFields::read_value(base::View encoded) {
    const Wire::WireType wire_type = Wire::GetTagWireType(reader_.tag());
    value_ = {.number = reader_.value(),
              .bytes = encoded.last(reader_.content().size()),
              .packed = field_->is_packable() && wire_type == Wire::WIRETYPE_LENGTH_DELIMITED};
    if (wire_type != wire_type_of(*field_) && !value_.packed) {
        status_ = field_error(*field_, fmt::format("the value is not encoded as {} (wire type {})",
                                                   field_->type_name(), int{wire_type}));
        return false;
    }
    if (wire_type == Wire::WIRETYPE_FIXED32 || wire_type == Wire::WIRETYPE_FIXED64)
        value_.number = load_little_endian(value_.bytes);
    if (wire_type == Wire::WIRETYPE_START_GROUP) {
        base::take_varint(encoded, kMaxVarintBytes);
        value_.bytes = encoded.first(encoded.size() - base::varint_size(reader_.tag()));
    }
    return true;
}

base::Status FieldValues::read(const pb::Descriptor& type, std::span<const WireValue> parts) {
    std::map<const pb::OneofDescriptor*, int> chosen;
    for (const WireValue& part : parts) {
        KnownFields fields(type, part.bytes, pool_, &unknown_);
        while (fields.next()) {
            const pb::FieldDescriptor& field = fields.field();
            if (field.containing_oneof() != nullptr) {
                const int previous =
                    std::exchange(chosen[field.containing_oneof()], field.number());
                if (previous != field.number()) fields_.erase(previous);
            }
            Occurrences& occurrences = fields_[field.number()];
            occurrences.field = &field;
            occurrences.values.push_back(fields.value());
        }
        RETURN_IF_ERROR(fields.status());
    }
    return base::ok();
}

std::span<const WireValue> FieldValues::all(int number) const {
    const auto found = fields_.find(number);
    if (found == fields_.end()) return {};
    return found->second.values;
}

bool take_packed(const pb::FieldDescriptor& field, base::View& packed, uint64_t& number) {
    if (wire_type_of(field) == Wire::WIRETYPE_VARINT) {
        const std::optional<uint64_t> varint = base::take_varint(packed, kMaxVarintBytes);
        number = varint.value_or(0);
        return varint.has_value();
    }
    const size_t size = wire_type_of(field) == Wire::WIRETYPE_FIXED32 ? 4 : 8;
    if (packed.size() < size) return false;
    number = load_little_endian(packed.first(size));
    packed = packed.subspan(size);
    return true;
}

RecordValidator::RecordValidator(const pb::FileDescriptor& file) {
    std::set<const pb::FileDescriptor*> seen;
    for (std::vector pending{&file}; !pending.empty();) {
        const pb::FileDescriptor& next = *pending.back();
        pending.pop_back();
        for (int i = 0; i < next.message_type_count(); ++i)
            add_required_fields(*next.message_type(i));
        for (int i = 0; i < next.dependency_count(); ++i)
            if (seen.insert(next.dependency(i)).second) pending.push_back(next.dependency(i));
    }
}

void RecordValidator::add_required_fields(const pb::Descriptor& type) {
    for (int i = 0; i < type.field_count(); ++i)
        if (type.field(i)->is_required()) required_[&type].push_back(type.field(i));
    for (int i = 0; i < type.nested_type_count(); ++i) add_required_fields(*type.nested_type(i));
}

base::Status RecordValidator::validate(const pb::Descriptor& type, base::View message,
                                       size_t depth) const {
    if (depth > kMaxRecordDepth) return record_depth_error();
    std::set<const pb::FieldDescriptor*> present;
    KnownFields fields(type, message, *type.file()->pool());
    while (fields.next()) {
        RETURN_IF_ERROR(validate_value(fields.field(), fields.value(), depth));
        if (fields.field().is_required()) present.insert(&fields.field());
    }
    RETURN_IF_ERROR(fields.status());
    if (const auto required = required_.find(&type); required != required_.end())
        for (const pb::FieldDescriptor* field : required->second)
            if (!present.contains(field))
                return field_error(*field, "the required field is missing");
    return base::ok();
}

base::Status RecordValidator::validate_value(const pb::FieldDescriptor& field,
                                             const WireValue& value, size_t depth) const {
    if (field.message_type() != nullptr)
        return validate(*field.message_type(), value.bytes, depth + 1);
    if (value.packed) {
        uint64_t number = 0;
        for (base::View rest = value.bytes; !rest.empty();)
            if (!take_packed(field, rest, number))
                return field_error(field, "the packed numbers are malformed or cut short");
    }
    if (field.type() == pb::FieldDescriptor::TYPE_STRING &&
        !base::valid_utf8(base::as_text(value.bytes)) && is_proto3(*field.file()))
        return field_error(field, "the string is not valid UTF-8");
    return base::ok();
}

base::Status record_depth_error() {
    return base::exhausted(
        fmt::format("the record exceeds the limit of {} levels of nesting", kMaxRecordDepth));
}

}  // namespace registry::protobuf
