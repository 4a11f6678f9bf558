#include "broker/requests/markers.h"

#include <utility>

#include "broker/requests/transaction_gate.h"
#include "common/metadata/internal_topics.h"
#include "replication/partitions.h"
#include "services/groups/coordinators.h"

namespace broker {

using kafka::ErrorCode;
using std::chrono::milliseconds;

namespace {

/// Added to the call's timeout, so that the leader can report its own timeout first.
constexpr milliseconds kMarkerResponseMargin{500};

class PartitionMarkerWriter final : public MarkerWriter {
  public:
    PartitionMarkerWriter(replication::Partitions& partitions, groups::Coordinators& groups,
                          TransactionGate& gate)
        : partitions_(partitions), groups_(groups), gate_(gate) {}

    void write(io::Shard& from, const std::string& topic, const rpc::MarkerToWrite& marker,
               Done done) override {
        auto& home = partitions_.home(marker.partition);
        auto respond = [&from, done = std::move(done)](ErrorCode error) mutable {
            from.run([error, done = std::move(done)]() mutable { done(error); });
        };
        const bool is_offsets_topic = topic == metadata::offsets_topic;
        home.run([this, &home, marker, is_offsets_topic, respond = std::move(respond)]() mutable {
            if (const auto error = admit(marker); error != ErrorCode::none) return respond(error);
            if (is_offsets_topic)
                return groups_.end_transaction(home, marker.partition.index, marker.marker,
                                               marker.transaction_version, std::move(respond));
            (*partitions_.find(marker.partition))
                ->append_marker(marker.marker, marker.transaction_version, write_timeout,
                                [respond = std::move(respond)](const auto& done) mutable {
                                    respond(done.ok() ? ErrorCode::none : done.error().code);
                                });
        });
    }

  private:
    /// Checks the marker and notifies the gate. Runs on the partition's shard, right before the
    /// write.
    ErrorCode admit(const rpc::MarkerToWrite& marker) {
        const auto found = partitions_.find(marker.partition);
        if (!found.ok()) return found.error().code;
        const auto& partition = **found;
        const bool wrong_epoch =
            marker.leader_epoch >= 0 && marker.leader_epoch != partition.leader_epoch();
        if (wrong_epoch || !partition.serving()) return ErrorCode::not_leader_or_follower;
        if (partition.is_copy()) return ErrorCode::none;  // it ignores markers
        const MarkerNumber number{marker.marker.coordinator_epoch, marker.number};
        if (marker.number > 0 && gate_.is_late(marker.partition, marker.marker.producer, number))
            return ErrorCode::concurrent_transactions;
        const auto error =
            partition.log().producers().refuse(marker.marker, marker.transaction_version);
        if (error) return error->code;
        gate_.on_marker(marker.partition, marker.marker, marker.transaction_version);
        return ErrorCode::none;
    }

    replication::Partitions& partitions_;
    groups::Coordinators& groups_;
    TransactionGate& gate_;
};

}  // namespace

std::unique_ptr<MarkerWriter> marker_writer(replication::Partitions& partitions,
                                            groups::Coordinators& groups, TransactionGate& gate) {
    return std::make_unique<PartitionMarkerWriter>(partitions, groups, gate);
}

struct MarkerSender::MarkerSet {
    const transactions::Markers markers;
    const uint64_t number;
    ResultCallback on_result;
};

/// The markers for one broker. Each is completed exactly once.
struct MarkerSender::Message {
    struct Waiting {
        MarkerSetPtr marker_set;  // null once completed
        transactions::Partition partition;
    };
    std::vector<rpc::MarkerToWrite> markers;
    std::vector<Waiting> waiting;  // parallel to `markers`

