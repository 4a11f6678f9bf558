#include <fmt/core.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver.h>
#include <google/protobuf/util/type_resolver_util.h>

#include <memory>

#include "absl/strings/strip.h"
#include "registry/formats/protobuf/builtins.h"
#include "registry/formats/protobuf/record_json.h"
#include "registry/formats/schema.h"

namespace registry::protobuf {
namespace {

constexpr std::string_view kTypeUrlPrefix = "type.googleapis.com";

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

base::Result<std::string> convert_json(const pb::Descriptor& type, std::string_view json) {
    const std::unique_ptr<pb::util::TypeResolver> resolver(
        pb::util::NewTypeResolverForDescriptorPool(std::string(kTypeUrlPrefix),
                                                   type.file()->pool()));
    std::string message;
    pb::util::Status status;
    try {
        // Its parser limits the nesting to 100 levels.
        status = pb::util::JsonToBinaryString(
            resolver.get(), fmt::format("{}/{}", kTypeUrlPrefix, type.full_name()),
            {json.data(), json.size()}, &message);
    } catch (const pb::FatalException&) {
        // After reporting this error, it goes on and fails one of its own checks.
        status = pb::util::InvalidArgumentError(
            R"(an Any of a well-known type can have only "@type" and one "value")");
    }
    if (status.ok()) return message;
    // The error starts with a path that may be empty, and may go on with lines of the input.
    const std::string error = status.message().ToString();
    const std::string cause(absl::StripPrefix(error.substr(0, error.find('\n')), ": "));
    return base::invalid(
        fmt::format("the JSON is not a valid {}: {}", type.full_name(), excerpt(cause)));
}

/// The converter keeps the order of the keys, writes zeros and packs nothing. Equal keys must have
/// the bytes that serializers write, or they would reach another partition and escape compaction.
base::Result<std::string> encode_as_serializers_do(const pb::Descriptor& type,
                                                   const std::string& converted) {
    pb::DynamicMessageFactory factory;
    const std::unique_ptr<pb::Message> message(factory.GetPrototype(&type)->New());
    pb::io::ArrayInputStream array(converted.data(), static_cast<int>(converted.size()));
    pb::io::CodedInputStream input(&array);
    input.SetRecursionLimit(kMaxRecordDepth - 1);
    if (!message->ParsePartialFromCodedStream(&input))
        return base::invalid(fmt::format(
            "the JSON can't be encoded as {}: it sets a group, or exceeds {} levels of nesting",
            type.full_name(), kMaxRecordDepth));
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
    if (json.size() > kMaxRecordJsonBytes)
        return base::exhausted(
            fmt::format("the JSON text exceeds the limit of {} bytes", kMaxRecordJsonBytes));
    RETURN_IF_ERROR(check_well_known_types(*type.file()->pool()));
    ASSIGN_OR_RETURN(const std::string converted, convert_json(type, json));
    return encode_as_serializers_do(type, converted);
}

}  // namespace registry::protobuf
