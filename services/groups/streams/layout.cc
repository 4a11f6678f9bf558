#include "services/groups/streams/layout.h"

#include <algorithm>
#include <utility>

#include "services/groups/tasks.h"
#include "spdlog/fmt/fmt.h"
#include "spdlog/fmt/ranges.h"

namespace groups::streams {

namespace {

using kafka::StreamsSubtopology;
using kafka::StreamsTopicInfo;
using kafka::StreamsTopology;

constexpr size_t max_subtopologies = 1000;
constexpr int max_repartitions_in_a_row = 100;
constexpr int64_t max_tasks = 100'000;

/// Returns "a, b, c and 4 additional topics", as Kafka does.
std::string summary_of(const std::set<std::string_view>& names) {
    constexpr ptrdiff_t max_named = 3;
    const ptrdiff_t named = std::min(std::ssize(names), max_named);
    auto text = fmt::to_string(fmt::join(names.begin(), std::next(names.begin(), named), ", "));
    if (named == std::ssize(names)) return text;
    return fmt::format("{} and {} additional topics", text, std::ssize(names) - named);
}

/// Returns 0 while none of its topics has a count.
int32_t task_count(const StreamsSubtopology& subtopology, const PartitionCounts& counts) {
    int32_t widest = 0;
    for (const std::string_view topic : input_topics(subtopology))
        if (const auto found = counts.find(topic); found != counts.end())
            widest = std::max(widest, found->second);
    return widest;
}

/// Adds the repartition topics to the counts of the source topics. One that states no count is as
/// wide as the widest subtopology that writes it. Returns whether each has got a count.
bool add_repartition_counts(const StreamsTopology& topology, PartitionCounts& counts) {
    std::set<std::string_view> derived;
    for (const auto& subtopology : topology.subtopologies)
        for (const auto& topic : subtopology.repartition_source_topics) {
            counts[topic.name] = topic.partitions;
            if (topic.partitions == 0) derived.insert(topic.name);
        }
    bool has_grown = true;
    for (int round = 0; round <= max_repartitions_in_a_row && std::exchange(has_grown, false);
         ++round)
        for (const auto& subtopology : topology.subtopologies) {
            const int32_t tasks = task_count(subtopology, counts);
            for (const auto& sink : subtopology.repartition_sink_topics)
                if (derived.contains(sink) && counts.at(sink) < tasks) {
                    counts.at(sink) = tasks;
                    has_grown = true;
                }
        }
    return !has_grown &&
           std::ranges::all_of(counts, [](const auto& one) { return one.second > 0; });
}

/// Gives the group's repartition topics one count. Returns a message if that is impossible.
std::optional<std::string> copartition(const StreamsSubtopology& subtopology,
                                       const kafka::StreamsCopartitionGroup& group,
                                       PartitionCounts& counts) {
    std::map<std::string_view, int32_t> fixed;
    std::vector<int32_t*> derived;
    int32_t widest = 0;
    for (const int16_t index : group.source_topics) {
        const std::string& name = subtopology.source_topics[static_cast<size_t>(index)];
        fixed[name] = counts.at(name);
    }
    for (const int16_t index : group.repartition_source_topics) {
        const auto& topic = subtopology.repartition_source_topics[static_cast<size_t>(index)];
        if (topic.partitions > 0) fixed[topic.name] = topic.partitions;
        else derived.push_back(&counts.at(topic.name));
        widest = std::max(widest, counts.at(topic.name));
    }
    const int32_t count = fixed.empty() ? widest : fixed.begin()->second;
    for (int32_t* one : derived) *one = count;
    for (const auto& [name, other] : fixed)
        if (other != count)
            return fmt::format(
                "Following topics do not have the same number of partitions: [{}={}, {}={}]",
                fixed.begin()->first, count, name, other);
    return std::nullopt;
}

class LayoutBuilder {
  public:
    LayoutBuilder(const StreamsTopology& topology, const Cluster& cluster)
        : topology_(topology), cluster_(cluster) {}

    Layout build() && {
        if (count_sources() && count_internal_topics() && compare_internal_topics()) add_tasks();
        return std::move(out_);
    }

  private:
    bool fail(StatusCode code, std::string detail) {
        out_.problem = Status{code, std::move(detail)};
        if (code != StatusCode::missing_internal_topics) {
            out_.partitions.clear();
            out_.missing_topics.clear();
        }
        return false;
    }

    bool count_sources() {
        std::set<std::string_view> missing;
        for (const auto& subtopology : topology_.subtopologies)
            for (const auto& name : subtopology.source_topics) {
                if (const auto topic = cluster_.topic(name))
                    out_.partitions[name] = topic->partitions;
                else missing.insert(name);
            }
        return missing.empty() || fail(StatusCode::missing_source_topics,
                                       "Source topics " + summary_of(missing) + " are missing.");
    }

