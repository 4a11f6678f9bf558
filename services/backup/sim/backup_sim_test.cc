// Two writers take backups of a changing cluster, and apply retention, through a store whose calls
// fail and land late. One may run to its end within any call of the other. Every backup that was
// reported must restore to one moment of the cluster for as long as it is listed, except in the
// partitions that it names. A third writer has another bucket or key, and must change nothing.
#include <gmock/gmock.h>

#include <deque>
#include <numeric>
#include <set>

#include "common/base/sim/exemption.h"
#include "common/base/sim/seed_tests.h"
#include "services/backup/reader.h"
#include "services/backup/sim/model_cluster.h"
#include "services/backup/source_tier.h"
#include "services/backup/writer.h"
#include "storage/tiering/source_block.h"
#include "storage/tiering/testing.h"

namespace backup::sim {
namespace {

using StoreCall = io::object::MemoryStore::Call;

base::sim::Exemption revived_manifest("expired backups that a late write has listed again", 2);
base::sim::Exemption named_gap("backups that name a partition as incomplete, and differ there",
                               250);

class Simulation {
  public:
    Simulation(uint64_t seed, Planted planted)
        : world_(seed, false),
          planted_(planted),
          cluster_(world_, planted),
          retention_ms_(world_.chance(30) ? 0 : world_.below(3000)) {
        EXPECT_TRUE(objects_.claim("cluster", 1).ok());
        store_.on_call = [this](StoreCall call) { serve(std::move(call)); };
        EXPECT_TRUE(Objects(other_store_, keys_, nullptr).claim("cluster", 2).ok());
        std::vector<int32_t> reporters{0, 1};
        reporters.insert(reporters.begin() + world_.below(3), 2);
        for (const int32_t id : reporters)
            cluster_.report({id}, id < 2 ? metadata::BucketView{1, keys_.ids()} : odd_view());
    }

    /// Returns the failure, if there is one.
    std::string run() {
        for (int64_t backups = 1 + world_.below(3); backups > 0; --backups) {
            for (int64_t pause = world_.below(15); pause > 0; --pause) cluster_.advance();
            back_up(static_cast<size_t>(world_.below(2)));
            if (world_.chance(50)) try_odd_writer();
        }
        check_listed();
        if (failure_.empty()) heal();
        return failure_;
    }

  private:
    void fail(const std::string& why) {
        if (failure_.empty()) failure_ = why;
    }

    void serve(StoreCall call) {
        if (is_checking_) {
            call.apply();
            return call.respond(base::ok());
        }
        cluster_.advance();
        if (!late_calls_.empty() && world_.chance(10)) {
            late_calls_.front()();
            late_calls_.pop_front();
        }
        if (cluster_.has_faults && world_.below(60) == 0) interleave();
        if (cluster_.has_faults && outage_calls_ == 0 && world_.below(80) == 0)
            outage_calls_ = world_.below(9);
        if (outage_calls_ > 0) {
            --outage_calls_;
            if (world_.chance(50)) late_calls_.push_back(std::move(call.apply));
            return call.respond(base::unavailable("the store is down"));
        }
        if (planted_ == Planted::store_ignores_if_absent && call.method == "PUT")
            store_.objects.erase(call.key);
        if (call.method == "DELETE") deleted_keys_.insert(call.key);
        call.apply();
        call.respond(base::ok());
    }

    metadata::BucketView odd_view() const { return {has_other_bucket_ ? 2 : 1, odd_keys_.ids()}; }

    void try_odd_writer() {
        is_checking_ = true;
        const auto before = std::pair(store_.objects, other_store_.objects);
        cluster_.report({2}, odd_view());
        Objects objects(has_other_bucket_ ? other_store_ : store_, odd_keys_, nullptr);
        Writer writer(cluster_, objects, options_);
        writer.create({}).IgnoreError();
        writer.apply_retention(0).IgnoreError();
        if (before != std::pair(store_.objects, other_store_.objects))
            fail("a broker with another bucket or key has written or deleted");
        is_checking_ = false;
    }

    void interleave() {
        for (size_t writer = 0; writer < writers_.size(); ++writer)
            for (int64_t count = 1 + world_.below(2); count > 0 && !is_busy_.at(writer); --count)
                back_up(writer);
    }

