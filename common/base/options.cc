#include "common/base/options.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "common/base/check.h"
#include "common/base/text_file.h"

namespace base {

namespace {

Status refused(const Option& o, std::string_view text, const std::string& why) {
    std::string shown =
        o.type == OptionType::password ? "(hidden)" : std::string(text.substr(0, 100));
    return invalid(o.name + "=" + shown + ": " + why);
}

/// " of bytes", from the last word of the name.
std::string unit(const Option& o) {
    std::string_view last(o.name);
    last.remove_prefix(last.rfind('.') == std::string_view::npos ? 0 : last.rfind('.') + 1);
    if (last == "ms") return " of milliseconds";
    for (std::string_view u : {"bytes", "hours", "minutes", "seconds"})
        if (last == u) return " of " + std::string(u);
    return "";
}

/// Java's numbers may begin with a plus, from_chars()'s may not.
std::string_view without_plus(std::string_view text) {
    const bool signed_once = text.size() > 1 && text[0] == '+' && text[1] != '-';
    return signed_once ? text.substr(1) : text;
}

Result<OptionValue> parse_integer(const Option& o, std::string_view shown) {
    const std::string_view text = without_plus(shown);
    int64_t least = o.least, most = o.most;
    if (o.type == OptionType::int32) {
        least = std::max<int64_t>(least, INT32_MIN);
        most = std::min<int64_t>(most, INT32_MAX);
    } else if (o.type == OptionType::int16) {
        least = std::max<int64_t>(least, INT16_MIN);
        most = std::min<int64_t>(most, INT16_MAX);
    }
    int64_t v = 0;
    auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), v);
    bool whole = !text.empty() && end == text.data() + text.size();
    if (!whole || error == std::errc::invalid_argument)
        return refused(o, shown, "not a whole number" + unit(o));
    if (o.clamps_to_least) v = std::max(v, least);
    if (error == std::errc::result_out_of_range || v < least || v > most)
        return refused(o, shown,
                       "must be from " + std::to_string(least) + " to " + std::to_string(most));
    if (o.without_zero && v == 0) return refused(o, shown, "must not be 0");
    return OptionValue(v);
}

Result<OptionValue> parse_double(const Option& o, std::string_view shown) {
    const std::string_view text = without_plus(shown);
    double v = 0;
    auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), v);
    if (error != std::errc{} || end != text.data() + text.size() || !std::isfinite(v))
        return refused(o, shown, "not a number");
    if (v < o.least_double || v > o.most_double)
        return refused(o, shown,
                       "must be from " + std::to_string(o.least_double) + " to " +
                           std::to_string(o.most_double));
    return OptionValue(v);
}

std::string joined(const std::vector<std::string>& words) {
    std::string out;
    for (const auto& w : words) out += (out.empty() ? "" : ", ") + w;
    return out;
}

bool allowed(const Option& o, const std::string& word) {
    return o.choices.empty() || std::ranges::find(o.choices, word) != o.choices.end();
}

bool names_replica(std::string_view word) {
    const auto number = [](std::string_view part) {
        int32_t value = -1;
        const auto [end, error] = std::from_chars(part.data(), part.data() + part.size(), value);
        return error == std::errc{} && end == part.data() + part.size() && value >= 0 &&
               part[0] != '-';
    };
    const auto colon = word.find(':');
    return colon != std::string_view::npos && number(word.substr(0, colon)) &&
           number(word.substr(colon + 1));
}

Result<OptionValue> parse_list(const Option& o, std::string_view text) {
    auto words = split_list(text);
    const bool all = words.size() == 1 && words[0] == "*";
    if (o.replicas && !all && !std::ranges::all_of(words, names_replica))
        return refused(o, text, "must be *, or PARTITION:BROKER with commas between");
    if (o.choices.empty()) return OptionValue(std::move(words));
    std::vector<std::string> distinct;
    for (std::string& word : words) {
        if (!allowed(o, word)) return refused(o, text, "each must be one of " + joined(o.choices));
        if (std::ranges::find(distinct, word) == distinct.end())
            distinct.push_back(std::move(word));
    }
    return OptionValue(std::move(distinct));
}

