#include "cli/lab/scenario/words.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <span>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "cli/lab/report/numbers.h"
#include "common/base/options.h"
#include "common/base/unicode.h"

namespace lab {
namespace {

bool is_article(std::string_view lower) { return lower == "the" || lower == "a" || lower == "an"; }

constexpr std::string_view blanks = " \t\v\f";
constexpr std::string_view comparing = "<=>";

struct Unit {
    std::string_view name;
    double seconds;
};
constexpr std::array units{Unit{"ms", 0.001}, Unit{"s", 1},       Unit{"sec", 1},
                           Unit{"second", 1}, Unit{"seconds", 1}, Unit{"m", 60},
                           Unit{"min", 60},   Unit{"minute", 60}, Unit{"minutes", 60},
                           Unit{"h", 3600},   Unit{"hour", 3600}, Unit{"hours", 3600}};

std::string backticked(std::string_view text) { return "`" + std::string(text) + "`"; }

/// "`a`, `b` or `c`"
std::string listed(const std::vector<std::string_view>& possible) {
    std::vector<std::string> quoted;
    for (const std::string_view one : possible) quoted.push_back(backticked(one));
    return prose_list(quoted, "or");
}

}  // namespace

std::string plain_text(std::string_view file) {
    return absl::StrReplaceAll(
        base::as_utf8(file),
        {{"\r\n", "\n"}, {"\r", "\n"}, {"\xc2\xa0", " "}, {"≤", "<="}, {"≥", ">="}});
}

Words::Words(std::string_view line) {
    while (!line.empty()) {
        std::string_view word = line.substr(0, line.find_first_of(blanks));
        line.remove_prefix(std::min(word.size() + 1, line.size()));
        while (word.ends_with(',')) word.remove_suffix(1);
        while (!word.empty()) {
            const bool compares = comparing.find(word.front()) != std::string_view::npos;
            const size_t end =
                compares ? word.find_first_not_of(comparing) : word.find_first_of(comparing);
            all_.emplace_back(word.substr(0, end));
            lower_.push_back(absl::AsciiStrToLower(all_.back()));
            word.remove_prefix(std::min(end, word.size()));
        }
    }
}

size_t Words::end_of(std::string_view phrase) const {
    size_t at = next_;
    while (!phrase.empty()) {
        const std::string_view word = phrase.substr(0, phrase.find(' '));
        phrase.remove_prefix(std::min(word.size() + 1, phrase.size()));
        while (at < lower_.size() && is_article(lower_[at])) ++at;
        if (at == lower_.size() || lower_[at++] != word) return 0;
    }
    return at;
}

bool Words::take(std::string_view phrase) {
    const size_t end = end_of(phrase);
    if (end > 0) next_ = end;
    return end > 0;
}

std::optional<double> Words::take_seconds() {
    if (empty()) return std::nullopt;
    const std::string_view word = lower_[next_];
    double value = 0;
    const auto [stop, error] = std::from_chars(word.data(), word.data() + word.size(), value);
    if (error != std::errc{} || !std::isfinite(value) || value < 0) return std::nullopt;
    const auto length = static_cast<size_t>(stop - word.data());
    const bool apart = length == word.size() && next_ + 1 < lower_.size();
    const std::string_view name = apart ? std::string_view(lower_[next_ + 1]) : word.substr(length);
    for (const Unit& unit : units)
        if (name == unit.name) {
            next_ += apart ? 2 : 1;
            return value * unit.seconds;
        }
    return std::nullopt;
}

std::string Words::joined(size_t from, size_t until) const {
    const auto words = std::span(all_).first(std::min(until, all_.size())).subspan(from);
    return absl::StrJoin(words, " ");
}

std::string Words::taken() const { return joined(0, next_); }

std::string Words::unknown(std::string_view what,
                           const std::vector<std::string_view>& possible) const {
    if (empty())
        return "after " + backticked(taken()) + " a " + std::string(what) +
               " is missing: " + listed(possible);
    size_t first = next_;
    while (first + 1 < all_.size() && is_article(lower_[first])) ++first;
    std::string_view nearest;
    std::string wrong = all_[first];
    size_t min_distance = SIZE_MAX;
    for (const std::string_view phrase : possible) {
        const size_t words = 1 + static_cast<size_t>(std::ranges::count(phrase, ' '));
        const std::string here = absl::AsciiStrToLower(joined(first, first + words));
        // "fill leader" is closer to "fill disk of" than to "kill".
        const size_t distance =
            phrase.starts_with(lower_[first] + " ") ? 0 : base::edit_distance(here, phrase);
        // With more than a third of the letters wrong, a suggestion would be a guess.
        if (distance >= min_distance || distance > std::max<size_t>(1, phrase.size() / 3)) continue;
        min_distance = distance;
        nearest = phrase;
        wrong = joined(first, first + words);
    }
    return "there is no " + std::string(what) + " " + backticked(wrong) + "; " +
           (nearest.empty() ? "say " + listed(possible)
                            : "did you mean " + backticked(nearest) + "?");
}

}  // namespace lab
