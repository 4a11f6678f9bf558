#pragma once
#include <memory>

#include "common/config/dynamic_configs.h"
#include "common/io/object/store.h"
#include "common/io/shard.h"

namespace broker {

/// The store that the bucket.* options name. Reads their files, but contacts no server.
/// kInvalidArgument names the option.
base::Result<std::unique_ptr<io::object::Store>> open_object_store(const config::Configs&,
                                                                   io::Shards& threads);

}  // namespace broker
