#include "broker/requests/planned_moves.h"

#include "broker/replicas/assignments.h"
#include "broker/replicas/changed_partitions.h"
#include "common/base/bytes.h"
#include "common/base/crc32c.h"
#include "common/metadata/features.h"

namespace broker {

namespace {

/// 0.3.0 and older would append a forwarded batch even if it has been overtaken.
bool orders_forwarded_batches(const metadata::Broker* broker) {
    return broker != nullptr &&
           metadata::features_of(*broker).at(metadata::kMetadataVersion).most >=
               metadata::kLevelWithSafeguards;
}

}  // namespace

ClientKey client_key(std::string_view host, std::string_view client_id) {
    return base::crc32c_extend(base::crc32c(base::as_bytes(host)), base::as_bytes(client_id));
}

std::vector<LeaderMove> leader_moves(const metadata::Image& image, const metadata::Delta& delta) {
    std::vector<LeaderMove> moves;
    for (const auto& [id, before, after] : changed_partitions(image, delta)) {
        if (before->leader == after->leader) continue;
        const bool planned = before->leader != metadata::kNoBroker &&
                             !has_dropped_out(image, *after, before->leader);
        moves.push_back({id, before->leader, after->leader,
                         planned && orders_forwarded_batches(image.broker(after->leader))});
    }
    return moves;
}

void PlannedMoves::apply(std::span<const LeaderMove> moves, int64_t index, base::InstantMs now) {
    const auto has_expired = [now](const auto& entry) { return entry.second.until <= now; };
    std::erase_if(away_, has_expired);
    std::erase_if(here_, has_expired);
    for (const auto& move : moves) {
        // A planned move keeps the entry of the other direction, for the batches in flight.
        if (!move.allows_forwarding) {
            away_.erase(move.partition);
            here_.erase(move.partition);
        } else if (move.from == self_) {
            away_[move.partition] = {now + kept_ms, index};
        } else if (move.to == self_) {
            here_[move.partition] = {now + kept_ms};
        }
    }
}

std::optional<int64_t> PlannedMoves::moved_away_at(const base::TopicPartition& partition,
                                                   base::InstantMs now) const {
    const auto move = away_.find(partition);
    if (move == away_.end() || move->second.until <= now) return std::nullopt;
    return move->second.index;
}

void PlannedMoves::on_direct_batch(const base::TopicPartition& partition, ClientKey client,
                                   base::InstantMs now) {
    const auto move = here_.find(partition);
    if (move == here_.end()) return;
    auto& [until, clients] = move->second;
    clients.insert(client);
    if (until <= now || clients.size() > max_direct_clients) here_.erase(move);
}

bool PlannedMoves::accepts_forwarded(const base::TopicPartition& partition, ClientKey client,
                                     base::InstantMs now) const {
    const auto move = here_.find(partition);
    return move != here_.end() && now < move->second.until &&
           !move->second.direct_clients.contains(client);
}

}  // namespace broker
