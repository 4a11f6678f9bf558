#pragma once
#include "base/status.h"
#include "config/link_options.h"
#include "io/shard.h"
#include "kafka_client/settings.h"
#include "metadata/link.h"

namespace broker::linking {

/// The settings of a client of the link's source. It rejects brokers of any other cluster.
inline base::Result<kafka_client::Settings> client_settings(const metadata::Link& link,
                                                            const config::LinkSettings& options) {
    auto settings = kafka_client::parse_settings({options.client.begin(), options.client.end()},
                                                 io::wall_clock());
    if (settings.ok()) settings->cluster_id = link.source_cluster_id;
    return settings;
}

}  // namespace broker::linking
