#include "cli/cluster/balance_view.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <vector>

#include "cli/terminal/progress.h"

namespace cli {
namespace {

using BrokerLoad = BalanceStatus::Broker;
using BalancerMove = BalanceStatus::Move;

constexpr const char* kUnknownLoad = "unknown";

/// Visits the `fields` of a message.
struct BalanceJsonWriter {
    Json out = Json::object();

    void operator()(const char* name, const auto& value) { out[name] = value; }
    void operator()(const char* name, int64_t value) {
        out[name] = value < 0 ? Json() : Json(value);
    }
    void operator()(const char* name, const std::string& value) {
        out[name] = value.empty() ? Json() : Json(value);
    }
    template <class Row>
    void operator()(const char* name, const std::vector<Row>& rows) {
        out[name] = Json::array();
        for (const Row& row : rows) out[name].push_back(write(row));
    }

    template <class Message>
    static Json write(const Message& message) {
        BalanceJsonWriter writer;
        Message::fields(message, writer);
        return std::move(writer.out);
    }
};

std::string size_or_unknown(int64_t bytes) { return bytes < 0 ? kUnknownLoad : bytes_text(bytes); }

int64_t traffic_of(const BrokerLoad& broker) {
    if (broker.bytes_in_per_second < 0 || broker.bytes_out_per_second < 0) return -1;
    return broker.bytes_in_per_second + broker.bytes_out_per_second;
}

std::string load_cell(int64_t value, int64_t max, const std::string& label) {
    constexpr int width = 8;
    if (value < 0) return kUnknownLoad;
    // Rounds to the nearest block, so that nearly equal loads look equal.
    return bar(2 * width * value + max, 2 * width * max, width) + " " + label;
}

std::string disk_cell(const BrokerLoad& broker) {
    if (broker.disk_total_bytes <= 0 || broker.disk_free_bytes < 0) return kUnknownLoad;
    const int64_t used = std::max<int64_t>(0, broker.disk_total_bytes - broker.disk_free_bytes);
    return load_cell(used, broker.disk_total_bytes,
                     std::to_string(100 * used / broker.disk_total_bytes) + " %");
}

/// A disk's bar is its usage; the others are relative to the busiest broker.
Table load_table(const std::vector<BrokerLoad>& brokers) {
    int64_t max_replicas = 0, max_leaders = 0, max_bytes = 0, max_traffic = 0;
    for (const BrokerLoad& b : brokers) {
        max_replicas = std::max<int64_t>(max_replicas, b.replicas);
        max_leaders = std::max<int64_t>(max_leaders, b.leaders);
        max_bytes = std::max(max_bytes, b.bytes);
        max_traffic = std::max(max_traffic, traffic_of(b));
    }
    Table out({"BROKER", "RACK", "STATE", "REPLICAS", "LEADERS", "BYTES", "TRAFFIC", "DISK"});
    for (const BrokerLoad& b : brokers)
        out.add({std::to_string(b.id), b.rack.empty() ? "-" : b.rack, b.state,
                 load_cell(b.replicas, max_replicas, std::to_string(b.replicas)),
                 load_cell(b.leaders, max_leaders, std::to_string(b.leaders)),
                 load_cell(b.bytes, max_bytes, bytes_text(b.bytes)),
                 load_cell(traffic_of(b), max_traffic, bytes_text(traffic_of(b)) + "/s"),
                 disk_cell(b)});
    return out;
}

std::string copied_cell(const BalancerMove& move) {
    if (move.bytes < 0 || move.copied_bytes < 0) return kUnknownLoad;
    return bytes_text(std::min(move.copied_bytes, move.bytes)) + " of " + bytes_text(move.bytes);
}

Table balancer_moves_table(const std::vector<BalancerMove>& moves, bool in_progress) {
    Table out({"TOPIC", "P", "MOVES", "FROM", "TO", "REASON", in_progress ? "COPIED" : "SIZE"});
    for (const BalancerMove& m : moves) {
        const std::string size = in_progress ? copied_cell(m) : size_or_unknown(m.bytes);
        out.add({m.topic, std::to_string(m.partition), m.leadership ? "leadership" : "replica",
                 std::to_string(m.from), std::to_string(m.to), m.reason,
                 m.leadership ? "-" : size});
    }
    return out;
}

std::string omitted_text(int64_t count, int64_t shown) {
    return count > shown ? "and " + std::to_string(count - shown) + " more\n" : "";
}

std::string stalls_section(const BalanceStatus& status) {
    if (status.stall_count == 0) return "";
    std::string out = "\n" + counted(status.stall_count, "replica") + " can't move:\n";
    for (const auto& stall : status.stalls) out += displayable(stall_text(stall)) + "\n";
    return out + omitted_text(status.stall_count, std::ssize(status.stalls));
}

}  // namespace

std::string balance_headline(const BalanceStatus& status) {
    return displayable(status.state + (status.detail.empty() ? "" : ": " + status.detail));
}

std::string remaining_moves_text(const BalanceStatus& status) {
    return counted(std::ssize(status.moves) + status.planned_count, "move") + " left, " +
           (status.remaining_bytes < 0 ? "size unknown"
                                       : bytes_text(status.remaining_bytes) + " to copy");
}

std::string stall_text(const BalanceStatus::Stall& stall) {
    return stall.topic + "-" + std::to_string(stall.partition) + " on broker " +
           std::to_string(stall.broker) + " (" + stall.constraint + "): " + stall.message;
}

std::string balance_status_text(const BalanceStatus& status, bool colour) {
    std::string out = balance_headline(status) + "\n\n" + load_table(status.brokers).text(colour);
    if (!status.moves.empty()) out += "\n" + balancer_moves_table(status.moves, true).text(colour);
    if (!status.moves.empty() || status.planned_count > 0)
        out += "\n" + remaining_moves_text(status) + "\n";
    return out + stalls_section(status);
}

std::string balance_plan_text(const BalanceStatus& status, bool colour) {
    std::string out = balance_headline(status) + "\n\n";
    if (status.planned_count == 0) out += "no move is planned\n";
    else
        out += balancer_moves_table(status.planned, false).text(colour) +
               omitted_text(status.planned_count, std::ssize(status.planned));
    if (!status.moves.empty() || status.planned_count > 0)
        out += "\n" + remaining_moves_text(status) + "\n";
    return out + stalls_section(status);
}

Json balance_json(const BalanceStatus& status) { return BalanceJsonWriter::write(status); }

}  // namespace cli
