#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "common/io/object/store.h"

namespace tiering {

/// The object that says which cluster a bucket's prefix belongs to.
inline const std::string claim_key = "moldau-bucket.properties";

/// Verifies that the store belongs to this cluster, and claims it with `new_bucket_id`, if
/// given, if it belongs to none. `done` gets the bucket's id, on any thread. kFailedPrecondition if
/// another cluster has it, or none.
void claim_bucket(io::object::Store&, const std::string& cluster_id,
                  std::optional<int64_t> new_bucket_id,
                  base::Function<void(base::Result<int64_t>)> done);

}  // namespace tiering
