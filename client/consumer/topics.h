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

/// What a consumer knows of the topics that it reads. For one thread.
class Topics {
  public:
    struct Topic {
        TopicId id;
        std::vector<int32_t> leaders;  // of its partitions; -1: none
        base::InstantMs asked_at = 0;  // 0: not since forget()
    };

    Topics(std::shared_ptr<Links>, std::shared_ptr<Bell>);

    /// Asks for it, and waits. Throws if there is none.
    const Topic& get(const std::string& name);
    /// The same, but null if there is none.
    const Topic* get_if_exists(const std::string& name);
    /// Null: it is not known. Then, and if what is known is no longer true, look() asks for it.
    const Topic* find(const std::string& name) const;
    void look(const std::string& name);
    /// None is known until it is asked for again: a name may have another topic by then.
    void forget();
    /// The same for one of them.
    void forget(const std::string& name);
    /// Takes over what has been answered. Throws if there is no such topic any more, unless
    /// `may_lack` them. Returns when to call it again at the latest, if the bell does not ring.
    base::InstantMs follow(base::InstantMs now, bool may_lack);

  private:
    struct Looking {
        Metadata found;
        std::unique_ptr<Asking> asking;
    };
    const Topic& learn(const std::string& name, const Metadata&);

    const std::shared_ptr<Links> links_;
    const std::shared_ptr<Bell> bell_;
    std::map<std::string, Topic> topics_;
    std::map<std::string, Looking> looking_;
};

}  // namespace client
