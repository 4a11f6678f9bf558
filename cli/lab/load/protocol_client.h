#pragma once
#include <chrono>
#include <optional>
#include <thread>

#include "cli/client/kafka_client.h"
#include "cli/lab/load/shared.h"
#include "common/base/function.h"

namespace lab::load {

/// A client for the requests that librdkafka can't send.
class ProtocolClient {
  public:
    explicit ProtocolClient(Shared& shared) : shared_(shared) {}

    /// Runs `requests` once, within a timeout, and returns whether they succeeded. After a failure
    /// it closes its connections, on which responses may still arrive, and pauses briefly. Always
    /// passes the same KafkaClient.
    bool attempt(base::Function<base::Status(cli::KafkaClient&)> requests) {
        const base::Status status = run(requests);
        if (status.ok()) return true;
        shared_.log(base::message(status));
        if (client_) client_->disconnect();
        std::this_thread::sleep_for(std::chrono::milliseconds(50));
        return false;
    }

  private:
    base::Status run(base::Function<base::Status(cli::KafkaClient&)>& requests) {
        const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10);
        if (!client_) {
            ASSIGN_OR_RETURN(auto connected,
                             cli::KafkaClient::connect(shared_.options.common, deadline));
            client_.emplace(std::move(connected));
        }
        client_->set_deadline(deadline);
        return requests(*client_);
    }

    Shared& shared_;
    std::optional<cli::KafkaClient> client_;
};

}  // namespace lab::load
