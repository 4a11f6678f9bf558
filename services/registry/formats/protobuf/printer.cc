#include "services/registry/formats/protobuf/printer.h"

#include <fmt/core.h>

#include <algorithm>
#include <limits>
#include <map>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "services/registry/formats/protobuf/options.h"

namespace registry::protobuf {
namespace {

using FieldProto = pb::FieldDescriptorProto;
using MessageProto = pb::DescriptorProto;
using EnumProto = pb::EnumDescriptorProto;
/// Field numbers and indexes from the file to a declaration, as in SourceCodeInfo.
using SourcePath = std::vector<int>;

SourcePath child_path(SourcePath path, int number, int index) {
    path.insert(path.end(), {number, index});
    return path;
}

std::string group_name(const FieldProto& field) {
    return field.type_name().substr(field.type_name().rfind('.') + 1);
}

std::string range_text(int64_t first, int64_t last, int64_t max) {
    if (first == last) return std::to_string(first);
    return fmt::format("{} to {}", first, last == max ? "max" : std::to_string(last));
}

class FilePrinter {
  public:
    FilePrinter(const pb::FileDescriptorProto& file, KeyOrder order) : file_(file), order_(order) {
        // A statement's location is directly followed by that of its first element.
        const auto& locations = file.source_code_info().location();
        for (int i = 1; i < locations.size(); ++i) {
            const auto& path = locations[i].path();
            if (path.size() % 2 == 0 && path.size() == locations[i - 1].path_size() + 1)
                first_elements_.emplace(path.begin(), path.end());
        }
    }

    base::Result<std::string> print() {
        if (!file_.syntax().empty()) line("syntax = " + string_literal(file_.syntax()) + ";");
        if (!file_.package().empty()) line("package " + word(file_.package()) + ";");
        print_imports();
        print_options(file_.options().uninterpreted_option());
        Scope scope = scope_of(file_.message_type(), group_names(file_.extension()), {},
                               pb::FileDescriptorProto::kMessageTypeFieldNumber);
        print_types(scope, file_.enum_type(), {}, pb::FileDescriptorProto::kEnumTypeFieldNumber);
        print_extensions(file_.extension(), scope);
        begin_section();
        for (const auto& service : file_.service()) print_service(service);
        RETURN_IF_ERROR(error_);
        return std::move(out_);
    }

  private:
    struct Message {
        const MessageProto* proto;
        SourcePath path;
    };

    /// The message types of a file or a message.
    struct Scope {
        std::vector<Message> declared;
        /// Those of map and group fields, until their field is printed.
        std::map<std::string, Message> implied;
    };

    static Scope scope_of(const Repeated<MessageProto>& types, const std::set<std::string>& groups,
                          const SourcePath& parent, int number) {
        Scope scope;
        for (int i = 0; i < types.size(); ++i) {
            Message message{&types[i], child_path(parent, number, i)};
            if (types[i].options().map_entry() || groups.contains(types[i].name()))
                scope.implied.emplace(types[i].name(), std::move(message));
            else scope.declared.push_back(std::move(message));
        }
        return scope;
    }

    void print_imports() {
        const std::set<int> publics(file_.public_dependency().begin(),
                                    file_.public_dependency().end());
        begin_section();
        for (const bool is_public : {false, true})
            for (int i = 0; i < file_.dependency_size(); ++i)
                if (publics.contains(i) == is_public)
                    line(fmt::format("import {}{};", is_public ? "public " : "",
                                     string_literal(file_.dependency(i))));
    }

    void print_types(const Scope& scope, const Repeated<EnumProto>& enums, const SourcePath& parent,
                     int enums_number) {
        begin_section();
        for (const Message& message : scope.declared)
            print_message("message " + word(message.proto->name()), message);
        for (int i = 0; i < enums.size(); ++i)
            print_enum(enums[i], child_path(parent, enums_number, i));
    }

    void print_message(const std::string& head, const Message& message) {
        const MessageProto& proto = *message.proto;
        std::set<std::string> groups = group_names(proto.field());
        groups.merge(group_names(proto.extension()));
        Scope scope = scope_of(proto.nested_type(), groups, message.path,
                               MessageProto::kNestedTypeFieldNumber);
        open(head);
        print_reserved(proto, message.path, 1, pb::FieldDescriptor::kMaxNumber);
        print_options(proto.options().uninterpreted_option());
        print_fields(proto, scope);
        begin_section();
        std::vector<std::string> ranges;
        for (const auto& range : proto.extension_range())
            ranges.push_back(range_text(range.start(), int64_t{range.end()} - 1,
                                        pb::FieldDescriptor::kMaxNumber) +
                             option_list(option_texts(range.options().uninterpreted_option())));
        print_statements("extensions ", ranges, message.path,
                         MessageProto::kExtensionRangeFieldNumber);
        print_extensions(proto.extension(), scope);
        print_types(scope, proto.enum_type(), message.path, MessageProto::kEnumTypeFieldNumber);
        close();
    }

