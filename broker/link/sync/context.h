#pragma once
#include <memory>
#include <string>
#include <vector>

#include "broker/link/peers.h"
#include "broker/link/sync/report.h"
#include "broker/requests/call.h"
#include "broker/services.h"
#include "common/base/lifetime.h"
#include "common/config/link_options.h"
#include "common/kafka/messages/sync_link.h"
#include "common/kafka_client/cluster.h"
#include "common/metadata/link.h"

namespace broker::linking {

/// The two clusters of one link, as the parts of its supervisor use them. Lives on the shard of
/// `local`. No callback runs inline, and none after it is destroyed.
class SyncContext {
  public:
    using Rejections = std::vector<kafka::SyncLinkResponse::Rejection>;
    using Applied = base::Function<void(base::Result<Rejections>)>;

    SyncContext(Services&, Local&, Peers&, std::shared_ptr<const metadata::Link>,
                config::LinkSettings, kafka_client::Settings source);
    /// Audits the changes that are still in flight.
    ~SyncContext();
    SyncContext(const SyncContext&) = delete;
    SyncContext& operator=(const SyncContext&) = delete;

    io::Shard& shard() const { return local_.shard; }
    const metadata::Image& image() const { return *local_.image; }
    /// As of image(); its last state if it has been deleted.
    const metadata::Link& link();
    const config::LinkSettings& settings() const { return settings_; }
    const Settings& broker_settings() const { return services_.settings; }
    SyncReport& report() { return report_; }

    kafka_client::Client& source() { return *source_; }
    SendCall to_source() { return source_->sender(); }
    /// The calls have a node's rights, and the link's name in the audit log.
    SendCall to_home();
    /// The context for a handler's helper that acts with a node's rights.
    CallPtr node_call() const;

    /// Sends the requests to the controller in order, up to the first that fails. They are fenced
    /// by the link's epoch at the time of this call. `done` runs once image() has their effects,
    /// and those are in the audit trail.
    void apply(std::vector<kafka::SyncLinkRequest>, Applied done);

    /// Wraps a callback, so that it is dropped if this object is gone.
    template <class Callback>
    auto guarded(Callback callback) const {
        return lifetime_.guard(std::move(callback));
    }

  private:
    struct Application;

    void apply_next(const std::shared_ptr<Application>&);
    /// `is_confirmed`: image() has the effects of all requests that were sent.
    void audit_changes(const Application&, bool is_confirmed);

    Services& services_;
    Local& local_;
    Peers& peers_;
    std::shared_ptr<const metadata::Link> link_;
    const std::shared_ptr<const Principal> principal_;
    const config::LinkSettings settings_;
    SyncReport report_;
    const std::unique_ptr<kafka_client::Client> source_;
    const SendCall home_;
    std::vector<std::shared_ptr<Application>> in_flight_;
    base::Lifetime lifetime_;
};

/// "TOPIC_AUTHORIZATION_FAILED", with the message if there is one.
std::string error_text(kafka::ErrorCode, const std::optional<std::string>& message = {});

}  // namespace broker::linking
