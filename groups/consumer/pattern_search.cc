#include "groups/consumer/pattern_search.h"

#include <re2/re2.h>

namespace groups::consumer {

namespace {

constexpr size_t max_pattern_bytes = 8'192;
constexpr int64_t max_regex_memory_bytes = 256 << 10;

/// RE2 needs at most one unit of work for each instruction and character.
constexpr size_t max_work_per_step = 2'000'000;
constexpr size_t work_per_topic = 2'000;  // for the lookup and the authorization

std::unique_ptr<RE2> compile(const std::string& pattern) {
    RE2::Options options;
    options.set_log_errors(false);
    options.set_never_capture(true);
    options.set_max_mem(max_regex_memory_bytes);
    return std::make_unique<RE2>(pattern, options);
}

}  // namespace

std::optional<std::string> pattern_error(const std::string& pattern) {
    if (pattern.size() > max_pattern_bytes)
        return "it is longer than " + std::to_string(max_pattern_bytes) + " bytes";
    const auto regex = compile(pattern);
    return regex->ok() ? std::nullopt : std::optional(regex->error());
}

PatternSearch::PatternSearch(std::string pattern, TopicFilter may_describe)
    : pattern_(std::move(pattern)),
      may_describe_(std::move(may_describe)),
      regex_(compile(pattern_)) {}

PatternSearch::~PatternSearch() = default;

bool PatternSearch::step(const Cluster& cluster) {
    // Only a record of another implementation can have such a pattern.
    if (!regex_->ok()) return true;
    constexpr size_t max_topics = max_work_per_step / work_per_topic;
    const auto instructions = static_cast<size_t>(regex_->ProgramSize());
    const auto names = cluster.topic_names(last_tried_, max_topics);
    size_t work = 0;
    for (const auto name : names) {
        if (work >= max_work_per_step) return false;
        work += work_per_topic + instructions * name.size();
        last_tried_ = name;
        if (RE2::FullMatch(last_tried_, *regex_) && (!may_describe_ || may_describe_(name)))
            topics_.emplace_back(name);
    }
    return names.size() < max_topics;
}

}  // namespace groups::consumer
