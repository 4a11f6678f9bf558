#include "cli/lab/cluster/risks.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "cli/lab/cluster/controllers.h"

namespace lab {
namespace {

/// Lists the topics with a partition whose replica count matches; "..." replaces all but the first
/// few.
template <class Condition>
std::string topics_where(const kafka::MetadataResponse& metadata, Condition matches) {
    constexpr size_t max_listed = 5;
    std::vector<std::string> out;
    for (const auto& topic : metadata.topics)
        if (std::ranges::any_of(topic.partitions, [&](const auto& p) {
                return matches(topic.name.value_or(""),
                               static_cast<int64_t>(p.replica_nodes.size()));
            }))
            out.push_back(topic.name.value_or(""));
    if (out.size() > max_listed) {
        out.resize(max_listed);
        out.emplace_back("...");
    }
    return absl::StrJoin(out, ", ");
}

}  // namespace

std::vector<std::string> risks_of(const kafka::MetadataResponse& metadata,
                                  const cli::MinIsr& min_isr) {
    const std::string alone =
        topics_where(metadata, [](const std::string&, int64_t replicas) { return replicas == 1; });
    const std::string tight =
        topics_where(metadata, [&](const std::string& topic, int64_t replicas) {
            const auto required = min_isr.find(topic);
            return replicas > 1 && required != min_isr.end() && required->second >= replicas;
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

std::vector<std::string> risks_of(cli::KafkaClient& client,
                                  const kafka::MetadataResponse& metadata) {
    std::vector<std::string> topics;
    for (const auto& topic : metadata.topics) topics.push_back(topic.name.value_or(""));
    const auto min_isr = client.retry([&] { return cli::min_isr_of(client, topics); });
    std::vector<std::string> out = risks_of(metadata, min_isr.value_or(cli::MinIsr{}));
    if (!min_isr.ok() && !absl::IsCancelled(min_isr.status())) {
        const std::string reason = base::message(min_isr.status());
        out.push_back("the lab can't see which topics need all their replicas: " +
                      reason.substr(0, reason.find('\n')));
    }
    if (std::string warning = controller_visibility_warning(client); !warning.empty())
        out.push_back(std::move(warning));
    return out;
}

}  // namespace lab
