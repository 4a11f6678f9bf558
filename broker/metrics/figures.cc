#include "broker/metrics/figures.h"

#include <algorithm>
#include <filesystem>

#include "broker/backup_service.h"
#include "broker/services.h"
#include "common/io/process.h"
#include "common/io/shard.h"
#include "common/kafka/backup_status.h"
#include "controller/service/service.h"
#include "replication/partitions.h"
#include "services/groups/coordinators.h"
#include "services/share/leader/leaders.h"
#include "services/transactions/coordinators.h"

namespace broker::metrics {

namespace {

void add_partition(ShardFigures& to, const base::TopicPartition& id, bool writable,
                   const replication::Partition* partition) {
    auto& out = to.partitions.emplace_back();
    out.id = id;
    out.usable = writable && partition != nullptr && partition->health().ok();
    if (partition == nullptr) return;
    out.start = partition->tier().start();
    out.end = partition->log().end();
    out.high_watermark = partition->high_watermark();
    out.last_stable_offset_lag = out.high_watermark - partition->last_stable_offset();
    const auto open = partition->log().producers().first_open();
    if (open < out.end) out.open_transaction = open;
    out.bytes = partition->log().size_bytes();
    if (!partition->leading()) return;
    if (const auto tier = partition->tier().figures()) {
        if (const int64_t bytes = partition->tier().usage().bytes; bytes >= 0)
            out.tier_bytes = bytes;
        to.bucket.lag_bytes += tier->lag_bytes;
        to.bucket.write_failing_partitions += tier->writes_fail ? 1 : 0;
        to.bucket.read_failing_partitions += tier->reads_fail ? 1 : 0;
    }
    const auto& replica = partition->replica();
    for (const auto follower : replica.row().replicas) {
        // How much one lacks that has not attached in this epoch is not known.
        const auto held = replica.held_and_synced(follower).first;
        if (follower == replica.row().leader || held < 0) continue;
        auto& most = to.follower_lag[follower];
        most = std::max(most, out.end - held);
    }
}

void add_groups(ShardFigures& to, const groups::Groups& groups) {
    for (const auto& [kind, count] : groups.counts()) to.group_counts[kind] += count;
    size_t groups_added = 0;
    for (std::optional<std::string> from = "";
         from && to.groups.size() < ShardFigures::most_groups;) {
        const auto range = groups.next_range(*from);
        for (const auto& listed : groups.list({}, range)) {
            if (to.groups.size() == ShardFigures::most_groups) break;
            to.groups[listed.group_id] = {
                .members = groups.find(listed.group_id)->member_count(),
                .is_rebalancing = listed.group_state != "Stable" && listed.group_state != "Empty"};
            ++groups_added;
        }
        from = range.to;
    }
    const auto& durable = groups.offsets().durable();
    const size_t positions =
        std::min(durable.size(), ShardFigures::most_positions - to.positions.size());
    std::for_each_n(durable.begin(), positions, [&](const auto& one) {
        const auto& [key, value] = one;
        if (!groups::is_parked(key))
            to.positions.push_back({key.group, key.topic, key.partition, value.offset});
    });
    to.left_out += groups.size() - groups_added + durable.size() - positions;
}

void add_backups(BucketFigures& to, const BackupService& service) {
    const kafka::DescribeBackupsResponse backups = service.describe();
    to.backup_interval_ms = backups.interval_ms;
    if (const auto* last = kafka::last_backup(backups))
        to.incomplete_partitions = last->incomplete_partitions;
    if (const auto* good = kafka::last_good_backup(backups)) {
        to.last_backup_ms = good->time_ms;
        to.last_backup_bytes = good->bytes;
    }
}

}  // namespace

ShardFiguresPtr look_at(const Services& services, const Local& local) {
    auto figures = std::make_shared<ShardFigures>();
    auto& out = *figures;
    out.counters = local.counters;
    if (local.bucket_figures) out.bucket = local.bucket_figures();
    if (services.backups != nullptr && local.shard.index() == 0)
        add_backups(out.bucket, *services.backups);
    const auto& partitions = services.partitions;
    for (size_t dir = 0; dir < partitions.log_dirs().size(); ++dir)
        out.syncs_us.add(partitions.sync_times(dir, local.shard));
    partitions.each(local.shard, [&](const base::TopicPartition& id, size_t dir,
                                     const replication::Partition* partition) {
        add_partition(out, id, !partitions.fenced(dir), partition);
    });
    services.groups.each_serving(local.shard,
                                 [&](const groups::Groups& groups) { add_groups(out, groups); });
    out.rebalances = services.groups.rebalances(local.shard);
    const auto transactions = services.transactions.stats(local.shard);
    out.transactions = {.ids = transactions.ids,
                        .open = transactions.open,
                        .overdue_ms = transactions.overdue_ms,
                        .timed_out = transactions.timed_out,
                        .refused_ids = transactions.refused_ids,
                        .used = transactions.used};
    out.shares = services.share_leaders->stats(local.shard, ShardFigures::most_positions);
    if (local.link_figures) out.links = local.link_figures();
    out.cpu_seconds = io::thread_cpu_seconds();
    out.longest_turn = io::longest_turn();
    return figures;
}

QuorumFigures look_at(const controller::Service& service) {
    const auto& raft = service.raft();
    const auto leader = raft.leader();
    return {
        .term = raft.term(),
        .leader = leader ? leader->id : -1,
        .vote = raft.vote() ? raft.vote()->id : -1,
        .high_watermark = raft.committed() + 1,
        .log_end = raft.log().last() + 1,
        .symptoms = service.symptoms(),
        .balance = service.balance(),
        .longest_turn_cpu_seconds = std::chrono::duration<double>(io::longest_turn().cpu).count()};
}

DisksFigures look_at(const std::vector<std::string>& log_dirs) {
    DisksFigures out;
    for (const auto& dir : log_dirs) {
        std::error_code error;
        const auto space = std::filesystem::space(dir, error);
        if (!error) out.push_back({dir, space.available, space.capacity});
    }
    return out;
}

}  // namespace broker::metrics
