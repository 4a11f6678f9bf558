#include "broker/console/session.h"

#include "broker/network/broker_connections.h"

namespace broker::console {

kafka_client::SendCall Session::sender() const {
    return [session = *this](base::BrokerId, kafka_client::Call call) {
        session.send_call(std::move(call));
    };
}

void Session::send_call(kafka_client::Call call) const {
    if (*kafka_ == nullptr) return call.done(base::unavailable("the broker is stopping"));
    auto frame = encode_call(call, "moldau-console");
    auto on_response = [shards = monitor_shards_,
                        call = std::move(call)](base::Result<base::Bytes> bytes) mutable {
        shards->block([shards, call = std::move(call), bytes = std::move(bytes)]() mutable {
            const auto status = bytes.ok() ? decode_call_response(call, *bytes) : bytes.status();
            shards->at(0).post([call = std::move(call), status]() mutable { call.done(status); });
        });
    };
    (*kafka_)->send(client_info_, std::move(frame), std::move(on_response));
}

}  // namespace broker::console
