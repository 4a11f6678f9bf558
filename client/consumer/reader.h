#pragma once
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/cluster/positions.h"
#include "client/cluster/watchdog.h"
#include "client/consumer/fetched.h"
#include "client/consumer/membership.h"
#include "client/consumer/reply_stream.h"
#include "client/consumer/topics.h"
#include "common/base/ids.h"
#include "moldau/consumer.h"
#include "moldau/error.h"

namespace client {

/// Implements Consumer, with one stream per partition, polled round robin. Not thread-safe.
class Reader final : public Positions {
  public:
    Reader(std::shared_ptr<Links>, moldau::ConsumerOptions);
    ~Reader() override;

    void subscribe(std::vector<std::string> topics);
    void assign(std::string_view topic);
    void assign(std::string_view topic, int32_t partition, base::Offset from);
    moldau::Records poll(std::chrono::milliseconds timeout);
    base::Offset position(std::string_view topic, int32_t partition) const;
    void seek(std::string_view topic, int32_t partition, base::Offset to);
    void seek(std::string_view topic, int64_t time_ms);
    bool commit();

    void begin() override;
    GroupPositions uncommitted() override;
    void end(Outcome) override;

  private:
    /// The state of an assigned partition.
    struct Source {
        std::string topic;
        int32_t partition = 0;
        base::Uuid topic_id = {};  // zero: nothing was read yet
        base::Offset position = moldau::oldest;
        /// The position after the last commit, to which an aborted transaction rewinds.
        base::Offset rewind_offset = moldau::oldest;
        bool has_position = true;                       // false: fetch the committed offset
        bool dirty = false;                             // the position needs a commit
        bool unknown_at_commit = false;                 // the last commit did not find it
        bool returned = false;                          // records, since the last commit
        int32_t leader = -1;                            // -1: unknown
        std::string address = {};                       // of the broker that serves the stream
        std::shared_ptr<ReplyStream> stream = nullptr;  // null: closed
        std::unique_ptr<Fetched> fetched = nullptr;     // received but not yet returned
        base::InstantMs open_at = 0;
        int failures = 0;  // since the last successful reply

        /// Whether the next commit includes this position. Not while the name may belong to a new
        /// topic: no records are returned until open() has checked that.
        bool needs_commit() const { return dirty && !unknown_at_commit; }
        void mark_committed() {
            rewind_offset = position;
            dirty = returned = false;
        }
    };

    /// A seek() that waits for an assignment.
    struct Seek {
        std::string topic;
        std::optional<int32_t> partition = {};  // empty: all
        int64_t target = 0;
        bool to_time = false;  // `target` is a time in ms, not an offset
    };
    /// The end offsets of a topic's partitions, for ConsumerOptions::start.
    struct EndOffsets {
        base::Uuid topic_id;
        std::map<int32_t, base::Offset> offsets = {};
    };

    // Start positions and seeks; in reader_start.cc.
    void save_end_offsets(const std::string& topic, const std::vector<GroupOffset>& committed);
    base::Offset start_offset(const Source&) const;
    void init_position(Source&, base::Offset committed) const;
    bool awaits_partitions(std::string_view topic) const;
    void defer(Seek);
    void apply_deferred();
    void repeat_first_seeks(const GroupOffset& added);
    base::Offset end_or_oldest(std::string_view topic, int32_t partition);
    void seek_to(Source&, base::Offset to);
    void seek_to_time(std::string_view topic, std::optional<int32_t> partition, int64_t time_ms);

    // Assignment and committed offsets; in reader_positions.cc.
    static void check_offset(std::string_view topic, int32_t partition, base::Offset);
    void require_group(const std::string& operation) const;
    moldau::Error not_assigned(const std::string& subject) const;
    Source* find(std::string_view topic, int32_t partition);
    size_t index_of(std::string_view topic, int32_t partition) const;
    void add(Source source);
    void drop_all();
    void drop_unassigned();
    void poll_group(base::InstantMs now);
    void poll_topics(base::InstantMs now);
    void fetch_positions(base::InstantMs now);
    const Topics::Topic* topic_to_assign(const std::string& name);
    std::vector<GroupOffset> committed_offsets(const std::string& topic, size_t partitions);
    Request offset_fetch_request(const std::vector<GroupOffset>& partitions) const;
    base::Offset offset_at(std::string_view topic, int32_t partition, int64_t time_ms);
    void renew_positions();
    std::vector<GroupOffset> dirty_offsets();
    void handle_commit_reply(const std::vector<GroupOffset>& results);
    bool commit_offsets(const std::vector<GroupOffset>& offsets);

    // Fetching.
    void wake_by(base::InstantMs at);
    size_t max_fetch_bytes() const;
    bool open(Source&, base::InstantMs now);
    void close(Source&);
    void pause(Source&, base::InstantMs now);
    moldau::Records next_records(Source&, base::InstantMs now);
    bool receive(Source&, base::InstantMs now);
    moldau::Records take_records(Source&, base::InstantMs now);
    void handle_fetch_error(Source&, const kafka::Error& cause, base::InstantMs now);

    const std::shared_ptr<Links> links_;
    const moldau::ConsumerOptions options_;
    const std::shared_ptr<Notifier> notifier_ = std::make_shared<Notifier>();
    Watchdog watchdog_;
    ReplyStreams streams_;
    Topics topics_;
    Membership membership_;
    std::map<std::string, size_t> whole_topics_;  // assigned in full: the partition count so far
    std::vector<Source> sources_;
    std::vector<Seek> deferred_;     // in the order of the calls
    std::vector<Seek> first_seeks_;  // applied to an assignment that may still be incomplete
    std::map<std::string, EndOffsets> end_offsets_;
    size_t next_source_ = 0;  // round robin
    Committed fetched_positions_;
    std::unique_ptr<RetryingCall> position_fetch_;  // fills fetched_positions_; null: idle
    base::InstantMs wake_at_ = 0;                   // when poll() runs its loop again
    base::InstantMs renew_at_ = 0;                  // when all positions are committed again
    bool lost_partitions_ = false;                  // with returned but uncommitted records
    bool commit_may_apply_late_ = false;            // a hung broker may still hold one
    bool in_transaction_ = false;
};

}  // namespace client
