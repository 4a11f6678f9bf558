#include "broker/network/broker_connections.h"

#include <algorithm>

#include "kafka/header.h"

namespace broker {

namespace {

base::Status decode_broker_response(kafka_client::Call& call, kafka::Version version,
                                    base::Bytes& frame) {
    base::View body = frame;
    RETURN_IF_ERROR(kafka::read_response_header(body, *call.api, version).status());
    return call.decode({.bytes = base::MutableView(frame).last(body.size()), .version = version})
        .status();
}

}  // namespace

void BrokerConnections::send(base::BrokerId to, kafka_client::Call call) {
    const kafka::Api& api = *call.api;
    const kafka::Version version = std::min(api.versions.to, call.options.versions.to);
    auto frame = call.encode(version, kafka::detail::request_headroom(api, version, client_id_));
    kafka::detail::fill_request_head(frame, api, version, 0, client_id_);
    auto& idle = idle_[to];
    if (idle.empty()) idle.push_back(KafkaClient::connect(to));
    auto connection = std::move(idle.back());
    idle.pop_back();
    auto done = [weak = weak_from_this(), to, version, connection,
                 call = std::move(call)](base::Result<base::Bytes> response) mutable {
        if (!response.ok()) return call.done(response.status());
        if (const auto self = weak.lock()) self->idle_[to].push_back(std::move(connection));
        call.done(decode_broker_response(call, version, *response));
    };
    client_.send(caller_, std::move(frame.bytes), std::move(done), timeout_, std::move(connection));
}

}  // namespace broker
