#include "broker/link/sync/topics.h"

#include <algorithm>
#include <map>
#include <span>
#include <string>
#include <utility>

#include "broker/link/sync/task.h"
#include "common/config/view.h"
#include "common/kafka/link_summary.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"

namespace broker::linking {

namespace {

constexpr size_t kTopicsPerRequest = 200;
constexpr int32_t kPartitionsPerRequest = 2000;

base::Result<links::SourceConfigs> described_configs(kafka::DescribeConfigsResponse& response,
                                                     const std::string& topic) {
    using Row = kafka::DescribeConfigsResponse::DescribeConfigsResult;
    const auto row = std::ranges::find(response.results, topic, &Row::resource_name);
    if (row == response.results.end()) return base::unavailable("the response lacks the topic");
    if (row->error_code == kafka::ErrorCode::topic_authorization_failed)
        return base::unavailable("the link needs the right DescribeConfigs there");
    if (row->error_code != kafka::ErrorCode::none)
        return base::unavailable(error_text(row->error_code));
    return std::move(row->configs);
}

std::vector<kafka::SyncLinkRequest> topic_requests(
    std::vector<kafka::SyncLinkRequest::Topic> changes) {
    std::vector<kafka::SyncLinkRequest> requests;
    int64_t partitions = 0;
    for (auto& change : changes) {
        if (requests.empty() || requests.back().topics.size() == kTopicsPerRequest ||
            partitions + change.partitions > kPartitionsPerRequest) {
            requests.emplace_back();
            partitions = 0;
        }
        partitions += change.partitions;
        requests.back().topics.push_back(std::move(change));
    }
    return requests;
}

void add_effective_retention(const SyncContext& context, links::TopicSelection& selection) {
    const Settings& broker = context.broker_settings();
    const config::ConfigView configs(context.image(), broker.id, broker.static_configs);
    for (links::SelectedTopic& topic : selection.topics) {
        for (const char* const option : links::retention_options)
            topic.retention[option] = std::to_string(configs.topic_int(topic.name, option));
        topic.retention["cleanup.policy"] =
            configs.topic(topic.name, "cleanup.policy").value.value_or("");
    }
}

/// Apart from the sync of topics, whose notes are replaced once the source is unreachable.
void report_missing_topics(SyncContext& context, const std::vector<links::SelectedTopic>& selected,
                           const links::NotesByTopic& problems) {
    std::map<std::string, int32_t> source_partitions;
    for (const auto& topic : selected) source_partitions[topic.name] = topic.partitions;
    links::Notes missing;
    for (const auto& [name, problem] : problems)
        if (const auto topic = context.image().topic(name);
            !topic || !metadata::belongs_to(*topic, context.link()) ||
            std::ssize(topic->partitions) < source_partitions[name])
            missing.add(problem);
    if (missing.empty()) context.report().succeeded(kafka::new_topics_sync, 0);
    else context.report().failed(kafka::new_topics_sync, missing);
}

}  // namespace

struct TopicSync::Round {
    Done done;
    links::TopicSelection selection = {};
    std::vector<kafka::SyncLinkRequest::Topic> changes = {};
    links::Notes options_left_out = {};
    links::Notes option_errors = {};
    bool applies_start = false;
};

void TopicSync::run(Done done) {
    const auto round = std::make_shared<Round>(Round{std::move(done)});
    context_.source().metadata(
        std::nullopt, [this, round](const base::Result<kafka::MetadataResponse>& source) {
            if (!source.ok()) {
                context_.report().failed("topics", base::message(source.status()));
                return round->done(false);
            }
            round->selection =
                selector_.select(context_.image(), context_.link(), context_.settings(), *source,
                                 context_.shard().now());
            add_effective_retention(context_, round->selection);
            round->applies_start =
                context_.settings().start_timestamp != config::LinkSettings::earliest &&
                !context_.link().start_applied && metadata::safeguards_served(context_.image());
            const size_t topics = round->selection.topics.size();
            for_each_async((topics + kTopicsPerRequest - 1) / kTopicsPerRequest, 1,
                           [this, round](size_t i, Continuation next) {
                               describe_configs(round, i * kTopicsPerRequest, std::move(next));
                           },
                           [this, round] { apply(round); });
        });
}

void TopicSync::describe_configs(const RoundPtr& round, size_t first, base::Function<void()> done) {
    using Response = kafka::DescribeConfigsResponse;
    constexpr int8_t topic_resource = 2;
    const auto rest = std::span(round->selection.topics).subspan(first);
    const auto topics = rest.first(std::min(rest.size(), kTopicsPerRequest));
    kafka::DescribeConfigsRequest request;
    for (const auto& topic : topics)
        request.resources.push_back({topic_resource, topic.name, std::nullopt});
    context_.source().call<Response>(
        kafka_client::any_broker, std::move(request),
        [this, round, topics,
         done = std::move(done)](base::Result<kafka_client::Reply<Response>> reply) mutable {
            // These topics are not created yet, and must not count as later ones.
            if (!reply.ok()) round->applies_start = false;
            for (const auto& topic : topics)
                plan(*round, topic,
                     reply.ok() ? described_configs(reply->response, topic.name)
                                : base::Result<links::SourceConfigs>(reply.status()));
            done();
        });
}

void TopicSync::plan(Round& round, const links::SelectedTopic& topic,
                     const base::Result<links::SourceConfigs>& configs) {
    if (configs.ok()) {
        source_is_moldau_ = std::ranges::any_of(
            *configs, [](const auto& row) { return row.name == metadata::registry_marker; });
    } else if (links::needs_configs(topic, context_.settings())) {
        const std::string reason =
            "the source does not describe the options (" + base::message(configs.status()) + ")";
        round.selection.problems[topic.name].add(reason, topic.name);
        round.option_errors.add(reason, topic.name);
    }
    auto change = links::topic_change(topic, configs.ok() ? &*configs : nullptr,
                                      context_.settings(), round.options_left_out);
    if (change) round.changes.push_back(*std::move(change));
}

void TopicSync::apply(const RoundPtr& round) {
    auto requests = topic_requests(std::move(round->changes));
    if (!round->selection.deletions.empty())
        requests.emplace_back().transitions = std::move(round->selection.deletions);
    if (round->applies_start) requests.emplace_back().start_applied = true;
    context_.apply(std::move(requests),
                   [this, round](const base::Result<SyncContext::Rejections>& rejections) {
                       if (rejections.ok()) finish(*round, *rejections);
                       else context_.report().failed("topics", base::message(rejections.status()));
                       round->done(rejections.ok() && round->option_errors.empty());
                   });
}

void TopicSync::finish(Round& round, const SyncContext::Rejections& rejections) {
    problems_ = std::move(round.selection.problems);
    for (const auto& rejection : rejections) {
        auto& notes =
            rejection.part == "options" ? round.options_left_out : problems_[rejection.name];
        notes.add(rejection.message, rejection.name);
    }
    size_t synced = 0;
    for (const auto& topic : round.selection.topics) {
        if (problems_.contains(topic.name)) continue;
        const auto copy = context_.image().topic(topic.name);
        if (copy && copy->partitions.size() == static_cast<size_t>(topic.partitions)) ++synced;
        else problems_[topic.name].add("partitions are yet to be created", topic.name);
    }
    links::Notes notes;
    for (const auto& [topic, problem] : problems_) notes.add(problem);
    context_.report().succeeded("topics", synced, notes);
    report_missing_topics(context_, round.selection.topics, problems_);
    if (round.option_errors.empty())
        context_.report().succeeded("options", synced, round.options_left_out);
    else context_.report().failed("options", round.option_errors);
}

}  // namespace broker::linking
