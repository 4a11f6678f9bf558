#pragma once
#include <cstddef>
#include <string>

#include "moldau/consumer.h"

/// Symbols that programs linked against an earlier libmoldau.so.0.1 call, and that the headers no
/// longer declare.
namespace client::released {

/// moldau::ConsumerOptions before it had `start`.
struct ConsumerOptions {
    std::string group = {};
    bool read_uncommitted = false;
    size_t fetch_bytes = 1 << 20;
    size_t buffer_bytes = 64 << 20;
};

/// Consumer::Consumer(const Cluster&, ConsumerOptions), for a complete object and for a base. The
/// Itanium C++ ABI passes these options by the address of a copy that the caller destroys.
void construct(void* consumer, const moldau::Cluster&, const ConsumerOptions&) asm(
    "_ZN6moldau8ConsumerC1ERKNS_7ClusterENS_15ConsumerOptionsE");
void construct_base(void* consumer, const moldau::Cluster&, const ConsumerOptions&) asm(
    "_ZN6moldau8ConsumerC2ERKNS_7ClusterENS_15ConsumerOptionsE");

}  // namespace client::released
