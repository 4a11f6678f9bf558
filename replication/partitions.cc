#include "replication/partitions.h"

#include <future>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "common/base/contains.h"
#include "replication/cleaning.h"
#include "replication/dir_balancer.h"
#include "replication/dir_moves.h"
#include "replication/placement.h"
#include "replication/removals.h"
#include "replication/scrub.h"
#include "replication/set_aside/archive.h"
#include "spdlog/spdlog.h"
#include "storage/destroy.h"
#include "storage/lost_records.h"

namespace replication {

using base::TopicPartition;
using kafka::ErrorCode;

Partitions::Partitions(io::Shards& shards, io::Disk& disk, storage::Store& store,
                       base::BrokerId self, std::vector<std::string> log_dirs,
                       uint64_t reserve_bytes, const std::vector<std::string>& offline)
    : shards_(shards),
      disk_(disk),
      store_(store),
      self_(self),
      log_dirs_(std::move(log_dirs)),
      syncs_(log_dirs_.size()),
      placement_(std::make_unique<Placement>(log_dirs_.size())) {
    CHECK(!log_dirs_.empty());
    resume_clock();
    for (const auto& dir : log_dirs_) {
        shared_.push_back(std::make_shared<LogDir>(shards, disk, dir, reserve_bytes));
        if (base::contains(offline, dir)) shared_.back()->set_offline();
        removals_.push_back(std::make_shared<Removals>(shards, shared_.back()));
        archives_.push_back(std::make_shared<set_aside::Archive>(shards, shared_.back()));
    }
    recover_moves();
    // Logs are opened in any order, and those without files must see where the others are.
    for (size_t i = 0; i < log_dirs_.size(); ++i)
        if (const auto ids = stored_in(i); ids.ok())
            for (const auto& id : *ids) placement_->assign(id, i);
    for (size_t i = 0; i < shards_.count(); ++i) {
        locals_.push_back(std::make_unique<Local>());
        locals_.back()->peers = {&alone_, &alone_};
        locals_.back()->scrub = std::make_unique<Scrub>(shards, shards.at(i), *this);
    }
    cleaning_ = std::make_unique<Cleaning>(shards, *this);
    moves_ = std::make_unique<DirMoves>(shards, store, *this);
    dir_balancer_ = std::make_unique<DirBalancer>(shards, disk, *this, *moves_);
}

Partitions::~Partitions() = default;

size_t Partitions::shard_of(const TopicPartition& id, size_t shards) {
    // Neighbouring partitions of a topic go to neighbouring shards: an even spread for any count.
    const auto spread = id.topic.lo + static_cast<uint64_t>(id.index);
    return spread % shards;
}

io::Shard& Partitions::home(const TopicPartition& id) const {
    return shards_.at(shard_of(id, shards_.count()));
}

void Partitions::connect(const std::vector<Peers>& by_shard) {
    CHECK(by_shard.size() == locals_.size());
    for (size_t i = 0; i < locals_.size(); ++i) locals_[i]->peers = by_shard[i];
}

template <class Tell>
void Partitions::tell_all(Tell tell) {
    for (size_t i = 0; i < locals_.size(); ++i)
        shards_.at(i).post([&local = *locals_[i], tell] { tell(local); });
}

void Partitions::registered(int64_t broker_epoch) {
    broker_epoch_ = broker_epoch;
    tell_all([broker_epoch](Local& local) {
        local.broker_epoch = broker_epoch;
        local.each([&](Partition& p) { p.registered(broker_epoch); });
    });
}

Partitions::Local& Partitions::local(const TopicPartition& id) {
    const io::Shard& shard = home(id);
    CHECK(shard.here());
    return *locals_[shard.index()];
}

storage::Log::Place Partitions::place(const TopicPartition& id, size_t log_dir,
                                      const std::string& directory) const {
    return {.directory = log_dirs_[log_dir] + "/" + directory,
            .id = id,
            .disk = &shared_[log_dir]->disk(),
            .store = &store_,
            .journal = syncs(log_dir).journal,
            .synced = shared_[log_dir]->synced(),
            .threads = &shards_};
}

storage::Log::Place Partitions::place(const TopicPartition& id, size_t log_dir) const {
    return place(id, log_dir, directory_name(id));
}

std::string Partitions::directory_name(const TopicPartition& id) {
    return id.topic.to_string() + "." + std::to_string(id.index);
}

std::optional<TopicPartition> Partitions::parse_directory_name(const std::string& name) {
    const size_t dot = name.find('.');
    if (dot == std::string::npos) return std::nullopt;
    const auto topic = base::Uuid::parse(std::string_view(name).substr(0, dot));
    TopicPartition id;
    if (!topic || !absl::SimpleAtoi(name.substr(dot + 1), &id.index)) return std::nullopt;
    id.topic = *topic;
    return id;
}

std::string Partitions::log_name(const std::string& topic, base::PartitionIndex index) {
    return absl::StrCat(topic, "-", index);
}

std::string Partitions::directory_path(const TopicPartition& id, size_t log_dir) const {
    return log_dirs_[log_dir] + "/" + directory_name(id);
}

base::Result<std::vector<TopicPartition>> Partitions::stored_in(size_t log_dir,
                                                                std::string_view suffix) const {
    if (shared_[log_dir]->offline()) return std::vector<TopicPartition>();
    ASSIGN_OR_RETURN(const auto names, disk_.list(log_dirs_[log_dir]));
    std::vector<TopicPartition> out;
    for (const auto& name : names) {
        if (!name.ends_with(suffix)) continue;
        if (const auto id = parse_directory_name(name.substr(0, name.size() - suffix.size())))
            out.push_back(*id);
    }
    return out;
}

/// Where it lies already, or else as Placement chooses.
size_t Partitions::choose_log_dir(const TopicPartition& id, std::optional<size_t> requested) {
    if (log_dirs_.size() == 1) return 0;
    std::optional<size_t> found;
    for (size_t i = 0; i < log_dirs_.size(); ++i) {
        if (shared_[i]->offline() || !disk_.exists(directory_path(id, i))) continue;
        // It has two if it was copied back while the disk of the first was not mounted.
        if (!found || storage::is_stale(place(id, *found)).value_or(false)) found = i;
    }
    if (found) {
        placement_->assign(id, *found);
        return *found;
    }
    std::vector<Placement::Candidate> candidates;
    for (size_t i = 0; i < log_dirs_.size(); ++i) {
        const auto free = free_bytes(i);
        candidates.push_back(
            {.failed = failed(i) || !shared_[i]->usable(),
             .full = shared_[i]->full() || (free.ok() && *free <= shared_[i]->reserve_bytes()),
             .cordoned = cordoned(i),
             .requested = requested == i,
             .slow = shared_[i]->speed() == LogDir::Speed::slow,
             .free_bytes = free.value_or(0)});
    }
    return placement_->choose(id, candidates);
}

void Partitions::set_in_session(bool in_session) {
    tell_all([in_session](Local& local) {
        local.in_session = in_session;
        local.each([&](Partition& p) { p.set_in_session(in_session); });
    });
}

void Partitions::open(const TopicPartition& id, const Settings& settings,
                      const replica::Assignment& to,
                      base::Function<void(const base::Status&)> done) {
    shards_.block([this, id, settings, to, done = std::move(done)]() mutable {
        const std::string name = log_name(settings.topic, id.index);
        const auto requested = requested_log_dir(id, name);
        const size_t dir = choose_log_dir(id, requested);
        const base::Status ready = retry_syncs(dir, id);
        auto at = place(id, dir);
        at.name = name;
        Opened opened{dir, name, ready.ok() ? open_log(at, dir, settings.log, to) : ready,
                      requested};
        if (!opened.log.ok()) shared_[dir]->set_synced(false);
        home(id).post([this, id, to, options = settings.options, opened = std::move(opened),
                       done = std::move(done)]() mutable {
            const auto status = opened.log.status();
            install(id, std::move(opened), options, to);
            done(status);
        });
    });
}

void Partitions::install(const TopicPartition& id, Opened opened, const Partition::Options& options,
                         const replica::Assignment& to) {
    opened_.fetch_add(1, std::memory_order_relaxed);
    auto& here = local(id);
    Entry entry{.partition = nullptr, .why_offline = {}, .log_dir = opened.log_dir};
    if (!opened.log.ok()) {
        entry.why_offline = base::message(opened.log.status());
        if (!here.entries.contains(id))
            spdlog::error(
                "[{}] partition is offline, failed to open its log: {}. Nothing was changed on "
                "disk",
                opened.name, entry.why_offline);
        here.entries.insert_or_assign(id, std::move(entry));
        return assign(id, to);
    }
    const Partition::Identity identity{
        id, {self_, here.broker_epoch}, &session_end_, &here.peer_activity};
    entry.partition = std::make_unique<Partition>(*std::move(opened.log), shards_, home(id),
                                                  identity, options, *here.peers.exchange,
                                                  *here.peers.proposals, shared_[opened.log_dir]);
    auto& partition = *entry.partition;
    here.entries.insert_or_assign(id, std::move(entry));
    partition.set_in_session(here.in_session);
    partition.tier().connect(here.peers.tiers);
    partition.set_archive(archives_[opened.log_dir]);
    partition.on_suspicion(
        [&scrub = *here.scrub, id](base::Offset offset) { scrub.suspect(id, offset); });
    if (partition.log().repair().last_damaged()) here.scrub->damaged(id);
    partition.assign(to);
    here.peers.exchange->opened(id);
    // A request may have come while the log was being opened.
    const auto latest = placement_->take_preferred(opened.name);
    if (const auto dir = latest ? latest : opened.requested_log_dir) moves_->request(id, *dir);
}

void Partitions::remove(const TopicPartition& id, base::Function<void(const base::Status&)> done) {
    take_out(id, /*keep_data=*/false, std::move(done));
}

void Partitions::retire(const TopicPartition& id, base::Function<void(const base::Status&)> done) {
    take_out(id, /*keep_data=*/true, std::move(done));
}

void Partitions::take_out(const TopicPartition& id, bool keep_data,
                          base::Function<void(const base::Status&)> done) {
    home(id).run([this, id, keep_data, done = std::move(done)]() mutable {
        std::optional<size_t> dir = placement_->find(id);
        std::unique_ptr<Partition> partition;
        if (auto entry = local(id).entries.extract(id)) {
            dir = entry.mapped().log_dir;
            partition = std::move(entry.mapped().partition);
            moves_->forget(id);
            if (partition) partition->abandon();
            local(id).peers.exchange->closed(id);
        }
        if (!dir) return done(base::ok());
        if (keep_data) placement_->assign(id, *dir);
        else placement_->remove(id);
        auto tell = [&shard = home(id), done = std::move(done)](const auto& status) mutable {
            shard.post([status, done = std::move(done)]() mutable { done(status); });
        };
        removals_[*dir]->add({place(id, *dir), std::move(partition), std::move(tell), keep_data});
    });
}

uint64_t Partitions::stored_bytes(const TopicPartition& id, size_t log_dir) const {
    if (placement_->find(id) != log_dir) return 0;
    const std::string directory = directory_path(id, log_dir);
    uint64_t bytes = 0;
    for (const auto& name : disk_.list(directory).value_or(std::vector<std::string>()))
        if (const auto file = disk_.open(absl::StrCat(directory, "/", name), io::Open::read_only);
            file.ok())
            bytes += (*file)->size();
    return bytes;
}

void Partitions::remove_strays(const std::function<bool(const TopicPartition&)>& stray) {
    for (size_t dir = 0; dir < log_dirs_.size(); ++dir) {
        std::set<TopicPartition> ids;
        for (const auto suffix : {std::string_view(), storage::unreadable_suffix})
            if (const auto found = stored_in(dir, suffix); found.ok())
                ids.insert(found->begin(), found->end());
        std::vector<storage::Log::Place> strays;
        for (const auto& id : ids) {
            if (!stray(id)) continue;
            spdlog::info(
                "deleting {}/{}: its topic was deleted, or the partition was reassigned to other "
                "brokers",
                log_dirs_[dir], directory_name(id));
            placement_->remove(id);
            strays.push_back(place(id, dir));
        }
        removals_[dir]->remove_now(strays);
    }
}

kafka::Outcome<Partition*> Partitions::find(const TopicPartition& id) {
    const auto& entries = local(id).entries;
    const auto found = entries.find(id);
    if (found == entries.end())
        return kafka::Error{ErrorCode::unknown_topic_or_partition,
                            "no replica of this partition on this broker"};
    if (!found->second.partition)
        return kafka::Error{ErrorCode::kafka_storage_error, found->second.why_offline};
    return found->second.partition.get();
}

void Partitions::assign(const TopicPartition& id, const replica::Assignment& to) {
    const auto found = find(id);
    if (found.ok()) return (*found)->assign(to);
    if (found.error().code != ErrorCode::kafka_storage_error) return;
    const Local& here = local(id);
    if (const auto report = replica::offline_report(to, {self_, here.broker_epoch}))
        here.peers.proposals->report(id, *report);
}

void Partitions::assign_after_handover(const TopicPartition& id, const replica::Assignment& to,
                                       base::InstantMs deadline, base::Function<void()> done) {
    if (const auto found = find(id); found.ok())
        return (*found)->assign_after_handover(to, deadline, std::move(done));
    assign(id, to);
    done();
}

void Partitions::set_config(const TopicPartition& id, const Settings& settings) {
    if (const auto found = find(id); found.ok())
        (*found)->set_config(settings.log, settings.options);
}

PeerActivity Partitions::take_peer_activity(const io::Shard& shard) {
    CHECK(shard.here());
    PeerActivity& activity = locals_[shard.index()]->peer_activity;
    return {std::exchange(activity.bytes_from, {}), activity.trailing};
}

std::vector<Partitions::Usage> Partitions::usage(const io::Shard& shard) const {
    std::vector<Usage> out;
    each(shard, [&](const TopicPartition& id, size_t log_dir, const Partition* partition) {
        out.push_back({.id = id,
                       .log_dir = log_dir,
                       .bytes = partition ? partition->log().size_bytes() : 0,
                       .lag = partition ? partition->replica().lag() : 0,
                       .tier = partition ? partition->tier().usage() : PartitionTier::Usage()});
    });
    return out;
}

void Partitions::each(
    const io::Shard& shard,
    const std::function<void(const TopicPartition&, size_t, const Partition*)>& visit) const {
    CHECK(shard.here());
    for (const auto& [id, entry] : locals_[shard.index()]->entries)
        visit(id, entry.log_dir, entry.partition.get());
}

void Partitions::scrub(const ScrubOptions& options, Donors& donors) {
    for (size_t i = 0; i < shards_.count(); ++i)
        shards_.at(i).post(
            [this, i, options, &donors] { locals_[i]->scrub->start(options, donors); });
}

void Partitions::clean(const CleaningOptions& options) { cleaning_->set_options(options); }

void Partitions::pause_cleaning_until(base::InstantMs end) { cleaning_->pause_until(end); }

CleaningStats Partitions::cleaning() const { return cleaning_->stats(); }

void Partitions::limit_set_aside(const set_aside::Options& options) {
    for (const auto& archive : archives_) archive->set_options(options);
}

uint64_t Partitions::set_aside_free_bytes(size_t log_dir) const {
    return archives_[log_dir]->free_bytes();
}

set_aside::Stats Partitions::set_aside_stats() const {
    set_aside::Stats out;
    for (const auto& archive : archives_) {
        const auto one = archive->stats();
        out.bytes += one.bytes;
        out.committed_records += one.committed_records;
    }
    return out;
}

base::Status Partitions::close() {
    write_back();
    std::vector<std::future<base::Status>> closed;
    for (size_t i = 0; i < shards_.count(); ++i) {
        auto promise = std::make_shared<std::promise<base::Status>>();
        closed.push_back(promise->get_future());
        shards_.at(i).post([this, i, promise] {
            base::Status first;
            locals_[i]->maintenance.reset();
            locals_[i]->retention.reset();
            locals_[i]->tick.reset();
            locals_[i]->scrub->stop();
            if (i == 0) cleaning_->stop();
            if (i == 0) dir_balancer_->stop();
            moves_->stop(shards_.at(i));
            for (auto& [id, entry] : locals_[i]->entries) {
                if (entry.partition) first.Update(entry.partition->close());
                locals_[i]->peers.exchange->closed(id);
            }
            locals_[i]->entries.clear();
            promise->set_value(first);
        });
    }
    base::Status first;
    for (auto& one : closed) first.Update(one.get());
    if (first.ok()) first = close_syncs();
    // What each has written last, with one sync for all.
    first.Update(store_.write({}, storage::Store::Durability::synced));
    return first;
}

base::Status Partitions::finish_removals() {
    for (size_t dir = 0; dir < log_dirs_.size(); ++dir) {
        ASSIGN_OR_RETURN(const auto ids, stored_in(dir, Removals::deleted_suffix));
        std::vector<storage::Log::Place> doomed;
        for (const auto& id : ids)
            doomed.push_back(
                place(id, dir, directory_name(id) + std::string(Removals::deleted_suffix)));
        for (const auto& outcome : storage::destroy_logs(doomed)) RETURN_IF_ERROR(outcome);
    }
    return base::ok();
}

std::vector<std::string> Partitions::unclaimed(
    const std::function<bool(const TopicPartition&)>& known) const {
    std::vector<std::string> out;
    for (const auto& dir : log_dirs_) {
        const auto names = disk_.list(dir);
        if (!names.ok()) continue;
        for (const auto& name : *names)
            if (const auto id = parse_directory_name(name); id && !known(*id))
                out.push_back(absl::StrCat(dir, "/", name));
    }
    return out;
}

}  // namespace replication
