#include "services/registry/formats/protobuf/compatibility.h"

#include <fmt/core.h>

#include <deque>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "services/registry/formats/protobuf/package_names.h"
#include "services/registry/formats/protobuf/record.h"

namespace registry::protobuf {
namespace {

using Field = pb::FieldDescriptor;

/// The same type for all types whose encodings are interchangeable.
Field::Type encoding_of(const Field& field) {
    switch (field.type()) {
        case Field::TYPE_INT64:
        case Field::TYPE_UINT32:
        case Field::TYPE_UINT64:
        case Field::TYPE_BOOL:
        case Field::TYPE_ENUM:
            return Field::TYPE_INT32;
        case Field::TYPE_SINT64:
            return Field::TYPE_SINT32;
        case Field::TYPE_SFIXED32:
            return Field::TYPE_FIXED32;
        case Field::TYPE_SFIXED64:
            return Field::TYPE_FIXED64;
        case Field::TYPE_BYTES:
            return Field::TYPE_STRING;
        default:
            return field.type();
    }
}

/// The full name without the package.
std::string local_name(const pb::Descriptor& type) {
    const std::string_view package = type.file()->package();
    return std::string(type.full_name()).substr(package.empty() ? 0 : package.size() + 1);
}

/// Whether a map or group field declares this nested type. It is then compared with that field.
bool is_implied(const pb::Descriptor& type) {
    const Field* field =
        type.containing_type()->FindFieldByName(absl::AsciiStrToLower(type.name()));
    return type.options().map_entry() || (field != nullptr && field->type() == Field::TYPE_GROUP);
}

/// The field or extension of `type` with the number of `field`, or null.
const Field* counterpart(const Field& field, const pb::Descriptor& type) {
    return find_field(type, field.number(), *type.file()->pool());
}

std::string field_path(const Field& field) {
    return local_name(*field.containing_type()) + "." + std::string(field.name());
}

std::string type_in_words(const Field& field) {
    if (field.is_map())
        return fmt::format("map<{}, {}>", type_in_words(*field.message_type()->map_key()),
                           type_in_words(*field.message_type()->map_value()));
    if (field.type() == Field::TYPE_GROUP)
        return "group " + std::string(field.message_type()->name());
    if (field.message_type() != nullptr) return std::string(field.message_type()->full_name());
    return field.enum_type() != nullptr ? std::string(field.enum_type()->full_name())
                                        : std::string(field.type_name());
}

std::string_view label_in_words(const Field& field) {
    if (field.is_repeated()) return "repeated";
    if (field.is_required()) return "required";
    // In proto3, the keyword puts the field into a synthetic oneof.
    const bool has_keyword = field.real_containing_oneof() == nullptr &&
                             (field.containing_oneof() != nullptr || !is_proto3(*field.file()));
    return has_keyword ? "optional" : "singular";
}

class FileComparison {
  public:
    FileComparison(const CompareOptions& options, Budget& budget)
        : options_(options), budget_(budget) {}

    base::Result<Incompatibilities> run(const pb::FileDescriptor& reader,
                                        const pb::FileDescriptor& writer) {
        if (reader.package() != writer.package())
            report_change("PACKAGE_CHANGED", "package", "the package",
                          fmt::format("\"{}\"", reader.package()),
                          fmt::format("\"{}\"", writer.package()),
                          "keep the package, or use another subject");
        for (int i = 0; i < writer.message_type_count() && proceed(); ++i) {
            const pb::Descriptor& type = *writer.message_type(i);
            pair_messages(reader.FindMessageTypeByName(type.name()), type);
        }
        // A queue, because a chain of message fields can be longer than the stack allows.
        for (; !pending_.empty() && proceed(); pending_.pop_front())
            compare_messages(*pending_.front().first, *pending_.front().second);
        if (budget_.exhausted()) return budget_.error();
        return std::move(found_);
    }

  private:
    using MessagePair = std::pair<const pb::Descriptor*, const pb::Descriptor*>;

