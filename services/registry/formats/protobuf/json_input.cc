#include "services/registry/formats/protobuf/json_input.h"

#include <fmt/core.h>

#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <vector>

#include "services/registry/formats/json_text.h"
#include "services/registry/formats/protobuf/builtins.h"
#include "services/registry/formats/protobuf/record.h"
#include "services/registry/formats/protobuf/record_json.h"

namespace registry::protobuf {
namespace {

bool has_well_known_type(const pb::FieldDescriptor& field, pb::Descriptor::WellKnownType type) {
    return field.message_type() != nullptr && field.message_type()->well_known_type() == type;
}

bool accepts_null(const pb::FieldDescriptor& field) {
    return has_well_known_type(field, pb::Descriptor::WELLKNOWNTYPE_VALUE) ||
           (field.enum_type() != nullptr &&
            field.enum_type()->full_name() == "google.protobuf.NullValue");
}

bool holds_any_json(const pb::Descriptor& type) {
    return type.well_known_type() == pb::Descriptor::WELLKNOWNTYPE_VALUE ||
           type.well_known_type() == pb::Descriptor::WELLKNOWNTYPE_LISTVALUE ||
           type.well_known_type() == pb::Descriptor::WELLKNOWNTYPE_STRUCT;
}

bool is_integer_field(const pb::FieldDescriptor& field) {
    using Type = pb::FieldDescriptor;
    return field.cpp_type() == Type::CPPTYPE_INT32 || field.cpp_type() == Type::CPPTYPE_INT64 ||
           field.cpp_type() == Type::CPPTYPE_UINT32 || field.cpp_type() == Type::CPPTYPE_UINT64 ||
           field.cpp_type() == Type::CPPTYPE_ENUM;
}

/// Also rewrites integers without their point and exponent. The parser has bounded the nesting.
class InputCheck {
  public:
    explicit InputCheck(const pb::DescriptorPool& pool) : pool_(pool) {}

    /// After a failure: "PATH: CAUSE".
    std::string error() const {
        return path_.empty() ? cause_ : excerpt(path_.substr(1)) + ": " + cause_;
    }

    bool check_message(const pb::Descriptor& type, OrderedJson& value) {
        if (holds_any_json(type)) return true;
        if (value.is_array()) return reject("expected one value, not a list");
        if (!value.is_object()) {
            const bool is_wrapper = is_well_known(type) && type.field_count() == 1;
            return !is_wrapper || check_value(*type.field(0), value);
        }
        if (type.well_known_type() == pb::Descriptor::WELLKNOWNTYPE_ANY) return check_any(value);
        const FieldsByKey& fields = fields_of(type);
        std::set<const pb::FieldDescriptor*> seen;
        for (auto member = value.begin(); member != value.end(); ++member) {
            const auto found = fields.find(member.key());
            if (found == fields.end()) continue;
            if (!seen.insert(found->second).second) reject("the field is given under both names");
            else if (check_field(*found->second, *member)) continue;
            return failed_in("." + member.key());
        }
        return true;
    }

  private:
    using FieldsByKey = std::map<std::string, const pb::FieldDescriptor*>;

    bool reject(std::string cause) {
        cause_ = std::move(cause);
        return false;
    }

    bool failed_in(const std::string& step) {
        path_.insert(0, step);
        return false;
    }

    const FieldsByKey& fields_of(const pb::Descriptor& type) {
        const auto [entry, is_new] = fields_.try_emplace(&type);
        FieldsByKey& fields = entry->second;
        if (!is_new) return fields;
        for (int i = 0; i < type.field_count(); ++i)
            fields.emplace(type.field(i)->json_name(), type.field(i));
        for (int i = 0; i < type.field_count(); ++i)
            fields.emplace(type.field(i)->name(), type.field(i));
        for (const pb::FieldDescriptor* extension : extensions_of(type))
            fields.emplace(extension_key(*extension), extension);
        return fields;
    }

    bool check_any(OrderedJson& any) {
        const auto url = any.find("@type");
        if (url == any.end() || !url->is_string()) return true;
        const pb::Descriptor* type = find_type_by_url(pool_, url->get_ref<const std::string&>());
        if (type == nullptr) return true;
        if (!is_well_known(*type)) return check_message(*type, any);
        const auto value = any.find("value");
        return value == any.end() || check_message(*type, *value) || failed_in(".value");
    }

    /// Null means that the field is absent, and a single value is a list of one.
    bool check_field(const pb::FieldDescriptor& field, OrderedJson& value) {
        if (value.is_null()) return true;
        if (field.is_map()) return check_map(*field.message_type()->map_value(), value);
        if (!field.is_repeated() || !value.is_array()) return check_value(field, value);
        for (size_t i = 0; i < value.size(); ++i)
            if (!check_element(field, value[i])) return failed_in(fmt::format("[{}]", i));
        return true;
    }

    bool check_map(const pb::FieldDescriptor& values, OrderedJson& map) {
        if (!map.is_object()) return reject("expected an object, not " + json_excerpt(map));
        for (auto entry = map.begin(); entry != map.end(); ++entry)
            if (!check_element(values, *entry)) return failed_in("." + entry.key());
        return true;
    }

    bool check_element(const pb::FieldDescriptor& field, OrderedJson& value) {
        if (!value.is_null()) return check_value(field, value);
        return accepts_null(field) || reject("a list or map can't hold null; leave it out");
    }

    bool check_value(const pb::FieldDescriptor& field, OrderedJson& value) {
        if (field.message_type() != nullptr) return check_message(*field.message_type(), value);
        if (value.is_array()) return reject("expected one value, not a list");
        if (!value.is_binary() || !is_integer_field(field)) return true;
        OrderedJson integer = exact_integer(value);
        if (integer.is_null())
            return reject(
                fmt::format("expected {}, not {}", field.type_name(), json_excerpt(value)));
        value = std::move(integer);
        return true;
    }

    const pb::DescriptorPool& pool_;
    std::map<const pb::Descriptor*, FieldsByKey> fields_;
    std::string path_;
    std::string cause_;
};

}  // namespace

base::Result<std::string> checked_json_input(const pb::Descriptor& type, std::string_view json) {
    ASSIGN_OR_RETURN(OrderedJson value, parse_input_record(json));
    InputCheck check(*type.file()->pool());
    if (!check.check_message(type, value))
        return base::invalid(
            fmt::format("the JSON is not a valid {}: {}", real_name(type), check.error()));
    std::string text;
    append_json(text, value);
    return text;
}

}  // namespace registry::protobuf
