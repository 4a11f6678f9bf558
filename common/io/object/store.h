#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/status.h"

namespace io::object {

struct Range {
    uint64_t position = 0;
    uint64_t size = 0;
};

/// Whole objects by key, in S3 (s3_store.h) or in a folder (folder_store.h). Keys are paths with
/// '/'. Callable from any thread; a callback runs once, later, on any thread, and must not block.
///
/// Nothing is retried. After kUnavailable a write may still take effect, at any later time.
class Store {
  public:
    template <class T>
    using Done = base::Function<void(T)>;
    using Keys = std::vector<std::string>;
    enum class Put : uint8_t {
        always,
        if_absent,  // otherwise kAlreadyExists
    };
    /// An object that is read without a range may have this size.
    static constexpr size_t max_whole_object_bytes = size_t{64} << 20;
    static constexpr size_t max_page_keys = 1000;

    virtual ~Store() = default;

    /// The object is durable once this succeeds, and readers never see a part of it.
    virtual void put(const std::string& key, base::Bytes body, Put, Done<base::Status>) = 0;
    /// kNotFound if there is no such object; kDataLoss if it ends within the range.
    virtual void get(const std::string& key, std::optional<Range>,
                     Done<base::Result<base::Bytes>>) = 0;
    /// All keys that begin with the prefix, in any order.
    virtual void list(const std::string& prefix, Done<base::Result<Keys>>) = 0;
    /// The first of those that sort after `after`, ascending: `max_page_keys` or fewer.
    virtual void list_page(const std::string& prefix, const std::string& after,
                           Done<base::Result<Keys>>);
    /// Succeeds if there is no such object.
    virtual void remove(const std::string& key, Done<base::Status>) = 0;
    /// Stops at the first failure. Without keys, it may call back at once.
    virtual void remove_all(Keys keys, Done<base::Status> done) {
        remove_each(std::move(keys), 1, std::move(done));
    }
    /// Fails the calls that wait for a server, and all later ones. Blocks; not from a shard.
    virtual void stop() {}

  protected:
    void remove_each(Keys, size_t max_calls_at_once, Done<base::Status>);
};

}  // namespace io::object
