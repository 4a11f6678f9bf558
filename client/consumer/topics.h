#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "client/cluster/request.h"
#include "client/cluster/topic_id.h"
#include "client/wire/messages.h"

namespace client {

/// A consumer's cache of topic metadata. Not thread-safe.
class Topics {
  public:
    struct Topic {
        TopicId id;
        std::vector<int32_t> leaders;    // by partition; -1: none
        base::InstantMs updated_at = 0;  // 0: invalidated
    };

    Topics(std::shared_ptr<Links>, std::shared_ptr<Notifier>);

    /// Fetches the topic's metadata, blocking. Throws if the topic does not exist.
    const Topic& get(const std::string& name);
    /// Like get(), but returns null if the topic does not exist.
    const Topic* get_if_exists(const std::string& name);
    /// Null if the topic is not cached. refresh() starts a lookup of a missing or stale entry.
    const Topic* find(const std::string& name) const;
    void refresh(const std::string& name);
    /// Invalidates all entries, since a name may belong to a new topic by now.
    void invalidate();
    /// Invalidates one entry.
    void invalidate(const std::string& name);
    /// Applies completed lookups. Throws if a topic no longer exists, unless `allow_missing`.
    /// Returns when to call it again in the absence of notifications.
    base::InstantMs poll(base::InstantMs now, bool allow_missing);

  private:
    struct Lookup {
        Metadata found;
        std::unique_ptr<RetryingCall> call;
    };
    const Topic& update(const std::string& name, const Metadata&);

    const std::shared_ptr<Links> links_;
    const std::shared_ptr<Notifier> notifier_;
    std::map<std::string, Topic> topics_;
    std::map<std::string, Lookup> lookups_;
};

}  // namespace client
