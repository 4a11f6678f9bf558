#include "cli/links/source_survey.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "cli/cluster/acls.h"
#include "cli/cluster/fetch.h"
#include "cli/cluster/overview.h"
#include "cli/cluster/users.h"
#include "cli/partitions/disks.h"
#include "cli/terminal/output.h"
#include "cli/terminal/progress.h"
#include "common/io/shard.h"
#include "common/kafka/records/batch.h"
#include "common/metadata/internal_topics.h"
#include "services/link/copy_rules.h"
#include "services/link/sync_topics.h"

namespace cli {
namespace {

base::Result<std::vector<Config>> options_of_a_broker(KafkaClient& client,
                                                      const kafka::MetadataResponse& metadata) {
    if (metadata.brokers.empty()) return absl::AbortedError("no broker is in service");
    const int32_t id = metadata.brokers.front().node_id;
    ASSIGN_OR_RETURN(Connection* const broker, client.broker(id));
    return describe_configs(*broker, ConfigOf::broker, {std::to_string(id)}, std::nullopt,
                            client.deadline());
}

std::string without_remedy(const base::Status& status) {
    const std::string text = base::message(status);
    return text.substr(0, text.find('\n'));
}

/// Nullopt unless the topic is compacted.
std::optional<int64_t> delete_retention_of(const std::vector<Config>& options) {
    const auto policy = std::ranges::find(options, "cleanup.policy", &Config::name);
    const auto retention = std::ranges::find(options, "delete.retention.ms", &Config::name);
    int64_t ms = 0;
    if (policy == options.end() || policy->value.find("compact") == std::string::npos ||
        retention == options.end() || !absl::SimpleAtoi(retention->value, &ms))
        return std::nullopt;
    return ms;
}

class SourceSurveyor {
  public:
    SourceSurveyor(KafkaClient& source, const config::LinkSettings& settings, const Common& common)
        : source_(source), settings_(settings), common_(common), disks_(source) {}

    base::Result<SourceSurvey> run() {
        ASSIGN_OR_RETURN(const auto metadata,
                         query([&] { return source_.metadata(std::nullopt); }));
        out_.cluster_id = metadata.cluster_id.value_or("");
        out_.brokers = std::ssize(metadata.brokers);
        Progress progress;
        for (size_t i = 0; i < metadata.topics.size(); ++i) {
            const Topic& topic = metadata.topics[i];
            progress.tell("inspecting topics", static_cast<int>(100 * i / metadata.topics.size()));
            if (links::is_selected(topic, settings_)) out_.topics.push_back(inspect(topic));
            else if (const auto name = topic.name.value_or("");
                     !topic.is_internal && metadata::topic_policy(name).clients_may_manage &&
                     settings_.topics.matches(name))
                out_.reserved_topics.push_back(name);
        }
        ASSIGN_OR_RETURN(out_.unlisted_topics,
                         query([&] { return find_unlisted_topics(source_, metadata, settings_); }));
        std::ranges::sort(out_.topics, {}, &SourceSurvey::Topic::name);
        ASSIGN_OR_RETURN(out_.groups, query([&] { return list_groups(source_); }));
        std::erase_if(out_.groups, [&](const ListedGroup& group) {
            return !settings_.groups.matches(group.group_id);
        });
        ASSIGN_OR_RETURN(out_.hidden_groups,
                         query([&] { return hidden_group_patterns(source_, settings_); }));
        if (auto options = query([&] { return options_of_a_broker(source_, metadata); });
            options.ok()) {
            std::erase_if(*options, [](const Config& option) { return option.is_default; });
            out_.broker_options = *std::move(options);
        }
        if (const auto acls = query([&] { return find_acls(source_, {}); }); acls.ok())
            out_.acls = std::ssize(*acls);
        if (const auto users = query([&] { return list_scram_users(source_); }); users.ok())
            out_.scram_users = std::ssize(*users);
        progress.tell("measuring how fast the source is read", std::nullopt);
        measure_rate();
        return std::move(out_);
    }

  private:
    template <class Request>
    auto query(Request request) -> decltype(request()) {
        return query_source(source_, common_, request);
    }

    SourceSurvey::Topic inspect(const Topic& topic) {
        SourceSurvey::Topic out{.name = topic.name.value_or(""),
                                .partitions = std::ssize(topic.partitions)};
        source_.set_deadline(common_.deadline());
        for (const auto& p : topic.partitions)
            out.replicas = std::max(out.replicas, std::ssize(p.replica_nodes));
        const base::Status read = source_.retry([&] { return read_topic(topic, out); });
        if (!read.ok()) out.error = without_remedy(read);
        return out;
    }

    base::Status read_topic(const Topic& topic, SourceSurvey::Topic& out) {
        ASSIGN_OR_RETURN(Connection* const broker, source_.any());
        ASSIGN_OR_RETURN(out.options, describe_configs(*broker, ConfigOf::topic, {out.name},
                                                       std::nullopt, source_.deadline()));
        out.delete_retention_ms = delete_retention_of(out.options);
        out.inherited = out.options;
        std::erase_if(out.inherited, [](const Config& option) { return option.source == "topic"; });
        std::erase_if(out.options, [](const Config& option) { return option.source != "topic"; });
        ASSIGN_OR_RETURN(const auto partitions, select_partitions({topic}));
        OffsetQuery query{partitions, {first_position(out)}};
        ASSIGN_OR_RETURN(const auto listing, list_available_offsets(source_, query));
        if (!listing.errors.empty()) return base::precondition(errors_text(listing.errors));
        out.records = 0;
        out.bytes = 0;
        for (const auto& p : topic.partitions)
            RETURN_IF_ERROR(
                read_partition({out.name, p.partition_index}, p.leader_id, listing, out));
        query.positions.clear();
        query.read_committed = true;
        ASSIGN_OR_RETURN(const auto stable, list_available_offsets(source_, query));
        out.hanging_transaction = std::ranges::any_of(stable.resolved, [this](const auto& row) {
            return has_hanging_transaction(row.first, row.second);
        });
        return base::ok();
    }

