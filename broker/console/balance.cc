#include "broker/console/balance.h"

#include <algorithm>
#include <span>
#include <utility>

#include "common/metadata/move.h"

namespace broker::console {

namespace {

using kafka::BalanceStatus;

/// The overview waits for the response, also while the controller hangs.
constexpr int32_t kBalanceTimeoutMs = 2000;

Json known_or_null(int64_t value) { return value < 0 ? Json() : Json(value); }

Json load_row(const BalanceStatus::Broker& broker) {
    return {{"broker", broker.id},
            {"rack", broker.rack},
            {"state", broker.state},
            {"replicas", broker.replicas},
            {"leaders", broker.leaders},
            {"bytes", known_or_null(broker.bytes)},
            {"bytes_in_per_second", known_or_null(broker.bytes_in_per_second)},
            {"bytes_out_per_second", known_or_null(broker.bytes_out_per_second)},
            {"disk_total_bytes", known_or_null(broker.disk_total_bytes)},
            {"disk_free_bytes", known_or_null(broker.disk_free_bytes)}};
}

/// A newer controller may have a reason that this node knows only by its name.
std::string reason_description(const std::string& name) {
    for (const auto& text : metadata::move_reason_texts)
        if (text.name == name) return std::string(text.description);
    return name;
}

Json move_row(const BalanceStatus::Move& move) {
    return {{"topic", move.topic},
            {"partition", move.partition},
            {"from", move.from},
            {"to", move.to},
            {"reason", reason_description(move.reason)},
            {"bytes", known_or_null(move.bytes)},
            {"copied_bytes", known_or_null(move.copied_bytes)}};
}

Json stall_row(const BalanceStatus::Stall& stall) {
    return {{"topic", stall.topic},
            {"partition", stall.partition},
            {"broker", stall.broker},
            {"constraint", stall.constraint},
            {"message", stall.message}};
}

template <class Item>
Json json_rows(const std::vector<Item>& items, Json (*row)(const Item&), size_t max_rows) {
    auto out = Json::array();
    for (const Item& item : std::span(items).first(std::min(items.size(), max_rows)))
        out.push_back(row(item));
    return out;
}

}  // namespace

http::Response unknown_balance(const std::string& reason) {
    return json_response({{"state", nullptr}, {"detail", reason}});
}

http::Response balance_response(const kafka::ListPartitionReassignmentsResponse& response) {
    if (response.error_code != kafka::ErrorCode::none)
        return unknown_balance(error_text(response.error_code, response.error_message));
    const BalanceStatus& status = response.balance;
    if (status.state.empty())
        return unknown_balance("the active controller runs a release without the balancer");
    return json_response({{"state", status.state},
                          {"detail", status.detail},
                          {"brokers", json_rows(status.brokers, load_row, status.brokers.size())},
                          {"moves", json_rows(status.moves, move_row, max_listed_moves)},
                          {"move_count", status.moves.size()},
                          {"planned_count", status.planned_count},
                          {"remaining_bytes", known_or_null(status.remaining_bytes)},
                          {"stalls", json_rows(status.stalls, stall_row, max_listed_moves)},
                          {"stall_count", status.stall_count}});
}

void describe_balance(const Session& session, Reply reply) {
    kafka::ListPartitionReassignmentsRequest request;
    request.timeout_ms = kBalanceTimeoutMs;
    request.topics.emplace();  // none, as the status has the moves
    request.balance = kafka::BalanceQuery::status;
    session.respond<kafka::ListPartitionReassignmentsResponse>(request, balance_response,
                                                               std::move(reply));
}

}  // namespace broker::console
