#include "storage/tiering/archiver.h"

#include <algorithm>
#include <utility>

#include "common/base/backoff.h"
#include "common/base/check.h"
#include "common/base/contains.h"
#include "spdlog/spdlog.h"
#include "storage/tiering/claim.h"

namespace tiering {

namespace {

constexpr base::Backoff kTaskBackoff{1000, 20'000};
constexpr std::chrono::seconds kProposalRetry{2};

int64_t usable_bucket_id(const Context& context) {
    return context.bucket_id ? context.bucket_id->value_or(0) : 0;
}

}  // namespace

Archiver::Archiver(Context& context, Leadership leadership, const LocalLog& log)
    : context_(context),
      leadership_(std::move(leadership)),
      folder_(partition_folder(leadership_.id)),
      log_(log) {}

void Archiver::update(const base::Tier& tier, const base::TierConfig& config) {
    if (tier.manifest != tier_.manifest) manifest_ = nullptr;
    tier_ = tier;
    config_ = config;
    context_.bucket.accept_gaps(config.accepts_gaps);
    resolve_proposal();
    if (!reason_to_drop().empty()) start_next();
}

void Archiver::tick(base::TimestampMs now) {
    now_ = now;
    start_next();
}

base::Offset Archiver::upload_start() const {
    return tier_.has_records() ? tier_.end : std::max(tier_.covered_end(), log_.start());
}

bool Archiver::is_failing() const {
    return std::ranges::any_of(retries_, [](const Retry& retry) { return retry.failures > 0; });
}

// ------------------------------------------------------------------------------------ scheduling

size_t Archiver::expired_entries(const Manifest& manifest) const {
    const uint64_t local_bytes = config_.retention_bytes < 0 ? 0 : log_.bytes_from(tier_.end);
    return count_expired(manifest, tier_.start, config_, local_bytes, now_);
}

std::string_view Archiver::reason_to_drop() const {
    if (tier_.manifest.empty()) return {};
    if (!config_.enabled) return "remote.storage.enable=false";
    if (!tier_.has_records()) return "below the log start offset";
    // Retention may have been further on this replica than on the one that began the uploads. It
    // can't explain a gap after many objects.
    if (tier_.end < log_.start() && is_bucket_checked_ && manifest_ &&
        std::ranges::none_of(*manifest_, &Entry::is_page))
        return "retention has deleted the records after them";
    return {};
}

bool Archiver::is_due(Task task) const {
    const bool has_objects = !tier_.manifest.empty();
    const bool must_drop = !reason_to_drop().empty();
    if (must_drop || !context_.bucket_id) return must_drop && task == Task::drop;
    switch (task) {
        case Task::drop:
            return false;
        case Task::sweep:
            // A topic that is no longer tiered must not need a bucket forever.
            return (config_.enabled || context_.bucket_id->ok()) &&
                   (!is_bucket_checked_ || (sweep_version_ && *sweep_version_ <= tier_.version));
        case Task::load:
            return has_objects && !manifest_;
        case Task::trim:
            return manifest_ && (manifest_->front().is_page() || expired_entries(*manifest_) > 0);
        case Task::upload:
            return config_.uploads && is_bucket_checked_ && (manifest_ || !has_objects) &&
                   (upload_start() < log_.start() || log_.stable_segment(upload_start()));
        case Task::adopt:
            return tier_.source_bytes > 0 && is_bucket_checked_ && manifest_;
    }
    return false;
}

void Archiver::start_next() {
    if (task_) return;
    for (const Task task : tasks) {
        Retry& retry = retries_.at(static_cast<size_t>(task));
        if (!is_due(task)) retry = {};
        else if (!task_ && context_.shard.now() >= retry.at) task_ = task;
    }
    if (!task_) return;
    // Small tasks reserve a block, too, which limits how many requests run at once.
    uint64_t bytes =
        task_ == Task::adopt ? context_.limits.object_bytes() : context_.limits.block_bytes;
    if (task_ == Task::upload && upload_start() >= log_.start())
        bytes = std::clamp(log_.stable_segment(upload_start())->bytes, bytes,
                           context_.limits.object_bytes());
    memory_wait_ = context_.upload_memory.wait(
        bytes, context_.shard, [this, task = *task_](io::MemoryHold hold) {
            memory_ = std::make_shared<io::MemoryHold>(std::move(hold));
            const bool writes = task == Task::trim || task == Task::upload || task == Task::adopt;
            if (!writes || !check_bucket().ok()) return run(task);
            confirm_bucket(usable_bucket_id(context_), [this, task] { run(task); });
        });
}

void Archiver::run(Task task) {
    if (!is_due(task)) return finish(base::ok());
    if (task == Task::drop) return drop();
    if (const auto usable = check_bucket(); !usable.ok()) return finish(usable);
    if (task == Task::sweep) sweep();
    else if (task == Task::load) load();
    else if (task == Task::trim) trim();
    else if (task == Task::upload) upload();
    else adopt();
}

base::Status Archiver::check_bucket() const {
    ASSIGN_OR_RETURN(const int64_t id, context_.bucket_id.value_or(base::unavailable("no bucket")));
    if (tier_.manifest.empty() || id == tier_.bucket_id) return base::ok();
    return base::precondition(fmt::format(
        "its records are in the bucket whose {} has bucket.id={}, but that of bucket.url has {}",
        claim_key, tier_.bucket_id, id));
}

/// Brackets all writes, which would otherwise succeed in the mount point of an unmounted folder.
void Archiver::confirm_bucket(int64_t id, base::Function<void()> next) {
    context_.committer.read_bucket_id(
        guarded([this, id, next = std::move(next)](const base::Result<int64_t>& found) mutable {
            if (!found.ok()) finish(found.status());
            else if (*found != id) finish(base::precondition(claim_key + " has been replaced"));
            else next();
        }));
}

void Archiver::report_failure(const base::Status& status) {
    if (!is_failing())
        spdlog::warn(
            "[{}] tiering failed, retrying: {}; the bucket ends at {}, the log starts at {}",
            leadership_.name, base::message(status), tier_.end, log_.start());
    Retry& retry = retries_.at(static_cast<size_t>(task_.value_or(Task::drop)));
    if (retry.failures > 1)
        context_.on_lasting_failure(leadership_.name + ": " + base::message(status));
    retry.at = context_.shard.now() + kTaskBackoff.delay_ms(retry.failures++);
}

void Archiver::finish(const base::Status& status) {
    if (status.ok()) {
        const bool was_failing = is_failing();
        retries_.at(static_cast<size_t>(task_.value_or(Task::drop))) = {};
        if (was_failing && !is_failing())
            spdlog::info("[{}] tiering works again", leadership_.name);
    } else {
        report_failure(status);
        // A write that has failed may have left an object.
        if (!sweep_version_) sweep_version_ = tier_.version + 1;
    }
    task_.reset();
    memory_.reset();
    start_next();
}

// ----------------------------------------------------------------------------------------- tasks

void Archiver::drop() {
    CHECK(!reason_to_drop().empty()) << leadership_.name << ": drops a tier that is still needed";
    spdlog::info("[{}] deleting all its records in the bucket: {}", leadership_.name,
                 reason_to_drop());
    const base::Offset start = std::max(tier_.start, log_.start());
    sweep_version_ = tier_.version + 1;
    propose({.tier = {.version = tier_.version + 1, .start = start, .end = start}});
}

void Archiver::load() {
    context_.bucket.get_manifest(folder_ + tier_.manifest,
                                 guarded([this, name = tier_.manifest](const auto& manifest) {
                                     if (manifest.ok() && name == tier_.manifest)
                                         manifest_ = *manifest;
                                     finish(manifest.status());
                                 }));
}

/// A page that has become the first entry is replaced with its own entries. If it is unreadable but
/// below the start, a sweep deletes them.
void Archiver::trim() {
    Change change = begin_change();
    if (!change.manifest.front().is_page()) return trim(std::move(change));
    const std::string key = folder_ + change.manifest.front().name;
    change.garbage.push_back(key);
    context_.bucket.get_manifest(
        key, guarded([this, change = std::move(change)](const auto& page) mutable {
            Manifest& entries = change.manifest;
            if (const base::Offset end = entries.front().end; !page.ok() && end > tier_.start)
                return finish(base::Status(page.status().code(),
                                           fmt::format("{}; it lists the offsets before {}",
                                                       base::message(page.status()), end)));
            entries.erase(entries.begin());
            if (page.ok()) entries.insert(entries.begin(), (*page)->begin(), (*page)->end());
            else
                sweep_version_ =
                    std::min(sweep_version_.value_or(change.tier.version), change.tier.version);
            trim(std::move(change));
        }));
}

void Archiver::trim(Change change) {
    Manifest& entries = change.manifest;
    const auto kept = entries.begin() + static_cast<ptrdiff_t>(expired_entries(entries));
    for (auto entry = entries.begin(); entry != kept; ++entry) {
        // A page stands for many objects, of which only the oldest may have expired.
        CHECK(!entry->is_page()) << leadership_.name << ": retention deletes page " << entry->name;
        if (!entry->is_in_backup()) change.garbage.push_back(folder_ + entry->name);
        change.tier.start = std::max(change.tier.start, entry->end);
    }
    if (change.tier.start > tier_.start)
        spdlog::info(
            "[{}] deleting offsets {} to {} in the bucket: retention.ms={}, "
            "retention.bytes={}",
            leadership_.name, tier_.start, change.tier.start - 1, config_.retention_ms,
            config_.retention_bytes);
    entries.erase(entries.begin(), kept);
    write_manifest(std::move(change));
}

void Archiver::upload() {
    const base::Offset from = upload_start();
    const auto segment = from < log_.start() ? std::nullopt : log_.stable_segment(from);
    if (!segment)
        return finish(base::data_loss(fmt::format(
            "offsets {} to {} are neither in the bucket nor on disk", from, log_.start() - 1)));
    if (segment->damaged) return finish(base::data_loss(segment->file->path() + " awaits repair"));
    const bool continues = cursor_.offset == from && cursor_.file.lock() == segment->file;
    UploadSource source{*segment, from, continues ? cursor_.position : 0,
                        log_.aborted(from, segment->end)};
    Change change = begin_change();
    if (change.manifest.empty()) change.tier.start = from;
    const std::string name = new_name(change, ObjectName::Kind::records, from);
    context_.bucket.put_records(
        folder_ + name, std::move(source), context_.limits,
        guarded([this, name, from, file = segment->file,
                 change = std::move(change)](base::Result<Uploaded> uploaded) mutable {
            if (absl::IsDataLoss(uploaded.status())) log_.suspect(from);
            if (!uploaded.ok()) return finish(uploaded.status());
            cursor_ = {file, uploaded->entry.end, uploaded->next_position};
            context_.uploaded_bytes += uploaded->entry.bytes;
            uploaded->entry.name = name;
            uploaded->entry.uploaded_ms = now_;
            add_object(std::move(change), std::move(uploaded->entry), uploaded->last_epoch);
        }));
}

void Archiver::add_object(Change change, Entry entry, base::LeaderEpoch last_epoch) {
    change.tier.end = entry.end;
    change.tier.last_epoch = last_epoch;
    change.manifest.push_back(std::move(entry));
    const Manifest page = split_off_page(change.manifest, context_.limits.entries_per_page);
    if (page.empty()) return write_manifest(std::move(change));
    const std::string name = new_name(change, ObjectName::Kind::page, page.front().first);
    change.manifest.push_back(page_entry(name, page));
    context_.bucket.put_manifest(
        folder_ + name, page,
        guarded([this, change = std::move(change)](const base::Status& status) mutable {
            if (status.ok()) write_manifest(std::move(change));
            else finish(status);
        }));
}

void Archiver::sweep() {
    context_.bucket.list(folder_, guarded([this](const base::Result<Bucket::Keys>& keys) {
                             if (keys.ok()) sweep(*keys);
                             else finish(keys.status());
                         }));
}

/// Objects of the next version may still be committed. Later ones exist only if this leader is
/// deposed, or if a forced recovery has taken the metadata back; then nothing here is garbage.
void Archiver::sweep(const Bucket::Keys& keys) {
    const base::Tier& tier = tier_;
    Sweep sweep;
    int64_t newest = 0;
    for (const std::string& key : keys) {
        std::string name = key.substr(folder_.size());
        const auto version = version_in(name);
        newest = std::max(newest, version.value_or(0));
        if (version && *version <= tier.version) sweep.garbage.insert(std::move(name));
    }
    is_bucket_checked_ = newest <= tier.version + 1;
    if (!is_bucket_checked_)
        return finish(base::precondition(
            fmt::format("{} in the bucket has objects of version {}, but the metadata has {}",
                        folder_, newest, tier.version)));
    sweep.next_version = newest > tier.version ? std::optional(newest) : std::nullopt;
    if (!tier.manifest.empty()) sweep.unread.push_back(tier.manifest);
    continue_sweep(std::move(sweep));
}

/// Takes the manifest, its pages and their entries out of the garbage, and then deletes the rest.
void Archiver::continue_sweep(Sweep sweep) {
    if (sweep.unread.empty()) {
        // Metadata that is older than the bucket would take committed objects for garbage.
        CHECK(is_bucket_checked_) << leadership_.name << ": sweeps with unchecked metadata";
        Bucket::Keys keys;
        for (const std::string& name : sweep.garbage) {
            // An object of a later version may still be committed.
            const auto version = version_in(name);
            CHECK(version && *version <= tier_.version)
                << leadership_.name << ": sweeps " << name << " at version " << tier_.version;
            keys.push_back(folder_ + name);
        }
        return context_.bucket.remove(
            std::move(keys), guarded([this, next = sweep.next_version](const base::Status& status) {
                if (status.ok()) sweep_version_ = next;
                finish(status);
            }));
    }
    const std::string name = std::move(sweep.unread.back());
    sweep.unread.pop_back();
    sweep.garbage.erase(name);
    context_.bucket.get_manifest(
        folder_ + name, guarded([this, name, sweep = std::move(sweep)](const auto& read) mutable {
            if (!read.ok()) return finish(read.status());
            if (name == tier_.manifest) manifest_ = *read;
            for (const Entry& entry : **read)
                if (entry.is_page()) sweep.unread.push_back(entry.name);
                else sweep.garbage.erase(entry.name);
            continue_sweep(std::move(sweep));
        }));
}

// --------------------------------------------------------------------------------------- commits

Archiver::Change Archiver::begin_change() const {
    Change change{.tier = tier_};
    ++change.tier.version;
    change.tier.bucket_id = usable_bucket_id(context_);
    if (manifest_) {
        change.manifest = *manifest_;
        change.garbage.push_back(folder_ + tier_.manifest);
    }
    return change;
}

std::string Archiver::new_name(const Change& change, ObjectName::Kind kind, base::Offset first) {
    return ObjectName{change.tier.version, first, context_.random(), kind,
                      context_.bucket.encrypts()}
        .text();
}

void Archiver::write_manifest(Change change) {
    change.tier.manifest.clear();
    change.tier.source_bytes = 0;
    if (change.manifest.empty()) return propose(std::move(change));
    change.tier.source_bytes = page_entry("", change.manifest).source_bytes;
    change.tier.manifest =
        new_name(change, ObjectName::Kind::manifest, change.manifest.front().first);
    const std::string key = folder_ + change.tier.manifest;
    const Manifest manifest = change.manifest;
    context_.bucket.put_manifest(
        key, manifest,
        guarded([this, change = std::move(change)](const base::Status& status) mutable {
            if (!status.ok()) return finish(status);
            const int64_t id = change.tier.bucket_id;
            confirm_bucket(
                id, [this, change = std::move(change)]() mutable { propose(std::move(change)); });
        }));
}

void Archiver::propose(Change change) {
    memory_.reset();
    proposal_ = std::move(change);
    resolve_proposal();
    send_proposal();
}

/// Repeats it until the tier has its version, as no response proves that it won't be committed.
void Archiver::send_proposal() {
    if (!proposal_) return;
    const base::Tier tier = proposal_->tier;
    context_.committer.commit(leadership_, tier, guarded([this, tier](const base::Status& status) {
                                  if (!proposal_ || proposal_->tier != tier) return;
                                  if (!status.ok()) report_failure(status);
                                  proposal_timer_ = context_.shard.after(
                                      kProposalRetry, [this] { send_proposal(); });
                              }));
}

/// Ends the task if its proposal is committed, has lost, or is no longer wanted.
void Archiver::resolve_proposal() {
    if (!proposal_) return;
    const bool is_wanted = config_.enabled || task_ == Task::drop;
    if (is_wanted && tier_.version < proposal_->tier.version) return;
    Change change = *std::exchange(proposal_, std::nullopt);
    proposal_timer_.reset();
    if (tier_.version != change.tier.version || tier_.manifest != change.tier.manifest) {
        sweep_version_ = std::min(tier_.version, change.tier.version);
        return finish(base::ok());
    }
    CHECK(tier_.manifest.empty() || !base::contains(change.garbage, folder_ + tier_.manifest))
        << leadership_.name << ": deletes its committed manifest " << tier_.manifest;
    if (!change.manifest.empty())
        manifest_ = std::make_shared<const Manifest>(std::move(change.manifest));
    context_.bucket.remove(std::move(change.garbage), guarded([this](const base::Status& status) {
                               if (!status.ok()) sweep_version_ = tier_.version;
                               finish(base::ok());
                           }));
}

}  // namespace tiering
