#include "broker/membership/stopped_node.h"

#include <sys/stat.h>
#include <unistd.h>

#include "broker/access/access.h"
#include "broker/membership/formation.h"
#include "broker/membership/node_security.h"
#include "common/base/check.h"
#include "common/io/posix_disk.h"
#include "controller/decisions/recovery.h"
#include "controller/quorum/log_scan.h"
#include "controller/quorum/recovery.h"
#include "storage/store/rocks_store.h"

namespace broker {

namespace {

base::Status no_metadata_in(const std::string& directory) {
    return base::precondition(
        directory + " holds no metadata\nRun this command on a node whose disk has survived.");
}

}  // namespace

base::Status check_store_owner(const std::string& path) {
    struct stat info {};
    if (::geteuid() != 0 || ::stat(path.c_str(), &info) != 0 || info.st_uid == 0) return base::ok();
    return base::precondition(path + " belongs to user " + std::to_string(info.st_uid) +
                              "\nRun this command as that user, not as root.");
}

base::Result<JoinReplies> probe_peers(const Settings& settings, const raft::Member& self,
                                      const raft::Configuration& logged) {
    ASSIGN_OR_RETURN(const auto access, Access::open(settings));
    ASSIGN_OR_RETURN(const auto security, node_security(settings, *access));
    const auto shards = io::Shards::start(1, 1);
    controller::rpc::Client client(shards->at(0), {.security = security});
    auto replies = query_peers(client, shards->at(0), known_peers(settings, logged),
                               probe_request(self, settings));
    client.stop();
    shards->stop();
    return replies;
}

base::Result<std::unique_ptr<StoppedNode>> StoppedNode::open(const Settings& settings) {
    RETURN_IF_ERROR(check_settings(settings));
    std::unique_ptr<StoppedNode> node(new StoppedNode(settings));
    RETURN_IF_ERROR(node->load());
    return node;
}

base::Status StoppedNode::load() {
    disk_ = io::posix_disk();
    ASSIGN_OR_RETURN(const bool is_new, Directories::inspect(*disk_, settings_));
    if (is_new) return no_metadata_in(settings_.metadata_dir);
    const std::string path = Directories::store_path(settings_);
    RETURN_IF_ERROR(check_store_owner(path));
    auto locked = Directories::open(*disk_, settings_, [] { return true; });
    if (absl::IsCancelled(locked.status()))
        return base::precondition("node " + std::to_string(settings_.id.value) +
                                  " is running\nStop it first.");
    ASSIGN_OR_RETURN(directories_, std::move(locked));
    ASSIGN_OR_RETURN(store_, storage::open_rocks_store(path));
    ASSIGN_OR_RETURN(const auto opened,
                     open_metadata_log(*store_, settings_, directories_->cluster_id()));
    survivor_.self = opened.log->self();
    ASSIGN_OR_RETURN(survivor_.end, quorum::log_end(opened));
    ASSIGN_OR_RETURN(survivor_.image, quorum::image_at_end(opened));
    ASSIGN_OR_RETURN(survivor_.recovery, quorum::load_recovery(*store_));
    return survivor_.image->cluster_id().empty() ? no_metadata_in(settings_.metadata_dir)
                                                 : base::ok();
}

base::Result<RecoveryPlan> StoppedNode::plan() const {
    // Such a configuration is incomplete, and may lack the keys that the peers require.
    if (settings_.cluster.voters.empty() && survivor_.end.configuration.members().size() > 1)
        return base::precondition(
            "this configuration has no controller.quorum.voters\nUse the options and the "
            "environment that 'moldau serve' has on this node, including every --set.");
    ASSIGN_OR_RETURN(const auto replies,
                     probe_peers(settings_, survivor_.self, survivor_.end.configuration));
    RecoveryPlan out = plan_recovery(survivor_, replies);
    if (!settings_.cluster.controller)
        out.refusal.Update(base::precondition(
            "this node is not a controller\nSet process.roles=broker,controller here, and add this "
            "node to controller.quorum.voters on every node."));
    return out;
}

base::Status StoppedNode::recover(const RecoveryPlan& plan) {
    RETURN_IF_ERROR(plan.refusal);
    const raft::Recovery& parent = survivor_.recovery.current;
    const raft::Recovery recovery{plan.number, new_member(settings_), parent.founder.incarnation,
                                  survivor_.end.position};
    ASSIGN_OR_RETURN(const auto image,
                     controller::recovered_image(survivor_.image, plan.number - parent.number));
    const auto configuration = quorum::recovered_configuration(
        survivor_.end.configuration, recovery.founder, settings_.cluster.address);
    return quorum::write_recovered_log(*store_, recovery, *image, configuration);
}

base::Status StoppedNode::allow_rejoin() {
    CHECK(survivor_.recovery.superseded());
    survivor_.recovery.may_discard = true;
    return quorum::save_recovery(*store_, survivor_.recovery);
}

}  // namespace broker
