// Leaders, current and deposed, change one partition's tier through a store and a controller that
// delay, fail and reorder every call. No committed object may ever be missing, and in the end every
// record is readable and no garbage is left.
#include <gmock/gmock.h>

#include <list>
#include <set>

#include "common/base/sim/seed_tests.h"
#include "common/base/sim/world.h"
#include "spdlog/spdlog.h"
#include "storage/tiering/testing.h"

namespace tiering {
namespace {

using StoreCall = io::object::MemoryStore::Call;
using testing::FakeBroker;

/// Broken promises of the surroundings, which the simulation must notice.
enum class Planted : uint8_t {
    none,
    store_loses_a_put,
    any_version_is_committed,
    early_local_deletion
};

class Simulation {
  public:
    Simulation(uint64_t seed, Planted planted) : world_(seed, false), planted_(planted) {
        FakeBroker::next_random = 1;
        if (world_.chance(20)) broker_.keys = testing::ring_of("a");
        store_.on_call = [this](StoreCall call) { calls_.push_back(std::move(call)); };
        broker_.on_commit = [this](const Leadership& by, const base::Tier& tier, auto done) {
            proposals_.push_back({by.epoch, tier, std::move(done)});
        };
        elect();
    }
    ~Simulation() {
        leaders_.clear();
        calls_.clear();
        proposals_.clear();
        shards_.settle();
    }

    /// Returns the failure, if there is one.
    std::string run() {
        constexpr int steps = 600;
        for (int i = 0; i < steps && failure_.empty(); ++i) {
            step();
            shards_.settle();
        }
        if (failure_.empty()) heal();
        if (failure_.empty()) check_records();
        if (failure_.empty() && store_.objects.size() != referenced_keys().size())
            fail("garbage is left");
        return failure_;
    }

  private:
    struct Proposal {
        base::LeaderEpoch epoch;
        base::Tier tier;
        FakeBroker::Done done;
    };

    void fail(const std::string& why) {
        if (failure_.empty()) failure_ = why;
    }
    template <class T>
    T take_any(std::list<T>& all) {
        const auto at = std::next(all.begin(), world_.below(std::ssize(all)));
        T out = std::move(*at);
        all.erase(at);
        return out;
    }

    void step() {
        const int64_t dice = world_.below(100);
        if (dice < 50) serve_call();
        else if (dice < 65) decide_proposal();
        else if (dice < 78) leaders_.back()->update(tier_, config_);
        else if (dice < 88) tick();
        else if (dice < 93) log_.add_segment(1 + static_cast<int>(world_.below(6)));
        else if (dice < 95) delete_local_segments();
        else if (dice < 97) elect();
        else if (dice < 98 && !late_.empty()) apply(take_any(late_));
        else if (dice == 99) operate();
    }

    void tick() {
        shards_.pass(std::chrono::seconds(5));
        for (const auto& leader : leaders_) leader->tick(0);
    }

    /// Earlier leaders may go on with the tier that they know.
    void elect() {
        std::erase_if(leaders_, [this](const auto&) { return world_.chance(50); });
        if (world_.chance(80)) ++epoch_;
        leaders_.push_back(std::make_shared<Archiver>(
            broker_.context, Leadership{testing::kPartition, epoch_, "t-0"}, log_));
        leaders_.back()->update(tier_, config_);
    }

    void delete_local_segments() {
        log_.remove_up_to(planted_ == Planted::early_local_deletion ? log_.end
                                                                    : tier_.covered_end());
    }

    void operate() {
        if (world_.chance(50)) {
            tier_.start = std::max(tier_.start, world_.below(log_.end + 1));  // DeleteRecords
            log_.first = std::max(log_.first, tier_.start);
            may_delete_to_ = std::max(may_delete_to_, tier_.start);
        } else if (world_.chance(60)) {
            config_.retention_bytes = min_retention_bytes + world_.below(2000);
            has_retention_ = true;
        } else {
            config_.enabled = config_.uploads = !config_.enabled;
            was_disabled_ = true;
        }
    }

    void apply(StoreCall call) {
        call.apply();
        if (call.method == "DELETE") referenced_keys();
    }

    void serve_call() {
        if (calls_.empty()) return;
        StoreCall call = take_any(calls_);
        auto respond = std::move(call.respond);
        const bool fails = is_faulty_ && world_.chance(10);
        const bool is_lost =
            planted_ == Planted::store_loses_a_put && call.method == "PUT" && world_.chance(10);
        if (!is_lost && (!fails || world_.chance(40))) apply(std::move(call));
        else if (fails && world_.chance(50)) late_.push_back(std::move(call));
        respond(fails ? base::unavailable("503") : base::ok());
    }

    void decide_proposal() {
        if (proposals_.empty()) return;
        Proposal proposal = take_any(proposals_);
        if (is_faulty_ && world_.chance(20)) {
            proposal.done(base::unavailable("timed out"));
            if (world_.chance(70))
                proposals_.push_back({proposal.epoch, proposal.tier, [](const base::Status&) {}});
            return;
        }
        auto next =
            proposal.epoch == epoch_ ? base::accept_proposal(tier_, proposal.tier) : std::nullopt;
        if (planted_ == Planted::any_version_is_committed) next = proposal.tier;
        if (next) commit(*next);
        proposal.done(next ? base::ok() : base::precondition("rejected"));
    }

