#include "broker/backup/home_cluster.h"

#include <functional>
#include <utility>

#include "absl/random/random.h"
#include "broker/membership/controller_link.h"
#include "broker/replicas/metadata_follower.h"
#include "common/io/run_on.h"
#include "common/io/trusted_clock.h"
#include "common/kafka/messages/fetch.h"
#include "common/kafka/messages/list_partition_reassignments.h"
#include "replication/partitions.h"
#include "services/backup/cut.h"
#include "spdlog/fmt/fmt.h"

namespace broker {

namespace {

constexpr std::chrono::milliseconds kBackupCallTimeout{10'000};
constexpr std::chrono::milliseconds kNewestImageTimeout{2000};
constexpr int32_t kBackupFetchBytes = 1 << 20;

base::Status backups_stopped() { return absl::CancelledError("the broker is stopping"); }

KafkaClient::Caller backup_caller() {
    const Principal principal{.name = "Backup", .groups = {}, .authenticated = true, .node = true};
    return {std::make_shared<const Principal>(principal), "127.0.0.1:0"};
}

base::Result<backup::Fetched> fetched_at(base::Offset offset,
                                         const kafka::FetchResponse& response) {
    if (response.responses.empty() || response.responses.front().partitions.empty())
        return absl::AbortedError(std::string(kafka::name(response.error_code)));
    const auto& partition = response.responses.front().partitions.front();
    if (partition.error_code == kafka::ErrorCode::offset_out_of_range)
        return absl::OutOfRangeError("");
    if (partition.error_code != kafka::ErrorCode::none)
        return absl::AbortedError(std::string(kafka::name(partition.error_code)));
    const base::View records = partition.records ? partition.records->bytes() : base::View();
    backup::Fetched out{.batches = {records.begin(), records.end()}};
    if (partition.aborted_transactions)
        for (const auto& aborted : *partition.aborted_transactions)
            if (aborted.first_offset <= offset)
                out.aborted_producers.push_back({aborted.producer_id});
    return out;
}

}  // namespace

HomeCluster::HomeCluster(Services& services, Local& first)
    : services_(services),
      first_(first),
      client_(services, first),
      connections_(std::make_shared<BrokerConnections>(client_, backup_caller(), "moldau-backup",
                                                       kBackupCallTimeout)) {}

template <class T, class Response, class Request, class Extract>
base::Result<T> HomeCluster::send(base::BrokerId to, Request request, Extract extract) {
    auto result = io::wait_for<base::Result<T>>([&](auto done) {
        first_.shard.post([&, done = std::move(done)]() mutable {
            if (!connections_) return done(backups_stopped());
            auto on_reply = [extract, done = std::move(done)](
                                base::Result<kafka_client::Reply<Response>> reply) mutable {
                if (reply.ok()) done(extract(std::move(reply->response)));
                else done(reply.status());
            };
            connections_->send(
                to, kafka_client::make_call<Response>(std::move(request), std::move(on_reply)));
        });
    });
    if (result.ok() || absl::IsOutOfRange(result.status())) return result;
    if (stopped_.HasBeenNotified()) return backups_stopped();
    return absl::AbortedError(
        fmt::format("broker {}: {}", to.value, base::message(result.status())));
}

BucketFigures HomeCluster::bucket_figures() const {
    return io::run_on(first_.shard, [this] { return first_.bucket_figures(); });
}

metadata::ImagePtr HomeCluster::image() const {
    return io::run_on(first_.shard, [this] { return first_.newest; });
}

base::Result<metadata::ImagePtr> HomeCluster::newest_image() {
    if (stopped_.HasBeenNotified()) return backups_stopped();
    kafka::ListPartitionReassignmentsRequest empty;  // only the response's log position matters
    empty.timeout_ms = static_cast<int32_t>(kNewestImageTimeout.count());
    empty.topics.emplace();
    const auto index = io::wait_for<int64_t>([&](auto done) {
        services_.controller.ask(empty, kNewestImageTimeout, first_.shard,
                                 [done = std::move(done)](const auto& outcome) mutable {
                                     const bool is_ok = outcome && outcome->response.error_code ==
                                                                       kafka::ErrorCode::none;
                                     done(is_ok ? outcome->index : -1);
                                 });
    });
    if (index < 0) return absl::AbortedError("no controller responds");
    io::wait_for([&](auto done) {
        first_.shard.post([&, done = std::move(done)]() mutable {
            services_.metadata.when_at(index, first_.shard, std::move(done), kNewestImageTimeout);
        });
    });
    auto newest = image();
    if (newest->position().index < index)
        return absl::AbortedError("this broker's metadata is behind");
    return newest;
}

base::Result<kafka::CutBackupResponse> HomeCluster::call(base::BrokerId to,
                                                         kafka::CutBackupRequest request) {
    return send<kafka::CutBackupResponse, kafka::CutBackupResponse>(to, std::move(request),
                                                                    std::identity());
}

base::Result<backup::Fetched> HomeCluster::fetch(const metadata::Topic& topic,
                                                 const metadata::Partition& p, base::Offset offset,
                                                 backup::Isolation isolation) {
    kafka::FetchRequest::FetchPartition partition;
    partition.partition = p.index;
    partition.current_leader_epoch = p.leader_epoch;
    partition.fetch_offset = offset;
    partition.partition_max_bytes = kBackupFetchBytes;
    kafka::FetchRequest request;
    request.isolation_level = static_cast<int8_t>(isolation);
    request.topics.push_back({topic.name, topic.id, {partition}});
    auto fetched = send<backup::Fetched, kafka::FetchResponse>(
        p.leader, std::move(request), std::bind_front(&fetched_at, offset));
    if (fetched.ok() && now() < yields_until_) {
        const base::InstantMs due =
            services_.partitions.background().spend(fetched->batches.size(), now());
        RETURN_IF_ERROR(sleep(std::chrono::milliseconds(due - now())));
    }
    if (!absl::IsAborted(fetched.status())) return fetched;
    return absl::AbortedError(fmt::format("can't read {} at offset {} from {}",
                                          backup::partition_name(topic, p.index), offset,
                                          base::message(fetched.status())));
}

void HomeCluster::announce_backup() {
    const metadata::ImagePtr known = image();
    for (const auto& [id, broker] : known->brokers())
        if (id != services_.settings.id && !broker->fenced)
            send<bool, kafka::DescribeBackupsResponse>(
                id, kafka::DescribeBackupsRequest{.refresh = true},
                [](const auto&) { return true; })
                .IgnoreError();
}

base::Status HomeCluster::sleep(std::chrono::milliseconds time) {
    return stopped_.WaitForNotificationWithTimeout(absl::FromChrono(time)) ? backups_stopped()
                                                                           : base::ok();
}

base::InstantMs HomeCluster::now() { return io::monotonic_clock(); }

base::TimestampMs HomeCluster::trusted_time() { return io::trusted_clock(); }

uint64_t HomeCluster::random() { return absl::Uniform<uint64_t>(absl::BitGen()); }

void HomeCluster::stop() {
    stopped_.Notify();
    client_.stop();
    io::run_on(first_.shard, [this] { connections_.reset(); });
}

}  // namespace broker
