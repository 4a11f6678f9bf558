#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "common/io/object/store.h"
#include "storage/tiering/key_ring.h"

namespace backup {

/// Called after a call has found the store unavailable `failures` times in a row. It waits before
/// the next attempt, or returns the error to give up with.
using Retry = std::function<base::Status(int failures, const base::Status& last)>;
/// Gives up after six seconds, or with an error of `sleep`.
Retry brief_retry(std::function<base::Status(std::chrono::milliseconds)> sleep);

/// A bucket with blocking calls, which are retried while the store is unavailable. Callable from
/// any thread but a shard. Errors name the object.
class Objects {
  public:
    using Store = io::object::Store;

    Objects(Store& store, const tiering::KeyRing& keys, Retry retry)
        : store_(store), keys_(keys), retry_(std::move(retry)) {}

    const tiering::KeyRing& keys() const { return keys_; }
    Objects with_keys(const tiering::KeyRing& keys) const { return {store_, keys, retry_}; }

    /// Seals and writes it, and returns the object's size. After a lost response, `if_absent` may
    /// fail because of its own write.
    base::Result<uint64_t> put(const std::string& key, base::Bytes,
                               Store::Put = Store::Put::always);
    base::Status put_unchanged(const std::string& key, const base::Bytes&,
                               Store::Put = Store::Put::always);
    /// The bytes that put() was given. An object of over 64 MiB needs its `size`.
    base::Result<base::Bytes> get(const std::string& key, std::optional<uint64_t> size = {});
    base::Result<Store::Keys> list(const std::string& prefix);
    base::Result<Store::Keys> list_page(const std::string& prefix, const std::string& after);
    base::Status remove(const Store::Keys&);
    /// See tiering::claim_bucket.
    base::Result<int64_t> claim(const std::string& cluster_id, std::optional<int64_t> new_id);

  private:
    template <class T, class Call>
    T retry(Call);

    Store& store_;
    const tiering::KeyRing& keys_;
    const Retry retry_;
};

/// Whether an error of get() means that the object is missing or damaged.
inline bool is_lost(const base::Status& status) {
    return absl::IsNotFound(status) || absl::IsDataLoss(status);
}

/// Whether an error of get() is the object's own, so that another attempt would not help.
inline bool is_unreadable(const base::Status& status) {
    return is_lost(status) || absl::IsFailedPrecondition(status);
}

}  // namespace backup
