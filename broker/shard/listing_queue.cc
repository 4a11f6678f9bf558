#include "broker/shard/listing_queue.h"

#include <utility>

#include "common/base/fair_queue.h"

namespace broker {

class ListingQueue::Waiting : public std::enable_shared_from_this<Waiting> {
  public:
    explicit Waiting(io::Shard& shard) : shard_(shard) {}

    void add(const std::string& user, base::Function<void(Permit)> listing) {
        listings_.push(user, std::move(listing));
    }
    void begin_unless_busy() {
        if (is_busy_ || listings_.empty()) return;
        is_busy_ = true;
        auto listing = listings_.pop();
        listings_.charge(1);
        listing(std::make_shared<Release>(shared_from_this()));
    }

  private:
    class Release {
      public:
        explicit Release(std::shared_ptr<Waiting> queue) : queue_(std::move(queue)) {}
        Release(const Release&) = delete;
        Release& operator=(const Release&) = delete;
        ~Release() {
            io::Shard& shard = queue_->shard_;
            shard.post([queue = std::move(queue_)] {
                queue->is_busy_ = false;
                queue->begin_unless_busy();
            });
        }

      private:
        std::shared_ptr<Waiting> queue_;
    };

    io::Shard& shard_;
    base::FairQueue<base::Function<void(Permit)>> listings_;
    bool is_busy_ = false;
};

void ListingQueue::run(const std::string& user, base::Function<void(Permit)> listing) {
    auto waiting = waiting_.lock();
    if (!waiting) waiting_ = waiting = std::make_shared<Waiting>(shard_);
    waiting->add(user, std::move(listing));
    waiting->begin_unless_busy();
}

}  // namespace broker
