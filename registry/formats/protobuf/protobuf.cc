#include "registry/formats/protobuf/protobuf.h"

#include <fmt/core.h>

#include "absl/strings/escaping.h"
#include "registry/formats/protobuf/compatibility.h"
#include "registry/formats/protobuf/linker.h"
#include "registry/formats/protobuf/normalize.h"
#include "registry/formats/protobuf/options.h"
#include "registry/formats/protobuf/printer.h"
#include "registry/formats/protobuf/record.h"
#include "registry/formats/protobuf/record_json.h"

namespace registry {
namespace protobuf {
namespace {

bool same_nested_indexes(const pb::Descriptor& type, const pb::Descriptor& other) {
    for (int i = 0; i < type.nested_type_count(); ++i) {
        const pb::Descriptor& nested = *type.nested_type(i);
        if (nested.options().map_entry()) continue;
        const pb::Descriptor* twin = other.FindNestedTypeByName(nested.name());
        if (twin == nullptr || twin->index() != i || !same_nested_indexes(nested, *twin))
            return false;
    }
    return true;
}

/// libprotobuf logs what it dislikes in its input, so its calls are made under a LogSilencer.
class ProtobufSchema final : public Schema {
  public:
    explicit ProtobufSchema(LinkedFile linked)
        : linked_(std::move(linked)), validator_(*linked_.file) {}

    SchemaType type() const override { return SchemaType::Protobuf; }
    std::string canonical_text() const override { return linked_.canonical_text; }

    std::string normalized_text() const override {
        const pb::LogSilencer silencer;
        return print_file(normalize(linked_), KeyOrder::Sorted).value_or(linked_.canonical_text);
    }

    std::string serialized_text() const override {
        const pb::LogSilencer silencer;
        pb::FileDescriptorProto file = linked_.proto;
        for_each_options(file, [](pb::Message& options) {
            interpret_options(options);
            // A client would fail on those that it can't resolve.
            written_options(options).Clear();
        });
        return absl::Base64Escape(file.SerializeAsString());
    }

    bool has_message_indexes_of(const Schema& other) const override {
        if (other.type() != type()) return false;
        const pb::FileDescriptor& other_file = static_cast<const ProtobufSchema&>(other).file();
        if (other_file.message_type_count() != file().message_type_count()) return false;
        for (int i = 0; i < file().message_type_count(); ++i)
            if (!same_nested_indexes(*file().message_type(i), *other_file.message_type(i)))
                return false;
        return true;
    }

    base::Status validate(base::View payload) const override {
        ASSIGN_OR_RETURN(const pb::Descriptor* message, take_message_indexes(file(), payload));
        return validator_.validate(*message, payload);
    }

    base::Result<std::string> record_name(base::View payload) const override {
        ASSIGN_OR_RETURN(const pb::Descriptor* message, take_message_indexes(file(), payload));
        return message->full_name();
    }

    base::Result<std::string> to_json(base::View payload) const override {
        ASSIGN_OR_RETURN(const pb::Descriptor* message, take_message_indexes(file(), payload));
        RETURN_IF_ERROR(validator_.validate(*message, payload));
        return message_to_json(*message, payload);
    }

    base::Result<base::Bytes> from_json(std::string_view json,
                                        std::string_view name) const override {
        const pb::LogSilencer silencer;
        ASSIGN_OR_RETURN(const pb::Descriptor* message, find_message(name));
        ASSIGN_OR_RETURN(const std::string encoded, message_from_json(*message, json));
        const base::View bytes = base::as_bytes(encoded);
        RETURN_IF_ERROR(validator_.validate(*message, bytes));
        base::Bytes payload;
        put_message_indexes(payload, *message);
        payload.insert(payload.end(), bytes.begin(), bytes.end());
        return payload;
    }

  private:
    base::Result<Incompatibilities> compare(const Schema& writer, const CompareOptions& options,
                                            Budget& budget) const override {
        return compare_files(file(), static_cast<const ProtobufSchema&>(writer).file(), options,
                             budget);
    }

    /// By its name with or without the package.
    base::Result<const pb::Descriptor*> find_message(std::string_view name) const {
        if (file().message_type_count() == 0) return base::invalid("the schema has no message");
        if (name.empty()) return file().message_type(0);
        if (name.starts_with('.')) name.remove_prefix(1);
        for (const std::string& prefix : {std::string(), file().package() + "."}) {
            const auto* message = linked_.pool->FindMessageTypeByName(prefix + std::string(name));
            if (message != nullptr && message->file() == &file()) return message;
        }
        std::string names = file().message_type(0)->full_name();
        for (int i = 1; i < file().message_type_count(); ++i)
            names += ", " + file().message_type(i)->full_name();
        return base::invalid(
            fmt::format("the schema has no message {}; it has {}", excerpt(name), excerpt(names)));
    }

    const pb::FileDescriptor& file() const { return *linked_.file; }

    LinkedFile linked_;
    RecordValidator validator_;
};

}  // namespace
}  // namespace protobuf

base::Result<SchemaPtr> parse_protobuf(const SchemaSource& source, const Limits& limits) {
    const google::protobuf::LogSilencer silencer;
    ASSIGN_OR_RETURN(protobuf::LinkedFile linked, protobuf::link_schema(source, limits));
    return std::make_shared<const protobuf::ProtobufSchema>(std::move(linked));
}

}  // namespace registry
