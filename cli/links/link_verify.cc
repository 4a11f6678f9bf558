#include "cli/links/link_verify.h"

#include <algorithm>
#include <iterator>
#include <thread>

#include "cli/cluster/describe.h"
#include "cli/cluster/fetch.h"
#include "cli/cluster/groups.h"
#include "cli/links/link_view.h"
#include "cli/links/log_cursor.h"
#include "cli/links/rights_verify.h"
#include "cli/terminal/output.h"
#include "cli/terminal/progress.h"
#include "common/base/contains.h"
#include "services/link/sync_positions.h"
#include "services/link/sync_rights.h"
#include "services/link/sync_topics.h"
#include "spdlog/fmt/fmt.h"

namespace cli {
namespace {

/// The commits of a group, or the start offsets of a share group.
base::Result<TopicOffsets> positions_of(KafkaClient& client, const ListedGroup& group) {
    const bool shared = group.group_type == kafka::name(kafka::GroupType::share);
    ASSIGN_OR_RETURN(const auto offsets, fetch_group_offsets(client, group.group_id, shared));
    for (const auto& [partition, offset] : offsets)
        RETURN_IF_ERROR(check_error(offset.error_code, "can't read the start offset of group '" +
                                                           group.group_id + "' in " +
                                                           partition_text(partition)));
    return kafka_client::committed_offsets(offsets);
}

constexpr std::chrono::milliseconds recheck_pause{200};

/// A link syncs at intervals, so a difference counts only if it lasts until then.
Deadline end_of_grace(int64_t interval_ms) {
    constexpr std::chrono::milliseconds margin{1000}, max_wait{30'000};
    return std::chrono::steady_clock::now() +
           std::min(std::chrono::milliseconds(2 * interval_ms) + margin, max_wait);
}

class LinkVerifier {
  public:
    LinkVerifier(KafkaClient& source, KafkaClient& copy, const DescribedLink& link,
                 config::LinkSettings settings, const VerifyOptions& options)
        : source_(source),
          copy_(copy),
          link_(link),
          settings_(std::move(settings)),
          options_(options) {}

    base::Result<LinkVerification> run() {
        ASSIGN_OR_RETURN(const auto metadata,
                         at_source([&] { return source_.metadata(std::nullopt); }));
        const std::string cluster = metadata.cluster_id.value_or("");
        if (!link_.source_cluster_id.empty() && cluster != link_.source_cluster_id)
            return base::precondition("this address leads to cluster " + cluster +
                                      ", but the link's source is " + link_.source_cluster_id +
                                      "\nName the source: --source HOST:PORT");
        for (const Topic& topic : metadata.topics) {
            const std::string name = topic.name.value_or("");
            source_partitions_[name] = std::ssize(topic.partitions);
            if (options_.whole_link && links::is_selected(topic, settings_) && lacks_copy(name))
                out_.differences.push_back(name + ": the source has it, and the link does not");
        }
        if (options_.whole_link) RETURN_IF_ERROR(add_unlisted_topics(metadata));
        for (const DescribedCopy& topic : link_.topics) {
            progress_.tell("comparing topics",
                           static_cast<int>(100 * out_.topics.size() / link_.topics.size()));
            const size_t before = out_.differences.size();
            out_.topics.push_back({.name = topic.name, .partitions = std::ssize(topic.partitions)});
            RETURN_IF_ERROR(compare_topic(topic));
            out_.topics.back().differences = static_cast<int64_t>(out_.differences.size() - before);
        }
        progress_.tell("comparing groups", std::nullopt);
        if (settings_.sync_groups) RETURN_IF_ERROR(compare_groups());
        if (const auto groups = cut_positions(link_);
            !groups.empty() && link_.state != base::LinkState::finished)
            differ(links::cut_positions_note, groups);
        // After the cut-over, this cluster's rights are its own.
        if (options_.whole_link && link_.state != base::LinkState::finished) {
            progress_.tell("comparing ACLs and quotas", std::nullopt);
            if (settings_.sync_acls)
                verify_rights("ACLs",
                              [this](KafkaClient& client) { return followed_acls(client); });
            if (settings_.sync_quotas) verify_rights("quotas", read_all_quotas);
        }
        return std::move(out_);
    }

  private:
    using Options = std::map<std::string, std::string>;

    template <class Request>
    auto at_source(Request request) -> decltype(request()) {
        return query_source(source_, options_.common, request);
    }
    template <class Request>
    auto at_copy(Request request) -> decltype(request()) {
        copy_.set_deadline(options_.common.deadline());
        return copy_.retry(request);
    }
    void differ(const std::string& subject, const std::string& text) {
        out_.differences.push_back(subject + ": " + text);
    }

    base::Status add_unlisted_topics(const kafka::MetadataResponse& listed) {
        ASSIGN_OR_RETURN(const auto unlisted, at_source([&] {
                             return find_unlisted_topics(source_, listed, settings_);
                         }));
        for (const std::string& name : unlisted.hidden)
            if (lacks_copy(name))
                differ(name, "the link names it, but the source hides it from this user");
        for (const std::string& name : unlisted.absent)
            if (lacks_copy(name))
                out_.notes.push_back(name +
                                     ": the link names it, but the source has no such topic");
        return base::ok();
    }
    bool lacks_copy(const std::string& topic) const {
        return !base::contains(link_.deleted_topics, topic) &&
               std::ranges::count(link_.topics, topic, &DescribedCopy::name) == 0;
    }

    /// The options that decide which records a topic accepts and keeps.
    static base::Result<Options> options_of(KafkaClient& client, const std::string& topic) {
        const std::vector<std::string> names{"cleanup.policy", "max.message.bytes",
                                             "message.timestamp.type", "retention.bytes",
                                             "retention.ms"};
        ASSIGN_OR_RETURN(Connection* const broker, client.any());
        ASSIGN_OR_RETURN(const auto configs, describe_configs(*broker, ConfigOf::topic, {topic},
                                                              names, client.deadline()));
        Options out;
        for (const Config& config : configs) out[config.name] = config.value;
        return out;
    }

    base::Status compare_topic(const DescribedCopy& topic) {
        const auto found = source_partitions_.find(topic.name);
        if (found == source_partitions_.end()) {
            differ(topic.name, "the source has no such topic, or this user can't see it");
            return base::ok();
        }
        const bool cut_over = base::is_cut_over(topic.state);
        const int64_t count = std::ssize(topic.partitions);
        if (found->second > count || (found->second < count && !cut_over))
            differ(topic.name, fmt::format("{} at the source, and {} here",
                                           counted(found->second, "partition"), count));
        ASSIGN_OR_RETURN(Options ours, at_copy([&] { return options_of(copy_, topic.name); }));
        ASSIGN_OR_RETURN(Options theirs,
                         at_source([&] { return options_of(source_, topic.name); }));
        const bool has_synced_options =
            !cut_over && settings_.sync_topic_configs && topic.name != settings_.schemas_topic;
        const bool follows_start =
            settings_.follow_log_start.value_or(topic.partitions.front().reversal_offset < 0);
        for (const auto& [name, value] : theirs)
            // Without follow.log.start, the copy may keep a longer retention.
            if (has_synced_options && ours[name] != value &&
                (follows_start || !name.starts_with("retention.")))
                differ(topic.name,
                       fmt::format("{} is {} at the source, and {} here", name, value, ours[name]));
        const bool compacted =
            (ours["cleanup.policy"] + theirs["cleanup.policy"]).find("compact") !=
            std::string::npos;
        OffsetQuery query;
        for (base::PartitionIndex i = 0; i < std::min(count, found->second); ++i)
            query.partitions.emplace(topic.name, i);
        // In this order, a healthy copy never seems to be ahead of its source.
        ASSIGN_OR_RETURN(const auto here, at_copy([&] { return list_all_offsets(copy_, query); }));
        ASSIGN_OR_RETURN(const auto there,
                         at_source([&] { return list_all_offsets(source_, query); }));
        for (const DescribedCopyPartition& p : topic.partitions) {
            const TopicPartition partition{topic.name, p.index};
            if (!query.partitions.contains(partition)) continue;
            OffsetRange copied = here.resolved.at(partition).range;
            if (cut_over && p.copied_end >= 0) copied.end = p.copied_end;
            const OffsetRange original = there.resolved.at(partition).range;
            copies_[partition] = {copied, original.start, topic.state};
            is_reversed_ = is_reversed_ || p.reversal_offset >= 0;
            compare_ranges(topic, p, original, copied);
            if (theirs["cleanup.policy"] == "compact" && copied.start > original.start)
                differ(
                    partition_text(partition),
                    fmt::format("the copy lacks the keys that were last written before offset {}",
                                copied.start));
            RETURN_IF_ERROR(compare_records(
                partition,
                {std::max(original.start, copied.start), std::min(original.end, copied.end)},
                compacted));
        }
        return base::ok();
    }

    void compare_ranges(const DescribedCopy& topic, const DescribedCopyPartition& p,
                        OffsetRange original, OffsetRange copied) {
        const std::string name = partition_text({topic.name, p.index});
        if (copied.end > original.end)
            differ(name, fmt::format("the source ends at offset {}, and the copy at {}",
                                     original.end, copied.end));
        else if (base::is_cut_over(topic.state) && copied.end < original.end)
            differ(name, fmt::format("offsets {} to {} of the source were not copied before the "
                                     "cut-over",
                                     copied.end, original.end - 1));
        else if (kafka::has_failed(p) && !base::is_cut_over(topic.state))
            differ(name, "copying has stopped: " + p.failure_message);
        else if (topic.state == base::CopyState::paused && copied.end < original.end)
            differ(name,
                   "it is paused, and " + counted(original.end - copied.end, "record") + " behind");
        else out_.topics.back().behind += original.end - std::max(copied.end, original.start);
        if (copied.start > original.start)
            out_.notes.push_back(
                fmt::format("{}: the source starts at offset {}, and the copy at {}", name,
                            original.start, copied.start));
    }

    base::Status compare_range(const TopicPartition& partition, OffsetRange range, bool compacted,
                               LogComparison& result) {
        const int32_t max_bytes = options_.all_records ? 8 << 20 : 256 << 10;
        const auto from_source = [&](base::Offset from) {
            return at_source([&] { return fetch_batches(source_, partition, from, max_bytes); });
        };
        const auto from_copy = [&](base::Offset from) {
            return at_copy([&] { return fetch_batches(copy_, partition, from, max_bytes); });
        };
        LogCursor theirs(from_source, range), ours(from_copy, range);
        if (!compacted || !options_.all_records)
            return compare_logs(theirs, ours, compacted, result);
        LastValues values(base::is_cut_over(copies_.at(partition).state));
        RETURN_IF_ERROR(compare_logs(theirs, ours, compacted, result, &values));
        if (!result.difference.empty()) return base::ok();
        // Up to the current end, as either side may have been compacted during the comparison.
        OffsetQuery query;
        query.partitions.insert(partition);
        ASSIGN_OR_RETURN(const auto now,
                         at_source([&] { return list_all_offsets(source_, query); }));
        LogCursor rest(from_source, {range.end, now.resolved.at(partition).range.end});
        RETURN_IF_ERROR(values.add_rest(rest));
        result.difference = values.difference();
        return base::ok();
    }

    base::Status compare_records(const TopicPartition& partition, OffsetRange common,
                                 bool compacted) {
        std::vector<OffsetRange> ranges{common};
        if (!options_.all_records && common.end - common.start > 2 * verified_sample)
            ranges = {{common.start, common.start + verified_sample},
                      {common.end - verified_sample, common.end}};
        LogComparison result;
        for (const OffsetRange range : ranges) {
            const base::Status compared = compare_range(partition, range, compacted, result);
            if (absl::IsDataLoss(compared)) result.difference = base::message(compared);
            else if (absl::IsOutOfRange(compared))  // retention has overtaken the comparison
                out_.notes.push_back(base::message(compared) + "; the rest was not compared");
            else RETURN_IF_ERROR(compared);
        }
        out_.topics.back().equal += result.equal;
        out_.topics.back().compacted += result.compacted;
        if (!result.difference.empty()) differ(partition_text(partition), result.difference);
        return base::ok();
    }

    base::Result<ClusterAcls> followed_acls(KafkaClient& client) const {
        links::MovedTopics topics{link_.deleted_topics, {}};
        for (const DescribedCopy& topic : link_.topics)
            (base::is_cut_over(topic.state) ? topics.moved : topics.copied).push_back(topic.name);
        ASSIGN_OR_RETURN(ClusterAcls acls, read_all_acls(client));
        if (acls)
            std::erase_if(*acls, [&](const rights::Acl& acl) { return topics.detaches(acl); });
        return acls;
    }

    template <class Read>
    void verify_rights(const std::string& kind, Read read) {
        const auto compare = [&]() -> base::Result<RightsComparison> {
            ASSIGN_OR_RETURN(const auto theirs, at_source([&] { return read(source_); }));
            ASSIGN_OR_RETURN(const auto ours, at_copy([&] { return read(copy_); }));
            return compare_rights(theirs, ours);
        };
        const Deadline end = end_of_grace(settings_.sync_interval_ms);
        auto result = compare();
        while (result.ok() && !result->differences.empty() &&
               std::chrono::steady_clock::now() < end) {
            std::this_thread::sleep_for(recheck_pause);
            result = compare();
        }
        if (!result.ok()) {
            const std::string reason = base::message(result.status());
            out_.notes.push_back(kind +
                                 " were not compared: " + reason.substr(0, reason.find('\n')));
            return;
        }
        std::ranges::move(result->differences, std::back_inserter(out_.differences));
        // A reversed link's source began with our rights, so it has since removed these.
        std::ranges::move(result->only_here,
                          std::back_inserter(is_reversed_ ? out_.differences : out_.notes));
        std::ranges::move(result->notes, std::back_inserter(out_.notes));
    }

    base::Status compare_groups() {
        ASSIGN_OR_RETURN(const auto groups, at_source([&] { return list_groups(source_); }));
        std::vector<std::pair<ListedGroup, TopicOffsets>> pending;
        for (const ListedGroup& group : groups) {
            if (!settings_.groups.matches(group.group_id)) continue;
            ASSIGN_OR_RETURN(TopicOffsets offsets,
                             at_source([&] { return positions_of(source_, group); }));
            std::erase_if(offsets, [&](const auto& one) { return !copies_.contains(one.first); });
            if (!offsets.empty()) pending.emplace_back(group, std::move(offsets));
        }
        out_.groups = std::ssize(pending);
        ASSIGN_OR_RETURN(const auto hidden,
                         at_source([&] { return hidden_group_patterns(source_, settings_); }));
        for (const std::string& pattern : hidden)
            out_.notes.push_back("this user may not describe all groups that match " + pattern);
        const Deadline end = end_of_grace(settings_.sync_groups_interval_ms);
        for (const auto& [group, offsets] : pending) {
            ASSIGN_OR_RETURN(std::string difference, group_difference(group, offsets));
            while (!difference.empty() && std::chrono::steady_clock::now() < end) {
                std::this_thread::sleep_for(recheck_pause);
                ASSIGN_OR_RETURN(difference, group_difference(group, offsets));
            }
            if (!difference.empty()) differ("group " + group.group_id, difference);
        }
        return base::ok();
    }

    /// The offset here must lie between the source's `earlier` offset and its current one.
    base::Result<std::string> group_difference(const ListedGroup& group,
                                               const TopicOffsets& earlier) {
        ASSIGN_OR_RETURN(const auto here, at_copy([&] { return positions_of(copy_, group); }));
        ASSIGN_OR_RETURN(auto current, at_source([&] { return positions_of(source_, group); }));
        bool has_moved = false;
        for (const auto& [partition, before] : earlier) {
            const base::Offset now = current.try_emplace(partition, before).first->second;
            const Copied& copied = copies_.at(partition);
            const auto found = here.find(partition);
            if (found == here.end())
                return fmt::format("offset {} of {} is missing here", now,
                                   partition_text(partition));
            const bool cut_over = base::is_cut_over(copied.state);
            if (!cut_over && std::max(found->second, copied.source_start) < copied.range.start)
                return fmt::format(
                    "it has yet to read {} from offset {}, and the copy starts at {}",
                    partition_text(partition), found->second, copied.range.start);
            const bool ahead = found->second > std::max(before, now) && !cut_over;
            has_moved = has_moved || ahead;
            if (found->second < std::min({before, now, copied.range.end}) ||
                (ahead && !base::is_fetching(copied.state)))
                return fmt::format("its offset in {} is {} at the source, and {} here",
                                   partition_text(partition), now, found->second);
        }
        if (has_moved)
            out_.notes.push_back("group " + group.group_id + " is further here than at the source");
        return "";
    }

    struct Copied {
        OffsetRange range;
        base::Offset source_start = 0;
        base::CopyState state = base::CopyState::copying;
    };

    KafkaClient& source_;
    KafkaClient& copy_;
    const DescribedLink& link_;
    const config::LinkSettings settings_;
    const VerifyOptions& options_;
    std::map<std::string, int64_t> source_partitions_;  // by topic
    std::map<TopicPartition, Copied> copies_;
    bool is_reversed_ = false;
    Progress progress_;
    LinkVerification out_;
};

}  // namespace

base::Result<LinkVerification> verify_link(KafkaClient& source, KafkaClient& copy,
                                           const DescribedLink& link,
                                           const VerifyOptions& options) {
    ASSIGN_OR_RETURN(config::LinkSettings settings, link_settings(link.options));
    return LinkVerifier(source, copy, link, std::move(settings), options).run();
}

}  // namespace cli
