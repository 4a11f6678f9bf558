#pragma once
#include <string>

#include "broker/settings.h"
#include "common/io/disk.h"

namespace broker {

/// This file exists while `moldau restore` has not finished on a node. It has the new cluster's id.
inline std::string restore_marker_path(const Settings& settings) {
    return settings.metadata_dir + "/restore.incomplete";
}

inline base::Status check_no_unfinished_restore(io::Disk& disk, const Settings& settings) {
    if (!disk.exists(restore_marker_path(settings))) return base::ok();
    return base::precondition(
        "a restore into " + settings.metadata_dir +
        " has not finished\nRun 'moldau restore' again, or empty this node's directories.");
}

}  // namespace broker