Option made(std::string_view name, OptionType type, std::optional<std::string> fallback,
            std::string_view doc) {
    Option o;
    o.name = name;
    o.type = type;
    o.fallback = std::move(fallback);
    o.doc = doc;
    return o;
}

template <class N>
std::optional<std::string> text_of(std::optional<N> n) {
    if (!n) return std::nullopt;
    return std::to_string(*n);
}

}  // namespace

std::string_view name(OptionType t) {
    switch (t) {
        case OptionType::boolean:
            return "boolean";
        case OptionType::string:
            return "string";
        case OptionType::int32:
            return "int";
        case OptionType::int16:
            return "short";
        case OptionType::int64:
            return "long";
        case OptionType::float64:
            return "double";
        case OptionType::list:
            return "list";
        case OptionType::password:
            return "password";
    }
    return "";
}

Option Option::at_least(int64_t n) && {
    least = n;
    return std::move(*this);
}
Option Option::between(int64_t from, int64_t to) && {
    least = from;
    most = to;
    return std::move(*this);
}
Option Option::between(double from, double to) && {
    least_double = from;
    most_double = to;
    return std::move(*this);
}
Option Option::unlimited_if_negative() && {
    clamps_to_least = true;
    return std::move(*this).at_least(-1);
}
Option Option::not_zero() && {
    without_zero = true;
    return std::move(*this);
}
Option Option::one_of(std::initializer_list<std::string_view> words) && {
    choices.assign(words.begin(), words.end());
    return std::move(*this);
}
Option Option::of_replicas() && {
    replicas = true;
    return std::move(*this);
}
Option Option::or_else(std::string_view other, int64_t factor) && {
    synonyms.push_back({std::string(other), factor});
    return std::move(*this);
}
Option Option::in(OptionScope s) && {
    scope = s;
    return std::move(*this);
}
Option Option::own() && {
    ours = true;
    return std::move(*this);
}
Option Option::without_effect(std::string_view why) && {
    no_effect = why;
    return std::move(*this);
}

namespace option {

Option boolean(std::string_view name, bool fallback, std::string_view doc) {
    return made(name, OptionType::boolean, fallback ? "true" : "false", doc);
}
Option string(std::string_view name, std::optional<std::string_view> fallback,
              std::string_view doc) {
    return made(name, OptionType::string, std::optional<std::string>(fallback), doc);
}
Option int32(std::string_view name, std::optional<int32_t> fallback, std::string_view doc) {
    return made(name, OptionType::int32, text_of(fallback), doc);
}
Option int16(std::string_view name, std::optional<int16_t> fallback, std::string_view doc) {
    return made(name, OptionType::int16, text_of(fallback), doc);
}
Option int64(std::string_view name, std::optional<int64_t> fallback, std::string_view doc) {
    return made(name, OptionType::int64, text_of(fallback), doc);
}
Option float64(std::string_view name, std::string_view fallback, std::string_view doc) {
    return made(name, OptionType::float64, std::string(fallback), doc);
}
Option list(std::string_view name, std::optional<std::string_view> fallback, std::string_view doc) {
    return made(name, OptionType::list, std::optional<std::string>(fallback), doc);
}
Option password(std::string_view name, std::string_view doc) {
    return made(name, OptionType::password, std::nullopt, doc);
}

}  // namespace option

