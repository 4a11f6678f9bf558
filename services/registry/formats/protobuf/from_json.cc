#include <fmt/core.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/type.pb.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver.h>
#include <google/protobuf/util/type_resolver_util.h>

#include <memory>
#include <vector>

#include "absl/strings/strip.h"
#include "services/registry/formats/protobuf/builtins.h"
#include "services/registry/formats/protobuf/json_input.h"
#include "services/registry/formats/protobuf/record.h"
#include "services/registry/formats/protobuf/record_json.h"
#include "services/registry/formats/schema.h"

namespace registry::protobuf {
namespace {

constexpr std::string_view kTypeUrlPrefix = "type.googleapis.com";
/// No schema can declare this number.
constexpr int kUnknownFieldsNumber = pb::FieldDescriptor::kFirstReservedNumber;

// libprotobuf's JSON parser limits the nesting to 100 levels.
#if GOOGLE_PROTOBUF_VERSION >= 4022000
using LibraryStatus = absl::Status;

LibraryStatus json_to_binary(pb::util::TypeResolver& types, const std::string& url,
                             std::string_view json, std::string& message) {
    return pb::util::JsonToBinaryString(&types, url, json, &message);
}
#else
using LibraryStatus = pb::util::Status;

LibraryStatus json_to_binary(pb::util::TypeResolver& types, const std::string& url,
                             std::string_view json, std::string& message) {
    try {
        return pb::util::JsonToBinaryString(&types, url, {json.data(), json.size()}, &message);
    } catch (const pb::FatalException&) {
        // After reporting this error, it goes on and fails one of its own checks.
        return pb::util::InvalidArgumentError(
            R"(an Any of a well-known type can have only "@type" and one "value")");
    }
}
#endif

/// libprotobuf recognizes the well-known types by name, and relies on their fields.
base::Status check_well_known_types(const pb::DescriptorPool& pool) {
    for (const char* name : {"any", "duration", "field_mask", "struct", "timestamp", "wrappers"}) {
        const pb::FileDescriptor& file =
            *builtin_pool().FindFileByName(fmt::format("google/protobuf/{}.proto", name));
        for (int i = 0; i < file.message_type_count(); ++i) {
            const pb::Descriptor* type = file.message_type(i);
            if (pool.FindMessageTypeByName(type->full_name()) != type)
                return base::invalid(fmt::format(
                    "the schema defines its own {}, so it can't encode JSON; import \"{}\" instead",
                    type->full_name(), file.name()));
        }
    }
    return base::ok();
}

std::string type_url(std::string_view full_name) {
    return fmt::format("{}/{}", kTypeUrlPrefix, full_name);
}

/// Describes types so that libprotobuf's converter accepts what message_to_json() prints: an
/// extension as a field, a group as a message, an unknown type as `{bytes value = 1}`, and
/// unknown fields as one of bytes. restore_encoding() undoes the last three.
class ConvertibleTypes : public pb::util::TypeResolver {
  public:
    explicit ConvertibleTypes(const pb::DescriptorPool& pool)
        : pool_(pool),
          declared_(
              pb::util::NewTypeResolverForDescriptorPool(std::string(kTypeUrlPrefix), &pool)) {}

    LibraryStatus ResolveMessageType(const std::string& url, pb::Type* type) override {
        const pb::Descriptor* known = find_type_by_url(pool_, url);
        if (known == nullptr) {
            unknown_url_ = url;
            add_field(*type, "value", 1, pb::Field::TYPE_BYTES);
            return {};
        }
        LibraryStatus status = declared_->ResolveMessageType(type_url(known->full_name()), type);
        for (const pb::FieldDescriptor* extension : extensions_of(*known))
            add_extension(*type, *extension);
        if (!is_well_known(*known) && !known->options().map_entry())
            add_field(*type, kUnknownFieldsKey, kUnknownFieldsNumber, pb::Field::TYPE_BYTES);
        for (pb::Field& field : *type->mutable_fields())
            if (field.kind() == pb::Field::TYPE_GROUP) field.set_kind(pb::Field::TYPE_MESSAGE);
        return status;
    }

    LibraryStatus ResolveEnumType(const std::string& url, pb::Enum* type) override {
        return declared_->ResolveEnumType(url, type);
    }

    /// Returns the URL of the last `Any` whose type is unknown, or an empty string.
    const std::string& unknown_url() const { return unknown_url_; }

  private:
    static pb::Field& add_field(pb::Type& type, const std::string& name, int number,
                                pb::Field::Kind kind) {
        pb::Field& field = *type.add_fields();
        field.set_name(name);
        field.set_json_name(name);
        field.set_number(number);
        field.set_kind(kind);
        field.set_cardinality(pb::Field::CARDINALITY_OPTIONAL);
        return field;
    }

