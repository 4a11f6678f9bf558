#pragma once
#include <chrono>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/rpc/member_broker.h"
#include "broker/rpc/share_member.h"
#include "broker/rpc/share_messages.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/kafka/errors.h"
#include "common/kafka/messages/share_acknowledge.h"
#include "common/kafka/messages/share_fetch.h"

namespace broker::rpc {

/// The share sessions of a member with the leaders of its partitions. Runs on its broker's shard,
/// one operation at a time, except that close() may interrupt one.
///
/// Leaders are fetched from in turn. Concurrent fetches would lock more records than the client has
/// requested, whose locks and delivery attempts would run out while they wait here.
class ShareSessions : public std::enable_shared_from_this<ShareSessions> {
  public:
    /// The max wait of one fetch, after which a new leader or assignment is noticed.
    static constexpr std::chrono::milliseconds max_fetch_wait{500};
    /// With several leaders and no records, all of them are fetched from within about this time.
    static constexpr std::chrono::milliseconds round_time{150};

    ShareSessions(std::shared_ptr<MemberBroker>, std::shared_ptr<ShareMember>);

    /// `done` gets one result per acknowledgement, now or later.
    using Acknowledged = base::Function<void(std::vector<kafka::Error>)>;
    void acknowledge(const std::vector<Acknowledgement>&, Acknowledged done);

    /// `done` gets the first records that a leader has, or none after `max_wait`, now or later.
    /// Retriable errors count as no records.
    using Fetched = base::Function<void(kafka::Outcome<Acquired>)>;
    void fetch(int32_t max_records, std::chrono::milliseconds max_wait, Fetched done);

    /// Ends all sessions, which releases their records, and leaves the group. The callback of a
    /// running operation never runs. A second call only replaces `done`.
    void close(base::Function<void()> done);

  private:
    using PartitionSet = std::set<base::TopicPartition>;
    struct Session {
        int32_t epoch = 0;  // of the next request
        PartitionSet partitions;
    };
    /// Where the records of a partition were last acquired.
    struct Source {
        base::BrokerId leader;
        base::TopicId topic;
    };
    /// Positions in the caller's list of acknowledgements.
    using Positions = std::map<base::TopicPartition, std::vector<size_t>>;

    template <class Request, class Handle>
    void send(base::BrokerId, Request, std::chrono::milliseconds wait, Handle);
    void on_session_response(base::BrokerId, kafka::ErrorCode);

    void send_acknowledgements(base::BrokerId, const std::vector<Acknowledgement>&, Positions);
    void on_acknowledged(const kafka::ShareAcknowledgeResponse&, const Positions&);

    std::map<base::BrokerId, PartitionSet> partitions_by_leader() const;
    void fetch_next();
    void send_fetch(base::BrokerId, PartitionSet, std::chrono::milliseconds wait);
    kafka::Outcome<Acquired> acquired_in(base::BrokerId, const kafka::ShareFetchResponse&);
    void fetch_next_at(base::InstantMs);

    void continue_closing();

    const std::shared_ptr<MemberBroker> broker_;
    const std::shared_ptr<ShareMember> member_;
    std::map<base::BrokerId, Session> sessions_;
    std::map<std::pair<std::string, base::PartitionIndex>, Source> sources_;
    size_t in_flight_ = 0;

    Acknowledged on_acknowledged_;
    std::vector<kafka::Error> results_;

    Fetched on_fetched_;
    int32_t max_records_ = 0;
    base::InstantMs deadline_ = 0;
    size_t fetches_ = 0;  // of this operation
    base::BrokerId last_leader_{-1};
    std::unique_ptr<io::Timer> timer_;

    base::Function<void()> on_closed_;
    bool closing_ = false;
};

}  // namespace broker::rpc
