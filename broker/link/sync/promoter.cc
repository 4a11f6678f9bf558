#include "broker/link/sync/promoter.h"

#include <algorithm>
#include <utility>

#include "common/kafka_client/offsets.h"

namespace broker::linking {

namespace {

using ListedOffsets = std::vector<base::Result<kafka_client::ListedOffset>>;

constexpr std::chrono::milliseconds kPassPause{100};
constexpr std::chrono::milliseconds kAbandonRetryPause{500};

std::map<links::NamedPartition, links::SourceEnd> source_ends_of(
    const std::vector<kafka_client::OffsetQuery>& queries, const ListedOffsets& stable,
    const ListedOffsets& latest) {
    std::map<links::NamedPartition, links::SourceEnd> ends;
    for (size_t i = 0; i < queries.size(); ++i) {
        links::SourceEnd& end = ends[{queries[i].topic, queries[i].partition}];
        const base::Status& status = stable[i].ok() ? latest[i].status() : stable[i].status();
        if (status.ok()) end = {stable[i]->offset, latest[i]->offset};
        else end.error = "the source's end is unknown (" + base::message(status) + ")";
    }
    return ends;
}

}  // namespace

void Promoter::on_image() {
    auto before = std::exchange(attempts_, {});
    for (const links::Promotion& promotion : promotions()) {
        const base::TimestampMs since = promotion.since_ms;
        Attempt& attempt = attempts_[since] = std::move(before[since]);
        const bool hopeless = !links::failed_partitions(promotion).empty();
        if (attempt.abandoning || (attempt.deadline && !hopeless)) continue;
        const std::chrono::milliseconds left(
            hopeless ? 0 : links::remaining_ms(promotion, io::wall_clock()));
        attempt.deadline = context_.shard().after(left, [this, since] { abandon(since); });
    }
    if (!before.empty()) report_obstacles();
    // The first pass is a final one, so that a problem with topics or rights shows at once.
    if (!attempts_.empty() && !passing_) start_pass(true);
}

void Promoter::start_pass(bool final) {
    pause_.reset();
    passing_ = !attempts_.empty();
    if (!passing_) {
        watch_ = {};
        return;
    }
    // A promotion or partition that appears later has not been part of this pass's sync.
    auto sync_groups = [this, final] {
        parts_.groups_task.run_now(
            [this, final, checked = promotions()] { read_source_ends(checked, final); });
    };
    if (!final) return sync_groups();
    parts_.topics_task.run_now([this, sync_groups] {
        if (context_.link().state == base::LinkState::promoting)
            parts_.sync_rights_now(sync_groups);
        else sync_groups();
    });
}

void Promoter::read_source_ends(const Promotions& checked, bool final) {
    std::vector<kafka_client::OffsetQuery> queries;
    for (const links::Promotion& promotion : checked)
        for (const auto& topic : promotion.topics)
            for (const auto& partition : topic->partitions)
                queries.push_back({topic->name, partition->index});
    const base::InstantMs started = context_.shard().now();
    auto on_stable = [this, checked, final, queries, started](ListedOffsets stable) {
        kafka_client::list_offsets(context_.source(), queries,
                                   [this, checked, final, queries, started,
                                    stable = std::move(stable)](const ListedOffsets& latest) {
                                       watch_.observe(source_ends_of(queries, stable, latest),
                                                      started, context_.shard().now());
                                       decide(checked, final);
                                   });
    };
    kafka_client::list_offsets(context_.source(), std::move(queries), std::move(on_stable),
                               /*read_committed=*/true);
}

links::Notes Promoter::sync_obstacles(const links::Promotion& promotion) {
    links::Notes out;
    const auto add_error = [&](const std::string& part) {
        if (const std::string error = context_.report().error(part); !error.empty())
            out.add(part + " can't be synced: " + error);
    };
    add_error("topics");
    for (const auto& entry : parts_.topics.problems()) {
        const auto is_it = [&](const auto& topic) { return topic->name == entry.first; };
        if (promotion.whole_link || std::ranges::any_of(promotion.topics, is_it))
            out.add(entry.second);
    }
    if (promotion.whole_link) {
        add_error("acls");
        add_error("quotas");
    }
    return out;
}

void Promoter::decide(const Promotions& checked, bool final) {
    std::vector<kafka::SyncLinkRequest> completions;
    for (const links::Promotion& promotion : checked) {
        const auto attempt = attempts_.find(promotion.since_ms);
        if (attempt == attempts_.end() || attempt->second.abandoning) continue;
        links::Notes& obstacles = attempt->second.obstacles;
        obstacles = sync_obstacles(promotion);
        obstacles.add(watch_.obstacles(promotion, parts_.groups.outcome(),
                                       context_.settings().promote_quiet_ms));
        if (context_.settings().promote_follows_pace)
            obstacles.add(parts_.pace.obstacles(promotion, parts_.groups.outcome()));
        if (obstacles.empty()) completions.push_back(links::completion_of(promotion));
    }
    report_obstacles();
    const auto pause = [this] {
        pause_ = context_.shard().after(kPassPause, [this] { start_pass(false); });
    };
    if (completions.empty()) return pause();
    if (!final) return start_pass(true);
    // If this has no effect, the promotion is still there for the next pass.
    context_.apply(std::move(completions),
                   [pause](const base::Result<SyncContext::Rejections>&) { pause(); });
}

void Promoter::report_obstacles() {
    links::Notes all;
    for (const auto& [since, attempt] : attempts_) all.add(attempt.obstacles);
    context_.report().set_promotions(attempts_.size(), all);
}

void Promoter::abandon(base::TimestampMs since_ms) {
    const Promotions current = promotions();
    const auto promotion = std::ranges::find(current, since_ms, &links::Promotion::since_ms);
    const auto found = attempts_.find(since_ms);
    if (promotion == current.end() || found == attempts_.end()) return;
    Attempt& attempt = found->second;
    attempt.abandoning = true;
    links::Notes reasons = links::failed_partitions(*promotion);
    if (reasons.empty()) reasons = attempt.obstacles;
    if (reasons.empty()) reasons = sync_obstacles(*promotion);
    if (reasons.empty()) reasons.add("the checks of the source did not finish in time");
    // Repeated until the promotion is gone from the metadata.
    context_.apply({links::abandonment_of(*promotion, reasons.text())},
                   [this, since_ms](const base::Result<SyncContext::Rejections>&) {
                       const auto still = attempts_.find(since_ms);
                       if (still == attempts_.end()) return;
                       still->second.deadline = context_.shard().after(
                           kAbandonRetryPause, [this, since_ms] { abandon(since_ms); });
                   });
}

}  // namespace broker::linking