    bool count_internal_topics() {
        constexpr auto code = StatusCode::incorrectly_partitioned_topics;
        if (!add_repartition_counts(topology_, out_.partitions))
            return fail(code,
                        "The partition counts of the repartition topics can't be determined.");
        for (const auto& subtopology : topology_.subtopologies)
            for (const auto& group : subtopology.copartition_groups)
                if (auto error = copartition(subtopology, group, out_.partitions))
                    return fail(code, *std::move(error));
        PartitionCounts changelogs;
        int64_t all_tasks = 0;
        for (const auto& subtopology : topology_.subtopologies) {
            const int32_t tasks = task_count(subtopology, out_.partitions);
            all_tasks += tasks;
            for (const auto& topic : subtopology.state_changelog_topics)
                changelogs[topic.name] = std::max(changelogs[topic.name], tasks);
        }
        out_.partitions.merge(changelogs);  // a source that is its own changelog keeps its count
        return all_tasks <= max_tasks ||
               fail(code, fmt::format("The topology has {} tasks, but the limit is {}.", all_tasks,
                                      max_tasks));
    }

    bool compare_internal_topics() {
        std::set<std::string_view> missing;
        for (const auto& subtopology : topology_.subtopologies)
            for (const auto* topics :
                 {&subtopology.repartition_source_topics, &subtopology.state_changelog_topics})
                for (const StreamsTopicInfo& wanted : *topics) {
                    const int32_t count = out_.partitions.at(wanted.name);
                    const auto found = cluster_.topic(wanted.name);
                    if (found && found->partitions != count)
                        return fail(StatusCode::incorrectly_partitioned_topics,
                                    fmt::format("Existing topic {} has different number of "
                                                "partitions: expected {}, found {}",
                                                wanted.name, count, found->partitions));
                    if (!found && missing.insert(wanted.name).second)
                        out_.missing_topics.emplace_back(wanted).partitions = count;
                }
        return missing.empty() || fail(StatusCode::missing_internal_topics,
                                       "Internal topics are missing: " + summary_of(missing));
    }

    void add_tasks() {
        for (const auto& subtopology : topology_.subtopologies) {
            auto& tasks =
                subtopology.state_changelog_topics.empty() ? out_.stateless : out_.stateful;
            const auto id = packed_id(subtopology.subtopology_id, Role::active);
            const int32_t count = task_count(subtopology, out_.partitions);
            for (int32_t partition = 0; partition < count; ++partition)
                tasks.push_back({id, partition});
        }
        out_.stateful = sorted_set(std::move(out_.stateful));
        out_.stateless = sorted_set(std::move(out_.stateless));
    }

    const StreamsTopology& topology_;
    const Cluster& cluster_;
    Layout out_;
};

std::optional<std::string> subtopology_error(const StreamsSubtopology& subtopology) {
    const std::string& id = subtopology.subtopology_id;
    if (id.size() > max_subtopology_id_bytes)
        return fmt::format("The id of a subtopology is longer than {} bytes.",
                           max_subtopology_id_bytes);
    for (const auto& topic : subtopology.state_changelog_topics)
        if (topic.partitions != 0)
            return fmt::format(
                "Changelog topic {} must have an undefined partition count, but it is set to {}.",
                topic.name, topic.partitions);
    if (input_topics(subtopology).empty()) return "Subtopology " + id + " has no source topic.";
    const auto are_within = [](const std::vector<int16_t>& indexes, const auto& topics) {
        return std::ranges::all_of(indexes,
                                   [&](int16_t i) { return i >= 0 && i < std::ssize(topics); });
    };
    for (const auto& group : subtopology.copartition_groups)
        if (!are_within(group.source_topics, subtopology.source_topics) ||
            !are_within(group.repartition_source_topics, subtopology.repartition_source_topics))
            return "A copartition group of subtopology " + id + " has an index without a topic.";
    return std::nullopt;
}

}  // namespace

Layout layout_of(const StreamsTopology& topology, const Cluster& cluster) {
    return LayoutBuilder(topology, cluster).build();
}

std::optional<std::string> topology_error(const StreamsTopology& topology) {
    if (topology.subtopologies.size() > max_subtopologies)
        return fmt::format("The topology has more than {} subtopologies.", max_subtopologies);
    std::set<std::string_view> ids;
    PartitionCounts counts;
    for (const auto& subtopology : topology.subtopologies) {
        if (auto error = subtopology_error(subtopology)) return error;
        if (!ids.insert(subtopology.subtopology_id).second)
            return "Two subtopologies have the id " + subtopology.subtopology_id + ".";
        for (const auto& name : subtopology.source_topics) counts[name] = 1;
    }
    if (add_repartition_counts(topology, counts)) return std::nullopt;
    return "A repartition topic gets no partition count, because no subtopology with a source "
           "topic leads to it.";
}

std::set<std::string_view> all_topics(const StreamsTopology& topology) {
    std::set<std::string_view> names;
    for (const auto& subtopology : topology.subtopologies)
        for (const std::string_view name : topics_of(subtopology)) names.insert(name);
    return names;
}

}  // namespace groups::streams
