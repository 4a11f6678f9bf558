#include "client/consumer/released_abi.h"

#include <new>

namespace client::released {

void construct(void* consumer, const moldau::Cluster& cluster, const ConsumerOptions& options) {
    new (consumer) moldau::Consumer(cluster, {.group = options.group,
                                              .read_uncommitted = options.read_uncommitted,
                                              .fetch_bytes = options.fetch_bytes,
                                              .buffer_bytes = options.buffer_bytes});
}

void construct_base(void* consumer, const moldau::Cluster& cluster,
                    const ConsumerOptions& options) {
    construct(consumer, cluster, options);
}

}  // namespace client::released
