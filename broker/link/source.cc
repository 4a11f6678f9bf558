#include "broker/link/source.h"

#include <array>
#include <chrono>
#include <string>
#include <utility>

namespace broker::linking {

namespace {

constexpr std::chrono::milliseconds kSourceStepInterval{100};
constexpr int64_t kLeadersMaxAgeMs = 30'000;
constexpr int64_t kOverdueLeadersMaxAgeMs = 1000;

constexpr std::array kListedFields = {&links::SourceOffsets::end, &links::SourceOffsets::start,
                                      &links::SourceOffsets::at_start_timestamp};

/// A topic in the source's metadata.
struct SourceLeaders {
    kafka::ErrorCode error = kafka::ErrorCode::leader_not_available;  // if the response omits it
    std::map<base::PartitionIndex, links::SourceLeader> partitions;

    links::SourceLeader find(base::PartitionIndex index) const {
        if (error != kafka::ErrorCode::none) return {error};
        const auto found = partitions.find(index);
        if (found == partitions.end()) return {kafka::ErrorCode::unknown_topic_or_partition};
        return found->second;
    }
};

/// Ignores the errors of partitions, which may concern only their followers.
std::map<std::string, SourceLeaders> leaders_in(const kafka::MetadataResponse& response) {
    std::map<std::string, SourceLeaders> topics;
    for (const auto& topic : response.topics) {
        SourceLeaders& leaders = topics[topic.name.value_or("")];
        leaders.error = topic.error_code;
        for (const auto& partition : topic.partitions)
            leaders.partitions[partition.partition_index] = {.topic_id = topic.topic_id,
                                                             .broker = {partition.leader_id},
                                                             .epoch = partition.leader_epoch};
    }
    return topics;
}

}  // namespace

Source::Source(const Dependencies& deps, const base::Uuid& link_id, int64_t max_bytes_per_second,
               std::unique_ptr<kafka_client::Client> client)
    : client_(std::move(client)),
      deps_{deps.shard, deps.partitions, *client_, deps.rate_limits, link_id, max_bytes_per_second},
      refreshed_at_(deps.shard.now()) {}

void Source::assign(LedCopies copies) {
    copies_ = std::move(copies);
    step();
}

void Source::step() {
    using Need = links::PartitionCopy::Need;
    const base::InstantMs now = deps_.shard.now();
    LedCopies need_leaders;
    LedCopies need_offsets;
    std::map<Fetcher::Lane, LedCopies> lanes;
    for (const auto& led : copies_) {
        auto* const partition = find_leader(deps_.partitions, *led);
        if (partition == nullptr) continue;
        const Need need = led->copy.need(LeaderLog(*partition), now);
        if (need == Need::leader) need_leaders.push_back(led);
        if (need == Need::offsets) need_offsets.push_back(led);
        if (const auto broker = led->copy.leader().broker; broker.value >= 0)
            lanes[{broker, led->copy.is_catching_up()}].push_back(led);
    }
    for (const auto& [lane, copies] : lanes) fetchers_.try_emplace(lane, deps_, lane);
    bool overdue = false;
    for (auto& [lane, fetcher] : fetchers_) {
        fetcher.assign(std::move(lanes[lane]));
        overdue = overdue || fetcher.is_overdue();
    }
    if (!finding_leaders_) {
        if (now - refreshed_at_ >= (overdue ? kOverdueLeadersMaxAgeMs : kLeadersMaxAgeMs)) {
            refreshed_at_ = now;
            need_leaders = copies_;
        }
        if (!need_leaders.empty()) find_leaders(std::move(need_leaders));
    }
    if (!listing_offsets_ && !need_offsets.empty()) {
        std::vector<links::SourceOffsets> offsets(need_offsets.size());
        list_offsets({std::move(need_offsets), std::move(offsets)});
    }
    timer_ = deps_.shard.after(kSourceStepInterval, [this] {
        const auto spent = std::move(timer_);
        step();
    });
}

void Source::find_leaders(LedCopies copies) {
    std::vector<std::string> topics;
    for (const auto& led : copies)
        if (topics.empty() || topics.back() != led->topic) topics.push_back(led->topic);
    finding_leaders_ = true;
    client_->metadata(topics, [this, copies = std::move(copies)](const auto& response) {
        finding_leaders_ = false;
        if (response.ok()) {
            set_leaders(copies, *response);
            return step();
        }
        const std::string error = base::message(response.status());
        for (const auto& led : copies)
            if (led->copy.leader().broker.value < 0) led->copy.on_error(error, deps_.shard.now());
    });
}

void Source::set_leaders(const LedCopies& copies, const kafka::MetadataResponse& response) {
    auto topics = leaders_in(response);
    for (const auto& led : copies) {
        auto* const partition = find_leader(deps_.partitions, *led);
        if (partition == nullptr || !led->is_fetching()) continue;
        LeaderLog log(*partition);
        led->copy.on_leader(topics[led->topic].find(led->id.index), log, deps_.shard.now());
    }
}

void Source::list_offsets(Listing listing) {
    constexpr std::array ends = {kafka_client::latest_offset, kafka_client::earliest_offset};
    std::vector<kafka_client::OffsetQuery> queries;
    queries.reserve(listing.copies.size());
    for (const auto& led : listing.copies)
        queries.push_back({led->topic, led->id.index,
                           listing.step < ends.size() ? ends.at(listing.step)
                                                      : led->copy.rules().start_timestamp});
    listing_offsets_ = true;
    kafka_client::list_offsets(*client_, std::move(queries),
                               [this, listing = std::move(listing)](const auto& results) {
                                   add_offsets(listing, results);
                               });
}

/// Continues without the partitions whose request failed.
void Source::add_offsets(const Listing& listing,
                         const std::vector<base::Result<kafka_client::ListedOffset>>& results) {
    Listing next{.step = listing.step + 1};
    for (size_t i = 0; i < results.size(); ++i) {
        links::PartitionCopy& copy = listing.copies[i]->copy;
        if (!results[i].ok()) {
            copy.on_error(base::message(results[i].status()), deps_.shard.now());
        } else if (results[i]->topic_id != copy.leader().topic_id) {
            copy.on_error("the source's metadata changed during a request", deps_.shard.now());
        } else {
            next.copies.push_back(listing.copies[i]);
            next.offsets.emplace_back(listing.offsets[i]).*kListedFields.at(listing.step) =
                results[i]->offset;
        }
    }
    if (next.step == kListedFields.size() || next.copies.empty()) return finish_listing(next);
    list_offsets(std::move(next));
}

void Source::finish_listing(const Listing& listing) {
    listing_offsets_ = false;
    const base::InstantMs now = deps_.shard.now();
    for (size_t i = 0; i < listing.copies.size(); ++i) {
        LedCopy& led = *listing.copies[i];
        auto* const partition = find_leader(deps_.partitions, led);
        if (partition == nullptr || !led.is_fetching()) continue;
        LeaderLog log(*partition);
        if (led.copy.need(log, now) == links::PartitionCopy::Need::offsets)
            led.copy.on_offsets(listing.offsets[i], log, now);
    }
    step();
}

}  // namespace broker::linking
