#include <algorithm>
#include <optional>

#include "services/registry/formats/json/comparison.h"
#include "services/registry/formats/json/matching.h"

namespace registry::json_schema {
namespace {

/// The part that is most likely an edited `shape`: the only one of its kind.
std::optional<Shape> counterpart(Shape shape, const std::vector<Shape>& parts) {
    if (parts.size() == 1) return parts.front();
    std::optional<Shape> found;
    for (const Shape part : parts) {
        if (part.kind != shape.kind) continue;
        if (found) return std::nullopt;
        found = part;
    }
    return found;
}

/// Whether the reader's way of combining its parts may replace the writer's.
bool combines_as_widely(Shape w, size_t writer_parts, Shape r, size_t reader_parts) {
    if (r.kind == Kind::AnyOf || r.kind == Kind::TypeList) return true;
    if (r.kind == Kind::OneOf)
        return w.kind == Kind::OneOf || writer_parts == 1 || (w.is_product() && reader_parts == 1);
    return w.is_product() || (writer_parts == 1 && reader_parts == 1);
}

std::vector<Shape> unmatched_targets(const std::vector<Shape>& targets,
                                     const std::vector<size_t>& target_of) {
    const std::set<size_t> matched(target_of.begin(), target_of.end());
    std::vector<Shape> unmatched;
    for (size_t i = 0; i < targets.size(); ++i)
        if (!matched.contains(i)) unmatched.push_back(targets[i]);
    return unmatched;
}

}  // namespace

/// The kinds differ, and at most one is combined.
void Comparison::compare_with_combined(Shape w, Shape r) {
    if (!w.is_combined() && !r.is_combined()) return fail_kinds("TYPE_CHANGED", w, r);
    const bool in_reader = r.is_combined();
    const std::vector<Shape> parts = parts_of(in_reader ? r : w);
    if (!proceed(parts.size())) return;
    if (parts.size() == 1 || r.is_sum() || w.is_product()) {
        for (const Shape part : parts)
            if (in_reader ? fits(w, part) : fits(part, r)) return;
        const std::optional<Shape> edited = counterpart(in_reader ? w : r, parts);
        if (edited && (in_reader ? explain_by(w, *edited) : explain_by(*edited, r))) return;
    }
    fail_kinds("TYPE_CHANGED", w, r);
}

void Comparison::compare_combined(Shape w, Shape r) {
    const std::vector<Shape> written = parts_of(w);
    const std::vector<Shape> read = parts_of(r);
    if (!proceed(written.size() + read.size())) return;
    // Such as an enum of strings that becomes nullable.
    for (const Shape branch : read)
        if (w.is_product() && r.is_sum() && branch.is_product() && fits(w, branch)) return;
    // Such as an `allOf` that loses the keywords beside it.
    for (const Shape part : written)
        if (w.kind == Kind::Mixed && part.is_combined() && fits(part, r)) return;
    if (!combines_as_widely(w, written.size(), r, read.size()))
        return fail_kinds("COMBINED_TYPE_CHANGED", w, r);
    match_parts(written, read, r.is_product() || (w.is_product() && written.size() > read.size()));
}

/// Every branch of the writer needs its own branch in the reader or, if `of_reader`, every
/// condition of the reader its own condition in the writer.
void Comparison::match_parts(const std::vector<Shape>& w, const std::vector<Shape>& r,
                             bool of_reader) {
    const std::vector<Shape>& sources = of_reader ? r : w;
    const std::vector<Shape>& targets = of_reader ? w : r;
    const auto accepts = [&](size_t source, size_t target) {
        return of_reader ? fits(w[target], r[source]) : fits(w[source], r[target]);
    };
    const std::vector<size_t> target_of =
        max_matching(sources.size(), targets.size(), accepts, budget_);
    for (size_t i = 0; i < sources.size(); ++i) {
        if (target_of[i] != kUnmatched) continue;
        if (!proceed(sources.size() + targets.size())) return;
        bool repeated = false;
        for (size_t j = 0; j < sources.size() && !repeated; ++j)
            repeated = target_of[j] != kUnmatched && accepts(i, target_of[j]) &&
                       is_duplicate(sources[i], sources[j]);
        if (repeated) continue;
        failed_ = true;
        if (!explaining_) return;
        const auto edited = counterpart(sources[i], unmatched_targets(targets, target_of));
        if (edited &&
            (of_reader ? explain_by(*edited, sources[i]) : explain_by(sources[i], *edited)))
            continue;
        std::string_view rule = of_reader ? "PRODUCT_TYPE_EXTENDED" : "SUM_TYPE_NARROWED";
        if (sources.size() <= targets.size()) rule = "COMBINED_TYPE_SUBSCHEMAS_CHANGED";
        const std::string part = std::to_string(i + 1) + " (" + shape_name(sources[i]) + ")";
        if (of_reader)
            fail(rule, "", "condition {2} of {0} has no match in {1}",
                 {"remove that condition", "keep that condition"}, part);
        else
            fail(rule, "", "alternative {2} of {1} has no match in {0}",
                 {"keep that alternative", "remove that alternative"}, part);
    }
}

bool Comparison::is_duplicate(Shape a, Shape b) {
    if (a.kind != b.kind || budget_.exhausted()) return false;
    const std::string first = value_key(*a.node->source);
    const std::string second = value_key(*b.node->source);
    return budget_.spend((first.size() + second.size()) / 8) && first == second;
}

/// Reports why these parts don't fit, which is more useful than that their combinations don't.
bool Comparison::explain_by(Shape w, Shape r) {
    if (!explaining_ || fits(w, r)) return false;
    compare(w, r);
    return !found_.empty();
}

/// Only then does a value that matches exactly one branch of `w` match exactly one of `r`.
bool Comparison::has_same_branches(Shape w, Shape r) {
    return w.kind == Kind::OneOf && std::ranges::equal(w.node->logic->one_of, r.node->logic->one_of,
                                                       [this](const Node* a, const Node* b) {
                                                           return proceed() && are_equivalent(a, b);
                                                       });
}

void Comparison::compare_conditionals(const LogicRules& w, const LogicRules& r) {
    const Shape if_true = shape_of(r.if_true);
    const Shape if_false = shape_of(r.if_false);
    if ((if_true.kind != Kind::Anything && !fits_exactly(r.condition, w.condition)) ||
        (if_false.kind != Kind::Anything && !fits_exactly(w.condition, r.condition)))
        return fail("CONDITION_CHANGED", "",
                    "\"if\" may apply \"then\" or \"else\" to other values in {0} than in {1}",
                    {"keep the old \"if\"", "keep the old \"if\""});
    compare(shape_of(w.if_true), if_true, "(then)");
    compare(shape_of(w.if_false), if_false, "(else)");
}

}  // namespace registry::json_schema
