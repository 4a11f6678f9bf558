#include "broker/metrics/observed.h"

#include "broker/replicas/assignments.h"

namespace broker::metrics {

std::vector<base::Histogram> requests_of(const std::vector<ShardFiguresPtr>& shards) {
    std::vector<base::Histogram> out(kafka::apis.size(), base::Histogram(3));
    for (const auto& shard : shards)
        for (size_t row = 0; row < out.size(); ++row) out[row].add(shard->counters.requests()[row]);
    return out;
}

Scrape::Scrape(Observed observed)
    : Observed(std::move(observed)),
      led_counts(metadata::count_partitions(*image, settings->static_configs, settings->id)),
      all_counts(metadata::count_partitions(*image, settings->static_configs)),
      requests_us(requests_of(shards)) {
    const metadata::PartitionStates states(*image, settings->static_configs);
    for (const auto& [name, topic] : image->topics()) {
        for (const auto& p : topic->partitions) {
            replicas += has_replica(*p, settings->id) ? 1 : 0;
            if (p->leader == settings->id)
                led.push_back({topic.get(), p.get(), states.of(*topic, *p)});
        }
    }
    logins = http_logins;
    authorizations = http_authorizations;
    if (registry) throttled = registry->throttled;
    for (const auto& shard : shards) {
        for (const auto& p : shard->partitions) here.emplace(p.id, &p);
        traffic.add(shard->counters.all());
        logins.add(shard->counters.logins);
        authorizations.add(shard->counters.authorizations());
        for (size_t quota = 0; quota < throttled.size(); ++quota)
            throttled[quota].add(shard->counters.throttled()[quota]);
        produce_stages.add(shard->counters.produce_stages);
        syncs_us.add(shard->syncs_us);
        for (const auto& [id, of_topic] : shard->counters.by_topic())
            if (const auto topic = image->topic(id)) traffic_by_topic[topic->name].add(of_topic);
    }
}

}  // namespace broker::metrics
