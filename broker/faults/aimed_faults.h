#pragma once
#include <cstdint>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/faults/rule_files.h"
#include "broker/membership/fault_file.h"
#include "broker/requests/call.h"
#include "common/base/function.h"
#include "common/io/shard.h"

namespace broker {

/// Applies the rules of `moldau local aim` to clients' requests. A broker has this only if it was
/// started with local.faults.file.
class AimedFaults {
  public:
    /// Hands a request to its handler.
    using Dispatch = void (*)(const kafka::Request&, CallPtr, std::shared_ptr<Responder>);

    /// `home` watches the rules. Both it and the shards must outlive stop().
    static base::Result<std::unique_ptr<AimedFaults>> start(io::Shard& home, io::Shards&,
                                                            const std::string& faults_file,
                                                            int32_t broker);

    /// Replaces a call of `dispatch`, on the connection's shard.
    void intercept(const kafka::Request&, CallPtr, std::shared_ptr<Responder>, Dispatch dispatch);
    /// The HTTP status with which a rule fails this request to the schema registry. Thread-safe.
    std::optional<int> fail_registry_request(const std::string& peer) const;
    /// Disarms all rules, and returns once the requests that they held have been released.
    void stop();

  private:
    using Rules = std::vector<ArmedRule>;
    using RulePtr = std::shared_ptr<const ArmedRule>;
    class AfterEffect;

    /// A request or a response that a rule delays or holds.
    struct Held {
        uint32_t rule = 0;
        base::Function<void()> release;
        std::unique_ptr<io::Timer> timer{};  // of a delay
    };

    AimedFaults(io::Shard& home, io::Shards& shards, const std::string& faults_file, int32_t broker)
        : home_(home),
          shards_(shards),
          files_(faults_file),
          broker_(broker),
          held_(shards.count()) {}

    std::shared_ptr<const Rules> rules() const;
    void set_rules(Rules);
    bool is_armed(uint32_t id) const;
    /// Counts the request for each rule that it matches, until one hits it. Null: none does.
    RulePtr find_hit(const kafka::Request&, const Call&) const;
    void count_hit(const ArmedRule&, std::string_view api, std::string_view peer) const;
    /// Carries out the rule's action. `go_on` continues as if there were no rule.
    void strike(const ArmedRule&, const kafka::Request&, const Call&, Responder&,
                base::Function<void()> go_on);
    void hold(const ArmedRule&, io::Shard&, base::Function<void()> release);
    void release_disarmed(size_t shard);

    io::Shard& home_;
    io::Shards& shards_;
    const RuleFiles files_;
    const int32_t broker_;
    std::unique_ptr<FaultFile> watch_;
    /// All shards must apply a change before its receipt is written, however busy they are.
    mutable std::mutex mutex_;
    std::shared_ptr<const Rules> rules_ = std::make_shared<Rules>();
    std::vector<std::list<Held>> held_;  // by shard
};

}  // namespace broker
