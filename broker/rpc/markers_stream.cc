#include <utility>

#include "broker/peers/transaction_calls.h"
#include "broker/requests/transaction_links.h"
#include "broker/rpc/result_stream.h"

namespace broker::rpc {

namespace {

/// Serves a WriteMarkers call.
class MarkersStream final : public ResultStream<MarkerWritten> {
  public:
    using ResultStream::ResultStream;

  private:
    void serve() override {
        read_request(request_, read_markers, [this](const auto& markers) { write(markers); });
    }

    void write(const std::vector<MarkerToWrite>& markers) {
        expect(markers.size());
        auto& writer = host().services.transaction_links.writer();
        for (size_t i = 0; i < markers.size(); ++i) {
            const auto topic = host().local.newest->topic(markers[i].partition.topic);
            if (topic) writer.write(shard(), topic->name, markers[i], result_callback(i));
            else result_callback(i)(kafka::ErrorCode::unknown_topic_or_partition);
        }
    }
};

}  // namespace

WriteReactor* answer_markers(AdmittedCall call, const grpc::ByteBuffer& request) {
    return (new MarkersStream(std::move(call), request))->start();
}

}  // namespace broker::rpc