    void print_fields(const MessageProto& message, Scope& scope) {
        std::map<int, std::vector<const FieldProto*>> members;
        std::vector<int> oneofs;
        begin_section();
        for (const FieldProto& field : message.field()) {
            if (!field.has_oneof_index() || field.proto3_optional()) {
                print_field(field, label(field), scope);
                continue;
            }
            if (!members.contains(field.oneof_index())) oneofs.push_back(field.oneof_index());
            members[field.oneof_index()].push_back(&field);
        }
        begin_section();
        for (const int index : oneofs) {
            if (index < 0 || index >= message.oneof_decl_size())
                return fail(message.name(), "a field belongs to a oneof that does not exist");
            open("oneof " + word(message.oneof_decl(index).name()));
            print_options(message.oneof_decl(index).options().uninterpreted_option());
            begin_section();
            for (const FieldProto* field : members[index]) print_field(*field, "", scope);
            close();
        }
    }

    void print_extensions(const Repeated<FieldProto>& fields, Scope& scope) {
        begin_section();
        for (int i = 0; i < fields.size();) {
            const std::string& extendee = fields[i].extendee();
            open("extend " + word(extendee));
            for (; i < fields.size() && fields[i].extendee() == extendee; ++i)
                print_field(fields[i], label(fields[i]), scope);
            close();
        }
    }

    void print_field(const FieldProto& field, const std::string& label, Scope& scope) {
        const std::string tail = fmt::format(" = {}{}", field.number(), field_options(field));
        if (field.type() == FieldProto::TYPE_GROUP) {
            const auto group = scope.implied.extract(group_name(field));
            if (group.empty()) return fail(field.name(), "the group has no type of its own");
            return print_message(label + "group " + word(group.key()) + tail, group.mapped());
        }
        std::string type = label + type_text(field);
        if (const auto found = scope.implied.find(field.type_name());
            found != scope.implied.end()) {
            const MessageProto& entry = *found->second.proto;
            if (entry.options().map_entry())
                type = fmt::format("map<{}, {}>", type_text(entry.field(0)),
                                   type_text(entry.field(1)));
        }
        line(fmt::format("{} {}{};", type, word(field.name()), tail));
    }

    std::string label(const FieldProto& field) const {
        if (field.label() == FieldProto::LABEL_REPEATED) return "repeated ";
        if (field.label() == FieldProto::LABEL_REQUIRED) return "required ";
        return file_.syntax() != "proto3" || field.proto3_optional() ? "optional " : "";
    }

    std::string type_text(const FieldProto& field) {
        if (!field.type_name().empty()) return word(field.type_name());
        if (!field.has_type() || field.type() == FieldProto::TYPE_MESSAGE ||
            field.type() == FieldProto::TYPE_ENUM)
            fail(field.name(), "the field has no type");
        return std::string(
            pb::FieldDescriptor::TypeName(static_cast<pb::FieldDescriptor::Type>(field.type())));
    }

    std::string field_options(const FieldProto& field) {
        std::vector<std::string> options = option_texts(field.options().uninterpreted_option());
        if (field.has_default_value()) options.push_back("default = " + default_text(field));
        if (field.has_json_name())
            options.push_back("json_name = " + string_literal(field.json_name()));
        if (order_ == KeyOrder::Sorted)
            std::stable_sort(options.begin(), options.end(), [](const auto& a, const auto& b) {
                return a.compare(0, a.find(' '), b, 0, b.find(' ')) < 0;
            });
        return option_list(options);
    }

    std::string default_text(const FieldProto& field) {
        if (field.type() == FieldProto::TYPE_STRING) return string_literal(field.default_value());
        if (field.type() != FieldProto::TYPE_BYTES) return word(field.default_value());
        std::string bytes;
        if (!absl::CUnescape(field.default_value(), &bytes))
            fail(field.name(), "the default has an invalid escape sequence");
        return string_literal(bytes);
    }

    void print_enum(const EnumProto& type, const SourcePath& path) {
        open("enum " + word(type.name()));
        print_reserved(type, path, 0, std::numeric_limits<int32_t>::max());
        begin_section();
        for (const auto& option : option_texts(type.options().uninterpreted_option()))
            line("option " + option + ";");
        for (const auto& value : type.value())
            line(fmt::format("{} = {}{};", word(value.name()), value.number(),
                             option_list(option_texts(value.options().uninterpreted_option()))));
        close();
    }