    void pair_messages(const pb::Descriptor* reader, const pb::Descriptor& writer) {
        if (reader == nullptr)
            report("MESSAGE_REMOVED", local_name(writer),
                   options_.reader_is_new ? "the new schema removes this message"
                                          : "the old schema lacks this message",
                   options_.reader_is_new
                       ? "keep it, even if no field uses it"
                       : "define it in an imported schema, or use BACKWARD compatibility");
        else if (reader != &writer && seen_.emplace(reader, &writer).second)
            pending_.emplace_back(reader, &writer);
    }

    void compare_messages(const pb::Descriptor& reader, const pb::Descriptor& writer) {
        for (int i = 0; i < writer.field_count() && proceed(); ++i)
            check_written_field(reader, *writer.field(i));
        for (const Field* extension : extensions_of(writer))
            if (proceed()) check_written_field(reader, *extension);
        for (int i = 0; i < reader.field_count() && proceed(); ++i) {
            const Field& read = *reader.field(i);
            if (read.is_required() && counterpart(read, writer) == nullptr)
                report_required("REQUIRED_FIELD_ADDED", read, true);
        }
        for (int i = 0; i < reader.real_oneof_decl_count() && proceed(); ++i)
            check_moved_fields(*reader.oneof_decl(i), writer);
        for (int i = 0; i < writer.real_oneof_decl_count() && proceed(); ++i)
            check_removed_fields(reader, *writer.oneof_decl(i));
        for (int i = 0; i < writer.nested_type_count() && proceed(); ++i) {
            const pb::Descriptor& type = *writer.nested_type(i);
            if (!is_implied(type)) pair_messages(reader.FindNestedTypeByName(type.name()), type);
        }
    }

    void check_written_field(const pb::Descriptor& reader, const Field& written) {
        if (const Field* read = counterpart(written, reader)) compare_fields(*read, written);
        else if (written.is_required()) report_required("REQUIRED_FIELD_REMOVED", written, false);
    }

    void compare_fields(const Field& reader, const Field& writer) {
        const auto report_field = [&](std::string_view rule, std::string_view in_reader,
                                      std::string_view in_writer, std::string_view property) {
            report_change(
                rule, field_path(options_.reader_is_new ? reader : writer),
                fmt::format("field {}", reader.number()), in_reader, in_writer,
                fmt::format("keep its {}, or add a field with a new number instead", property));
        };
        if (const std::string_view rule = compare_types(reader, writer); !rule.empty())
            report_field(rule, type_in_words(reader), type_in_words(writer), "type");
        else if (const std::string_view label_rule = compare_labels(reader, writer);
                 !label_rule.empty())
            report_field(label_rule, label_in_words(reader), label_in_words(writer), "label");
    }

    /// These return the rule that the change breaks, if any.
    std::string_view compare_types(const Field& reader, const Field& writer) {
        const pb::Descriptor* read = reader.message_type();
        const pb::Descriptor* written = writer.message_type();
        if (read == nullptr && written == nullptr)
            return encoding_of(reader) == encoding_of(writer) ? "" : "FIELD_SCALAR_KIND_CHANGED";
        if (reader.type() != writer.type() || reader.is_map() != writer.is_map())
            return "FIELD_KIND_CHANGED";
        if (reader.is_map()) {
            const std::string_view rule = compare_types(*read->map_key(), *written->map_key());
            return rule.empty() ? compare_types(*read->map_value(), *written->map_value()) : rule;
        }
        if (local_name(*read) != local_name(*written)) return "FIELD_NAMED_TYPE_CHANGED";
        pair_messages(read, *written);
        return "";
    }

    static std::string_view compare_labels(const Field& reader, const Field& writer) {
        if (reader.is_repeated() == writer.is_repeated() &&
            reader.is_required() == writer.is_required())
            return "";
        if (reader.is_required()) return "REQUIRED_FIELD_ADDED";
        return Field::IsTypePackable(reader.type()) ? "FIELD_NUMERIC_LABEL_CHANGED" : "";
    }