    static void add_extension(pb::Type& type, const pb::FieldDescriptor& extension) {
        pb::Field& field = add_field(type, extension_key(extension), extension.number(),
                                     static_cast<pb::Field::Kind>(extension.type()));
        if (extension.is_repeated()) field.set_cardinality(pb::Field::CARDINALITY_REPEATED);
        if (extension.message_type() != nullptr)
            field.set_type_url(type_url(extension.message_type()->full_name()));
        if (extension.enum_type() != nullptr)
            field.set_type_url(type_url(extension.enum_type()->full_name()));
    }

    const pb::DescriptorPool& pool_;
    std::unique_ptr<pb::util::TypeResolver> declared_;
    std::string unknown_url_;
};

/// The real encoding of a `message` that was converted with ConvertibleTypes. `type` is null if it
/// is unknown. The converter has bounded the nesting.
base::Bytes restore_encoding(const pb::Descriptor* type, base::View message,
                             const pb::DescriptorPool& pool) {
    base::FieldReader fields(message);
    if (type == nullptr) {
        const base::View content = fields.next() ? fields.bytes() : base::View();
        return {content.begin(), content.end()};
    }
    const bool is_any = type->well_known_type() == pb::Descriptor::WELLKNOWNTYPE_ANY;
    const pb::Descriptor* type_in_any = nullptr;
    base::Bytes out;
    for (size_t left = fields.remaining(); fields.next(); left = fields.remaining()) {
        const pb::FieldDescriptor* field =
            find_field(*type, static_cast<int>(fields.number()), pool);
        if (is_any && field == type->field(0)) type_in_any = find_type_by_url(pool, fields.text());
        if (field != nullptr &&
            (is_any ? field == type->field(1) : field->message_type() != nullptr)) {
            const base::Bytes inner = restore_encoding(is_any ? type_in_any : field->message_type(),
                                                       fields.bytes(), pool);
            put_value(out, *field, {.bytes = inner});
        } else {
            const base::View encoded = fields.number() == kUnknownFieldsNumber
                                           ? fields.bytes()
                                           : message.last(left).first(left - fields.remaining());
            out.insert(out.end(), encoded.begin(), encoded.end());
        }
    }
    return out;
}

base::Result<base::Bytes> convert_json(const pb::Descriptor& type, std::string_view json) {
    const pb::DescriptorPool& pool = *type.file()->pool();
    ConvertibleTypes types(pool);
    std::string message;
    const LibraryStatus status = json_to_binary(types, type_url(type.full_name()), json, message);
    if (status.ok()) return restore_encoding(&type, base::as_bytes(message), pool);
    // The error starts with a path that may be empty, and may go on with lines of the input.
    const std::string error = unescape_packages(std::string(status.message()));
    std::string cause =
        excerpt(std::string(absl::StripPrefix(error.substr(0, error.find('\n')), ": ")));
    if (!types.unknown_url().empty())
        cause += fmt::format(
            R"(. The schema does not define {}, so an Any of that type can have only "@type" and )"
            R"(its encoding in base64 as "value")",
            excerpt(types.unknown_url()));
    return base::invalid(fmt::format("the JSON is not a valid {}: {}", real_name(type), cause));
}

/// The converter keeps the order of the keys, writes zeros and packs nothing. Equal keys must have
/// the bytes that serializers write, or they would reach another partition and escape compaction.
base::Result<std::string> encode_as_serializers_do(const pb::Descriptor& type,
                                                   base::View converted) {
    pb::DynamicMessageFactory factory;
    const std::unique_ptr<pb::Message> message(factory.GetPrototype(&type)->New());
    pb::io::ArrayInputStream array(converted.data(), static_cast<int>(converted.size()));
    pb::io::CodedInputStream input(&array);
    input.SetRecursionLimit(kMaxRecordDepth - 1);
    if (!message->ParsePartialFromCodedStream(&input))
        return base::invalid(
            fmt::format("the JSON can't be encoded as {}: it exceeds {} levels of nesting, or its "
                        "\"{}\" are malformed",
                        real_name(type), kMaxRecordDepth, kUnknownFieldsKey));
    std::string encoded;
    {
        pb::io::StringOutputStream stream(&encoded);
        pb::io::CodedOutputStream output(&stream);
        output.SetSerializationDeterministic(true);
        message->SerializePartialToCodedStream(&output);
    }
    return encoded;
}

}  // namespace

base::Result<std::string> message_from_json(const pb::Descriptor& type, std::string_view json) {
    RETURN_IF_ERROR(check_well_known_types(*type.file()->pool()));
    ASSIGN_OR_RETURN(const std::string checked, checked_json_input(type, json));
    ASSIGN_OR_RETURN(const base::Bytes converted, convert_json(type, checked));
    return encode_as_serializers_do(type, converted);
}

}  // namespace registry::protobuf