    void print_service(const pb::ServiceDescriptorProto& service) {
        open("service " + word(service.name()));
        print_options(service.options().uninterpreted_option());
        begin_section();
        for (const auto& method : service.method()) {
            const std::string head =
                fmt::format("rpc {} ({}{}) returns ({}{})", word(method.name()),
                            method.client_streaming() ? "stream " : "", word(method.input_type()),
                            method.server_streaming() ? "stream " : "", word(method.output_type()));
            if (method.options().uninterpreted_option().empty()) {
                line(head + ";");
                continue;
            }
            open(head);
            print_options(method.options().uninterpreted_option());
            close(";");
        }
        close();
    }

    /// A message's ranges exclude their end (`end_offset` 1), and an enum's include it.
    template <class Type>
    void print_reserved(const Type& type, const SourcePath& path, int64_t end_offset, int64_t max) {
        std::vector<std::string> ranges;
        for (const auto& range : type.reserved_range())
            ranges.push_back(range_text(range.start(), range.end() - end_offset, max));
        std::vector<std::string> names;
        for (const std::string& name : type.reserved_name()) names.push_back(string_literal(name));
        print_statements("reserved ", ranges, path, Type::kReservedRangeFieldNumber);
        print_statements("reserved ", names, path, Type::kReservedNameFieldNumber);
    }

    /// Elements that shared a statement in the source still do.
    void print_statements(const std::string& keyword, const std::vector<std::string>& elements,
                          const SourcePath& parent, int number) {
        for (size_t i = 0; i < elements.size();) {
            std::string statement = keyword + elements[i++];
            while (i < elements.size() && file_.has_source_code_info() &&
                   !first_elements_.contains(child_path(parent, number, static_cast<int>(i))))
                statement += ", " + elements[i++];
            line(statement + ";");
        }
    }

    void print_options(const Repeated<pb::UninterpretedOption>& options) {
        begin_section();
        for (const auto& option : option_texts(options)) line("option " + option + ";");
    }

    std::vector<std::string> option_texts(const Repeated<pb::UninterpretedOption>& options) {
        std::vector<std::string> texts;
        for (const auto& option : options) {
            const std::string name = option_name(option);
            const auto value = option_value(option, order_);
            if (value.ok()) texts.push_back(name + " = " + *value);
            else
                error_.Update({value.status().code(), fmt::format("option {}: {}", excerpt(name),
                                                                  base::message(value.status()))});
        }
        return texts;
    }

    static std::string option_list(const std::vector<std::string>& options) {
        if (options.empty()) return "";
        if (options.size() == 1) return " [" + options[0] + "]";
        return " " + bracketed_lines('[', options, ']');
    }

    /// A name or a number. In a descriptor it can be anything.
    const std::string& word(const std::string& text) {
        if (!std::all_of(text.begin(), text.end(), [](char c) {
                return absl::ascii_isalnum(c) || c == '_' || c == '.' || c == '-' || c == '+';
            }))
            fail(text, "not a valid name or number");
        return text;
    }

    void fail(const std::string& element, std::string_view cause) {
        error_.Update(base::invalid(fmt::format("{}: {}", excerpt(element), cause)));
    }

    /// An empty line separates the sections that have lines.
    void begin_section() { in_new_section_ = true; }

    void line(std::string_view text) {
        const std::string indentation(2 * depth_, ' ');
        if (in_new_section_ && !in_empty_block_)
            out_ += std::string(depth_ == 0 ? 0 : 2 * (depth_ - 1), ' ') + '\n';
        in_new_section_ = in_empty_block_ = false;
        out_ += indentation;
        for (const char c : text) {
            out_ += c;
            if (c == '\n') out_ += indentation;
        }
        out_ += '\n';
    }

    void open(const std::string& head) {
        line(head + " {");
        in_empty_block_ = true;
        ++depth_;
    }

    void close(const std::string& suffix = "") {
        --depth_;
        if (in_empty_block_) out_.pop_back();
        else out_.append(2 * depth_, ' ');
        out_ += "}" + suffix + "\n";
        in_new_section_ = in_empty_block_ = false;
    }

    const pb::FileDescriptorProto& file_;
    KeyOrder order_;
    std::set<SourcePath> first_elements_;
    std::string out_;
    size_t depth_ = 0;
    bool in_new_section_ = false;
    bool in_empty_block_ = false;
    /// The first error.
    base::Status error_;
};

}  // namespace

base::Result<std::string> print_file(const pb::FileDescriptorProto& file, KeyOrder order) {
    return FilePrinter(file, order).print();
}

std::set<std::string> group_names(const Repeated<pb::FieldDescriptorProto>& fields) {
    std::set<std::string> names;
    for (const FieldProto& field : fields)
        if (field.type() == FieldProto::TYPE_GROUP) names.insert(group_name(field));
    return names;
}

}  // namespace registry::protobuf
