#pragma once
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/network/frame_progress.h"
#include "broker/requests/call.h"
#include "broker/requests/client_login.h"
#include "broker/requests/frames.h"
#include "broker/requests/leader_view.h"
#include "broker/requests/pipeline.h"
#include "broker/requests/produce_window.h"
#include "broker/shard/client_delay.h"
#include "io/shard.h"
#include "io/socket.h"

namespace broker {

/// Who has connected: a client, or another broker for a client of its own.
enum class Origin : uint8_t { client, broker };

struct Visitor {
    std::string listener;  // its name
    Origin origin = Origin::client;
    /// As its certificate, or the other broker, says.
    std::shared_ptr<const Who> who = Call::anonymous();
    const identity::LoginRules* logins = nullptr;  // null: it has no SASL to log in by
    Passwords* passwords = nullptr;                // set with `logins`
    /// As the other broker says; a client names its own by ApiVersions.
    config::ClientFamily family = config::ClientFamily::other;
};

/// One client's connection: cuts requests out of its bytes, gives each to its handler as soon as
/// its predecessors allow, and sends the answers in order. Lives on one shard.
class Connection : public std::enable_shared_from_this<Connection> {
  public:
    /// Requests of one connection that may be in work or waiting to leave.
    static constexpr size_t most_requests = 128;
    /// Answer bytes in memory that may wait for a slow reader before no more is read from it.
    static constexpr size_t most_answer_bytes = 8 << 20;

    Connection(Services&, Local&, std::unique_ptr<io::Stream>, Visitor);

    /// `closed` is called once, on the connection's shard. Before start().
    void on_close(base::Function<void()> closed) { closed_ = std::move(closed); }
    void start();
    /// Drops the connection if it has been idle or slow for too long. Once in
    /// ClientDelay::interval.
    void look_after(base::InstantMs now);
    /// Closes the connection in order if its client is librdkafka and may wait for that broker.
    void leader_lost(const LostLeader&);
    /// Closes the connection in order, unless it carries a group's requests or acks=0 records.
    void send_away();
    /// Whether a request or an answer has passed since, or an answer is still owed before its end.
    bool served_after(base::InstantMs) const;
    /// Drops the connection. Answers still owed are not sent.
    void close(const std::string& why);

  private:
    struct Answer {
        std::vector<io::Piece> pieces;
        size_t memory_bytes = 0;
    };
    class Slot;

    bool differs(config::Difference) const;
    void pump();
    void read();
    bool may_take_more() const;
    bool admits(kafka::ApiKey) const;
    void pause(std::chrono::milliseconds);
    std::shared_ptr<Relay> make_relay();
    void begin(Frame, const kafka::Request&);
    void note_request(const kafka::Request&);
    void take_token(const Frame&);
    const std::shared_ptr<const Who>& who() const;
    void check_login(base::InstantMs now);
    void finish(Pipeline<Answer>::Slot, std::optional<Answer>);
    void write();
    void wait_for_memory();
    void check_frame();
    bool leaves_response_unread();
    /// When a group's coordinator is gone, librdkafka may wait for it until any of its connections
    /// opens or ends (its issue 5511). Its transaction has the group's offsets then, and neither
    /// goes on nor ends. Ends the connection where it looks like that.
    void leave_if_stranded(base::InstantMs now);
    /// An orderly close: produces are rejected, everything that has arrived is answered, and then
    /// only the sending side ends. Not before `delay` has passed.
    void begin_close(std::chrono::milliseconds delay);
    void delay_close(std::chrono::milliseconds);
    void continue_close();
    /// Drops the connection for what the client sent: counted, and told in the log now and then.
    void refuse(const std::string& why);

    Services& services_;
    Local& local_;
    std::unique_ptr<io::Stream> stream_;
    const Visitor visitor_;
    const std::string peer_;
    base::Function<void()> closed_;
    io::MemoryBudget& memory_;  // for its requests
    FrameReader frames_;
    const std::shared_ptr<ClientLogin> login_;  // null: the listener has no SASL
    Pipeline<Answer> pipeline_;
    ProduceWindow produce_window_;
    struct Held {
        Frame frame;
        kafka::Request request;  // its body is a view into the frame
    };
    config::ClientFamily family_;
    const std::shared_ptr<LeaderView> leader_view_ = std::make_shared<LeaderView>();
    const std::shared_ptr<RefusedBatches> refused_batches_;  // null if that is switched off
    std::shared_ptr<Relay> relay_;                           // null where nothing is passed on
    /// Requests are still read when half closed: acks=0 records are stored, and TCP would take back
    /// unread responses if the socket were closed with bytes in it.
    enum class Closing : uint8_t { no, draining, half_closed };
    Closing closing_ = Closing::no;
    base::InstantMs closing_since_ = 0;
    std::unique_ptr<io::Timer> close_delay_;
    bool produces_ = false;
    bool offsets_added_ = false;              // to a transaction that its client has not ended yet
    bool fetches_by_quota_ = false;           // a Fetch that counts against a quota is in work
    std::unique_ptr<io::Timer> pause_timer_;  // while the client is over its quota
    base::InstantMs paused_until_ = 0;
    std::optional<Held> held_;  // read, but its predecessors must finish first
    std::vector<Answer> writing_;
    ClientDelay writing_delay_;
    size_t answer_bytes_ = 0;
    bool reading_ = false;
    bool pumping_ = false;
    bool open_ = true;
    const base::InstantMs began_ = io::monotonic_clock();
    std::unique_ptr<io::MemoryBudget::Wait> memory_wait_;  // for the frame that has begun
    base::InstantMs last_active_;
    FrameProgress frame_progress_;
};

}  // namespace broker
