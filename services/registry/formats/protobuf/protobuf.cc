#include "services/registry/formats/protobuf/protobuf.h"

#include <fmt/core.h>

#include <algorithm>

#include "absl/strings/escaping.h"
#include "services/registry/formats/protobuf/compatibility.h"
#include "services/registry/formats/protobuf/linker.h"
#include "services/registry/formats/protobuf/normalize.h"
#include "services/registry/formats/protobuf/option_fields.h"
#include "services/registry/formats/protobuf/options.h"
#include "services/registry/formats/protobuf/package_names.h"
#include "services/registry/formats/protobuf/printer.h"
#include "services/registry/formats/protobuf/record.h"
#include "services/registry/formats/protobuf/record_json.h"

namespace registry {
namespace protobuf {
namespace {

#if GOOGLE_PROTOBUF_VERSION >= 4022000
/// These versions log through abseil, which can only be silenced for gRPC and all threads at once.
struct [[maybe_unused]] LogSilencer {};
#else
using pb::LogSilencer;
#endif

/// Matches the messages within `written`, whose indexes are resolved in `read` of
/// LinkedFile::proto.
IndexMatch match_nested_indexes(const pb::Descriptor& written, const pb::DescriptorProto& read) {
    IndexMatch worst = IndexMatch::Same;
    for (int i = 0; i < written.nested_type_count(); ++i) {
        const pb::Descriptor& nested = *written.nested_type(i);
        if (nested.options().map_entry()) continue;
        // Only the entry of a `map<K, V>` has this option as a field, and the text lacks that type.
        if (i >= read.nested_type_size() || read.nested_type(i).options().map_entry())
            worst = std::max(worst, IndexMatch::Unresolved);
        else if (read.nested_type(i).name() != nested.name()) return IndexMatch::OtherMessage;
        else worst = std::max(worst, match_nested_indexes(nested, read.nested_type(i)));
    }
    return worst;
}

bool has_message_after_map_entry(const pb::Descriptor& type) {
    bool after_entry = false;
    for (int i = 0; i < type.nested_type_count(); ++i) {
        const pb::Descriptor& nested = *type.nested_type(i);
        if (nested.options().map_entry()) after_entry = true;
        else if (after_entry || has_message_after_map_entry(nested)) return true;
    }
    return false;
}

base::Status check_package(const pb::FileDescriptor& file, const SchemaSource& source) {
    for (const std::string& part : invalid_package_parts(file))
        if (source.strictness == Strictness::New && !source.accepted_names.contains(part))
            return base::invalid(fmt::format(
                "the package part \"{}\" is invalid, and protoc would refuse it; use only A-Z, "
                "a-z, 0-9 and _, and don't start with a digit. With Debezium, set "
                "schema.name.adjustment.mode=avro",
                part));
    return base::ok();
}

/// libprotobuf logs what it dislikes in its input, so its calls are made under a LogSilencer.
class ProtobufSchema final : public Schema {
  public:
    explicit ProtobufSchema(LinkedFile linked)
        : linked_(std::move(linked)), validator_(*linked_.file) {}

    SchemaType type() const override { return SchemaType::Protobuf; }
    std::string canonical_text() const override {
        return unescape_packages(linked_.canonical_text);
    }

    std::string normalized_text() const override {
        const LogSilencer silencer;
        const auto normalized = normalize(linked_);
        if (!normalized.ok()) return canonical_text();
        return unescape_packages(
            print_file(*normalized, KeyOrder::Sorted).value_or(linked_.canonical_text));
    }

    std::string serialized_text() const override {
        const LogSilencer silencer;
        pb::FileDescriptorProto file = linked_.proto;
        interpret_options(file, *linked_.pool);
        // A client would fail on those that it can't resolve.
        drop_written_options(file);
        unescape_packages(file);
        return absl::Base64Escape(file.SerializeAsString());
    }

    bool is_descriptor() const override { return linked_.from_descriptor; }
    Names invalid_names() const override { return invalid_package_parts(file()); }

    bool normalizing_changes_indexes() const override {
        for (int i = 0; i < file().message_type_count(); ++i)
            if (has_message_after_map_entry(*file().message_type(i))) return true;
        return false;
    }

    IndexMatch match_indexes(const Schema& writer) const override {
        if (writer.type() != type()) return IndexMatch::OtherMessage;
        const pb::FileDescriptor& written = static_cast<const ProtobufSchema&>(writer).file();
        if (written.message_type_count() != file().message_type_count())
            return IndexMatch::OtherMessage;
        IndexMatch worst = IndexMatch::Same;
        for (int i = 0; i < written.message_type_count(); ++i)
            worst = std::max(worst, match_nested_indexes(*written.message_type(i),
                                                         linked_.proto.message_type(i)));
        return worst;
    }

    base::Status validate(base::View payload) const override {
        ASSIGN_OR_RETURN(const pb::Descriptor* message, take_message_indexes(file(), payload));
        return validator_.validate(*message, payload);
    }

    base::Result<std::string> record_name(base::View payload) const override {
        ASSIGN_OR_RETURN(const pb::Descriptor* message, take_message_indexes(file(), payload));
        return real_name(*message);
    }

    base::Result<std::string> to_json(base::View payload) const override {
        ASSIGN_OR_RETURN(const pb::Descriptor* message, take_message_indexes(file(), payload));
        RETURN_IF_ERROR(validator_.validate(*message, payload));
        return message_to_json(*message, payload);
    }

    base::Result<base::Bytes> from_json(std::string_view json,
                                        std::string_view name) const override {
        const LogSilencer silencer;
        ASSIGN_OR_RETURN(const pb::Descriptor* message, find_message(escape_full_name(name)));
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
        for (const std::string& prefix : {std::string(), std::string(file().package()) + "."}) {
            const auto* message = linked_.pool->FindMessageTypeByName(prefix + std::string(name));
            if (message != nullptr && message->file() == &file() && !message->options().map_entry())
                return message;
        }
        std::string names(file().message_type(0)->full_name());
        for (int i = 1; i < file().message_type_count(); ++i)
            names += ", " + std::string(file().message_type(i)->full_name());
        return base::invalid(fmt::format("the schema has no message {}; it has {}",
                                         excerpt(unescape_packages(name)),
                                         excerpt(unescape_packages(names))));
    }

    const pb::FileDescriptor& file() const { return *linked_.file; }

    LinkedFile linked_;
    RecordValidator validator_;
};

}  // namespace
}  // namespace protobuf

base::Result<SchemaPtr> parse_protobuf(const SchemaSource& source, const Limits& limits) {
    const protobuf::LogSilencer silencer;
    ASSIGN_OR_RETURN(protobuf::LinkedFile linked, protobuf::link_schema(source, limits));
    RETURN_IF_ERROR(protobuf::check_package(*linked.file, source));
    return std::make_shared<const protobuf::ProtobufSchema>(std::move(linked));
}

}  // namespace registry
