#include "common/metadata/bucket.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "common/base/contains.h"
#include "common/metadata/delta.h"
#include "common/metadata/features.h"
#include "common/metadata/records.h"
#include "common/metadata/tier.h"

namespace metadata {

namespace {

const std::string& encrypting_key(const BucketView& view) {
    return view.key_ids.empty() ? no_key_id : view.key_ids.front();
}

bool can_decrypt(const BucketView& view, const std::string& key_id) {
    return key_id == no_key_id || base::contains(view.key_ids, key_id);
}

template <class Predicate>
bool holds_for_majority(const Image& image, const Bucket& bucket, Predicate holds) {
    const auto count =
        std::ranges::count_if(bucket.views, [&](const auto& entry) { return holds(entry.second); });
    return 2 * static_cast<size_t>(count) > image.brokers().size();
}

Bucket with_view(const Image& image, base::BrokerId broker, const BucketView& view) {
    Bucket next = image.bucket();
    next.views[broker] = view;
    std::erase_if(next.views, [&](const auto& entry) { return !image.broker(entry.first); });
    next.id = known_bucket_id(image);
    return next;
}

bool is_next_key(const Image& image, const Bucket& bucket, const BucketView& view) {
    const std::string& key = encrypting_key(view);
    if (bucket.key_ids.empty())
        return holds_for_majority(
            image, bucket, [&](const BucketView& other) { return encrypting_key(other) == key; });
    return !base::contains(bucket.key_ids, key) && can_decrypt(view, bucket.key_ids.back()) &&
           holds_for_majority(image, bucket,
                              [&](const BucketView& other) { return can_decrypt(other, key); });
}

}  // namespace

const Bucket& Image::bucket() const {
    static const Bucket none;
    return bucket_ ? *bucket_ : none;
}

int64_t known_bucket_id(const Image& image) {
    return image.bucket().id != 0 ? image.bucket().id : bucket_in_use(image).value_or(0);
}

base::Status check_bucket_view(const Image& image, const BucketView& view) {
    const Bucket& bucket = image.bucket();
    if (const int64_t id = known_bucket_id(image); id != 0 && id != view.bucket_id)
        return base::precondition(
            "the cluster's records are in another bucket, whose moldau-bucket.properties has "
            "bucket.id=" +
            std::to_string(id) +
            "; all brokers need the same bucket.url, and a folder must be shared");
    if (!bucket_served(image)) return base::ok();
    if (bucket.id == 0)
        return absl::AbortedError(
            "most brokers have not reported this bucket; all need the same bucket.url, and a "
            "folder must be shared");
    if (!bucket.key_ids.empty() && !can_decrypt(view, bucket.key_ids.back()))
        return base::precondition(
            "the cluster encrypts with key " + bucket.key_ids.back() +
            ", which is not in bucket.key.file; give this broker the others' file. If that key is "
            "lost: moldau bucket claim");
    if (base::contains(bucket.key_ids, encrypting_key(view))) return base::ok();
    return absl::AbortedError(
        view.key_ids.empty()
            ? "this broker has no bucket.key.file, and most brokers have not reported the same"
            : "most brokers lack key " + view.key_ids.front() +
                  ", the first of bucket.key.file; all need the same file");
}

Bucket after_report(const Image& image, base::BrokerId broker, const BucketView& view) {
    Bucket next = with_view(image, broker, view);
    const auto has_same_bucket = [&](const BucketView& other) {
        return other.bucket_id == view.bucket_id;
    };
    if (next.id == 0 && holds_for_majority(image, next, has_same_bucket)) next.id = view.bucket_id;
    if (next.id != 0 && next.id == view.bucket_id && is_next_key(image, next, view))
        next.key_ids.push_back(encrypting_key(view));
    return next;
}

Bucket after_claim(const Image& image, base::BrokerId broker, const BucketView& view) {
    Bucket next = with_view(image, broker, view);
    next.id = view.bucket_id;
    next.key_ids = {encrypting_key(view)};
    return next;
}

base::BrokerId bucket_keeper(const Image& image) {
    for (const auto& [id, view] : image.bucket().views)
        if (image.active(id) && check_bucket_view(image, view).ok()) return id;
    for (const auto& [id, broker] : image.brokers())
        if (image.active(id)) return id;
    return kNoBroker;
}

v1::Record bucket_record(const Bucket& bucket) {
    v1::Record record;
    auto& out = *record.mutable_bucket();
    out.set_id(static_cast<uint64_t>(bucket.id));
    out.mutable_key_ids()->Add(bucket.key_ids.begin(), bucket.key_ids.end());
    for (const auto& [broker, view] : bucket.views) {
        auto& row = *out.add_views();
        row.set_broker_id(broker.value);
        row.set_bucket_id(static_cast<uint64_t>(view.bucket_id));
        row.mutable_key_ids()->Add(view.key_ids.begin(), view.key_ids.end());
    }
    return record;
}

base::Status Delta::set_bucket(const v1::Bucket& record) {
    auto next = std::make_shared<Bucket>();
    next->id = static_cast<int64_t>(record.id());
    next->key_ids.assign(record.key_ids().begin(), record.key_ids().end());
    for (const auto& row : record.views())
        next->views[{row.broker_id()}] = {static_cast<int64_t>(row.bucket_id()),
                                          {row.key_ids().begin(), row.key_ids().end()}};
    next_.bucket_ = std::move(next);
    return base::ok();
}

}  // namespace metadata
