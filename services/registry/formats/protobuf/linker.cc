#include "services/registry/formats/protobuf/linker.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "services/registry/formats/protobuf/builtins.h"
#include "services/registry/formats/protobuf/error_collectors.h"
#include "services/registry/formats/protobuf/options.h"
#include "services/registry/formats/protobuf/package_names.h"
#include "services/registry/formats/protobuf/parser.h"
#include "services/registry/formats/protobuf/printer.h"

namespace registry::protobuf {
namespace {

/// For check_declarations(), for each node that Limits allows.
constexpr uint64_t kLinkStepsPerNode = 5;

class FirstLinkError : public LinkErrorCollector {
  public:
    void on_error(std::string_view file, std::string_view element,
                  std::string_view message) override {
        if (!text.empty()) return;
        text = element == file ? excerpt(message) : excerpt(element) + ": " + excerpt(message);
    }

    std::string text;
};

/// Also drops repeated imports, which Confluent's registry accepts and libprotobuf does not.
void sort_imports(pb::FileDescriptorProto& file) {
    std::map<std::string, bool> is_public;
    for (const std::string& path : file.dependency()) is_public[path] = false;
    for (const int index : file.public_dependency()) is_public[file.dependency(index)] = true;
    file.clear_dependency();
    file.clear_public_dependency();
    file.clear_weak_dependency();
    for (const auto& import : is_public) {
        if (import.second) file.add_public_dependency(file.dependency_size());
        file.add_dependency(import.first);
    }
}

void move_implied_types_last(Repeated<pb::DescriptorProto>& types,
                             const std::set<std::string>& groups) {
    std::stable_partition(types.pointer_begin(), types.pointer_end(), [&](const auto* type) {
        return !type->options().map_entry() && !groups.contains(type->name());
    });
    for (pb::DescriptorProto& type : types) {
        std::set<std::string> nested_groups = group_names(type.field());
        nested_groups.merge(group_names(type.extension()));
        move_implied_types_last(*type.mutable_nested_type(), nested_groups);
    }
}

/// Keeps the options that affect the encoding or the validity of declarations.
void drop_other_options(pb::Message& options, const std::string&) {
    Repeated<pb::UninterpretedOption>& written = written_options(options);
    const auto is_other = [](const pb::UninterpretedOption& option) {
        const std::string name = option_name(option);
        return name != "packed" && name != "allow_alias" && name != "map_entry";
    };
    written.erase(std::remove_if(written.begin(), written.end(), is_other), written.end());
}

/// This libprotobuf rejects proto3 fields whose names differ only in case and underscores, such as
/// `op` and `__op`. Later versions and Confluent's registry accept them, so the second one is
/// linked under another name, and keeps its own in JSON.
void rename_similar_fields(Repeated<pb::DescriptorProto>& types) {
    for (pb::DescriptorProto& type : types) {
        rename_similar_fields(*type.mutable_nested_type());
        std::set<std::string> names;
        std::set<std::string> letters;
        for (pb::FieldDescriptorProto& field : *type.mutable_field()) {
            std::string key = absl::AsciiStrToLower(field.name());
            std::erase(key, '_');
            if (!names.insert(field.name()).second || letters.insert(key).second) continue;
            if (!field.has_json_name()) field.set_json_name(field.name());
            field.set_name(fmt::format("{}_field{}", field.name(), field.number()));
        }
    }
}

/// As LinkedFile describes.
void rearrange(pb::FileDescriptorProto& proto, const std::string& name) {
    proto.set_name(name);
    proto.clear_source_code_info();
    sort_imports(proto);
    move_implied_types_last(*proto.mutable_message_type(), group_names(proto.extension()));
}

base::Result<const pb::FileDescriptor*> add_file(pb::DescriptorPool& pool, const std::string& name,
                                                 pb::FileDescriptorProto reduced) {
    rearrange(reduced, name);
    for (const std::string& path : reduced.dependency())
        if (pool.FindFileByName(path) == nullptr)
            return base::invalid(fmt::format(
                "the import \"{}\" is not built in; register that file, and add a reference with "
                "this name",
                excerpt(path)));
    for_each_options(reduced, drop_other_options);
    if (reduced.syntax() == "proto3") rename_similar_fields(*reduced.mutable_message_type());
    FirstLinkError error;
    const pb::FileDescriptor* file = pool.BuildFileCollectingErrors(reduced, &error);
    if (file == nullptr) return base::invalid(unescape_packages(error.text));
    return file;
}

base::Status add_reference(pb::DescriptorPool& pool, const ResolvedReference& reference,
                           const Limits& limits, Budget& budget) {
    // Some serializers register these too. Only the built-in types have their own form in JSON.
    if (reference.name.starts_with("google/protobuf/") &&
        builtin_pool().FindFileByName(reference.name) != nullptr)
        return base::ok();
    ASSIGN_OR_RETURN(pb::FileDescriptorProto proto, parse_file(reference.text, limits, budget));
    return add_file(pool, reference.name, std::move(proto)).status();
}

void resolve_field(pb::FieldDescriptorProto& proto, const pb::FieldDescriptor& field) {
    pb::FieldDescriptorProto linked;
    field.CopyTo(&linked);
    proto.set_type(linked.type());
    if (linked.has_type_name()) proto.set_type_name(linked.type_name());
    if (linked.has_extendee()) proto.set_extendee(linked.extendee());
    if (linked.has_default_value()) proto.set_default_value(linked.default_value());
}

void resolve_message(pb::DescriptorProto& proto, const pb::Descriptor& type) {
    for (int i = 0; i < type.field_count(); ++i)
        resolve_field(*proto.mutable_field(i), *type.field(i));
    for (int i = 0; i < type.extension_count(); ++i)
        resolve_field(*proto.mutable_extension(i), *type.extension(i));
    for (int i = 0; i < type.nested_type_count(); ++i)
        resolve_message(*proto.mutable_nested_type(i), *type.nested_type(i));
}

void resolve_file(pb::FileDescriptorProto& proto, const pb::FileDescriptor& file) {
    for (int i = 0; i < file.message_type_count(); ++i)
        resolve_message(*proto.mutable_message_type(i), *file.message_type(i));
    for (int i = 0; i < file.extension_count(); ++i)
        resolve_field(*proto.mutable_extension(i), *file.extension(i));
    for (int i = 0; i < file.service_count(); ++i) {
        for (int j = 0; j < file.service(i)->method_count(); ++j) {
            pb::MethodDescriptorProto& method = *proto.mutable_service(i)->mutable_method(j);
            method.set_input_type(
                "." + std::string(file.service(i)->method(j)->input_type()->full_name()));
            method.set_output_type(
                "." + std::string(file.service(i)->method(j)->output_type()->full_name()));
        }
    }
}

}  // namespace

base::Result<LinkedFile> link_schema(const SchemaSource& source, const Limits& limits) {
    LinkedFile linked{.pool = std::make_unique<pb::DescriptorPool>(&builtin_pool())};
    Budget budget(kLinkStepsPerNode * limits.max_nodes);
    for (const ResolvedReference& reference : source.references) {
        const base::Status status = add_reference(*linked.pool, reference, limits, budget);
        if (!status.ok())
            return base::Status(status.code(),
                                fmt::format("in the reference \"{}\", {}", excerpt(reference.name),
                                            base::message(status)));
    }
    Budget second_budget = budget;
    ASSIGN_OR_RETURN(pb::FileDescriptorProto proto, parse_file(source.text, limits, budget));
    std::string name = "default";  // as in Confluent's descriptors
    while (linked.pool->FindFileByName(name) != nullptr) name += '_';
    ASSIGN_OR_RETURN(linked.file, add_file(*linked.pool, name, proto));
    linked.from_descriptor = is_base64(source.text);
    if (linked.from_descriptor) {
        // Only now are its custom options known, as the file itself may define them.
        ASSIGN_OR_RETURN(proto, parse_file(source.text, limits, second_budget, linked.pool.get()));
    }
    ASSIGN_OR_RETURN(linked.canonical_text, print_file(proto, KeyOrder::AsParsed));
    if (linked.canonical_text.empty()) return base::invalid("the schema is empty");
    rearrange(proto, name);
    resolve_file(proto, *linked.file);
    // A copy, because `proto` keeps the memory of its cleared source locations.
    linked.proto = proto;
    return linked;
}

}  // namespace registry::protobuf
