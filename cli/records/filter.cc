#include "cli/records/filter.h"

#include <algorithm>

#include "re2/re2.h"

namespace cli {
namespace {

using Regex = std::shared_ptr<const RE2>;

base::Result<Regex> compile_pattern(const std::string& text, RE2::Options options,
                                    const std::string& advice) {
    options.set_log_errors(false);
    options.set_dot_nl(true);  // values often have several lines
    auto pattern = std::make_shared<const RE2>(text, options);
    if (pattern->ok()) return pattern;
    return base::invalid("'" + text + "' is not a regular expression: " + pattern->error() + "\n" +
                         advice);
}

bool occurs_in(const std::optional<std::string_view>& text, const RE2& pattern) {
    return text && RE2::PartialMatch(re2::StringPiece(text->data(), text->size()), pattern);
}

bool occurs_in_record(const RecordView& record, const RE2& pattern) {
    return occurs_in(record.key, pattern) || occurs_in(record.value, pattern) ||
           std::ranges::any_of(record.headers, [&](const RecordView::Header& header) {
               return occurs_in(header.name, pattern) || occurs_in(header.value, pattern);
           });
}

bool has_header(const RecordView& record, std::string_view condition) {
    const size_t equals = condition.find('=');
    return std::ranges::any_of(record.headers, [&](const RecordView::Header& header) {
        return header.name == condition.substr(0, equals) &&
               (equals == std::string_view::npos || header.value == condition.substr(equals + 1));
    });
}

}  // namespace

base::Result<RecordFilter> RecordFilter::compile(const FilterOptions& options) {
    RE2::Options syntax;
    syntax.set_case_sensitive(!options.ignore_case);
    syntax.set_literal(options.fixed_strings);
    const std::string advice = "To search for this text as it is, add --fixed-strings.";
    RecordFilter out;
    out.options_ = options;
    if (options.value) {
        ASSIGN_OR_RETURN(out.value_, compile_pattern(*options.value, syntax, advice));
    }
    if (options.grep) {
        ASSIGN_OR_RETURN(out.grep_, compile_pattern(*options.grep, syntax, advice));
    }
    return out;
}

bool RecordFilter::has_conditions() const {
    return options_.key || !options_.headers.empty() || value_ || grep_ || options_.since ||
           options_.before;
}

bool RecordFilter::matches(const RecordView& record) const {
    const auto is_present = [&](const std::string& header) { return has_header(record, header); };
    return (!options_.since || record.timestamp >= *options_.since) &&
           (!options_.before || record.timestamp < *options_.before) &&
           (!options_.key || record.key == std::string_view(*options_.key)) &&
           std::ranges::all_of(options_.headers, is_present) &&
           (!value_ || occurs_in(record.value, *value_)) &&
           (!grep_ || occurs_in_record(record, *grep_));
}

base::Result<std::vector<Topic>> matching_topics(std::vector<Topic> topics,
                                                 const std::vector<std::string>& patterns,
                                                 bool match_internal) {
    const std::string advice = "A pattern must match the whole name, as 'orders.*' does.";
    std::vector<Regex> compiled;
    for (const std::string& text : patterns) {
        ASSIGN_OR_RETURN(Regex pattern, compile_pattern(text, {}, advice));
        compiled.push_back(std::move(pattern));
    }
    std::erase_if(topics, [&](const Topic& topic) {
        return (topic.is_internal && !match_internal) ||
               std::ranges::none_of(compiled, [&](const Regex& pattern) {
                   return RE2::FullMatch(topic.name.value_or(""), *pattern);
               });
    });
    if (topics.empty())
        return base::not_found("no topic matches\n" + advice + " To see all: moldau topic list");
    return topics;
}

}  // namespace cli
