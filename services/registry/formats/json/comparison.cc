#include "services/registry/formats/json/comparison.h"

#include <fmt/core.h>

namespace registry::json_schema {
namespace {

/// A verdict is kept, so it costs more than a step.
constexpr uint64_t kStepsPerVerdict = 2;

/// The kind whose rules apply.
Kind family_of(Kind kind) {
    if (kind == Kind::Integer) return Kind::Number;
    return kind == Kind::Const ? Kind::Enum : kind;
}

const Values& values_of(Shape shape) {
    return shape.kind == Kind::Const ? *shape.node->constant : *shape.node->enumeration;
}

}  // namespace

base::Result<Incompatibilities> Comparison::run(const Node& w, const Node& r) {
    compare(shape_of(&w), shape_of(&r));
    if (budget_.exhausted()) return budget_.error();
    if (too_deep_)
        return base::exhausted(
            fmt::format("comparing the schemas nests more than {} of their parts; simplify the "
                        "schema, or set the subject's compatibility to NONE",
                        kMaxComparisonDepth));
    return std::move(found_);
}

bool Comparison::proceed(uint64_t steps) {
    if (too_deep_ || !budget_.spend(steps)) return false;
    return explaining_ ? found_.size() < kMaxIncompatibilities : !failed_;
}

bool Comparison::fits(Shape w, Shape r) {
    if (w.kind == Kind::Nothing || r.kind == Kind::Anything) return true;
    const Pair pair{w, r, exact_};
    if (const auto known = verdicts_.find(pair); known != verdicts_.end()) return known->second;
    if (too_deep_ || !budget_.spend(kStepsPerVerdict)) return false;
    verdicts_[pair] = true;
    const size_t older = fitting_.size();
    fitting_.push_back(pair);

    const bool was_explaining = std::exchange(explaining_, false);
    const bool had_failed = std::exchange(failed_, false);
    walk(w, r);
    explaining_ = was_explaining;
    if (!std::exchange(failed_, had_failed)) return true;

    for (; fitting_.size() > older; fitting_.pop_back()) verdicts_.erase(fitting_.back());
    verdicts_[pair] = false;
    return false;
}

bool Comparison::fits_exactly(const Node* w, const Node* r) {
    const bool was_exact = std::exchange(exact_, true);
    const bool result = fits(shape_of(w), shape_of(r));
    exact_ = was_exact;
    return result;
}

bool Comparison::are_equivalent(const Node* a, const Node* b) {
    return fits_exactly(a, b) && fits_exactly(b, a);
}

void Comparison::compare(Shape w, Shape r, std::string_view step) {
    if (!proceed() || fits(w, r)) return;
    failed_ = true;
    if (!explaining_ || !explained_.emplace(w, r, exact_).second) return;
    const size_t length = path_.size();
    path_ += step;
    walk(w, r);
    path_.resize(length);
}

void Comparison::walk(Shape w, Shape r) {
    too_deep_ |= ++depth_ > kMaxComparisonDepth;
    if (too_deep_) {
        failed_ = true;
    } else if (exact_ && r.kind == Kind::OneOf) {
        if (!has_same_branches(w, r)) failed_ = true;
    } else if (w.is_combined() && r.is_combined()) {
        compare_combined(w, r);
    } else if (family_of(w.kind) == family_of(r.kind)) {
        compare_same_family(w, r);
    } else if (exact_ || !w.node || !w.node->is_connect_bytes || !r.node->is_connect_bytes) {
        // Kafka Connect writes a decimal as a string or as a number, and reads both.
        compare_with_combined(w, r);
    }
    --depth_;
}

/// The switch has no default, so that a new kind does not compile without a rule.
void Comparison::compare_same_family(Shape w, Shape r) {
    if (r.kind <= Kind::Object && !w.node->types && r.node->types && !is_lenient())
        fail("TYPE_NARROWED", "", "{0} expects {2}, but {1} has no \"type\" and so allows any",
             {"remove \"type\", or set the subject's compatibilityPolicy to LENIENT",
              "keep \"type\""},
             shape_name(r));
    switch (r.kind) {
        case Kind::Integer:
            if (w.kind == Kind::Number) fail_kinds("TYPE_NARROWED", w, r);
            [[fallthrough]];
        case Kind::Number:
            return compare_numbers(or_empty(w.node->number), or_empty(r.node->number));
        case Kind::String:
            return compare_strings(or_empty(w.node->string), or_empty(r.node->string));
        case Kind::Array:
            return compare_arrays(or_empty(w.node->array), or_empty(r.node->array));
        case Kind::Object:
            return compare_objects(*w.node, or_empty(r.node->object));
        case Kind::Enum:
        case Kind::Const:
            return compare_values(values_of(w), values_of(r));
        case Kind::Conditional:
            return compare_conditionals(*w.node->logic, *r.node->logic);
        case Kind::UnevaluatedItems:
        case Kind::UnevaluatedProperties:
            return compare_unevaluated(w, r);
        case Kind::Not:
            if (fits_exactly(r.node->logic->negated, w.node->logic->negated)) return;
            return fail("NOT_TYPE_EXTENDED", "", "\"not\" excludes values in {0} that {1} allows",
                        {"exclude no more than before", "exclude at least as much as before"});
        case Kind::UnresolvedRef: {
            const std::string_view ref = text_of(*r.node->unresolved_ref);
            if (!proceed(steps_for(ref)) || ref == text_of(*w.node->unresolved_ref)) return;
            return fail("TYPE_CHANGED", "",
                        "{0} refers to {2}, which is not registered, and {1} does not",
                        {"keep the old \"$ref\"", "keep the old \"$ref\""}, quoted_name(ref));
        }
        // These have no keywords, or are compared before they get here.
        case Kind::Null:
        case Kind::Boolean:
        case Kind::Anything:
        case Kind::Nothing:
        case Kind::TypeList:
        case Kind::AllOf:
        case Kind::AnyOf:
        case Kind::OneOf:
        case Kind::Mixed:
        case Kind::Ref:
            return;
    }
}

void Comparison::compare_extras(Shape w, Shape r, const Extras& extras, bool may_narrow) {
    if (w.kind == Kind::Nothing || r.kind == Kind::Anything) return;
    const bool closes = r.kind == Kind::Nothing;
    if (!closes && w.kind != Kind::Anything) return compare(w, r, extras.step);
    if (may_narrow) return;
    fail(std::string(extras.rule) + (closes ? "_REMOVED" : "_NARROWED"), "",
         closes ? "{1} allows additional {2}, and {0} does not"
                : "{1} allows additional {2} with any value, and {0} restricts them",
         {"allow them as before", "restrict them as before"}, extras.noun);
}

void Comparison::fail(std::string_view rule, std::string_view step, std::string_view cause,
                      Remedy remedy, std::string_view detail) {
    failed_ = true;
    if (!explaining_ || found_.size() == kMaxIncompatibilities) return;
    found_.push_back(
        {.rule = std::string(rule),
         .path = path_ + std::string(step),
         .cause = fmt::format(fmt::runtime(cause), options_.reader(), options_.writer(), detail),
         .remedy = std::string(options_.reader_is_new ? remedy.backward : remedy.forward)});
}

void Comparison::fail_kinds(std::string_view rule, Shape w, Shape r) {
    failed_ = true;
    if (!explaining_) return;
    fail(rule, "", fmt::format("{{0}} expects {}, but {{1}} has {}", shape_name(r), shape_name(w)),
         {w.is_sum() ? "keep all old alternatives, in an \"anyOf\""
                     : "keep the old definition, alone or as a branch of \"anyOf\"",
          "keep the old definition"});
}

}  // namespace registry::json_schema