    bool back_up(size_t writer) {
        is_busy_.at(writer) = true;
        const int misses_before = cluster_.out_of_range_fetches;
        const auto manifest = writers_.at(writer).create({.full = world_.chance(10)});
        if (manifest.ok()) {
            if (std::ranges::count(manifest->incomplete_reasons(), deleted_before_copy) > 0 &&
                cluster_.out_of_range_fetches - misses_before < 3)
                fail("deleted records were given up before the third attempt that missed some");
            reported_[manifest->nonce()] = manifest->id();
            writers_.at(writer).apply_retention(retention_ms_).IgnoreError();
        }
        is_busy_.at(writer) = false;
        return manifest.ok();
    }

    void heal() {
        cluster_.has_faults = false;
        outage_calls_ = 0;
        for (auto& call : std::exchange(late_calls_, {})) call();
        cluster_.sleep(std::chrono::seconds(10)).IgnoreError();
        retention_ms_ = 0;
        if (!back_up(0)) return fail("no backup succeeds without faults");
        const size_t used = check_listed();
        // After an incomplete backup, the last complete one stays too.
        const Manifest last = *read_manifest(objects_, list_backups(objects_)->back());
        if (last.incomplete_partitions().empty() && used + 1 != store_.objects.size())
            fail("garbage is left");
    }

    /// Returns the number of objects that the newest backup has.
    size_t check_listed() {
        is_checking_ = true;
        size_t objects = 0;
        const std::vector<int64_t> ids = *list_backups(objects_);
        for (const auto& [nonce, id] : reported_)
            if (ids.empty() || ids.back() < id) fail("the newest backup is gone");
        for (const int64_t id : ids) {
            const Manifest manifest = *read_manifest(objects_, id);
            // One that its writer has given up counts only if another could build on it.
            if (!reported_.contains(manifest.nonce()) && id != ids.back()) continue;
            if (id != ids.back() && deleted_keys_.contains(manifest_key(id)))
                revived_manifest.apply();
            else objects = check(manifest);
            for (const auto& [nonce, reported_id] : reported_)
                if (reported_id == id && id == ids.back() && nonce != manifest.nonce())
                    fail("a backup was replaced");
        }
        is_checking_ = false;
        return objects;
    }

    size_t check(const Manifest& manifest) {
        std::array<Contents, ModelCluster::topic_count> contents;
        base::Offset debits_end = 0;
        size_t objects = 2;
        for (const auto& entry : manifest.topics()) {
            const auto index = read_index(objects_, entry);
            if (!index.ok()) {
                fail(base::message(index.status()));
                return 0;
            }
            const Partition& partition = index->partitions(0);
            const auto topic = ModelCluster::topic_named(entry.name());
            contents.at(topic) = check_partition(entry.name(), partition, manifest);
            if (can_serve_from_backup(partition)) check_source_tier(partition);
            if (topic == ModelCluster::debits) debits_end = partition.end();
            objects += 1 + static_cast<size_t>(partition.chunks_size());
        }
        if (sum(contents[ModelCluster::debits]) + sum(contents[ModelCluster::credits]) != 0)
            fail_unless_named(manifest, {"debits-0", "credits-0", "__transaction_state-0"},
                              "a transaction is torn");
        if (sum(contents[ModelCluster::offsets]) > debits_end)
            fail_unless_named(manifest, {"debits-0"}, "a position lies past the end");
        if (!read_image(objects_, manifest).ok()) fail("the metadata is unreadable");
        return objects;
    }

    void fail_unless_named(const Manifest& manifest, const std::set<std::string>& partitions,
                           const std::string& why) {
        for (int i = 0; i < manifest.incomplete_partitions_size(); ++i)
            if (partitions.contains(manifest.incomplete_partitions(i)) &&
                manifest.incomplete_reasons(i) != deleted_before_copy)
                return named_gap.apply();
        fail(why);
    }

    /// A tier that reads the chunks must hide the same records as one that a restore has copied.
    void check_source_tier(const Partition& partition) {
        const auto ignore_bytes = [](uint64_t) {};
        const auto aborted =
            PartitionReader(objects_, partition, ignore_bytes, nullptr, 0).aborted_transactions();
        if (!aborted.ok()) return;
        for (const tiering::Entry& entry : source_entries(partition, 0)) {
            const base::Bytes chunk = *objects_.get(data_folder + entry.name);
            const auto block =
                *tiering::source_block("", chunk, entry.blocks[0].source.value(), entry.end);
            const auto in_block = *block->aborted(entry.first, entry.end).run();
            base::View rest = chunk;
            while (const auto batch = kafka::take_batch(rest)) {
                const auto hides = [&](const storage::AbortedTransaction& t) {
                    return t.producer == batch->producer_id() && t.first <= batch->base_offset() &&
                           batch->base_offset() <= t.marker;
                };
                if (!batch->control() && batch->base_offset() >= partition.start() &&
                    batch->base_offset() < entry.end &&
                    std::ranges::any_of(in_block, hides) != std::ranges::any_of(*aborted, hides))
                    fail("a tier that reads the backup has other aborted records");
            }
        }
    }

