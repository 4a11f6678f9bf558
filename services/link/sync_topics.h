// Decides which topics a link creates, grows and reconfigures.
#pragma once
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/time.h"
#include "common/config/link_options.h"
#include "common/kafka/messages/describe_configs.h"
#include "common/kafka/messages/metadata.h"
#include "common/kafka/messages/sync_link.h"
#include "common/metadata/link.h"
#include "services/link/notes.h"

namespace links {

using SourceTopicRow = kafka::MetadataResponse::MetadataResponseTopic;
using SourceConfigs = std::vector<kafka::DescribeConfigsResponse::DescribeConfigsResourceResult>;

/// Whether a link with these settings copies the source's topic.
bool is_selected(const SourceTopicRow&, const config::LinkSettings&);

/// A link that would copy a topic of this name if the source had one; null if there is none.
std::shared_ptr<const metadata::Link> link_that_selects(const metadata::Image&,
                                                        const std::string& topic);

/// The topics that the settings name in full, and that the source does not list.
std::vector<std::string> unlisted_topics(const kafka::MetadataResponse& source,
                                         const config::LinkSettings&);

/// The options that limit a topic's retention.
inline constexpr std::array retention_options{"retention.bytes", "retention.ms"};

/// Whether the source's topic is the one that `copy` was made of, as far as ids and partition
/// counts can show.
bool is_origin_of(const SourceTopicRow&, const metadata::Topic& copy);

struct SelectedTopic {
    std::string name;
    base::TopicId source_id;
    int32_t partitions = 0;
    std::shared_ptr<const metadata::Topic> copy;  // null: it is to be created
    bool holds_schemas = false;                   // it becomes, or is, our registry's topic
    config::Configs retention = {};               // its effective retention and cleanup.policy
};

struct TopicSelection {
    std::vector<SelectedTopic> topics;
    std::vector<kafka::SyncLinkRequest::Transition> deletions;
    /// Topics that the link should copy but can't, and copies that it can't update.
    NotesByTopic problems;
};

/// Compares the source's topics with ours.
class TopicSelector {
  public:
    /// One broker's metadata can be stale, so a copy's origin counts as deleted only once it has
    /// been missing for this long.
    static constexpr base::InstantMs deletion_delay_ms = 3000;

    /// `source` lists all topics that the link may describe.
    TopicSelection select(const metadata::Image&, const metadata::Link&,
                          const config::LinkSettings&, const kafka::MetadataResponse& source,
                          base::InstantMs now);

  private:
    std::map<base::TopicId, base::InstantMs> missing_since_;
};

/// Whether topic_change() uses the source's configs.
bool needs_configs(const SelectedTopic&, const config::LinkSettings&);

/// The change that brings a topic up to date; nullopt if there is none. `configs` is null if the
/// source did not describe them: a copy then only grows, and none is created, because our default
/// retention could delete its records. Options that can't be copied are added to `left_out`.
std::optional<kafka::SyncLinkRequest::Topic> topic_change(const SelectedTopic&,
                                                          const SourceConfigs* configs,
                                                          const config::LinkSettings&,
                                                          Notes& left_out);

}  // namespace links
