#pragma once
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>

#include "base/function.h"
#include "io/shard.h"
#include "metadata/persistent_map.h"
#include "metadata/scram_user.h"

namespace broker {

/// Checks clear-text passwords (HTTP Basic, SASL PLAIN) against the cluster's SCRAM credentials.
/// Each takes milliseconds of a processor, so they run on the pool, one at a time. After a wrong
/// password its address is delayed, and no other. An IPv6 network of 64 bits counts as one address.
/// Lives on the first shard.
class Passwords {
  public:
    using Users = metadata::PersistentMap<std::string, std::shared_ptr<const metadata::ScramUser>>;
    struct Limits {
        size_t max_waiting = 0;
        size_t max_per_address = 0;
    };
    struct Attempt {
        std::string address;  // without the port
        Users users;
        std::string name;
        std::string password;
    };
    /// An unknown user is `wrong`, after the same work as for a known one. `busy`: over the limits,
    /// and not checked.
    enum class Verdict : uint8_t { right, wrong, busy };
    using Done = base::Function<void(Verdict)>;

    /// The shards outlive it.
    Passwords(io::Shards& shards, Limits limits) : shards_(shards), limits_(limits) {}
    ~Passwords() { stop(); }

    /// From any shard. `done` runs on the first one, now or later; not after stop().
    void check(Attempt, Done done);
    void stop();

  private:
    struct Waiting {
        std::string network;
        Attempt attempt;
        Done done;
    };
    void enqueue(Waiting);
    void next();
    void checked(Waiting, bool right);

    io::Shards& shards_;
    const Limits limits_;
    std::deque<Waiting> waiting_;
    bool busy_ = false;
    std::map<std::string, std::unique_ptr<io::Timer>> pauses_;                     // by network
    const std::shared_ptr<Passwords*> self_ = std::make_shared<Passwords*>(this);  // null: stopped
};

}  // namespace broker