    /// Fails the markers of partitions whose leader has changed. Returns whether any are still
    /// pending.
    bool fail_moved_partitions(const metadata::Image& newest, base::BrokerId leader) {
        bool any_pending = false;
        for (size_t i = 0; i < waiting.size(); ++i) {
            if (waiting[i].marker_set == nullptr) continue;
            const auto* row = newest.partition(markers[i].partition);
            if (row != nullptr && row->leader == leader) any_pending = true;
            else complete(i, ErrorCode::not_leader_or_follower);
        }
        return any_pending;
    }
    void complete(size_t index, ErrorCode error) {
        if (index >= waiting.size()) return;
        if (const auto marker_set = std::exchange(waiting[index].marker_set, nullptr))
            marker_set->on_result(waiting[index].partition, error);
    }
};

MarkerSender::MarkerSender(base::BrokerId self, const std::vector<std::unique_ptr<Local>>& locals,
                           MarkerWriter& writer, rpc::TransactionCalls& calls, LeaderWatch& watch)
    : self_(self),
      locals_(locals),
      writer_(writer),
      calls_(calls),
      watch_(watch),
      messages_(locals.size()) {}

MarkerSender::~MarkerSender() = default;

void MarkerSender::send(io::Shard& from, transactions::Markers markers, ResultCallback on_result) {
    const uint64_t number = sent_.fetch_add(1, std::memory_order_acq_rel) + 1;
    const auto marker_set =
        std::make_shared<MarkerSet>(std::move(markers), number, std::move(on_result));
    for (const auto& partition : marker_set->markers.partitions)
        route(*locals_[from.index()], marker_set, partition, {});
}

void MarkerSender::route(Local& local, const MarkerSetPtr& marker_set,
                         const transactions::Partition& partition, TopicWaits::Since waits_since) {
    const auto& markers = marker_set->markers;
    const auto topic = local.newest->topic(partition.topic);
    const auto* row = topic ? topic->partition(partition.index) : nullptr;
    if (row == nullptr) return marker_set->on_result(partition, ErrorCode::none);  // it was deleted
    const bool has_own_epoch = markers.client_version >= 2;
    if (row->leader.value < 0) {
        // A marker without its own producer epoch is distinguished from those of later transactions
        // by the current leader epoch, so it can't wait for the next leader.
        if (!has_own_epoch || !local.topic_waits.may_wait(waits_since))
            return marker_set->on_result(partition, ErrorCode::leader_not_available);
        return local.topic_waits.wait(waits_since,
                                      [this, &local, marker_set, partition](auto since) {
                                          route(local, marker_set, partition, since);
                                      });
    }
    rpc::MarkerToWrite marker{.partition = {topic->id, partition.index},
                              .marker = {.producer = {markers.producer.id},
                                         .producer_epoch = markers.producer.epoch,
                                         .coordinator_epoch = markers.id.coordinator_epoch,
                                         .committed = markers.commit},
                              .transaction_version = markers.client_version};
    if (!has_own_epoch) {
        marker.leader_epoch = row->leader_epoch;
        marker.number = marker_set->number;
    }
    if (row->leader != self_) return enqueue(local, row->leader, marker_set, partition, marker);
    writer_.write(local.shard, partition.topic, marker, [marker_set, partition](ErrorCode error) {
        marker_set->on_result(partition, error);
    });
}

void MarkerSender::enqueue(Local& local, base::BrokerId leader, const MarkerSetPtr& marker_set,
                           const transactions::Partition& partition,
                           const rpc::MarkerToWrite& marker) {
    auto& message = messages_[local.shard.index()][leader];
    if (message == nullptr) {
        message = std::make_shared<Message>();
        local.shard.post([this, &local, leader] { flush(local, leader); });
    }
    message->markers.push_back(marker);
    message->waiting.push_back({marker_set, partition});
    if (message->markers.size() == rpc::max_markers) flush(local, leader);
}

void MarkerSender::flush(Local& local, base::BrokerId leader) {
    auto& messages = messages_[local.shard.index()];
    const auto found = messages.find(leader);
    if (found == messages.end()) return;
    const auto message = std::move(found->second);
    messages.erase(found);
    watch_.add(local.shard, [weak = std::weak_ptr(message), leader](const auto& newest) {
        const auto live = weak.lock();
        return live != nullptr && live->fail_moved_partitions(newest, leader);
    });
    calls_.write(
        local.shard, leader, message->markers, MarkerWriter::write_timeout + kMarkerResponseMargin,
        [message](const std::vector<rpc::MarkerWritten>& written) {
            for (const auto& result : written) message->complete(result.index, result.error);
        },
        [message](const base::Status&) {
            for (size_t i = 0; i < message->waiting.size(); ++i)
                message->complete(i, ErrorCode::network_exception);
        });
}

}  // namespace broker