    Position first_position(const SourceSurvey::Topic& topic) const {
        const int64_t start =
            links::start_timestamp_of(settings_, topic.delete_retention_ms.has_value());
        if (start == config::LinkSettings::earliest) return {Position::Kind::beginning};
        return {Position::Kind::time,
                start == config::LinkSettings::latest ? io::wall_clock() : start};
    }

    base::Status read_partition(const TopicPartition& partition, int32_t leader,
                                const OffsetListing& listing, SourceSurvey::Topic& out) {
        const ResolvedOffsets& found = listing.resolved.at(partition);
        const OffsetRange copied{found.offsets.front(), found.range.end};
        const int64_t records = copied.end - copied.start;
        out.records += records;
        auto size = disks_.size(leader, partition.first, partition.second);
        if (size && copied.start > found.range.start)
            size = *size / (found.range.end - found.range.start) * records;
        out.bytes = size && out.bytes ? std::optional(*out.bytes + *size) : std::nullopt;
        if (records > longest_range_.end - longest_range_.start) {
            longest_ = partition;
            longest_range_ = copied;
        }
        // The first fetch also shows whether the user may read the topic.
        if (records == 0 && partition.second > 0) return base::ok();
        const auto oldest = fetch_batches(source_, partition, copied.start, 1);
        if (absl::IsOutOfRange(oldest.status())) return base::ok();
        RETURN_IF_ERROR(oldest.status());
        const int8_t format = kafka::peek_batch(*oldest).magic;
        out.old_format = out.old_format || format == 0 || format == 1;
        return base::ok();
    }

    bool has_hanging_transaction(const TopicPartition& partition, const ResolvedOffsets& stable) {
        constexpr int64_t default_transaction_max_timeout_ms = 900'000;
        if (stable.range.end >= stable.high_watermark) return false;
        const auto fetched = fetch_batches(source_, partition, stable.range.end, 1);
        if (!fetched.ok()) return false;
        base::View batches = *fetched;
        const auto first = kafka::take_batch(batches);
        return first &&
               first->max_timestamp() < io::wall_clock() - default_transaction_max_timeout_ms;
    }

    /// Reads the longest partition for a moment. Too few bytes would only measure the latency.
    void measure_rate() {
        constexpr int32_t fetch_bytes = 8 << 20;
        constexpr int64_t min_bytes = 1 << 20, max_bytes = 256 << 20;
        constexpr std::chrono::seconds max_time{2};
        source_.set_deadline(common_.deadline());
        const auto began = std::chrono::steady_clock::now();
        int64_t bytes = 0;
        for (base::Offset offset = longest_range_.start;
             offset < longest_range_.end && bytes < max_bytes &&
             std::chrono::steady_clock::now() < began + max_time;) {
            const auto fetched = fetch_batches(source_, longest_, offset, fetch_bytes);
            if (!fetched.ok()) return;
            const base::Offset before = offset;
            base::View rest = *fetched;
            while (const auto batch = kafka::take_batch(rest)) offset = batch->next_offset();
            if (offset <= before) break;
            bytes += std::ssize(*fetched);
        }
        const std::chrono::duration<double> taken = std::chrono::steady_clock::now() - began;
        if (bytes >= min_bytes)
            out_.bytes_per_second =
                static_cast<int64_t>(static_cast<double>(bytes) / taken.count());
    }

    KafkaClient& source_;
    const config::LinkSettings& settings_;
    const Common& common_;
    DisksOfBrokers disks_;
    TopicPartition longest_;
    OffsetRange longest_range_;
    SourceSurvey out_;
};

}  // namespace

base::Result<SourceSurvey> survey_source(KafkaClient& source, const config::LinkSettings& settings,
                                         const Common& common) {
    return SourceSurveyor(source, settings, common).run();
}

base::Result<TargetSurvey> survey_target(KafkaClient& client) {
    RETURN_IF_ERROR(list_links(client).status());  // fails unless this cluster can have links
    ASSIGN_OR_RETURN(const auto metadata, complete_metadata(client));
    TargetSurvey out{.cluster_id = metadata.cluster_id.value_or(""),
                     .brokers = std::ssize(metadata.brokers)};
    for (const Topic& topic : metadata.topics) out.topics.insert(topic.name.value_or(""));
    ASSIGN_OR_RETURN(out.broker_options, options_of_a_broker(client, metadata));
    for (const Config& option : out.broker_options) {
        int64_t number = 0;
        if (option.name == "default.replication.factor" && absl::SimpleAtoi(option.value, &number))
            out.replication_factor = number;
        if (option.name == "authorizer.class.name") out.has_authorizer = !option.value.empty();
    }
    DisksOfBrokers disks(client);
    out.free_bytes = 0;
    for (const auto& broker : metadata.brokers) {
        const auto free = disks.free_bytes(broker.node_id);
        out.free_bytes =
            free && out.free_bytes ? std::optional(*out.free_bytes + *free) : std::nullopt;
    }
    return out;
}

}  // namespace cli
