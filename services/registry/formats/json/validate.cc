#include "services/registry/formats/json/validate.h"

#include <fmt/core.h>

#include <algorithm>

#include "services/registry/formats/schema.h"

namespace registry::json_schema {
namespace {

/// These stop a schema whose work grows exponentially. A broker also limits the time of a batch.
constexpr uint64_t kStepsPerRecord = 250'000;
constexpr uint64_t kStepsPerRecordByte = 256;
/// Each level of a record may pass through references and combinators.
constexpr size_t kMaxValidationDepth = 4 * kMaxRecordDepth;

Type type_of(const OrderedJson& value) {
    if (value.is_object()) return Type::Object;
    if (value.is_string()) return Type::String;
    if (value.is_array()) return Type::Array;
    if (value.is_number()) return is_integer(value) ? Type::Integer : Type::Number;
    return value.is_null() ? Type::Null : Type::Boolean;
}

std::string type_names(uint32_t types) {
    std::string text;
    for (size_t i = 0; i < kTypeNames.size(); ++i)
        if (types & bit(i)) text.append(text.empty() ? "" : " or ").append(kTypeNames[i]);
    return text;
}

size_t code_points(std::string_view utf8) {
    return std::count_if(utf8.begin(), utf8.end(), [](char c) { return (c & 0xC0) != 0x80; });
}

/// Which members or elements of a value the schemas have evaluated. Empty unless
/// `unevaluatedProperties` or `unevaluatedItems` needs to know.
using Evaluated = std::vector<bool>;

void mark(Evaluated& evaluated, size_t position) {
    if (!evaluated.empty()) evaluated[position] = true;
}

class Validator {
  public:
    Validator(uint64_t steps, base::TimeLimit& time) : steps_(steps), budget_(steps, &time) {}

    base::Status run(const Node& root, const OrderedJson& record) {
        const bool valid = check(root, record);
        RETURN_IF_ERROR(error_);
        return valid ? base::ok() : base::invalid(fmt::format("${}: {}", path_, violation_));
    }

  private:
    bool check(const Node& node, const OrderedJson& value) {
        Evaluated untracked;
        return check(node, value, untracked);
    }

    bool check(const Node& node, const OrderedJson& value, Evaluated& outer) {
        if (depth_ == kMaxValidationDepth)
            return stop(base::exhausted(fmt::format(
                "checking the record nests more than {} schemas; the schema may refer to itself "
                "without end",
                kMaxValidationDepth)));
        const Node* rest = nullptr;
        if (node.logic && value.is_object()) rest = node.logic->unevaluated_properties;
        if (node.logic && value.is_array()) rest = node.logic->unevaluated_items;
        Evaluated evaluated(rest ? value.size() : outer.size());
        if (!spend(1 + evaluated.size())) return false;
        ++depth_;
        const bool valid = check_value(node, value) && check_by_type(node, value, evaluated) &&
                           (!node.ref || check(*node.ref, value, evaluated)) &&
                           (!node.logic || check_logic(*node.logic, value, evaluated)) &&
                           (!rest || check_unevaluated(*rest, value, evaluated));
        --depth_;
        for (size_t i = 0; valid && i < outer.size(); ++i)
            if (rest || evaluated[i]) outer[i] = true;
        return valid;
    }

    /// A check whose failure is not yet a violation.
    bool probe(const Node& node, const OrderedJson& value, Evaluated& evaluated) {
        ++probes_;
        const bool valid = check(node, value, evaluated);
        --probes_;
        return valid;
    }

    bool probe(const Node& node, const OrderedJson& value) {
        Evaluated untracked;
        return probe(node, value, untracked);
    }

    bool check_member(const Node& node, std::string_view name, const OrderedJson& value) {
        if (check(node, value)) return true;
        if (probes_ == 0) path_.insert(0, property_step(name));
        return false;
    }

    bool check_element(const Node& node, const OrderedJson& array, size_t position) {
        if (check(node, array[position])) return true;
        if (probes_ == 0) path_.insert(0, fmt::format("[{}]", position));
        return false;
    }

    bool check_value(const Node& node, const OrderedJson& value) {
        if (node.rejects_all) return violate("the schema does not allow it");
        if (node.unresolved_ref)
            return stop(base::precondition(fmt::format(
                "the record can't be checked: the schema refers to {}, which is not registered",
                quoted_name(text_of(*node.unresolved_ref)))));
        if (node.is_ref_ambiguous)
            return stop(base::precondition(
                "the record can't be checked: a \"$dynamicRef\" or \"$recursiveRef\" "
                "has several possible targets; use \"$ref\" in the schema"));
        const Type type = type_of(value);
        const uint32_t types = bit(type) | (type == Type::Integer ? bit(Type::Number) : 0);
        if (node.types && !(node.types & types))
            return probes_ == 0 &&
                   violate("expected {}, found {}", type_names(node.types), type_names(bit(type)));
        if (!node.enumeration && !node.constant) return true;
        const std::string key = value_key(value);
        if (!spend_on_key(key)) return false;
        if (node.constant && !node.constant->contains(key))
            return probes_ == 0 && violate("expected {}", shortened(*node.constant->begin()));
        return !node.enumeration || node.enumeration->contains(key) ||
               violate("not one of the values of \"enum\"");
    }