    Contents check_partition(const std::string& name, const Partition& partition,
                             const Manifest& manifest) {
        const auto topic = ModelCluster::topic_named(name);
        const bool is_compacted = topic == ModelCluster::table || topic == ModelCluster::offsets;
        const auto number = [](base::View bytes) {
            return std::stoll(std::string(base::as_text(bytes)));
        };
        Contents found;
        const auto ignore_bytes = [](uint64_t) {};
        const PartitionReader reader(objects_, partition, ignore_bytes, nullptr, 0);
        const auto read = reader.read_committed([&](const kafka::Record& record) {
            const int64_t key = is_compacted ? number(*record.key) : record.offset;
            if (record.value) found[key] = number(*record.value);
            else found.erase(key);
            return base::ok();
        });
        if (!read.ok()) fail(base::message(read));
        const Contents* at_cut = cluster_.contents_at(topic, manifest.time_ms());
        Contents expected = at_cut != nullptr ? *at_cut : Contents();
        if (!manifest.incomplete_partitions().empty() && topic == ModelCluster::events)
            expected.erase(expected.begin(), expected.lower_bound(partition.start()));
        if (at_cut == nullptr || found != expected)
            fail_unless_named(manifest, {name + "-0"}, name + " has other records than at its cut");
        return found;
    }

    static int64_t sum(const Contents& contents) {
        return std::accumulate(contents.begin(), contents.end(), int64_t{0},
                               [](int64_t total, const auto& one) { return total + one.second; });
    }

    base::sim::World world_;
    const Planted planted_;
    ModelCluster cluster_;
    int64_t retention_ms_;
    io::object::MemoryStore store_;
    const tiering::KeyRing keys_ = tiering::testing::ring_of("a");
    Objects objects_{store_, keys_,
                     brief_retry([this](auto time) { return cluster_.sleep(time); })};
    const bool has_other_bucket_ = world_.chance(40);
    io::object::MemoryStore other_store_;
    const tiering::KeyRing odd_keys_ = tiering::testing::ring_of(has_other_bucket_   ? "a"
                                                                 : world_.chance(50) ? "b"
                                                                                     : "ba");
    const Writer::Options options_{.limits = {.chunk_bytes = 2000, .max_small_chunks = 3},
                                   .threads = 1};
    std::array<Writer, 2> writers_{Writer(cluster_, objects_, options_),
                                   Writer(cluster_, objects_, options_)};
    std::array<bool, 2> is_busy_{};
    std::deque<base::Function<void()>> late_calls_;
    int64_t outage_calls_ = 0;
    bool is_checking_ = false;
    std::map<uint64_t, int64_t> reported_;  // the ids, by nonce
    std::set<std::string> deleted_keys_;
    std::string failure_;
};

TEST(BackupSim, EveryBackupRestoresToOneMoment) {
    base::sim::expect_each(base::sim::seeds_or(base::sim::share_of(500)),
                           [](uint64_t seed) { return Simulation(seed, Planted::none).run(); });
}

TEST(BackupSim, PlantedFaultsAreNoticed) {
    constexpr uint64_t max_seed = 10'000;
    for (const Planted planted :
         {Planted::commits_are_not_held, Planted::commits_are_not_drained,
          Planted::compaction_is_not_paused, Planted::a_lost_pause_is_extended,
          Planted::purged_offset_is_hidden, Planted::an_unclean_election_keeps_its_epoch,
          Planted::local_start_is_hidden, Planted::store_ignores_if_absent,
          Planted::bucket_is_not_in_the_metadata}) {
        uint64_t seed = 1;
        while (seed <= max_seed && Simulation(seed, planted).run().empty()) ++seed;
        EXPECT_LE(seed, max_seed) << static_cast<int>(planted);
    }
}

}  // namespace
}  // namespace backup::sim