    void commit(const base::Tier& next) {
        if (was_disabled_ && next.manifest.empty())
            may_delete_to_ = std::max(may_delete_to_, log_.first);
        const auto batch_bytes = std::ssize(testing::batch_at(0));
        const auto kept_bytes = (log_.end - next.start) / testing::kBatchRecords * batch_bytes;
        if (has_retention_ && kept_bytes >= min_retention_bytes)
            may_delete_to_ = std::max(may_delete_to_, next.start);
        if (next.start > may_delete_to_) fail("records are deleted without a reason");
        tier_ = next;
        log_.first = std::max(log_.first, tier_.start);
        referenced_keys();
    }

    /// Fails unless all exist, and cover the tier.
    std::set<std::string> referenced_keys() {
        std::set<std::string> keys;
        base::Offset covered = tier_.start;
        if (!tier_.manifest.empty()) visit(tier_.manifest, true, keys, covered);
        if (covered < tier_.end) fail("the manifest ends early");
        return keys;
    }

    void visit(const std::string& name, bool has_entries, std::set<std::string>& keys,
               base::Offset& covered) {
        const std::string& key = *keys.insert(partition_folder(testing::kPartition) + name).first;
        const auto found = store_.objects.find(key);
        if (found == store_.objects.end()) return fail(key + " is committed, but missing");
        if (!has_entries) return;
        base::Bytes bytes = found->second;
        CHECK(broker_.keys.open(bytes, {key}).ok());
        const auto manifest = parse_manifest(bytes);
        if (!manifest.ok()) return fail(base::message(manifest.status()));
        for (const Entry& entry : *manifest) {
            if (entry.first > covered) fail("there is a gap before " + entry.name);
            visit(entry.name, entry.is_page(), keys, covered);
            covered = std::max(covered, entry.end);
        }
    }

    void drain() {
        for (int round = 0; round < 10; ++round) {
            tick();
            for (shards_.settle(); !calls_.empty() || !proposals_.empty(); shards_.settle()) {
                serve_call();
                decide_proposal();
                if (!leaders_.empty()) leaders_.back()->update(tier_, config_);
            }
        }
    }

    /// The last leader's commit lets it sweep what earlier ones have left.
    void heal() {
        is_faulty_ = false;
        leaders_.clear();
        drain();
        while (!late_.empty()) apply(take_any(late_));
        config_.enabled = config_.uploads = true;
        elect();
        log_.add_segment(1);
        drain();
        if (tier_.end != log_.end || leaders_.back()->is_failing()) fail("uploads have stopped");
    }

    void check_records() {
        Reader reader(broker_.context, {testing::kPartition, epoch_, "t-0"});
        int empty_reads = 0;
        for (base::Offset offset = tier_.start; offset < tier_.end;) {
            const auto read = reader.read({tier_, nullptr}, offset, tier_.end, 0, true);
            empty_reads = read.ok() && read->bytes == 0 ? empty_reads + 1 : 0;
            if (!read.ok() || empty_reads > 3) return fail("a record is unreadable");
            const auto expected = testing::batch_at(offset - offset % testing::kBatchRecords);
            if (read->bytes > 0 && testing::bytes_of(*read) != expected)
                return fail("a record has changed");
            offset = read->next;
            for (; !calls_.empty(); shards_.settle()) serve_call();
        }
    }

    static constexpr int64_t min_retention_bytes = 1000;

    base::sim::World world_;
    const Planted planted_;
    io::FakeShards shards_;
    io::object::MemoryStore store_;
    FakeBroker broker_{shards_, store_};
    testing::FakeLog log_;                            // replication keeps all replicas' logs alike
    std::vector<std::shared_ptr<Archiver>> leaders_;  // the last is the current one
    std::list<StoreCall> calls_;
    std::list<StoreCall> late_;  // have failed, and may still take effect
    std::list<Proposal> proposals_;
    base::Tier tier_;
    base::TierConfig config_{.enabled = true, .uploads = true};
    base::LeaderEpoch epoch_ = 0;
    base::Offset may_delete_to_ = 0;
    bool has_retention_ = false;
    bool was_disabled_ = false;
    bool is_faulty_ = true;
    std::string failure_;
};

class TieringSim : public ::testing::Test {
  protected:
    TieringSim() { spdlog::set_level(spdlog::level::off); }
};

TEST_F(TieringSim, NothingIsLostAndNothingIsLeft) {
    base::sim::expect_each(base::sim::seeds_or(base::sim::share_of(500)),
                           [](uint64_t seed) { return Simulation(seed, Planted::none).run(); });
}

TEST_F(TieringSim, PlantedFaultsAreNoticed) {
    constexpr uint64_t max_seed = 50;
    for (const Planted planted : {Planted::store_loses_a_put, Planted::any_version_is_committed,
                                  Planted::early_local_deletion}) {
        uint64_t seed = 1;
        while (seed <= max_seed && Simulation(seed, planted).run().empty()) ++seed;
        EXPECT_LE(seed, max_seed) << static_cast<int>(planted);
    }
}

}  // namespace
}  // namespace tiering
