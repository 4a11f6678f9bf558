#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "services/registry/formats/json/applicators.h"
#include "services/registry/formats/json/shape.h"
#include "services/registry/formats/schema.h"

namespace registry::json_schema {

/// Whether a reader's schema accepts every record that a writer's does. A change passes only if a
/// rule proves that, or if it is one that Confluent's registry tolerates on purpose:
///
/// - a property with a default becomes required;
/// - a branch of `oneOf` is added or widened, though a record may then match two (see warnings.h);
/// - Kafka Connect's decimal changes between string and number;
/// - with the LENIENT policy, properties come and go, and a `type` that keywords imply is added.
///
/// Each pair of shapes is first decided silently, and once. The pairs that fail are then walked
/// again for the messages. In all methods `w` belongs to the writer and `r` to the reader.
class Comparison {
  public:
    Comparison(const CompareOptions& options, Budget& budget)
        : options_(options), budget_(budget) {}

    base::Result<Incompatibilities> run(const Node& w, const Node& r);

  private:
    /// The writer, the reader and `exact_`.
    using Pair = std::tuple<Shape, Shape, bool>;
    struct Remedy {
        /// Users edit the new schema, which is the reader in a backward check.
        std::string_view backward;
        std::string_view forward;
    };
    /// The items or the properties that a schema does not list.
    struct Extras {
        std::string_view noun;
        std::string_view rule;
        std::string_view step;
    };
    static constexpr Extras kExtraItems{"items", "ADDITIONAL_ITEMS", "[*]"};
    static constexpr Extras kExtraProperties{"properties", "ADDITIONAL_PROPERTIES", ".*"};
    /// The schemas of the value of a property.
    struct PropertyShapes {
        /// It matches all of these.
        std::vector<Shape> certain;
        /// If there are none of those, it matches one of these. The last is unlisted_shape().
        std::vector<Shape> possible;
    };
    /// The path step of a property or item that the writer evaluates and the reader may reject.
    using Gap = std::optional<std::string>;

    // comparison.cc
    bool fits(Shape w, Shape r);
    /// Tolerates nothing. Under `not`, `if` and `maxContains`, a tolerated change would have
    /// another effect than the intended one.
    bool fits_exactly(const Node* w, const Node* r);
    bool are_equivalent(const Node* a, const Node* b);
    bool is_lenient() const { return options_.lenient && !exact_; }
    /// Fails the current pair unless this one fits. `step` extends the path.
    void compare(Shape w, Shape r, std::string_view step = "");
    void walk(Shape w, Shape r);
    void compare_same_family(Shape w, Shape r);
    void compare_extras(Shape w, Shape r, const Extras& extras, bool may_narrow);
    /// In `cause`, {0} is the reader, {1} the writer and {2} the `detail`.
    void fail(std::string_view rule, std::string_view step, std::string_view cause, Remedy remedy,
              std::string_view detail = "");
    void fail_kinds(std::string_view rule, Shape w, Shape r);
    /// False once the current walk can't add anything.
    bool proceed(uint64_t steps = 1);

    // compare_scalars.cc
    void compare_limit(std::string_view keyword, std::string_view rule, const OrderedJson* w,
                       const OrderedJson* r);
    void compare_strings(const StringRules& w, const StringRules& r);
    void compare_numbers(const NumberRules& w, const NumberRules& r);
    void compare_values(const Values& w, const Values& r);

    // compare_arrays.cc
    void compare_arrays(const ArrayRules& w, const ArrayRules& r);
    void compare_tuple_item(const ArrayRules& w, const ArrayRules& r, size_t position);
    void compare_contains(const ArrayRules& w, const ArrayRules& r);

    // compare_objects.cc
    void compare_objects(const Node& w, const ObjectRules& r);
    void compare_reader_property(const Node& w, const ObjectRules& r, std::string_view name);
    void compare_writer_property(const Node& w, const ObjectRules& r, std::string_view name);
    void compare_with_closed(Shape w, std::string_view step);
    void compare_value(const Node& w, std::string_view name, Shape r);
    void compare_patterns(const Node& w, const ObjectRules& r);
    void compare_added_pattern(const Node& w, const Pattern& pattern, Shape r);
    void compare_dependencies(const ObjectRules& w, const ObjectRules& r);
    PropertyShapes property_shapes(const Node& node, std::string_view name);
    Shape unlisted_shape(const Node& node, std::optional<std::string_view> name);
    std::optional<bool> pattern_matches(const Pattern& pattern, std::string_view name);

    // compare_unevaluated.cc
    void compare_unevaluated(Shape w, Shape r);
    /// `closed` is the writer's shape and `rest` the reader's schema for what is unevaluated.
    /// `applied` are the reader's schemas that apply whenever `w` does.
    Gap find_gap(const Node& w, const Nodes& applied, Shape closed, Shape rest);
    Gap find_branch_gap(const Branch& w, const Nodes& applied, Shape closed, Shape rest);
    Gap find_property_gap(const ObjectRules& w, const Nodes& applied, Shape rest);
    Gap find_item_gap(const ArrayRules& w, const Nodes& applied, Shape rest);
    bool implies(const Branch& w, const Branch& r);

    // compare_combined.cc
    void compare_with_combined(Shape w, Shape r);
    void compare_combined(Shape w, Shape r);
    void match_parts(const std::vector<Shape>& w, const std::vector<Shape>& r, bool of_reader);
    bool is_duplicate(Shape a, Shape b);
    bool explain_by(Shape w, Shape r);
    bool has_same_branches(Shape w, Shape r);
    void compare_conditionals(const LogicRules& w, const LogicRules& r);

    const CompareOptions options_;
    Budget& budget_;
    /// A pair that is still being decided counts as fitting, which ends cycles.
    std::map<Pair, bool> verdicts_;
    /// The pairs that fit, oldest first. Each may rest on the assumption that an older one does.
    std::vector<Pair> fitting_;
    std::set<Pair> explained_;
    size_t depth_ = 0;
    bool too_deep_ = false;
    /// These describe the current walk.
    bool explaining_ = true;
    bool exact_ = false;
    bool failed_ = false;
    std::string path_ = "$";
    Incompatibilities found_;
};

}  // namespace registry::json_schema
