#include "broker/rpc/audit_writer.h"

#include <thread>
#include <utility>

#include "broker/audit/topic.h"
#include "broker/handlers/controlled.h"
#include "broker/rpc/broker_produce.h"
#include "common/io/run_on.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "spdlog/spdlog.h"

namespace broker::rpc {

namespace {

constexpr std::chrono::milliseconds kAuditTick{200};  // also the pause before a retry
constexpr std::chrono::milliseconds kAuditWriteTimeout{5000};
constexpr base::InstantMs kAuditWarnAfterMs = 30'000;

}  // namespace

AuditWriter::AuditWriter(Services& services, Local& local)
    : call_(std::make_shared<Call>(Call{.services = services,
                                        .local = local,
                                        .client_id = {},
                                        .client_host = {},
                                        .listener = {},
                                        .frame = {}})),
      local_(local),
      trail_(*local.audit) {
    trail_.set_writer([this] { local_.shard.post([this] { write_all(); }); });
    local_.shard.post([this] {
        if (!metadata::audit_served(*local_.image))
            spdlog::warn("the audit trail is off until metadata.version is raised to {}",
                         metadata::kLevelWithAudit);
        tick();
    });
}

void AuditWriter::flush(std::chrono::milliseconds timeout) {
    const auto deadline = io::monotonic_clock() + timeout.count();
    trail_.end_windows();
    local_.shard.post([this] { write_all(); });
    while (!trail_.empty() && io::monotonic_clock() < deadline)
        std::this_thread::sleep_for(std::chrono::milliseconds(2));
}

void AuditWriter::stop() {
    trail_.set_writer(nullptr);
    io::run_on(local_.shard, [this] {
        stopped_ = true;
        timer_.reset();
    });
}

void AuditWriter::tick() {
    trail_.tick(io::monotonic_clock());
    update_configs();
    write_all();
    timer_ = local_.shard.after(kAuditTick, [this] { tick(); });
}

void AuditWriter::write_all() {
    for (size_t i = 0; i < audit::kCategories; ++i) write(static_cast<audit::Category>(i));
}

void AuditWriter::write(audit::Category category) {
    if (stopped_ || state_of(category).in_flight) return;
    auto batch = trail_.next_batch(category);
    if (!batch) return;
    const auto topic = local_.image->topic(metadata::audit_topic);
    if (!topic) {
        create_topic();
        return record_result(category, creation_error_);
    }
    // A topic that was created before the name was reserved may have fewer partitions.
    const auto& partition =
        *topic->partitions[static_cast<size_t>(category) % topic->partitions.size()];
    state_of(category).in_flight = true;
    auto done = [this, category, records = batch->records](const kafka::Error& error) {
        state_of(category).in_flight = false;
        record_result(category, error);
        if (error.code != kafka::ErrorCode::none) return;
        trail_.written(category, records);
        local_.shard.post([this, category] { write(category); });
    };
    produce_as_broker(call_->services, local_, *topic, partition, std::move(batch->bytes),
                      kAuditWriteTimeout, done);
}

void AuditWriter::record_result(audit::Category category, const kafka::Error& error) {
    CategoryState& state = state_of(category);
    if (error.code == kafka::ErrorCode::none) {
        if (state.warned) spdlog::info("[audit {}] records are written again", name(category));
        state = {};
        return;
    }
    const auto now = io::monotonic_clock();
    if (!state.failing_since) state.failing_since = now;
    if (state.warned || now - *state.failing_since < kAuditWarnAfterMs) return;
    state.warned = true;
    spdlog::warn("[audit {}] records can't be written and wait in memory: {} {}", name(category),
                 kafka::name(error.code), error.message);
}

void AuditWriter::create_topic() {
    if (std::exchange(controller_busy_, true)) return;
    handlers::ask_controller(
        call_, audit::create_topic_request(call_->services.settings, *local_.image),
        [this](const kafka::CreateTopicsResponse& response) {
            controller_busy_ = false;
            for (const auto& topic : response.topics)
                if (topic.error_code != kafka::ErrorCode::none)
                    creation_error_ = {topic.error_code, topic.error_message.value_or("")};
            if (local_.image->topic(metadata::audit_topic)) write_all();
        },
        std::nullopt, false);
}

void AuditWriter::update_configs() {
    if (configs_updated_ || controller_busy_ || !metadata::audit_served(*local_.image) ||
        !local_.image->topic(metadata::audit_topic))
        return;
    auto request = audit::update_configs_request(call_->services.settings, *local_.image);
    configs_updated_ = !request;
    if (!request) return;
    controller_busy_ = true;
    handlers::ask_controller(
        call_, *std::move(request),
        [this](const kafka::IncrementalAlterConfigsResponse& response) {
            controller_busy_ = false;
            for (const auto& row : response.responses) {
                if (kafka::retriable(row.error_code)) continue;
                configs_updated_ = true;
                spdlog::info("[{}] configs updated from this broker's audit options: {}",
                             metadata::audit_topic, kafka::name(row.error_code));
            }
        },
        std::nullopt, false);
}

}  // namespace broker::rpc
