#pragma once
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/handlers/testing.h"
#include "broker/link/copier.h"
#include "broker/link/fake_kafka.h"
#include "broker/link/peers.h"
#include "broker/link/sync/supervisors.h"
#include "common/kafka/link_summary.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "controller/decisions/link_progress.h"
#include "controller/decisions/links.h"

namespace broker::linking {

using testing::HasSubstr;

/// The link "old" of a TestBroker, on fake time. Its copier, supervisor and logs are real, as are
/// the controller's decisions; the source and this cluster's groups are fakes. The source begins
/// with 10 records in "events". The topic "orders" exists here, and is no copy.
class LinkTest : public testing::Test, private Peers {
  protected:
    using Action = kafka::AlterLinkRequest::Action;
    using Api = kafka::ApiKey;
    using Options = std::vector<kafka::ConfigValue>;
    using State = base::CopyState;
    using Topics = std::vector<std::string>;

    LinkTest() {
        constexpr base::TopicId offsets{1, 3};
        metadata::Partition elsewhere;
        elsewhere.leader = base::BrokerId{2};
        elsewhere.replicas = elsewhere.isr = {elsewhere.leader};
        commit(
            {metadata::cluster_record("here"),
             metadata::feature_record(metadata::kMetadataVersion, metadata::kLevelWithSafeguards),
             metadata::topic_record(std::string(metadata::offsets_topic), offsets),
             metadata::partition_record(offsets, elsewhere)});
        source.add_topic("events", 10);
    }
    ~LinkTest() override {
        supervisors_.stop();
        copier_.stop();
        broker_.shards().settle();
        for (const auto& [name, topic] : image().topics())
            for (const auto& partition : topic->partitions)
                if (const auto found =
                        broker_.services().partitions.find({topic->id, partition->index});
                    found.ok() && topic->copy)
                    (*found)->abandon();
    }

    void pass(int64_t ms) {
        constexpr std::chrono::milliseconds step{10};
        for (const auto until = now() + ms; now() < until;) {
            broker_.shards().pass(step);
            source.step();
            home.step();
            if (!controller_faults.is_delayed)
                for (auto& decide : std::exchange(controller_requests_, {})) decide();
            broker_.shards().settle();
        }
    }
    /// Passes time until the condition holds; false if it doesn't within `max_ms`.
    [[nodiscard]] bool within(int64_t max_ms, const std::function<bool()>& condition) {
        for (const auto until = now() + max_ms; !condition() && now() < until;) pass(1);
        return condition();
    }
    /// Delays the responses to an API, and passes time until there is such a call.
    void delay_next(FakeKafka& cluster, Api api) {
        cluster.delayed.insert(api);
        const int before = cluster.calls[api];
        ASSERT_TRUE(within(6000, [&] { return cluster.calls[api] > before; }));
        pass(1);
    }

    void create(Options options = {}) {
        options.push_back({"bootstrap.servers", "source.invalid:9092"});
        options.push_back({"replication.factor", "1"});
        submit({.action = Action::create, .options = std::move(options)});
    }
    /// Also lets it sync and copy everything.
    void start(Options options = {}) {
        create(std::move(options));
        pass(2000);
    }
    /// Replaces the supervisor.
    void alter(Options options) {
        submit({.action = Action::alter, .options = std::move(options)});
    }
    void act(Action action, std::optional<Topics> topics = {}) {
        submit({.action = action,
                .topics = std::move(topics),
                .drain_timeout_ms = promote_timeout_ms});
    }
    void submit(kafka::AlterLinkRequest request) {
        request.name = "old";
        request.source_cluster_id = "source";
        auto decision = controller::alter_link(controller_state(), request, {7, 7}, wall());
        ASSERT_EQ(decision.response.error_message, std::nullopt);
        commit(decision.records);
    }

