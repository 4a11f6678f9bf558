#include "broker/rpc/add_to_transaction.h"

#include <grpcpp/support/byte_buffer.h>

#include <utility>

#include "broker/requests/transaction_links.h"
#include "io/transport/convert.h"

namespace broker::rpc {

void AddToTransaction::run(Done done) {
    done_ = std::move(done);
    host_.services.transaction_links.handle_partition_request(
        host_.local.shard, request_,
        [self = shared_from_this()](const AddPartitionResult& response) {
            auto callback = std::exchange(self->done_, nullptr);
            if (callback == nullptr) return;
            auto reply = transport::to_grpc(encode(response));
            callback({.status = base::ok(),
                      .reply = std::make_shared<grpc::ByteBuffer>(std::move(reply)),
                      .hold = {},
                      .error = response.error});
        });
}

}  // namespace broker::rpc