Result<OptionValue> parse(const Option& o, std::string_view text) {
    text = trimmed(text);
    switch (o.type) {
        case OptionType::boolean: {
            std::string lower(text);
            std::ranges::transform(lower, lower.begin(), [](char c) {
                return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
            });
            if (lower == "true") return OptionValue(true);
            if (lower == "false") return OptionValue(false);
            return refused(o, text, "must be true or false");
        }
        case OptionType::int16:
        case OptionType::int32:
        case OptionType::int64:
            return parse_integer(o, text);
        case OptionType::float64:
            return parse_double(o, text);
        case OptionType::list:
            return parse_list(o, text);
        case OptionType::string:
        case OptionType::password:
            break;
    }
    std::string word(text);
    if (!allowed(o, word)) return refused(o, text, "must be one of " + joined(o.choices));
    return OptionValue(std::move(word));
}

OptionTable::OptionTable(std::vector<Option> options) : options_(std::move(options)) {
    std::ranges::sort(options_, {}, &Option::name);
    for (size_t i = 0; i < options_.size(); ++i) {
        const Option& o = options_[i];
        CHECK(i == 0 || options_[i - 1].name != o.name) << "declared twice: " << o.name;
        CHECK(!o.fallback || parse(o, *o.fallback).ok()) << "the default is refused: " << o.name;
    }
}

const Option* OptionTable::find(std::string_view name) const {
    auto it = std::ranges::lower_bound(options_, name, {},
                                       [](const Option& o) { return std::string_view(o.name); });
    return it != options_.end() && it->name == name ? &*it : nullptr;
}

std::string OptionTable::nearest(std::string_view name) const {
    // A third of the letters wrong is a guess, not a slip.
    const size_t max_distance = std::max<size_t>(2, name.size() / 3);
    std::vector<std::string_view> names;
    names.reserve(options_.size());
    for (const auto& o : options_) names.emplace_back(o.name);
    return nearest_name(name, names, max_distance);
}

namespace {

/// At most the edit distance, and much quicker: the characters of one text that the other lacks.
size_t min_edit_distance(std::string_view a, std::string_view b) {
    std::array<int16_t, 32> counts{};  // characters that share a count only lower the result
    for (const char c : a) ++counts[static_cast<uint8_t>(c) % counts.size()];
    size_t common = 0;
    for (const char c : b) common += counts[static_cast<uint8_t>(c) % counts.size()]-- > 0 ? 1 : 0;
    return std::max(a.size(), b.size()) - common;
}

}  // namespace

std::string nearest_name(std::string_view name, const std::vector<std::string_view>& candidates,
                         size_t max_distance) {
    size_t best = max_distance + 1;
    std::string_view found;
    for (const std::string_view candidate : candidates) {
        const auto [shorter, longer] = std::minmax({name.size(), candidate.size()});
        if (longer - shorter >= best || min_edit_distance(name, candidate) >= best) continue;
        const size_t distance = edit_distance(name, candidate);
        if (distance >= best) continue;
        best = distance;
        found = candidate;
    }
    return std::string(found);
}

size_t edit_distance(std::string_view a, std::string_view b) {
    a = a.substr(0, 256);
    b = b.substr(0, 256);
    std::vector<size_t> before(b.size() + 1), last(b.size() + 1), row(b.size() + 1);
    for (size_t j = 0; j <= b.size(); ++j) last[j] = j;
    for (size_t i = 1; i <= a.size(); ++i) {
        row[0] = i;
        for (size_t j = 1; j <= b.size(); ++j) {
            size_t change = last[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
            row[j] = std::min({change, last[j] + 1, row[j - 1] + 1});
            if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                row[j] = std::min(row[j], before[j - 2] + 1);
        }
        before.swap(last);
        last.swap(row);
    }
    return last[b.size()];
}

std::vector<std::string> split_list(std::string_view text) {
    std::vector<std::string> out;
    while (!text.empty()) {
        auto comma = text.find(',');
        auto word = trimmed(text.substr(0, comma));
        if (!word.empty()) out.emplace_back(word);
        if (comma == std::string_view::npos) break;
        text.remove_prefix(comma + 1);
    }
    return out;
}

}  // namespace base
