#include "services/backup/objects.h"

#include <algorithm>
#include <utility>

#include "common/base/backoff.h"
#include "common/io/run_on.h"
#include "storage/tiering/claim.h"

namespace backup {

namespace {

constexpr int kStoreRetries = 5;
constexpr base::Backoff kStoreBackoff{200, 3200};

const base::Status& status_of(const base::Status& status) { return status; }
template <class T>
const base::Status& status_of(const base::Result<T>& result) {
    return result.status();
}

}  // namespace

Retry brief_retry(std::function<base::Status(std::chrono::milliseconds)> sleep) {
    return [sleep = std::move(sleep)](int failures, const base::Status& last) {
        if (failures > kStoreRetries) return last;
        return sleep(std::chrono::milliseconds(kStoreBackoff.delay_ms(failures - 1)));
    };
}

template <class T, class Call>
T Objects::retry(Call call) {
    for (int failures = 1;; ++failures) {
        T result = io::wait_for<T>(call);
        if (!absl::IsUnavailable(status_of(result))) return result;
        RETURN_IF_ERROR(retry_(failures, status_of(result)));
    }
}

base::Result<uint64_t> Objects::put(const std::string& key, base::Bytes bytes, Store::Put how) {
    keys_.seal(bytes, {key});
    RETURN_IF_ERROR(put_unchanged(key, bytes, how));
    return bytes.size();
}

base::Status Objects::put_unchanged(const std::string& key, const base::Bytes& bytes,
                                    Store::Put how) {
    return retry<base::Status>([&](auto done) { store_.put(key, bytes, how, std::move(done)); });
}

base::Result<base::Bytes> Objects::get(const std::string& key, std::optional<uint64_t> size) {
    const auto range = size ? std::optional(io::object::Range{0, *size}) : std::nullopt;
    const auto download = [&](auto done) { store_.get(key, range, std::move(done)); };
    ASSIGN_OR_RETURN(auto bytes, retry<base::Result<base::Bytes>>(download));
    const base::Status opened = keys_.open(bytes, {key});
    if (opened.ok()) return bytes;
    return base::Status(opened.code(), "object " + key + ": " + base::message(opened));
}

base::Result<Objects::Store::Keys> Objects::list(const std::string& prefix) {
    return retry<base::Result<Store::Keys>>(
        [&](auto done) { store_.list(prefix, std::move(done)); });
}

base::Result<Objects::Store::Keys> Objects::list_page(const std::string& prefix,
                                                      const std::string& after) {
    return retry<base::Result<Store::Keys>>(
        [&](auto done) { store_.list_page(prefix, after, std::move(done)); });
}

base::Status Objects::remove(const Store::Keys& keys) {
    // In parts, so that a retry repeats little.
    for (auto first = keys.begin(); first != keys.end();) {
        const auto end = first + std::min<ptrdiff_t>(keys.end() - first, Store::max_page_keys);
        RETURN_IF_ERROR(retry<base::Status>([&](auto done) {
            store_.remove_all({first, end}, std::move(done));
        }));
        first = end;
    }
    return base::ok();
}

base::Result<int64_t> Objects::claim(const std::string& cluster_id, std::optional<int64_t> new_id) {
    return retry<base::Result<int64_t>>(
        [&](auto done) { tiering::claim_bucket(store_, cluster_id, new_id, std::move(done)); });
}

}  // namespace backup
