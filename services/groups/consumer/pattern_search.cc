#include "services/groups/consumer/pattern_search.h"

#include <utility>

namespace groups::consumer {

namespace {

/// In the units of Regex::max_work().
constexpr size_t max_work_per_step = 2'000'000;
constexpr size_t work_per_topic = 2'000;  // for the lookup and the authorization

}  // namespace

std::optional<std::string> pattern_error(const std::string& pattern) {
    const auto regex = base::Regex::compile_name_pattern(pattern);
    return regex.ok() ? std::nullopt : std::optional(base::message(regex.status()));
}

PatternSearch::PatternSearch(std::string pattern, TopicFilter may_describe)
    : pattern_(std::move(pattern)),
      may_describe_(std::move(may_describe)),
      regex_(base::Regex::compile_name_pattern(pattern_)) {}

bool PatternSearch::step(const Cluster& cluster) {
    // Only a record of another implementation or release can have such a pattern.
    if (!regex_.ok()) return true;
    constexpr size_t max_topics = max_work_per_step / work_per_topic;
    const auto names = cluster.topic_names(last_tried_, max_topics);
    size_t work = 0;
    for (const auto name : names) {
        if (work >= max_work_per_step) return false;
        work += work_per_topic + regex_->max_work(name);
        last_tried_ = name;
        if (regex_->matches_whole(name) && (!may_describe_ || may_describe_(name)))
            topics_.emplace_back(name);
    }
    return names.size() < max_topics;
}

}  // namespace groups::consumer
