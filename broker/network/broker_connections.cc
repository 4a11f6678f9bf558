#include "broker/network/broker_connections.h"

#include <algorithm>

#include "common/kafka/header.h"

namespace broker {

namespace {

kafka::Version newest_version_of(const kafka_client::Call& call) {
    return std::min(call.api->versions.to, call.options.versions.to);
}

}  // namespace

base::Bytes encode_call(const kafka_client::Call& call, const std::string& client_id) {
    const kafka::Version version = newest_version_of(call);
    auto frame =
        call.encode(version, kafka::detail::request_headroom(*call.api, version, client_id));
    kafka::detail::fill_request_head(frame, *call.api, version, 0, client_id);
    return std::move(frame.bytes);
}

base::Status decode_call_response(kafka_client::Call& call, base::Bytes& frame) {
    const kafka::Version version = newest_version_of(call);
    base::View body = frame;
    RETURN_IF_ERROR(kafka::read_response_header(body, *call.api, version).status());
    return call.decode({.bytes = base::MutableView(frame).last(body.size()), .version = version})
        .status();
}

void BrokerConnections::send(base::BrokerId to, kafka_client::Call call) {
    auto frame = encode_call(call, client_id_);
    auto& idle = idle_[to];
    if (idle.empty()) idle.push_back(KafkaClient::connect(to));
    auto connection = std::move(idle.back());
    idle.pop_back();
    auto done = [weak = weak_from_this(), to, connection,
                 call = std::move(call)](base::Result<base::Bytes> response) mutable {
        if (!response.ok()) return call.done(response.status());
        if (const auto self = weak.lock()) self->idle_[to].push_back(std::move(connection));
        call.done(decode_call_response(call, *response));
    };
    client_.send(caller_, std::move(frame), std::move(done), timeout_, std::move(connection));
}

}  // namespace broker
