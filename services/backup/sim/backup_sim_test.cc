// Two writers take backups of a changing cluster, and apply retention, through a store whose calls
// fail and land late. One may run to its end within any call of the other. Every backup that was
// reported must restore to one moment of the cluster for as long as it is listed.
#include <gmock/gmock.h>

#include <deque>
#include <numeric>
#include <set>

#include "common/base/sim/exemption.h"
#include "common/base/sim/seed_tests.h"
#include "services/backup/reader.h"
#include "services/backup/retention.h"
#include "services/backup/sim/model_cluster.h"
#include "services/backup/writer.h"
#include "storage/tiering/testing.h"

namespace backup::sim {
namespace {

using StoreCall = io::object::MemoryStore::Call;

base::sim::Exemption revived_manifest("expired backups that a late write has listed again", 2);

class Simulation {
  public:
    Simulation(uint64_t seed, Planted planted)
        : world_(seed, false),
          planted_(planted),
          cluster_(world_, planted),
          retention_ms_(world_.chance(30) ? 0 : world_.below(3000)) {
        EXPECT_TRUE(objects_.claim("cluster", 1).ok());
        store_.on_call = [this](StoreCall call) { serve(std::move(call)); };
    }

    /// Returns the failure, if there is one.
    std::string run() {
        for (int64_t backups = 1 + world_.below(3); backups > 0; --backups) {
            for (int64_t pause = world_.below(15); pause > 0; --pause) cluster_.advance();
            back_up(static_cast<size_t>(world_.below(2)));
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

    void interleave() {
        for (size_t writer = 0; writer < writers_.size(); ++writer)
            for (int64_t count = 1 + world_.below(2); count > 0 && !is_busy_.at(writer); --count)
                back_up(writer);
    }

    bool back_up(size_t writer) {
        is_busy_.at(writer) = true;
        const int misses_before = cluster_.out_of_range_fetches;
        const auto manifest = writers_.at(writer).create(world_.chance(10));
        if (manifest.ok()) {
            if (!manifest->incomplete_partitions().empty() &&
                cluster_.out_of_range_fetches - misses_before < 3)
                fail("deleted records were given up before the third attempt that missed some");
            reported_[manifest->nonce()] = manifest->id();
            apply_retention(objects_, retention_ms_, cluster_.trusted_time()).IgnoreError();
        }
        is_busy_.at(writer) = false;
        return manifest.ok();
    }

    void heal() {
        cluster_.has_faults = false;
        outage_calls_ = 0;
        for (auto& call : std::exchange(late_calls_, {})) call();
        retention_ms_ = 0;
        if (!back_up(0)) return fail("no backup succeeds without faults");
        const size_t used = check_listed();
        if (failure_.empty() && used + 1 != store_.objects.size()) fail("garbage is left");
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
            contents.at(topic) = check_partition(topic, partition, manifest);
            if (topic == ModelCluster::debits) debits_end = partition.end();
            objects += 1 + static_cast<size_t>(partition.chunks_size());
        }
        if (sum(contents[ModelCluster::debits]) + sum(contents[ModelCluster::credits]) != 0)
            fail("a transaction is torn");
        if (sum(contents[ModelCluster::offsets]) > debits_end) fail("a position lies past the end");
        if (!read_image(objects_, manifest).ok()) fail("the metadata is unreadable");
        return objects;
    }

    Contents check_partition(ModelCluster::Topic topic, const Partition& partition,
                             const Manifest& manifest) {
        const bool is_compacted = topic == ModelCluster::table || topic == ModelCluster::offsets;
        const auto number = [](base::View bytes) {
            return std::stoll(std::string(base::as_text(bytes)));
        };
        Contents found;
        const auto ignore_bytes = [](uint64_t) {};
        const PartitionReader reader(objects_, partition, ignore_bytes, 0);
        const auto read = reader.read_committed([&](const kafka::Record& record) {
            const int64_t key = is_compacted ? number(*record.key) : record.offset;
            if (record.value) found[key] = number(*record.value);
            else found.erase(key);
            return base::ok();
        });
        if (!read.ok()) fail(base::message(read));
        const Contents* at_cut = cluster_.contents_at(topic, manifest.time_ms());
        if (at_cut == nullptr) fail("a partition ends at no cut");
        Contents expected = at_cut != nullptr ? *at_cut : Contents();
        if (!manifest.incomplete_partitions().empty() && topic == ModelCluster::events)
            expected.erase(expected.begin(), expected.lower_bound(partition.start()));
        if (found != expected)
            fail("topic " + std::to_string(topic) + " has other records than at its cut");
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
    Objects objects_{store_, keys_, [this](auto time) { return cluster_.sleep(time); }};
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
          Planted::local_start_is_hidden, Planted::store_ignores_if_absent}) {
        uint64_t seed = 1;
        while (seed <= max_seed && Simulation(seed, planted).run().empty()) ++seed;
        EXPECT_LE(seed, max_seed) << static_cast<int>(planted);
    }
}

}  // namespace
}  // namespace backup::sim
