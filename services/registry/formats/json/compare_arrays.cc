#include <fmt/core.h>

#include <algorithm>

#include "services/registry/formats/json/comparison.h"

namespace registry::json_schema {
namespace {

/// How many items must match `contains`.
const OrderedJson& min_contains(const ArrayRules& rules) {
    static const OrderedJson one = 1;
    return rules.contains_count.min ? *rules.contains_count.min : one;
}

}  // namespace

void Comparison::compare_arrays(const ArrayRules& w, const ArrayRules& r) {
    if (w.is_tuple || r.is_tuple) {
        for (size_t i = 0; i < std::max(w.tuple.size(), r.tuple.size()) && proceed(); ++i)
            compare_tuple_item(w, r, i);
        compare_extras(shape_of(w.rest()), shape_of(r.rest()), kExtraItems, /*may_narrow=*/false);
    } else {
        if (w.all_items) compare(shape_of(w.all_items), shape_of(r.all_items), "[*]");
        else if (shape_of(r.all_items).kind != Kind::Anything)
            fail("SCHEMA_ADDED", "[*]", "{0} has a schema for all items, and {1} does not",
                 {"remove \"items\"", "keep the old \"items\""});
        // It has no effect here, but Confluent's registry compares it.
        compare_extras(shape_of(w.additional), shape_of(r.additional), kExtraItems,
                       /*may_narrow=*/false);
    }
    if (r.contains) compare_contains(w, r);
    compare_limit("minItems", "MIN_ITEMS", w.size.min, r.size.min);
    compare_limit("maxItems", "MAX_ITEMS", w.size.max, r.size.max);
    if (r.unique && !w.unique)
        fail("UNIQUE_ITEMS_ADDED", "", "{0} requires unique items, and {1} does not",
             {"remove \"uniqueItems\"", "keep \"uniqueItems\""});
}

void Comparison::compare_tuple_item(const ArrayRules& w, const ArrayRules& r, size_t position) {
    const bool in_writer = position < w.tuple.size();
    const bool in_reader = position < r.tuple.size();
    const Shape written = shape_of(in_writer ? w.tuple[position] : w.rest());
    const Shape read = shape_of(in_reader ? r.tuple[position] : r.rest());
    if (fits(written, read)) return;
    const std::string step = fmt::format("[{}]", position);
    if (!in_writer && written.kind == Kind::Anything)
        fail("ITEM_ADDED_TO_OPEN_CONTENT_MODEL", step,
             "{0} has a schema for this item, where {1} allows any value",
             {"give the item the schema {}", "keep the item"});
    else if (!in_reader && read.kind == Kind::Nothing)
        fail("ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL", step,
             "{1} has this item, and {0} allows no additional items",
             {"keep the item, or allow additional items", "remove the item"});
    else compare(written, read, step);
}

void Comparison::compare_contains(const ArrayRules& w, const ArrayRules& r) {
    const bool has_min = number_of(min_contains(r)) > 0;
    if (!has_min && !r.contains_count.max) return;
    if (!w.contains)
        return fail("CONTAINS_ADDED", "", "{0} has \"contains\", and {1} does not",
                    {"remove \"contains\"", "keep \"contains\""});
    compare_limit("minContains", "MIN_CONTAINS", &min_contains(w), &min_contains(r));
    compare_limit("maxContains", "MAX_CONTAINS", w.contains_count.max, r.contains_count.max);
    if (!r.contains_count.max) compare(shape_of(w.contains), shape_of(r.contains), "(contains)");
    else if (!are_equivalent(w.contains, r.contains))
        fail("CONTAINS_CHANGED", "", "\"maxContains\" counts other items in {0} than in {1}",
             {"keep the old \"contains\"", "keep the old \"contains\""});
}

}  // namespace registry::json_schema
