#pragma once
#include <map>
#include <string>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/kafka/messages/describe_links.h"
#include "common/kafka/messages/report_copies.h"
#include "common/kafka/messages/sync_link.h"
#include "common/metadata/link.h"

namespace controller {

/// The progress that leaders and supervisors have reported to the active controller. It is not
/// replicated, and no decision depends on it.
class LinkProgress {
  public:
    static constexpr base::InstantMs max_report_age_ms = 10'000;

    /// Both keep only what concerns an existing partition or link.
    void report(const metadata::Image&, const kafka::ReportCopiesRequest&, base::InstantMs now);
    void report(const metadata::Image&, const kafka::SyncLinkRequest&, base::InstantMs now);

    kafka::DescribeLinksResponse describe(const metadata::Image&,
                                          const kafka::DescribeLinksRequest&,
                                          base::InstantMs now) const;

  private:
    struct PartitionReport {
        base::InstantMs received_at = 0;
        base::LeaderEpoch leader_epoch = -1;
        kafka::CopyProgress progress;
    };
    struct SyncReport {
        base::InstantMs received_at = 0;
        kafka::SyncProgress progress;
    };

    void prune(const metadata::Image&, base::InstantMs now);
    kafka::DescribeLinksResponse::Link describe_link(const metadata::Image&, const metadata::Link&,
                                                     base::InstantMs now) const;
    kafka::DescribeLinksResponse::Partition describe_partition(const metadata::Topic&,
                                                               const metadata::Partition&,
                                                               base::InstantMs now) const;

    std::map<base::TopicPartition, PartitionReport> partitions_;
    std::map<base::Uuid, std::map<std::string, SyncReport>> syncs_;  // by link id and part
    base::InstantMs pruned_at_ = 0;
};

}  // namespace controller