    bool check_by_type(const Node& node, const OrderedJson& value, Evaluated& evaluated) {
        if (node.string && value.is_string()) return check_string(*node.string, text_of(value));
        if (node.number && value.is_number()) return check_number(*node.number, value);
        if (node.array && value.is_array()) return check_array(*node.array, value, evaluated);
        if (node.object && value.is_object()) return check_object(*node.object, value, evaluated);
        return true;
    }

    bool check_count(const Range& range, size_t count, std::string_view unit) {
        const auto actual = static_cast<long double>(count);
        if (range.min && actual < number_of(*range.min))
            return violate("has {} {}, and the minimum is {}", count, unit,
                           json_excerpt(*range.min));
        if (range.max && actual > number_of(*range.max))
            return violate("has {} {}, and the maximum is {}", count, unit,
                           json_excerpt(*range.max));
        return true;
    }

    bool check_string(const StringRules& rules, std::string_view text) {
        if ((rules.length.min || rules.length.max) &&
            !(spend(steps_for(text)) && check_count(rules.length, code_points(text), "characters")))
            return false;
        return !rules.pattern || matches(*rules.pattern, text) ||
               violate("does not match the pattern {}", quoted_name(rules.pattern->text));
    }

    bool matches(const Pattern& pattern, std::string_view text) {
        if (!spend(steps_for(text))) return false;
        if (!pattern.usable()) return stop_at_pattern(pattern.explanation());
        const uint64_t worst_case = pattern.steps_to_match(text);
        if (worst_case > Pattern::kMaxStepsToMatch)
            return stop_at_pattern(
                fmt::format("the pattern {} is too large for a string of {} bytes",
                            quoted_name(pattern.text), text.size()));
        return budget_.has_time_for(worst_case) ? pattern.matches(text) : stop(budget_.error());
    }

    bool stop_at_pattern(const std::string& problem) {
        return stop(base::precondition(
            fmt::format("the record can't be checked: {}; simplify it in the schema", problem)));
    }

    bool check_number(const NumberRules& rules, const OrderedJson& value) {
        const long double number = number_of(value);
        if (rules.exclusive.min && number <= number_of(*rules.exclusive.min))
            return violate("must be greater than {}", json_excerpt(*rules.exclusive.min));
        if (rules.exclusive.max && number >= number_of(*rules.exclusive.max))
            return violate("must be less than {}", json_excerpt(*rules.exclusive.max));
        if (rules.inclusive.min && number < number_of(*rules.inclusive.min))
            return violate("must be at least {}", json_excerpt(*rules.inclusive.min));
        if (rules.inclusive.max && number > number_of(*rules.inclusive.max))
            return violate("must be at most {}", json_excerpt(*rules.inclusive.max));
        return !rules.multiple_of || is_multiple(value, *rules.multiple_of) ||
               violate("must be a multiple of {}", json_excerpt(*rules.multiple_of));
    }

    bool check_array(const ArrayRules& rules, const OrderedJson& array, Evaluated& evaluated) {
        if (!check_count(rules.size, array.size(), "items")) return false;
        const Node* rest = rules.rest();
        for (size_t i = 0; i < array.size(); ++i) {
            const Node* item = i < rules.tuple.size() ? rules.tuple[i] : rest;
            if (!item) break;
            if (!check_element(*item, array, i)) return false;
            mark(evaluated, i);
        }
        return (!rules.unique || check_unique(array)) &&
               (!rules.contains || check_contains(rules, array, evaluated));
    }

    bool check_unique(const OrderedJson& array) {
        Values seen;
        for (size_t i = 0; i < array.size(); ++i) {
            std::string key = value_key(array[i]);
            if (!spend_on_key(key)) return false;
            if (!seen.insert(std::move(key)).second)
                return violate("item {} repeats an earlier one, but \"uniqueItems\" is set", i);
        }
        return true;
    }

    bool check_contains(const ArrayRules& rules, const OrderedJson& array, Evaluated& evaluated) {
        size_t count = 0;
        for (size_t i = 0; i < array.size() && error_.ok(); ++i) {
            if (!probe(*rules.contains, array[i])) continue;
            ++count;
            mark(evaluated, i);
        }
        if (count == 0 && !rules.contains_count.min) return violate("no item matches \"contains\"");
        return check_count(rules.contains_count, count, "items that match \"contains\"");
    }

