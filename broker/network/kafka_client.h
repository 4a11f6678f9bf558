#pragma once
#include <chrono>
#include <memory>
#include <set>
#include <string>

#include "base/bytes.h"
#include "base/function.h"
#include "base/status.h"
#include "broker/access/principal.h"
#include "broker/services.h"

namespace broker {

/// Asks this broker by the Kafka protocol, without a socket, as a client would that knows no other
/// address: what others lead or coordinate they answer, through a Relay. So a visitor is told and
/// may do what he may as a client, and nothing else. Lives on one shard, which it outlives.
class KafkaClient {
  public:
    /// Whom it asks for.
    struct Visitor {
        std::shared_ptr<const Who> who;
        std::string address;  // ADDRESS:PORT
    };
    /// A response without its size, or why there is none.
    using Done = base::Function<void(base::Result<base::Bytes>)>;

    KafkaClient(Services&, Local&);
    ~KafkaClient();

    /// `request` is a whole frame. `done` is called once, later, on the shard. From any thread.
    /// `patience`: how long the cluster may take.
    void ask(const Visitor&, base::Bytes request, Done done,
             std::chrono::milliseconds patience = std::chrono::seconds(10));
    /// Whoever waits is told so, and whoever asks from now on. Blocks; not from its shard.
    void stop();

  private:
    class Question;

    Services& services_;
    Local& local_;
    std::set<std::shared_ptr<Question>> open_;  // on the shard
    bool stopped_ = false;                      // likewise
};

}  // namespace broker
