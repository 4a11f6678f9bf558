#pragma once
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>

#include "common/base/function.h"
#include "common/io/shard.h"
#include "common/metadata/persistent_map.h"
#include "common/metadata/scram_user.h"

namespace broker {

/// Checks clear-text passwords (HTTP Basic, SASL PLAIN) against the cluster's SCRAM credentials. A
/// check costs milliseconds of CPU, so checks run on the pool, one at a time. A wrong password
/// delays further checks from its address only. An IPv6 /64 counts as one address. Lives on the
/// first shard.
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
    /// An unknown user is `wrong`, after the same work as for a known one. `busy`: a limit was
    /// exceeded, and the password was not checked.
    enum class Verdict : uint8_t { correct, wrong, busy };
    using Done = base::Function<void(Verdict)>;

    /// The shards must outlive this object.
    Passwords(io::Shards& shards, Limits limits) : shards_(shards), limits_(limits) {}
    ~Passwords() { stop(); }

    /// Thread-safe. `done` runs on the first shard, possibly inline, and never after stop().
    void check(Attempt, Done done);
    void stop();

  private:
    struct PendingCheck {
        std::string network;
        Attempt attempt;
        Done done;
    };
    void enqueue(PendingCheck);
    void start_next();
    void on_checked(PendingCheck, bool correct);

    io::Shards& shards_;
    const Limits limits_;
    std::deque<PendingCheck> waiting_;
    bool busy_ = false;
    std::map<std::string, std::unique_ptr<io::Timer>> pauses_;                     // by network
    const std::shared_ptr<Passwords*> self_ = std::make_shared<Passwords*>(this);  // null: stopped
};

}  // namespace broker
