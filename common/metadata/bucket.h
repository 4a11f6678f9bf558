#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/metadata/image.h"

namespace moldau::metadata::v1 {
class Record;
}

/// The cluster's bucket and keys. See docs/decisions/0073-the-cluster-knows-its-bucket.md.
namespace metadata {

/// The key id of objects that are not encrypted. Every broker can read those.
inline const std::string no_key_id = "none";

/// The bucket and the keys as one broker has them.
struct BucketView {
    int64_t bucket_id = 0;                  // 0: it can't use its bucket.url
    std::vector<std::string> key_ids = {};  // the first one encrypts; empty: it has no key

    bool operator==(const BucketView&) const = default;
};

/// Empty below metadata.version 14.
struct Bucket {
    int64_t id = 0;  // 0: the brokers have not agreed on one
    /// The keys that may encrypt, the newest last. A broker that writes must have the newest.
    std::vector<std::string> key_ids;
    std::map<base::BrokerId, BucketView> views;

    bool operator==(const Bucket&) const = default;
};

/// The id of the bucket that the cluster has used; 0 if it has used none.
int64_t known_bucket_id(const Image&);

/// Whether a broker with this view may write to its bucket, and delete in it. kAborted while it
/// waits for the other brokers' agreement, and kFailedPrecondition if it differs.
base::Status check_bucket_view(const Image&, const BucketView&);

/// The state after a broker's report. A bucket or a first key is accepted once most brokers have
/// it, and a later key only from a broker that has the one before.
Bucket after_report(const Image&, base::BrokerId, const BucketView&);
/// The state after an operator has declared the broker's bucket and first key to be right.
Bucket after_claim(const Image&, base::BrokerId, const BucketView&);

/// The broker that takes scheduled backups and deletes the objects of removed topics: the first
/// active one that may write, or else the first active one. Two at once do no harm.
base::BrokerId bucket_keeper(const Image&);

moldau::metadata::v1::Record bucket_record(const Bucket&);

}  // namespace metadata
