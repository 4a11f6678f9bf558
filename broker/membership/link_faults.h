#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include "broker/membership/fault_file.h"

namespace broker {

/// Watches what `moldau local cut` has written: a file whose lines "A B" name two nodes that can't
/// reach each other. `cut` gets the nodes from which this one is cut off. See FaultFile::watch().
base::Result<std::unique_ptr<FaultFile>> watch_link_faults(
    io::Shard&, const std::string& file, int32_t self,
    std::function<void(const std::set<int32_t>&)> cut);

}  // namespace broker
