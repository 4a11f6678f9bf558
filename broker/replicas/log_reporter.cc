#include "broker/replicas/log_reporter.h"

#include <chrono>
#include <utility>

#include "common/base/check.h"
#include "replication/report_wire.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

constexpr std::chrono::milliseconds kReportTimeout{1000};
constexpr std::chrono::milliseconds kReportBackoff{100};
/// Each report may become a record, and a request's records share one metadata log entry.
constexpr size_t kMaxReportsPerRequest = 1000;

}  // namespace

LogReporter::LogReporter(io::Shard& shard, ControllerLink& controller, base::BrokerId self)
    : shard_(shard), controller_(controller), self_(self) {}

void LogReporter::report(const base::TopicPartition& id, const replica::Report& report) {
    CHECK(shard_.here());
    queued_.insert_or_assign(id, report);
    broker_epoch_ = report.broker_epoch;
    if (!std::exchange(sending_, true)) shard_.post([this] { send(); });
}

void LogReporter::send() {
    std::erase_if(queued_,
                  [this](const auto& r) { return r.second.broker_epoch != broker_epoch_; });
    sending_ = !queued_.empty();
    if (!sending_) return;
    kafka::ReportLogsRequest request;
    request.broker_id = self_.value;
    request.broker_epoch = broker_epoch_;
    Reports sent;
    while (!queued_.empty() && sent.size() < kMaxReportsPerRequest) {
        const auto one = sent.insert(queued_.extract(queued_.begin())).position;
        request.partitions.push_back(replication::to_wire(one->first, one->second));
    }
    controller_.ask(std::move(request), kReportTimeout, shard_,
                    [this, sent = std::move(sent)](const auto& outcome) mutable {
                        if (outcome) return send();
                        spdlog::debug("ReportLogs failed, retrying: {}", outcome.error().message);
                        retry(std::move(sent));
                    });
}

void LogReporter::retry(Reports failed) {
    queued_.merge(failed);  // keeps newer reports
    retry_timer_ = shard_.after(kReportBackoff, [this] { send(); });
}

}  // namespace broker
