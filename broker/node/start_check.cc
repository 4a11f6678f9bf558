#include "broker/node/start_check.h"

#include "broker/access/access.h"
#include "broker/backup/restore_marker.h"
#include "broker/membership/directories.h"
#include "broker/membership/initial_users.h"
#include "broker/membership/node_security.h"
#include "broker/tiering/bucket_setup.h"
#include "common/io/posix_disk.h"

namespace broker {

base::Status check_start(const Settings& settings) {
    RETURN_IF_ERROR(check_settings(settings));
    ASSIGN_OR_RETURN(const auto access, Access::open(settings));
    RETURN_IF_ERROR(node_security(settings, *access).status());
    RETURN_IF_ERROR(BucketSetup::open(settings).status());
    const auto disk = io::posix_disk();
    RETURN_IF_ERROR(check_no_unfinished_restore(*disk, settings));
    ASSIGN_OR_RETURN(const bool is_new, Directories::inspect(*disk, settings));
    return read_initial_users(settings, is_new).status();
}

}  // namespace broker
