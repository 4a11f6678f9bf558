#include "registry/formats/json/comparison.h"

#include <fmt/core.h>

namespace registry::json_schema {
namespace {

/// A verdict is kept, so it costs more than a step.
constexpr uint64_t kStepsPerVerdict = 2;

template <class Rules>
const Rules& or_empty(const std::unique_ptr<Rules>& rules) {
    static const Rules empty;
    return rules ? *rules : empty;
}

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
    const Pair pair{w, r};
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

void Comparison::compare(Shape w, Shape r, std::string_view step) {
    if (!proceed() || fits(w, r)) return;
    failed_ = true;
    if (!explaining_ || !explained_.emplace(w, r).second) return;
    const size_t length = path_.size();
    path_ += step;
    walk(w, r);
    path_.resize(length);
}

void Comparison::walk(Shape w, Shape r) {
    too_deep_ |= ++depth_ > kMaxComparisonDepth;
    if (too_deep_) {
        failed_ = true;
    } else if (w.is_combined() && r.is_combined()) {
        compare_combined(w, r);
    } else if (family_of(w.kind) != family_of(r.kind)) {
        // Kafka Connect writes a decimal as a string or as a number, and reads both.
        if (!(w.node && w.node->is_connect_bytes && r.node->is_connect_bytes))
            compare_with_combined(w, r);
    } else if (r.kind == Kind::String) {
        compare_strings(or_empty(w.node->string), or_empty(r.node->string));
    } else if (family_of(r.kind) == Kind::Number) {
        if (w.kind == Kind::Number && r.kind == Kind::Integer) fail_kinds("TYPE_NARROWED", w, r);
        compare_numbers(or_empty(w.node->number), or_empty(r.node->number));
    } else if (family_of(r.kind) == Kind::Enum) {
        compare_values(values_of(w), values_of(r));
    } else if (r.kind == Kind::Array) {
        compare_arrays(or_empty(w.node->array), or_empty(r.node->array));
    } else if (r.kind == Kind::Object) {
        compare_objects(or_empty(w.node->object), or_empty(r.node->object));
    } else if (r.kind == Kind::Not) {
        if (!fits(shape_of(r.node->logic->negated), shape_of(w.node->logic->negated)))
            fail("NOT_TYPE_EXTENDED", "", "\"not\" excludes values in {0} that {1} allows",
                 {"exclude no more than before", "exclude at least as much as before"});
    } else if (r.kind == Kind::UnresolvedRef) {
        const std::string_view ref = text_of(*r.node->unresolved_ref);
        if (proceed(steps_for(ref)) && ref != text_of(*w.node->unresolved_ref))
            fail("TYPE_CHANGED", "", "{0} refers to {2}, which is not registered, and {1} does not",
                 {"keep the old \"$ref\"", "keep the old \"$ref\""}, quoted_name(ref));
    }
    --depth_;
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
