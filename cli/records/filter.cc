#include "cli/records/filter.h"

#include <algorithm>
#include "common/kafka_client/search.h"

namespace cli {
namespace {

base::Result<base::Regex> compile_pattern(const std::string& text, base::RegexOptions options,
                                          const std::string& advice) {
    options.dot_matches_newline = true;  // values often have several lines
    options.long_subjects = true;
    auto pattern = base::Regex::compile(text, options);
    if (pattern.ok()) return pattern;
    return base::invalid("'" + text + "' is not a regular expression: " +
                         base::message(pattern.status()) + "\n" + advice);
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
    const base::RegexOptions syntax{.ignore_case = options.ignore_case,
                                    .literal = options.fixed_strings};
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
           (!value_ || record_contains(record, *value_, kafka_client::RecordPart::value)) &&
           (!grep_ || record_contains(record, *grep_, kafka_client::RecordPart::any));
}

base::Result<std::vector<Topic>> matching_topics(std::vector<Topic> topics,
                                                 const std::vector<std::string>& patterns,
                                                 bool match_internal) {
    const std::string advice = "A pattern must match the whole name, as 'orders.*' does.";
    std::vector<base::Regex> compiled;
    for (const std::string& text : patterns) {
        ASSIGN_OR_RETURN(base::Regex pattern, compile_pattern(text, {}, advice));
        compiled.push_back(std::move(pattern));
    }
    std::erase_if(topics, [&](const Topic& topic) {
        return (topic.is_internal && !match_internal) ||
               std::ranges::none_of(compiled, [&](const base::Regex& pattern) {
                   return pattern.matches_whole(topic.name.value_or(""));
               });
    });
    if (topics.empty())
        return base::not_found("no topic matches\n" + advice + " To see all: moldau topic list");
    return topics;
}

}  // namespace cli
