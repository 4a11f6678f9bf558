#include "services/registry/formats/avro/defaults.h"

#include <fmt/core.h>

#include <algorithm>

namespace registry::avro {
namespace {

class DefaultChecker {
  public:
    bool exceeded_limits() const { return too_deep_ || budget_.exhausted(); }

    bool fits(const Type& type, const OrderedJson& value, size_t depth) {
        // A record's default may omit fields, whose own defaults can lead back to that record.
        too_deep_ |= depth > kMaxRecordDepth;
        if (too_deep_ || !budget_.spend()) return false;
        switch (type.kind) {
            case Kind::Null:
                return value.is_null();
            case Kind::Boolean:
                return value.is_boolean();
            case Kind::Int:
            case Kind::Long:
                return is_integer_of(type.kind, value);
            case Kind::Float:
            case Kind::Double:
                return value.is_number();
            case Kind::Array:
                return value.is_array() && elements_fit(type, value, depth);
            case Kind::Map:
                return value.is_object() && elements_fit(type, value, depth);
            case Kind::Record:
                return value.is_object() && fields_fit(type, value, depth);
            case Kind::Union:
                return std::ranges::any_of(
                    type.branches, [&](const Type* branch) { return fits(*branch, value, depth); });
            default:
                return value.is_string();
        }
    }

  private:
    bool elements_fit(const Type& type, const OrderedJson& value, size_t depth) {
        return std::all_of(value.begin(), value.end(), [&](const OrderedJson& element) {
            return fits(*type.element, element, depth + 1);
        });
    }

    bool fields_fit(const Type& record, const OrderedJson& value, size_t depth) {
        if (!budget_.spend(record.fields.size() + value.size())) return false;
        const auto values = field_values(record, value);
        for (size_t i = 0; i < values.size(); ++i) {
            const Field& field = record.fields[i];
            const OrderedJson* given = values[i] != nullptr ? values[i] : field.default_value;
            if (given == nullptr || !fits(*field.type, *given, depth + 1)) return false;
        }
        return true;
    }

    Budget budget_;
    bool too_deep_ = false;
};

}  // namespace

base::Status check_defaults(const Graph& graph) {
    DefaultChecker checker;
    for (size_t i = graph.first_own_type; i < graph.types.size(); ++i) {
        for (const Field& field : graph.types[i].fields) {
            const OrderedJson* value = field.default_value;
            if (value == nullptr || checker.fits(*field.type, *value, 0)) continue;
            const std::string path = path_text(graph.types[i], {{.field = field.name}});
            if (checker.exceeded_limits())
                return base::exhausted(fmt::format(
                    "{}: the default is too large or too deep with the defaults of the fields that "
                    "it omits; simplify it",
                    path));
            return base::invalid(fmt::format(
                "{}: the default {} does not fit the type {}; {}", path, json_excerpt(*value),
                type_text(*field.type),
                value->is_null() ? "make the type a union with \"null\"" : "change one of them"));
        }
    }
    return base::ok();
}

bool is_integer_of(Kind kind, const OrderedJson& value) {
    const int64_t max = kind == Kind::Int ? INT32_MAX : INT64_MAX;
    if (value.is_number_unsigned()) return value.get<uint64_t>() <= static_cast<uint64_t>(max);
    return value.is_number_integer() && value.get<int64_t>() >= -max - 1;
}

std::vector<const OrderedJson*> field_values(const Type& record, const OrderedJson& object) {
    std::vector<const OrderedJson*> values(record.fields.size());
    for (const auto& member : object.get_ref<const OrderedJson::object_t&>())
        if (const auto position = record.position(member.first)) values[*position] = &member.second;
    return values;
}

}  // namespace registry::avro