    bool check_object(const ObjectRules& rules, const OrderedJson& object, Evaluated& evaluated) {
        if (!check_count(rules.size, object.size(), "properties")) return false;
        size_t position = 0;
        size_t required = 0;
        for (const auto& [name, value] : members(object)) {
            if (!spend(steps_for(name))) return false;
            if (rules.property_names && !probe(*rules.property_names, OrderedJson(name)))
                return violate("the name {} does not match \"propertyNames\"", quoted_name(name));
            if (!check_property(rules, name, value, evaluated, position++)) return false;
            required += rules.required.count(name);
        }
        const bool has_dependencies =
            !rules.dependent_names.empty() || !rules.dependent_schemas.empty();
        return (required == rules.required.size() && !has_dependencies) ||
               check_presence(rules, object, evaluated);
    }

    bool check_property(const ObjectRules& rules, std::string_view name, const OrderedJson& value,
                        Evaluated& evaluated, size_t position) {
        const auto declared = rules.properties.find(name);
        bool known = declared != rules.properties.end();
        if (known && !check_member(*declared->second, name, value)) return false;
        for (const auto& [pattern, node] : rules.patterns) {
            const bool applies = matches(*pattern, name);
            if (!error_.ok() || (applies && !check_member(*node, name, value))) return false;
            known |= applies;
        }
        if (known || rules.additional) mark(evaluated, position);
        return known || !rules.additional || check_member(*rules.additional, name, value);
    }

    bool check_presence(const ObjectRules& rules, const OrderedJson& object, Evaluated& evaluated) {
        Names present;
        for (const auto& member : members(object)) present.insert(member.first);
        if (!check_required(rules.required, present)) return false;
        for (const std::string_view name : present) {
            const auto names = rules.dependent_names.find(name);
            if (names != rules.dependent_names.end() && !check_required(names->second, present))
                return false;
            const auto node = rules.dependent_schemas.find(name);
            if (node != rules.dependent_schemas.end() && !check(*node->second, object, evaluated))
                return false;
        }
        return true;
    }

    bool check_required(const Names& required, const Names& present) {
        for (const std::string_view name : required) {
            if (!spend(steps_for(name))) return false;
            if (!present.contains(name))
                return violate("the required property {} is missing", quoted_name(name));
        }
        return true;
    }

    bool check_logic(const LogicRules& rules, const OrderedJson& value, Evaluated& evaluated) {
        for (const Node* node : rules.all_of)
            if (!check(*node, value, evaluated)) return false;
        // Every branch that matches counts as evaluated, so all must be tried if that is tracked.
        const size_t enough = evaluated.empty() ? 1 : rules.any_of.size();
        if (!rules.any_of.empty() && count_matches(rules.any_of, value, evaluated, enough) == 0)
            return violate("matches no branch of \"anyOf\"");
        if (const size_t count = count_matches(rules.one_of, value, evaluated, 2);
            !rules.one_of.empty() && count != 1)
            return violate("matches {} branch of \"oneOf\"", count == 0 ? "no" : "more than one");
        if (rules.negated && probe(*rules.negated, value)) return violate("matches \"not\"");
        if (!rules.condition) return true;
        const Node* branch =
            probe(*rules.condition, value, evaluated) ? rules.if_true : rules.if_false;
        return !branch || check(*branch, value, evaluated);
    }

    size_t count_matches(const Nodes& branches, const OrderedJson& value, Evaluated& evaluated,
                         size_t enough) {
        size_t count = 0;
        for (size_t i = 0; i < branches.size() && count < enough && error_.ok(); ++i)
            if (probe(*branches[i], value, evaluated)) ++count;
        return count;
    }

    bool check_unevaluated(const Node& node, const OrderedJson& value, const Evaluated& evaluated) {
        for (size_t i = 0; i < evaluated.size(); ++i) {
            if (evaluated[i]) continue;
            const auto* member = value.is_object() ? members(value).data() + i : nullptr;
            if (member ? !check_member(node, member->first, member->second)
                       : !check_element(node, value, i))
                return false;
        }
        return true;
    }

    bool spend(uint64_t steps) {
        if (!error_.ok()) return false;
        if (budget_.spend(steps)) return true;
        if (budget_.is_out_of_time()) return stop(budget_.error());
        return stop(base::exhausted(fmt::format(
            "checking the record takes more than {} steps; simplify the schema's combinators",
            steps_)));
    }

    bool spend_on_key(const std::string& key) { return spend(key.size() / 8); }

    template <class... Args>
    bool violate(fmt::format_string<Args...> format, Args&&... args) {
        if (probes_ == 0) violation_ = fmt::format(format, std::forward<Args>(args)...);
        return false;
    }

    /// Ends the validation without a verdict.
    bool stop(const base::Status& error) {
        error_.Update(error);
        return false;
    }

    const uint64_t steps_;
    Budget budget_;
    size_t depth_ = 0;
    size_t probes_ = 0;
    base::Status error_;
    std::string violation_;
    std::string path_;
};

}  // namespace

base::Status validate_record(const Node& root, const OrderedJson& record, size_t record_bytes,
                             base::TimeLimit& time) {
    const uint64_t steps = kStepsPerRecord + kStepsPerRecordByte * record_bytes;
    return Validator(steps, time).run(root, record);
}

}  // namespace registry::json_schema
