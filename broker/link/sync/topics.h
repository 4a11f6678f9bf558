#pragma once
#include <memory>

#include "broker/link/sync/context.h"
#include "services/link/sync_topics.h"

namespace broker::linking {

/// Creates the link's topics, and follows their partitions and options.
class TopicSync {
  public:
    using Done = base::Function<void(bool succeeded)>;

    explicit TopicSync(SyncContext& context) : context_(context) {}

    void run(Done);

    /// Returns the topics that the last successful run found missing here, or not up to date.
    const links::NotesByTopic& problems() const { return problems_; }
    /// Whether the source has the option that only Moldau with a schema registry has.
    bool source_is_moldau() const { return source_is_moldau_; }

  private:
    struct Round;
    using RoundPtr = std::shared_ptr<Round>;

    void describe_configs(const RoundPtr&, size_t first, base::Function<void()> done);
    void plan(Round&, const links::SelectedTopic&, const base::Result<links::SourceConfigs>&);
    void apply(const RoundPtr&);
    void finish(Round&, const SyncContext::Rejections&);

    SyncContext& context_;
    links::TopicSelector selector_;
    links::NotesByTopic problems_;
    bool source_is_moldau_ = false;
};

}  // namespace broker::linking
