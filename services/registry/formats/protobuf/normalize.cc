#include "services/registry/formats/protobuf/normalize.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "absl/strings/ascii.h"
#include "services/registry/formats/protobuf/option_fields.h"
#include "services/registry/formats/protobuf/options.h"

namespace registry::protobuf {
namespace {

template <class T, class Key>
void sort_by(Repeated<T>& elements, const Key& key) {
    // A multimap is a stable sort that computes each key once.
    std::multimap<decltype(key(elements[0])), T*> sorted;
    for (T& element : elements) sorted.emplace(key(element), &element);
    auto position = elements.pointer_begin();
    for (const auto& entry : sorted) *position++ = entry.second;
}

/// The name in JSON that a field has without the option `json_name`.
std::string default_json_name(const std::string& name) {
    std::string json_name;
    for (size_t i = 0; i < name.size(); ++i)
        if (name[i] != '_')
            json_name += i > 0 && name[i - 1] == '_' ? absl::ascii_toupper(name[i]) : name[i];
    return json_name;
}

void normalize_fields(Repeated<pb::FieldDescriptorProto>& fields) {
    for (pb::FieldDescriptorProto& field : fields)
        if (field.json_name() == default_json_name(field.name())) field.clear_json_name();
    sort_by(fields, [](const pb::FieldDescriptorProto& field) {
        return std::pair(field.extendee(), field.number());
    });
}

template <class Type>
void sort_reserved(Type& type) {
    sort_by(*type.mutable_reserved_range(), [](const auto& range) { return range.start(); });
    std::sort(type.mutable_reserved_name()->begin(), type.mutable_reserved_name()->end());
}

void normalize_enums(Repeated<pb::EnumDescriptorProto>& types) {
    for (pb::EnumDescriptorProto& type : types) {
        sort_reserved(type);
        // The first number is the default, so it stays first.
        const int first = type.value(0).number();
        sort_by(*type.mutable_value(), [first](const pb::EnumValueDescriptorProto& value) {
            return std::tuple(value.number() != first, value.number(), value.name());
        });
    }
}

void normalize_message(pb::DescriptorProto& proto, const pb::Descriptor& type) {
    for (int i = 0; i < type.nested_type_count(); ++i)
        normalize_message(*proto.mutable_nested_type(i), *type.nested_type(i));
    for (int i = 0; i < type.field_count(); ++i) {
        if (!type.field(i)->is_map()) continue;
        // As the parser leaves `map<K, V>`.
        const pb::Descriptor& entry = *type.field(i)->message_type();
        proto.mutable_nested_type(entry.index())->mutable_options()->set_map_entry(true);
        proto.mutable_field(i)->set_type_name(entry.name());
    }
    normalize_fields(*proto.mutable_field());
    normalize_fields(*proto.mutable_extension());
    normalize_enums(*proto.mutable_enum_type());
    sort_reserved(proto);
    sort_by(*proto.mutable_extension_range(), [](const auto& range) { return range.start(); });
}

}  // namespace

base::Result<pb::FileDescriptorProto> normalize(const LinkedFile& linked) {
    pb::FileDescriptorProto file = linked.proto;
    if (file.syntax().empty()) file.set_syntax("proto2");
    interpret_options(file, *linked.pool);
    RETURN_IF_ERROR(uninterpret_options(file, *linked.pool));
    for_each_options(file, [](pb::Message& options, const std::string&) {
        sort_by(written_options(options), option_name);
    });
    for (int i = 0; i < file.message_type_size(); ++i)
        normalize_message(*file.mutable_message_type(i), *linked.file->message_type(i));
    normalize_fields(*file.mutable_extension());
    normalize_enums(*file.mutable_enum_type());
    return file;
}

}  // namespace registry::protobuf
