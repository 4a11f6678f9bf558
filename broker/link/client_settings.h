#pragma once
#include "broker/access/link_credentials.h"
#include "common/base/status.h"
#include "common/config/link_options.h"
#include "common/kafka_client/settings.h"
#include "common/metadata/link.h"

namespace broker::linking {

/// The settings of a client of the link's source. It rejects brokers of any other cluster.
inline base::Result<kafka_client::Settings> client_settings(const Settings& broker,
                                                            const metadata::Link& link,
                                                            const config::LinkSettings& options) {
    auto settings = parse_client_options(broker, options);
    if (settings.ok()) settings->cluster_id = link.source_cluster_id;
    return settings;
}

}  // namespace broker::linking
