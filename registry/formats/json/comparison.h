#pragma once
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "registry/formats/json/shape.h"
#include "registry/formats/schema.h"

namespace registry::json_schema {

/// Whether a reader's schema accepts what a writer's does, by the rules of Confluent's registry.
/// They are no proof: they ignore changes within `if`, `contains`, `propertyNames`,
/// `patternProperties` and `unevaluated*`, and `required` names that `properties` lacks.
///
/// Each pair of shapes is first decided silently, and once. The pairs that fail are then walked
/// again for the messages. In all methods `w` belongs to the writer and `r` to the reader.
class Comparison {
  public:
    Comparison(const CompareOptions& options, Budget& budget)
        : options_(options), budget_(budget) {}

    base::Result<Incompatibilities> run(const Node& w, const Node& r);

  private:
    using Pair = std::pair<Shape, Shape>;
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

    // comparison.cc
    bool fits(Shape w, Shape r);
    /// Fails the current pair unless this one fits. `step` extends the path.
    void compare(Shape w, Shape r, std::string_view step = "");
    void walk(Shape w, Shape r);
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

    // compare_containers.cc
    void compare_arrays(const ArrayRules& w, const ArrayRules& r);
    void compare_tuple_item(const ArrayRules& w, const ArrayRules& r, size_t position);
    void compare_objects(const ObjectRules& w, const ObjectRules& r);
    void compare_reader_property(const ObjectRules& w, const ObjectRules& r, std::string_view name);
    void compare_writer_property(const Node* w, const ObjectRules& r, std::string_view name);
    std::vector<Shape> undeclared_shapes(const ObjectRules& rules, std::string_view name);
    void compare_dependencies(const ObjectRules& w, const ObjectRules& r);
    void compare_extras(Shape w, Shape r, const Extras& extras, bool may_narrow);

    // compare_combined.cc
    void compare_with_combined(Shape w, Shape r);
    void compare_combined(Shape w, Shape r);
    void match_parts(const std::vector<Shape>& w, const std::vector<Shape>& r, bool of_reader);
    bool is_duplicate(Shape a, Shape b);
    bool explain_by(Shape w, Shape r);

    const CompareOptions options_;
    Budget& budget_;
    /// A pair that is still being decided counts as fitting, which ends cycles.
    std::map<Pair, bool> verdicts_;
    /// The pairs that fit, oldest first. Each may rest on the assumption that an older one does.
    std::vector<Pair> fitting_;
    std::set<Pair> explained_;
    size_t depth_ = 0;
    bool too_deep_ = false;
    /// Of the current walk.
    bool explaining_ = true;
    bool failed_ = false;
    std::string path_ = "$";
    Incompatibilities found_;
};

}  // namespace registry::json_schema
