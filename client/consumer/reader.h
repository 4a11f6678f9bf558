#pragma once
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "client/cluster/positions.h"
#include "client/cluster/watchdog.h"
#include "client/consumer/fetched.h"
#include "client/consumer/membership.h"
#include "client/consumer/reply_stream.h"
#include "client/consumer/topics.h"
#include "moldau/consumer.h"
#include "moldau/error.h"

namespace client {

/// A consumer's work: a stream for each partition, which are looked at in turn. For one thread.
class Reader final : public Positions {
  public:
    Reader(std::shared_ptr<Links>, moldau::ConsumerOptions);
    ~Reader() override;

    void subscribe(std::vector<std::string> topics);
    void assign(std::string_view topic);
    void assign(std::string_view topic, int32_t partition, base::Offset from);
    moldau::Records poll(std::chrono::milliseconds within);
    base::Offset position(std::string_view topic, int32_t partition) const;
    void seek(std::string_view topic, int32_t partition, base::Offset to);
    void seek(std::string_view topic, int64_t time_ms);
    bool commit();

    void begin() override;
    GroupPositions changed() override;
    void end(Outcome) override;

  private:
    /// A partition that is read.
    struct Source {
        std::string topic;
        int32_t partition = 0;
        base::Uuid topic_id = {};  // zero: nothing was read yet
        base::Offset position = moldau::oldest;
        /// Where it was after the last commit: it goes back to there if a transaction is aborted.
        base::Offset begun_at = moldau::oldest;
        bool located = true;                            // else the group is asked for the position
        bool moved = false;                             // the group is to be told
        bool missed = false;                            // the last commit has not found it
        bool returned = false;                          // records since the last commit
        int32_t leader = -1;                            // -1: none is known
        std::string address = {};                       // of the broker that is read from
        std::shared_ptr<ReplyStream> stream = nullptr;  // null: none is open
        std::unique_ptr<Fetched> fetched = nullptr;     // has come, and is not returned yet
        base::InstantMs open_at = 0;
        int failures = 0;  // since something has come

        /// Whether the next commit has its position. Not if another topic may have the name by
        /// now: nothing is returned until open() has asked for it.
        bool is_due() const { return moved && !missed; }
        void note_commit() {
            begun_at = position;
            moved = returned = false;
        }
    };

    /// A seek() that waits for partitions.
    struct Seek {
        std::string topic;
        std::optional<int32_t> partition = {};  // nothing: all, and `target` is a time in ms
        int64_t target = 0;
    };
    /// Of a topic's partitions, for ConsumerOptions::start.
    struct Ends {
        base::Uuid topic_id;
        std::map<int32_t, base::Offset> offsets = {};
    };

    // Where reading starts; in reader_start.cc.
    void note_ends(const std::string& topic, const std::vector<GroupOffset>& committed);
    base::Offset start_of(const Source&) const;
    void place(Source&, base::Offset committed) const;
    bool awaits_partitions(std::string_view topic) const;
    void defer(Seek);
    void apply_deferred();
    base::Offset end_or_oldest(std::string_view topic, int32_t partition);
    void move(Source&, base::Offset to);
    void move_to_time(std::string_view topic, int64_t time_ms);

    // What is read, and what the group stores; in reader_positions.cc.
    static void check_offset(std::string_view topic, int32_t partition, base::Offset);
    void need_group(const std::string& task) const;
    moldau::Error not_assigned(const std::string& what) const;
    Source* find(std::string_view topic, int32_t partition);
    size_t index_of(std::string_view topic, int32_t partition) const;
    void add(Source source);
    void drop_all();
    void drop_unassigned();
    void follow_group(base::InstantMs now);
    void follow_topics(base::InstantMs now);
    void locate(base::InstantMs now);
    const Topics::Topic* topic_to_assign(const std::string& name);
    std::vector<GroupOffset> committed_in(const std::string& topic, size_t partitions);
    Question question_of(const std::vector<GroupOffset>& partitions) const;
    base::Offset offset_at(std::string_view topic, int32_t partition, int64_t time_ms);
    void renew_positions();
    std::vector<GroupOffset> moved();
    void note_commit(const std::vector<GroupOffset>& answer);
    bool keep(const std::vector<GroupOffset>& offsets);

    // The records.
    void wake_by(base::InstantMs at);
    size_t most_bytes() const;
    bool open(Source&, base::InstantMs now);
    void close(Source&);
    void pause(Source&, base::InstantMs now);
    moldau::Records next_of(Source&, base::InstantMs now);
    bool receive(Source&, base::InstantMs now);
    moldau::Records take(Source&, base::InstantMs now);
    void refused(Source&, const kafka::Error& why, base::InstantMs now);

    const std::shared_ptr<Links> links_;
    const moldau::ConsumerOptions options_;
    const std::shared_ptr<Bell> bell_ = std::make_shared<Bell>();
    Watchdog watchdog_;
    ReplyStreams streams_;
    Topics topics_;
    Membership membership_;
    std::map<std::string, size_t> whole_;  // topics that are read as a whole: partitions so far
    std::vector<Source> sources_;
    std::vector<Seek> deferred_;  // in the order of the calls
    std::map<std::string, Ends> ends_;
    size_t turn_ = 0;  // whose records come first
    Committed located_;
    std::unique_ptr<Asking> locating_;  // for located_; null: nothing is asked
    base::InstantMs wake_at_ = 0;       // poll() looks again
    base::InstantMs renew_at_ = 0;      // the group is told all positions again
    bool lost_ = false;                 // partitions of which records were returned, uncommitted
    bool commit_lingers_ = false;       // at a broker that hangs
    bool in_transaction_ = false;
};

}  // namespace client
