#include "broker/rpc/share_environment.h"

#include <spdlog/spdlog.h>

#include <chrono>
#include <utility>

#include "broker/handlers/controlled.h"
#include "broker/rpc/broker_produce.h"
#include "common/kafka/printable.h"
#include "common/metadata/features.h"

namespace broker::rpc {

namespace {

constexpr std::chrono::milliseconds kDeadLetterTimeout{10'000};
constexpr char kAcceptsDeadLetters[] = "errors.deadletterqueue.group.enable";

/// Brokers write dead letters with their own rights, so a group can't choose just any topic.
std::optional<kafka::Error> dead_letter_topic_error(const config::ConfigView& configs,
                                                    const std::string& topic, bool exists) {
    const auto invalid = [&topic](const std::string& why) {
        return kafka::Error{kafka::ErrorCode::invalid_config, "topic " + topic + " " + why};
    };
    const std::string prefix = configs.broker_string("errors.deadletterqueue.topic.name.prefix");
    if (topic.starts_with("__")) return invalid("has an internal name");
    if (!topic.starts_with(prefix))
        return invalid("must begin with " + prefix + " (errors.deadletterqueue.topic.name.prefix)");
    if (exists && !configs.topic_bool(topic, kAcceptsDeadLetters))
        return invalid(std::string("needs ") + kAcceptsDeadLetters + "=true");
    if (!exists && !configs.broker_bool("errors.deadletterqueue.auto.create.topics.enable"))
        return invalid(std::string("does not exist: create it with ") + kAcceptsDeadLetters +
                       "=true");
    return std::nullopt;
}

}  // namespace

ShareEnvironment::ShareEnvironment(Services& services,
                                   const std::vector<std::unique_ptr<Local>>& locals,
                                   io::Shard& home)
    : services_(services),
      locals_(locals),
      settings_(locals.size(), {services.settings.id, services.settings.static_configs}),
      home_(home),
      blocked_(locals.size()) {}

config::ConfigView ShareEnvironment::configs_of(const Local& local) const {
    return {*local.image, services_.settings.id, services_.settings.static_configs};
}

config::ShareGroupSettings ShareEnvironment::settings(const io::Shard& shard,
                                                      const std::string& group) {
    const auto& image = locals_[shard.index()]->image;
    auto settings = settings_[shard.index()].share(image, group);
    if (!metadata::dead_letters_served(*image)) settings.dead_letter_topic.clear();
    return settings;
}

void ShareEnvironment::write_dead_letters(io::Shard& shard, share::DeadLetterRequest request,
                                          Done done) {
    shard.post([this, &local = *locals_[shard.index()], request = std::move(request),
                done = std::move(done)]() mutable {
        const bool exists = local.image->topic(request.topic) != nullptr;
        if (auto error = dead_letter_topic_error(configs_of(local), request.topic, exists))
            return done(*std::move(error));
        if (exists) build(local, std::move(request), std::move(done));
        else create_topic(local, std::move(request), std::move(done));
    });
}

void ShareEnvironment::report_blocked(const io::Shard& shard,
                                      const std::vector<share::BlockedPartition>& partitions) {
    std::vector<kafka::BlockedQueue> queues;
    for (const auto& [key, error, cause] : partitions)
        if (const auto topic = locals_[shard.index()]->image->topic(key.partition.topic))
            queues.push_back(
                {kafka::printable(key.group), topic->name, key.partition.index, cause});
    home_.post([this, index = shard.index(), queues = std::move(queues)]() mutable {
        blocked_[index] = std::move(queues);
    });
}

std::vector<kafka::BlockedQueue> ShareEnvironment::blocked_queues() const {
    constexpr size_t max_queues = 100;
    std::vector<kafka::BlockedQueue> all;
    for (const auto& of_shard : blocked_)
        for (const auto& queue : of_shard)
            if (all.size() < max_queues) all.push_back(queue);
    return all;
}

void ShareEnvironment::create_topic(Local& local, share::DeadLetterRequest request, Done done) {
    kafka::CreateTopicsRequest create;
    create.timeout_ms = static_cast<int32_t>(kDeadLetterTimeout.count());
    auto& topic = create.topics.emplace_back();
    topic.name = request.topic;
    topic.num_partitions = -1;
    topic.replication_factor = -1;
    topic.configs = {{kAcceptsDeadLetters, "true"}, {"message.timestamp.type", "CreateTime"}};
    const auto call = std::make_shared<Call>(Call{.services = services_, .local = local});
    handlers::ask_controller(
        call, std::move(create),
        [this, &local, request = std::move(request),
         done = std::move(done)](const kafka::CreateTopicsResponse& response) mutable {
            // Checked again, because a client may have created it first.
            if (local.image->topic(request.topic))
                return write_dead_letters(local.shard, std::move(request), std::move(done));
            kafka::Error error{kafka::ErrorCode::unknown_topic_or_partition, {}};
            for (const auto& row : response.topics)
                if (row.error_code != kafka::ErrorCode::none)
                    error = {row.error_code, row.error_message.value_or("")};
            done(std::move(error));
        },
        std::nullopt, false);
}

void ShareEnvironment::build(Local& local, share::DeadLetterRequest request, Done done) {
    auto source = local.image->topic(request.key.partition.topic);
    if (!source) return done(kafka::Error{kafka::ErrorCode::unknown_topic_id, {}});
    auto topic = local.image->topic(request.topic);
    const auto max_bytes =
        static_cast<size_t>(configs_of(local).topic_int(request.topic, "max.message.bytes"));
    services_.shards.block([this, &local, source = std::move(source), topic = std::move(topic),
                            max_bytes, request = std::move(request),
                            done = std::move(done)]() mutable {
        auto batch = share::build_dead_letters(request, source->name, max_bytes, io::wall_clock());
        local.shard.post([this, &local, topic = std::move(topic), batch = std::move(batch),
                          index = request.key.partition.index, done = std::move(done)]() mutable {
            if (batch.ok())
                return produce(local, *topic, index, *std::move(batch), std::move(done));
            done(
                kafka::Error{kafka::ErrorCode::kafka_storage_error, base::message(batch.status())});
        });
    });
}

void ShareEnvironment::produce(Local& local, const metadata::Topic& topic,
                               base::PartitionIndex source, share::DeadLetterBatch batch,
                               Done done) {
    if (batch.too_large > 0 && local.refusals.should_log(topic.name, local.shard.now()))
        spdlog::warn("[{}] dead letters lack values that exceed the topic's max.message.bytes",
                     topic.name);
    auto memory = services_.memory.responses.reserve(batch.bytes.size());
    if (!memory)
        return done(kafka::Error{kafka::ErrorCode::throttling_quota_exceeded,
                                 "no memory is free within queued.max.request.bytes"});
    const auto& partition =
        *topic.partitions[static_cast<size_t>(source) % topic.partitions.size()];
    produce_as_broker(services_, local, topic, partition, std::move(batch.bytes),
                      kDeadLetterTimeout,
                      [memory = std::move(memory), end = batch.end,
                       done = std::move(done)](const kafka::Error& error) mutable {
                          if (error.code == kafka::ErrorCode::none) done(end);
                          else done(error);
                      });
}

}  // namespace broker::rpc
