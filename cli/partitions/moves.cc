#include "cli/partitions/moves.h"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>
#include <optional>
#include <tuple>

#include "cli/terminal/output.h"
#include "common/base/contains.h"

namespace cli {

namespace {

using Partition = kafka::MetadataResponse::MetadataResponsePartition;

/// Calls `visit` with each move and the partition as it is; not for one that there isn't.
template <class Visit>
void for_each(const Moves& moves, const kafka::MetadataResponse& metadata, Visit visit) {
    for (const Move& move : moves)
        for (const auto& topic : metadata.topics)
            for (const auto& p : topic.partitions)
                if (topic.name == move.topic && p.partition_index == move.partition) visit(move, p);
}

/// How full the brokers in service are, with what is planned.
class Room {
  public:
    explicit Room(const kafka::MetadataResponse& metadata) {
        for (const auto& b : metadata.brokers) brokers_[b.node_id].rack = b.rack.value_or("");
        for (const auto& topic : metadata.topics)
            for (const auto& p : topic.partitions)
                for (int32_t id : p.replica_nodes) add(id);
    }
    /// For a replica in place of that of `from`, or with -1, an additional one.
    std::optional<int32_t> take(const Partition& p, int32_t from) {
        std::optional<int32_t> best;
        const auto rank = [&](int32_t id) {
            return std::tuple(shares_rack(p, id, from), brokers_.at(id).replicas, id);
        };
        for (const auto& [id, broker] : brokers_)
            if (id != from && !base::contains(p.replica_nodes, id) &&
                (!best || rank(id) < rank(*best)))
                best = id;
        if (best) add(*best);
        return best;
    }
    /// Chooses the replica that the partition needs least.
    int32_t release(const Partition& p) {
        const int32_t surplus = std::ranges::max(p.replica_nodes, {}, [&](int32_t id) {
            const bool in_service = brokers_.contains(id);
            return std::tuple(!base::contains(p.isr_nodes, id), !in_service,
                              id != p.replica_nodes.front(), in_service && shares_rack(p, id, id),
                              in_service ? brokers_.at(id).replicas : 0);
        });
        if (const auto it = brokers_.find(surplus); it != brokers_.end()) --it->second.replicas;
        return surplus;
    }

