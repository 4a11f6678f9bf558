#pragma once
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/function.h"
#include "common/base/time.h"
#include "services/transactions/config.h"
#include "services/transactions/effects.h"

namespace transactions {

using Request = std::variant<InitProducerId, AddPartitions, EndTransaction>;

/// The requests of one coordinator that await a response.
///
/// Transactions returns `concurrent_transactions` while an id's last change is in progress. Kafka's
/// clients would back off before retrying, so the request waits here instead, and is resubmitted as
/// soon as the id changes. Partitions that a producer adds meanwhile are merged into one record.
class Requests {
  public:
    using Reply = base::Function<void(Response)>;

    explicit Requests(const Config& config) : config_(&config) {}

    bool full() const { return entries_.size() >= config_->requests_max; }
    bool has_commit() const;
    /// Returns the id under which to pass the request to Transactions.
    RequestId add(Request, Reply, base::InstantMs now);
    /// The reference is valid until the request completes.
    const Request& at(RequestId id) const { return entries_.at(id).request; }

    /// Parks the request as if its transactional id were busy.
    void wait(RequestId);
    /// Handles a response from Transactions. Does nothing if the request has already completed.
    void on_response(const Response&, base::InstantMs now);
    /// Unparks the requests for a transactional id that has changed. Resubmit them in this order.
    std::vector<RequestId> ready(const std::string& transactional_id);

    /// Fails the requests that have timed out. None is due before alarm().
    void tick(base::InstantMs now);
    base::InstantMs alarm() const;
    void refuse_all(kafka::ErrorCode reason);

  private:
    struct Waiting {
        Reply reply;
        base::InstantMs since = 0;
    };
    struct Entry {
        Request request;
        std::vector<Waiting> waiting;  // oldest first
        bool busy = false;             // parked on a busy id; else submitted to Transactions
        base::InstantMs due = 0;       // its key in due_
    };
    using Entries = std::map<RequestId, Entry>;

    base::InstantMs timeout_of(const Entry&) const;
    void set_due(Entries::value_type&);
    Entries::node_type extract(Entries::iterator);

    const Config* config_;
    RequestId last_ = 0;
    Entries entries_;
    std::set<std::pair<base::InstantMs, RequestId>> due_;
    std::map<std::string, std::vector<RequestId>> busy_;  // by transactional id, in arrival order
};

const std::string& transactional_id_of(const Request&);
bool is_commit(const Request&);

}  // namespace transactions
