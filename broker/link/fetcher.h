#pragma once
#include <cstdint>
#include <memory>
#include <vector>

#include "broker/link/led_copy.h"
#include "broker/link/rate_limits.h"
#include "common/io/shard.h"
#include "common/kafka_client/cluster.h"
#include "services/link/fetch_session.h"

namespace broker::linking {

/// Fetches partitions from one broker of a source, one request at a time, and appends the records
/// on the same shard. It must outlive the client's callbacks.
class Fetcher {
  public:
    struct Dependencies {
        io::Shard& shard;
        replication::Partitions& partitions;
        kafka_client::Client& client;
        RateLimits& rate_limits;
        base::Uuid link_id;
        int64_t max_bytes_per_second = -1;
    };
    /// Partitions that are catching up have a connection of their own, so that their large
    /// responses don't delay the others. They also are the first to wait for the rate limit.
    struct Lane {
        base::BrokerId broker;
        bool catching_up = false;

        auto operator<=>(const Lane&) const = default;
    };

    Fetcher(const Dependencies& deps, Lane lane) : deps_(deps), lane_(lane) {}

    /// Applies from the next request on, which it sends if the fetcher is idle.
    void assign(LedCopies);
    /// The broker has not responded in time, so its partitions may have other leaders by now.
    bool is_overdue() const;

  private:
    struct Request {
        LedCopies copies;
        std::vector<links::FetchSession::Wanted> wanted;  // of `copies`
        bool holds_back = false;                          // a partition waits for its replicas
        bool has_starved = false;
    };

    void fetch();
    Request select();
    void send(Request, links::FetchSession&, int32_t max_wait_ms);
    void receive(const Request&, links::FetchSession&,
                 const kafka_client::Reply<kafka::FetchResponse>&);
    void fail(const Request&, const base::Status&);
    /// Whether the partition is to be fetched from this broker now.
    bool is_ready(const LedCopy&, const links::CopyLog&, base::InstantMs now) const;
    void fetch_after(int64_t delay_ms);

    const Dependencies deps_;
    const Lane lane_;
    LedCopies copies_;
    links::FetchSession session_;
    links::FetchSession probes_{false};
    bool in_flight_ = false;
    base::InstantMs sent_at_ = 0;
    base::InstantMs probed_at_ = 0;
    uint64_t uncommitted_bytes_ = 0;  // of all partitions, at the last request
    int64_t held_back_rounds_ = 0;    // in a row, without records
    std::unique_ptr<io::Timer> delay_;
};

}  // namespace broker::linking