    /// A reader keeps only one field of a oneof, so the writer must not be able to set two.
    void check_moved_fields(const pb::OneofDescriptor& oneof, const pb::Descriptor& writer) {
        // One field for each oneof of the writer, and each that the writer has outside them.
        std::vector<const Field*> independent;
        std::set<const pb::OneofDescriptor*> origins;
        for (int i = 0; i < oneof.field_count() && proceed(); ++i) {
            const Field* written = counterpart(*oneof.field(i), writer);
            if (written == nullptr) continue;
            const pb::OneofDescriptor* origin = written->real_containing_oneof();
            if (origin == nullptr || origins.insert(origin).second)
                independent.push_back(oneof.field(i));
        }
        if (independent.size() < 2) return;
        report_oneof(independent.size() - origins.size() > 1 ? "MULTIPLE_FIELDS_MOVED_TO_ONEOF"
                                                             : "FIELD_MOVED_TO_EXISTING_ONEOF",
                     *independent[1], *independent[0]);
    }

    /// A reader would take a removed field for no choice at all. Only a whole oneof may be removed.
    void check_removed_fields(const pb::Descriptor& reader, const pb::OneofDescriptor& oneof) {
        std::vector<const Field*> removed;
        for (int i = 0; i < oneof.field_count() && budget_.spend(); ++i)
            if (counterpart(*oneof.field(i), reader) == nullptr) removed.push_back(oneof.field(i));
        const pb::OneofDescriptor* kept = reader.FindOneofByName(oneof.name());
        if (std::ssize(removed) == oneof.field_count() &&
            (kept == nullptr || kept->field(0)->real_containing_oneof() == nullptr))
            return;
        for (const Field* field : removed)
            report("ONEOF_FIELD_REMOVED", field_path(*field),
                   fmt::format("the oneof {} has field {} in {}, but not in {}", oneof.name(),
                               field->number(), options_.writer(), options_.reader()),
                   options_.reader_is_new
                       ? "keep it there, and mark it as deprecated"
                       : "put it outside the oneof, or use BACKWARD compatibility");
    }

    void report_oneof(std::string_view rule, const Field& field, const Field& other) {
        report(rule, field_path(field),
               fmt::format("{} can set both this field and {}, but {} has them in the oneof {}",
                           options_.writer(), other.name(), options_.reader(),
                           field.containing_oneof()->name()),
               options_.reader_is_new ? "leave them apart, or use a new number inside the oneof"
                                      : "keep them in one oneof");
    }

    void report_required(std::string_view rule, const Field& field, bool in_reader) {
        const bool added = in_reader == options_.reader_is_new;
        report(rule, field_path(field),
               fmt::format("the new schema {} the required field {}", added ? "adds" : "removes",
                           field.number()),
               added ? "make it optional" : "keep it");
    }

    void report_change(std::string_view rule, std::string path, std::string_view subject,
                       std::string_view in_reader, std::string_view in_writer, std::string remedy) {
        report(rule, std::move(path),
               fmt::format("{} was {} and is now {}", subject,
                           options_.reader_is_new ? in_writer : in_reader,
                           options_.reader_is_new ? in_reader : in_writer),
               std::move(remedy));
    }

    void report(std::string_view rule, std::string path, std::string_view cause,
                std::string remedy) {
        if (found_.size() < kMaxIncompatibilities)
            found_.push_back(
                {std::string(rule), std::move(path), unescape_packages(cause), std::move(remedy)});
    }

    bool proceed() { return found_.size() < kMaxIncompatibilities && budget_.spend(); }

    const CompareOptions& options_;
    Budget& budget_;
    std::set<MessagePair> seen_;
    std::deque<MessagePair> pending_;
    Incompatibilities found_;
};

}  // namespace

base::Result<Incompatibilities> compare_files(const pb::FileDescriptor& reader,
                                              const pb::FileDescriptor& writer,
                                              const CompareOptions& options, Budget& budget) {
    return FileComparison(options, budget).run(reader, writer);
}

}  // namespace registry::protobuf
