#include "broker/rpc/broker_fetch.h"

#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/proto_buffer_reader.h>

#include <utility>

#include "broker/rpc/fetch.h"
#include "proto/broker.pb.h"

namespace broker::rpc {

void fetch_as_broker(Host& host, FetchAsk request, std::shared_ptr<Operation>& operation,
                     base::Function<void(kafka::Outcome<Fetched>)> done) {
    const Client self{.host = {},
                      .principal = std::make_shared<const Principal>(Principal{.node = true})};
    request.form = Form::batches;
    const auto fetch =
        std::make_shared<Fetch>(host, self, std::move(request), std::chrono::milliseconds(0));
    operation = fetch;
    fetch->run([done = std::move(done)](const Answer& result) mutable {
        if (result.status.ok()) return done(parse_fetched(*result.reply));
        done(kafka::Error{kafka::ErrorCode::network_exception, base::message(result.status)});
    });
}

kafka::Outcome<Fetched> parse_fetched(grpc::ByteBuffer& buffer) {
    moldau::broker::v1::FetchReply reply;
    grpc::ProtoBufferReader reader(&buffer);
    if (!reply.ParseFromZeroCopyStream(&reader))
        return kafka::Error{kafka::ErrorCode::network_exception, "malformed response"};
    if (reply.error_code() != 0)
        return kafka::Error{static_cast<kafka::ErrorCode>(reply.error_code()),
                            reply.error_message()};
    const auto bytes = base::as_bytes(reply.batches());
    return Fetched{base::Bytes(bytes.begin(), bytes.end()), reply.high_watermark(),
                   reply.next_offset()};
}

}  // namespace broker::rpc