  private:
    struct Broker {
        std::string rack;
        size_t replicas = 0;
    };
    /// Whether a replica other than `ignored` is in the rack of broker `id`.
    bool shares_rack(const Partition& p, int32_t id, int32_t ignored) const {
        return std::ranges::any_of(p.replica_nodes, [&](int32_t other) {
            const auto it = brokers_.find(other);
            return other != ignored && it != brokers_.end() &&
                   it->second.rack == brokers_.at(id).rack;
        });
    }
    void add(int32_t id) {
        if (const auto it = brokers_.find(id); it != brokers_.end()) ++it->second.replicas;
    }
    std::map<int32_t, Broker> brokers_;
};

}  // namespace

std::string format_partition(const std::string& topic, int32_t partition) {
    return topic + ":" + std::to_string(partition);
}

base::Result<std::pair<std::string, int32_t>> parse_partition(const std::string& text) {
    const size_t colon = text.rfind(':');
    int32_t number = -1;
    if (colon != std::string::npos && colon > 0) {
        const char* const end = text.data() + text.size();
        const auto [at, error] = std::from_chars(text.data() + colon + 1, end, number);
        if (error != std::errc{} || at != end) number = -1;
    }
    if (number < 0)
        return base::invalid("'" + text + "' names no partition\nWrite TOPIC:NUMBER, as orders:3.");
    return std::pair(text.substr(0, colon), number);
}

base::Result<Moves> parse_plan(const std::string& text) {
    const auto refused = [](const std::string& why) {
        return base::invalid(
            "the plan can't be used: " + why +
            "\nWrite it as kafka-reassign-partitions has it: {\"version\":1,\"partitions\":"
            "[{\"topic\":\"orders\",\"partition\":3,\"replicas\":[1,2,0]}]}");
    };
    const Json json = Json::parse(text, nullptr, false);
    if (json.is_discarded()) return refused("it is not JSON");
    if (!json.is_object() || !json.contains("partitions") || !json["partitions"].is_array())
        return refused("it has no list of partitions");
    // Values are taken out before they are compared: comparing JSON takes seconds to compile.
    if (json.contains("version") &&
        !(json["version"].is_number() && json["version"].get<double>() == 1))
        return refused("its version is not 1");
    const auto number = [](const Json& j) {
        return j.is_number_integer() && j.get<int64_t>() >= 0 && j.get<int64_t>() <= INT32_MAX;
    };
    Moves out;
    std::set<std::pair<std::string, int32_t>> seen;
    for (const Json& p : json["partitions"]) {
        if (!p.is_object() || !p.contains("topic") || !p["topic"].is_string() ||
            !p.contains("partition") || !number(p["partition"]) || !p.contains("replicas") ||
            !p["replicas"].is_array() || p["replicas"].empty() ||
            !std::ranges::all_of(p["replicas"], number))
            return refused(p.dump() + " is no partition with its replicas");
        for (const Json& dir : p.value("log_dirs", Json::array()))
            if (!dir.is_string() || dir.get_ref<const std::string&>() != "any")
                return refused("log_dirs can't be chosen here; leave them out, or write \"any\"");
        Move move{p["topic"], p["partition"], p["replicas"]};
        if (!seen.emplace(move.topic, move.partition).second)
            return refused("partition " + std::to_string(move.partition) + " of '" + move.topic +
                           "' stands in it twice");
        out.push_back(std::move(move));
    }
    if (out.empty()) return refused("it names no partition");
    return out;
}

std::string plan_text(const Moves& moves) {
    Json out{{"version", 1}, {"partitions", Json::array()}};
    for (const Move& m : moves)
        out["partitions"].push_back(
            {{"topic", m.topic}, {"partition", m.partition}, {"replicas", m.to}});
    return out.dump();
}

base::Result<Moves> drained(int32_t broker, const kafka::MetadataResponse& metadata) {
    Room room(metadata);
    Moves out;
    for (const auto& topic : metadata.topics) {
        for (const auto& p : topic.partitions) {
            if (!base::contains(p.replica_nodes, broker)) continue;
            const auto instead = room.take(p, broker);
            if (!instead)
                return base::precondition(
                    "no broker is left that could take partition " +
                    std::to_string(p.partition_index) + " of '" + topic.name.value_or("") +
                    "', which has a replica on each that is in service\nAdd a broker, or move it "
                    "to fewer first: moldau partition move " +
                    topic.name.value_or("") + ":" + std::to_string(p.partition_index) + " --to …");
            Move move{topic.name.value_or(""), p.partition_index, p.replica_nodes};
            std::ranges::replace(move.to, broker, *instead);
            out.push_back(std::move(move));
        }
    }
    return out;
}

base::Result<Moves> with_replication_factor(
    const kafka::MetadataResponse::MetadataResponseTopic& topic, size_t factor,
    const kafka::MetadataResponse& metadata) {
    Room room(metadata);
    const std::string name = topic.name.value_or("");
    Moves out;
    for (Partition p : topic.partitions) {
        if (p.replica_nodes.size() == factor) continue;
        // Without a leader there is nothing to copy from, and any replica may be the only complete
        // one.
        if (p.leader_id < 0)
            return base::precondition("can't change the replicas of " +
                                      format_partition(name, p.partition_index) +
                                      ", which has no leader\nTo see why: moldau cluster status");
        while (p.replica_nodes.size() > factor) std::erase(p.replica_nodes, room.release(p));
        while (p.replica_nodes.size() < factor) {
            const auto added = room.take(p, -1);
            if (!added)
                return base::precondition(
                    "'" + name + "' can't have " + std::to_string(factor) + " replicas: only " +
                    counted(std::ssize(metadata.brokers), "broker") +
                    " can take one\nStart or add brokers first. To see them: moldau broker list");
            p.replica_nodes.push_back(*added);
        }
        out.push_back({name, p.partition_index, p.replica_nodes});
    }
    return out;
}

std::map<std::string, Throttled> throttled_replicas(const Moves& moves,
                                                    const kafka::MetadataResponse& metadata) {
    std::map<std::string, Throttled> out;
    for_each(moves, metadata, [&](const Move& move, const Partition& p) {
        const auto entry = [&](int32_t id) {
            return std::to_string(move.partition) + ":" + std::to_string(id);
        };
        Throttled& throttled = out[move.topic];
        for (int32_t id : p.replica_nodes) throttled.leaders.insert(entry(id));
        for (int32_t id : move.to)
            if (!base::contains(p.replica_nodes, id)) throttled.followers.insert(entry(id));
    });
    return out;
}

std::set<int32_t> concerned(const Moves& moves, const kafka::MetadataResponse& metadata) {
    std::set<int32_t> out;
    for_each(moves, metadata, [&](const Move& move, const Partition& p) {
        out.insert(move.to.begin(), move.to.end());
        out.insert(p.replica_nodes.begin(), p.replica_nodes.end());
    });
    return out;
}

std::map<int32_t, int64_t> bytes_to_come(const Moves& moves,
                                         const kafka::MetadataResponse& metadata,
                                         const PartitionBytes& bytes) {
    std::map<int32_t, int64_t> out;
    for_each(moves, metadata, [&](const Move& move, const Partition& p) {
        const auto size = bytes.find({move.topic, move.partition});
        for (int32_t id : move.to)
            if (size != bytes.end() && !base::contains(p.replica_nodes, id))
                out[id] += size->second;
    });
    return out;
}

}  // namespace cli
