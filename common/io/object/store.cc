#include "common/io/object/store.h"

#include <algorithm>
#include <memory>
#include <mutex>

namespace io::object {

namespace {

/// Each lane removes one key after the other. The last lane to end reports the outcome.
class Removal : public std::enable_shared_from_this<Removal> {
  public:
    Removal(Store& store, Store::Keys keys, size_t lanes, Store::Done<base::Status> done)
        : store_(store), done_(std::move(done)), keys_(std::move(keys)), lanes_(lanes) {}

    void continue_lane(const base::Status& last) {
        std::unique_lock lock(mutex_);
        status_.Update(last);
        if (!status_.ok() || keys_.empty()) {
            if (--lanes_ > 0) return;
            lock.unlock();
            return done_(status_);
        }
        const std::string key = std::move(keys_.back());
        keys_.pop_back();
        lock.unlock();
        store_.remove(key, [self = shared_from_this()](const base::Status& status) {
            self->continue_lane(status);
        });
    }

  private:
    Store& store_;
    Store::Done<base::Status> done_;
    std::mutex mutex_;  // guards the rest
    Store::Keys keys_;
    size_t lanes_;
    base::Status status_;
};

}  // namespace

void Store::list_page(const std::string& prefix, const std::string& after,
                      Done<base::Result<Keys>> done) {
    list(prefix, [after, done = std::move(done)](base::Result<Keys> keys) mutable {
        if (keys.ok()) {
            std::erase_if(*keys, [&](const std::string& key) { return key <= after; });
            std::ranges::sort(*keys);
            keys->resize(std::min(keys->size(), max_page_keys));
        }
        done(std::move(keys));
    });
}

void Store::remove_each(Keys keys, size_t max_calls_at_once, Done<base::Status> done) {
    const auto removal =
        std::make_shared<Removal>(*this, std::move(keys), max_calls_at_once, std::move(done));
    for (size_t lane = 0; lane < max_calls_at_once; ++lane) removal->continue_lane(base::ok());
}

}  // namespace io::object
