#include <utility>

#include "broker/peers/share_state_calls.h"
#include "broker/requests/share_state_links.h"
#include "broker/rpc/result_stream.h"

namespace broker::rpc {

namespace {

/// Serves a ShareState call from another broker to the share coordinators on this one.
class ShareStateStream final : public ResultStream<ShareStateResult> {
  public:
    using ResultStream::ResultStream;

  private:
    void serve() override {
        read_request(request_, read_share_state_requests,
                     [this](auto requests) { submit(std::move(requests)); });
    }

    void submit(std::vector<share::state::Request> requests) {
        expect(requests.size());
        auto& coordinators = host().services.share_state_links.coordinators();
        for (size_t i = 0; i < requests.size(); ++i)
            coordinators.submit(shard(), std::move(requests[i]), result_callback(i));
    }
};

}  // namespace

WriteReactor* answer_share_state(AdmittedCall call, const grpc::ByteBuffer& request) {
    return (new ShareStateStream(std::move(call), request))->start();
}

}  // namespace broker::rpc
