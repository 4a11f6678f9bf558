#include "common/kafka/messages/write_txn_markers.h"

#include <utility>

#include "broker/handlers/handlers.h"
#include "broker/requests/resolve.h"
#include "broker/requests/rights.h"
#include "broker/requests/transaction_links.h"
#include "common/metadata/features.h"

namespace broker::handlers {

namespace {

using kafka::ErrorCode;
using kafka::WriteTxnMarkersRequest;
using kafka::WriteTxnMarkersResponse;

/// Writes each marker to each of its partitions independently, and responds after the last write.
class MarkerWrites : public std::enable_shared_from_this<MarkerWrites> {
  public:
    MarkerWrites(CallPtr call, WriteTxnMarkersRequest request, Reply<WriteTxnMarkersResponse> reply)
        : call_(std::move(call)), request_(std::move(request)), reply_(std::move(reply)) {}

    void run() {
        constexpr auto to_write =
            kafka::right(kafka::ApiKey::write_txn_markers, rights::Operation::alter,
                         rights::ResourceType::cluster);
        const auto denial = authorize(*call_, to_write);
        pending_ = 1;  // held until all writes have started
        // Build the whole response first: the callbacks keep references into it.
        for (const auto& marker : request_.markers) {
            auto& out = response_.markers.emplace_back();
            out.producer_id = marker.producer_id;
            for (const auto& topic : marker.topics) {
                auto& results = out.topics.emplace_back();
                results.name = topic.name;
                for (const auto index : topic.partition_indexes)
                    results.partitions.push_back({.partition_index = index, .error_code = denial});
            }
        }
        if (denial != ErrorCode::none) return finish_one();
        for (size_t m = 0; m < request_.markers.size(); ++m)
            for (auto& topic : response_.markers[m].topics)
                for (auto& partition : topic.partitions)
                    write(request_.markers[m], topic.name, partition.partition_index,
                          partition.error_code);
        finish_one();
    }

  private:
    void write(const WriteTxnMarkersRequest::WritableTxnMarker& marker, const std::string& topic,
               int32_t index, ErrorCode& to) {
        const auto& local = call_->local;
        const auto at = resolve(*local.image, *local.newest, {topic, {}, false}, index,
                                call_->services.settings.id);
        to =
            metadata::transactions_served(*local.image) ? at.error : ErrorCode::unsupported_version;
        if (to != ErrorCode::none) return;
        ++pending_;
        const rpc::MarkerToWrite order{.partition = at.id,
                                       .marker = {.producer = {marker.producer_id},
                                                  .producer_epoch = marker.producer_epoch,
                                                  .coordinator_epoch = marker.coordinator_epoch,
                                                  .committed = marker.transaction_result},
                                       .transaction_version = marker.transaction_version};
        call_->services.transaction_links.writer().write(
            call_->local.shard, topic, order, [self = shared_from_this(), &to](ErrorCode result) {
                to = result;
                self->finish_one();
            });
    }

    void finish_one() {
        if (--pending_ == 0) reply_(response_);
    }

    const CallPtr call_;
    const WriteTxnMarkersRequest request_;
    Reply<WriteTxnMarkersResponse> reply_;
    WriteTxnMarkersResponse response_;
    size_t pending_ = 0;
};

}  // namespace

void write_txn_markers(CallPtr call, WriteTxnMarkersRequest request,
                       Reply<WriteTxnMarkersResponse> reply) {
    std::make_shared<MarkerWrites>(std::move(call), std::move(request), std::move(reply))->run();
}

}  // namespace broker::handlers
