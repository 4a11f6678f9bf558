#include "tests/cluster_sim/bucket.h"

#include <set>

namespace cluster_sim {

namespace {

using io::object::MemoryStore;

class BucketClient final : public io::object::Store {
  public:
    explicit BucketClient(Store& bucket) : bucket_(bucket) {}

    void put(const std::string& key, base::Bytes body, Put how, Done<base::Status> done) override {
        bucket_.put(key, std::move(body), how, keep(std::move(done)));
    }
    void get(const std::string& key, std::optional<io::object::Range> range,
             Done<base::Result<base::Bytes>> done) override {
        bucket_.get(key, range, keep(std::move(done)));
    }
    void list(const std::string& folder, Done<base::Result<Keys>> done) override {
        bucket_.list(folder, keep(std::move(done)));
    }
    void remove(const std::string& key, Done<base::Status> done) override {
        bucket_.remove(key, keep(std::move(done)));
    }

  private:
    /// The callback stays here, so that it ends with the process.
    template <class T>
    Done<T> keep(Done<T> done) {
        const auto kept = std::make_shared<Done<T>>(std::move(done));
        callbacks_.insert(kept);
        return [this, weak = std::weak_ptr(kept)](T outcome) {
            const auto callback = weak.lock();
            if (!callback) return;
            callbacks_.erase(callback);
            (*callback)(std::move(outcome));
        };
    }

    Store& bucket_;
    std::set<std::shared_ptr<void>> callbacks_;
};

}  // namespace

Bucket::Bucket(base::sim::World& world) {
    constexpr int64_t max_delay_ms = 200, max_late_effect_ms = 20'000, failure_percent = 4;
    store_.on_call = [&world](MemoryStore::Call call) {
        world.after(1 + world.below(max_delay_ms), [&world, call = std::move(call)]() mutable {
            if (!world.chance(failure_percent)) {
                call.apply();
                return call.respond(base::ok());
            }
            if (world.chance(50))
                world.after(world.below(max_late_effect_ms), std::move(call.apply));
            call.respond(base::unavailable("the bucket does not respond"));
        });
    };
}

std::unique_ptr<io::object::Store> Bucket::connect() {
    return std::make_unique<BucketClient>(store_);
}

}  // namespace cluster_sim
