#include "lab/cluster/risks.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "lab/cluster/controllers.h"

namespace cli::trial {
namespace {

/// Lists the topics with a partition whose replica count matches; "..." replaces all but the first
/// few.
template <class Condition>
std::string topics_where(const kafka::MetadataResponse& metadata, Condition is_so) {
    constexpr size_t most = 5;
    std::vector<std::string> out;
    for (const auto& topic : metadata.topics)
        if (std::ranges::any_of(topic.partitions, [&](const auto& p) {
                return is_so(topic.name.value_or(""), static_cast<int64_t>(p.replica_nodes.size()));
            }))
            out.push_back(topic.name.value_or(""));
    if (out.size() > most) {
        out.resize(most);
        out.emplace_back("...");
    }
    return absl::StrJoin(out, ", ");
}

}  // namespace

std::vector<std::string> risks_of(const kafka::MetadataResponse& metadata, const MinIsr& min_isr) {
    const std::string alone =
        topics_where(metadata, [](const std::string&, int64_t replicas) { return replicas == 1; });
    const std::string tight =
        topics_where(metadata, [&](const std::string& topic, int64_t replicas) {
            const auto least = min_isr.find(topic);
            return replicas > 1 && least != min_isr.end() && least->second >= replicas;
        });
    std::vector<std::string> out;
    if (!alone.empty())
        out.push_back(
            "these topics have no second replica, and are out of service while their broker is: " +
            alone);
    if (!tight.empty())
        out.push_back(
            "these topics refuse records with acks=all while one of their brokers is out of "
            "service, as min.insync.replicas is the number of their replicas: " +
            tight);
    return out;
}

std::vector<std::string> risks_of(KafkaClient& client, const kafka::MetadataResponse& metadata) {
    std::vector<std::string> topics;
    for (const auto& topic : metadata.topics) topics.push_back(topic.name.value_or(""));
    const auto min_isr = client.retry([&] { return min_isr_of(client, topics); });
    std::vector<std::string> out = risks_of(metadata, min_isr.value_or(MinIsr{}));
    if (!min_isr.ok() && !absl::IsCancelled(min_isr.status())) {
        const std::string why = base::message(min_isr.status());
        out.push_back("the lab can't see which topics need all their replicas: " +
                      why.substr(0, why.find('\n')));
    }
    if (std::string unseen = unseen_of_controllers(client); !unseen.empty())
        out.push_back(std::move(unseen));
    return out;
}

}  // namespace cli::trial