    const metadata::Image& image() { return *broker_.local().image; }
    /// The link as `moldau link status` receives it.
    kafka::DescribedLink status() { return progress_.describe(image(), {}, now()).links.at(0); }
    std::string condition() {
        const auto link = status();
        return kafka::link_condition(link, kafka::copy_totals(link.topics));
    }
    std::string sync_error(const std::string& part) {
        for (const auto& row : status().sync)
            if (row.part == part) return row.error;
        return "";
    }
    std::optional<State> state(const std::string& name) {
        const auto topic = image().topic(name);
        return topic && topic->copy ? std::optional(topic->copy->state) : std::nullopt;
    }
    /// These three are of the topic's first partition.
    const metadata::CopiedPartition& copied(const std::string& topic) {
        return metadata::copied_partition(*image().topic(topic), 0);
    }
    base::CopyFailure failure(const std::string& topic) { return copied(topic).failure.reason; }
    base::Offset log_end(const std::string& topic) {
        return broker_.services()
            .partitions.find({image().topic(topic)->id, 0})
            .value()
            ->log()
            .end();
    }
    bool has_acl(const rights::Acl& acl) { return image().acls()->contains(acl); }

    static rights::Acl topic_acl(const std::string& topic, rights::Permission permission) {
        return {{rights::ResourceType::topic, topic},
                "User:app",
                "*",
                rights::Operation::write,
                permission};
    }

    static constexpr int32_t promote_timeout_ms = 8000;

  private:
    TestBroker broker_{std::nullopt};

  protected:
    FakeKafka source{broker_.local().shard};
    FakeKafka home{broker_.local().shard};
    struct {
        bool is_down = false;
        bool is_delayed = false;    // requests arrive only once it is false again
        int64_t entries_ahead = 0;  // of this broker's metadata
        bool ignores_topics = false;
    } controller_faults;

  private:
    base::InstantMs now() { return broker_.local().shard.now(); }
    /// The controller's clock. It is ahead, so that real time never shortens a promotion.
    base::TimestampMs wall() { return started_at_ + 3'600'000 + now(); }
    controller::State controller_state() {
        const Settings& settings = broker_.services().settings;
        return {image(), settings.static_configs, settings.id};
    }
    void commit(const controller::Records& records) {
        if (records.empty()) return;
        broker_.commit(records);
        supervisors_.on_image();
        copier_.on_image();
    }

    std::unique_ptr<kafka_client::Client> connect_source(io::Shard&,
                                                         kafka_client::Settings) override {
        return source.connect();
    }
    SendCall connect_home(std::shared_ptr<const Principal>, std::chrono::milliseconds) override {
        return
            [this](base::BrokerId to, kafka_client::Call call) { home.send(to, std::move(call)); };
    }
    void sync_link(kafka::SyncLinkRequest request, std::chrono::milliseconds, io::Shard&,
                   base::Function<void(Synced)> done) override {
        controller_requests_.emplace_back(
            [this, request = std::move(request), done = std::move(done)]() mutable {
                if (controller_faults.is_down)
                    return done(kafka::Error{kafka::ErrorCode::request_timed_out, ""});
                if (controller_faults.ignores_topics) request.topics.clear();
                std::vector<base::TopicId> ids(request.topics.size());
                for (auto& id : ids) id = {2, ++topic_count_};
                auto decision = controller::sync_link(controller_state(), request, ids, wall());
                progress_.report(image(), request, now());
                commit(decision.records);
                done(controller::Service::Answered<kafka::SyncLinkResponse>{
                    std::move(decision.response),
                    image().position().index + controller_faults.entries_ahead});
            });
    }
    void report_copies(kafka::ReportCopiesRequest request, std::chrono::milliseconds, io::Shard&,
                       base::Function<void()> done) override {
        controller_requests_.emplace_back(
            [this, request = std::move(request), done = std::move(done)]() mutable {
                if (controller_faults.is_down) return done();
                progress_.report(image(), request, now());
                commit(controller::report_copies(controller_state(), request, wall()).records);
                done();
            });
    }

    const base::TimestampMs started_at_ = io::wall_clock();
    uint64_t topic_count_ = 0;
    controller::LinkProgress progress_;
    std::vector<base::Function<void()>> controller_requests_;
    RateLimits rate_limits_;
    Copier copier_{broker_.services(), broker_.local(), *this, rate_limits_};
    Supervisors supervisors_{broker_.services(), broker_.local(), *this};
};

}  // namespace broker::linking
