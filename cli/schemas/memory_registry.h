#pragma once
#include "cli/schemas/registry_client.h"
#include "services/registry/api/api.h"

namespace cli {

/// The registry's own API and state, without sockets.
class MemoryRegistry {
  public:
    RegistryResponse serve(const RegistryRequest&);
    /// Must not outlive this.
    RegistryClient client();

  private:
    registry::State state_;
    /// Brokers may be configured with higher limits than the defaults.
    registry::Options options_{
        .limits = {}, .max_subject_memory_bytes = SIZE_MAX, .max_memory_bytes = SIZE_MAX};
    registry::SchemaCache cache_;
};

}  // namespace cli
