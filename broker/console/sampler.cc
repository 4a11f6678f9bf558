#include "broker/console/sampler.h"

#include <chrono>
#include <string>
#include <utility>

#include "broker/services.h"
#include "broker/shard/local.h"
#include "common/metadata/internal_topics.h"
#include "replication/partitions.h"
#include "services/groups/coordinators.h"

namespace broker::console {

namespace {

/// Per shard, so that sampling does not delay the shard's requests.
constexpr size_t kMaxSampledOffsets = 20'000;
constexpr std::chrono::milliseconds kSampleTimeout{2000};

void sample_groups(const groups::Offsets& offsets, base::PartitionIndex offsets_partition,
                   const metadata::Image& image, Sample& sample) {
    std::shared_ptr<const metadata::Topic> topic;
    for (const auto& [key, value] : offsets.durable()) {
        if (!topic || topic->name != key.topic) topic = image.topic(key.topic);
        // A follower keeps the offsets of a deleted topic until it replays their tombstones.
        if (!topic || (!value.topic_id.is_zero() && value.topic_id != topic->id)) continue;
        if (sample.groups.empty() || sample.groups.back().name != key.group)
            sample.groups.push_back({key.group, offsets_partition});
        sample.groups.back().committed.emplace_back(base::TopicPartition{topic->id, key.partition},
                                                    value.offset);
    }
    sample.offsets_partitions.push_back(offsets_partition);
}

Sample sample_shard(const Services& services, const Local& local) {
    constexpr size_t produce_row =
        kafka::row_of(kafka::apis, static_cast<int16_t>(kafka::ApiKey::produce));
    Sample sample{.bytes_in = local.counters.all().bytes_in,
                  .bytes_out = local.counters.all().bytes_out,
                  .produce_us = local.counters.requests()[produce_row],
                  .produce_stages = local.counters.produce_stages};
    if (!local.image->topic(metadata::offsets_topic)) return sample;
    size_t budget = kMaxSampledOffsets;
    services.groups.each_replayed(local.shard, [&](int32_t index, const groups::Groups& groups) {
        const size_t count = groups.offsets().durable().size();
        if (count > budget) return;
        budget -= count;
        sample_groups(groups.offsets(), index, *local.image, sample);
    });
    services.partitions.each(local.shard, [&](const base::TopicPartition& id, size_t,
                                              const replication::Partition* partition) {
        if (partition != nullptr)
            sample.high_watermarks.emplace_back(id, partition->high_watermark());
    });
    return sample;
}

std::vector<Survey<Sample>::Thread> sampled_shards(
    const Services& services, const std::vector<std::unique_ptr<Local>>& locals) {
    std::vector<Survey<Sample>::Thread> threads;
    for (const auto& local : locals)
        threads.push_back(
            {std::to_string(local->shard.index()),
             [&shard = local->shard](base::Function<void()> work) { shard.post(std::move(work)); },
             [&services, &sampled = *local] { return sample_shard(services, sampled); }});
    return threads;
}

}  // namespace

Sampler::Sampler(io::Shard& shard, const Services& services,
                 const std::vector<std::unique_ptr<Local>>& locals,
                 base::Function<void(const Sample&)> on_sample)
    : shard_(shard),
      on_sample_(std::move(on_sample)),
      survey_(shard, kSampleTimeout, sampled_shards(services, locals)) {
    sample();
}

void Sampler::sample() {
    timer_ = shard_.after(std::chrono::milliseconds(Charts::interval_ms), [this] { sample(); });
    survey_.ask([this](const Survey<Sample>::Answers& shards) {
        Sample all;
        for (const auto& shard : shards) {
            if (!shard) return;
            all.add(shard->part);
        }
        on_sample_(all);
    });
}

}  // namespace broker::console
