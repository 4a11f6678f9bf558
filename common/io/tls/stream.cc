#include "common/io/tls/stream.h"

#include <linux/sock_diag.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "common/base/check.h"
#include "common/io/piece_write.h"
#include "common/io/tls/session.h"
#include "spdlog/spdlog.h"

namespace io::tls {

namespace {

/// Limits on the bytes encrypted per step and sent per turn: a large write must not hog its shard.
constexpr size_t kStepBytes = 64 << 10;
constexpr size_t kTurnBytes = 256 << 10;
/// One record. A connection whose peer does not read keeps no more than this.
constexpr size_t kMinTurnBytes = 16 << 10;
constexpr std::chrono::seconds kCheckRevocationEvery{2};

/// About how many bytes the socket takes without blocking. Its buffer also counts its overhead.
size_t room_of(int socket) {
    std::array<uint32_t, SK_MEMINFO_VARS> info{};
    socklen_t size = sizeof info;
    if (::getsockopt(socket, SOL_SOCKET, SO_MEMINFO, info.data(), &size) != 0) return kStepBytes;
    const uint32_t capacity = info[SK_MEMINFO_SNDBUF];
    return (capacity - std::min(capacity, info[SK_MEMINFO_WMEM_QUEUED])) / 4 * 3;
}

/// Encrypts the pieces of one write, a step at a time.
class PlaintextWrite : public PieceWrite {
  public:
    using PieceWrite::PieceWrite;

    bool has_more_than(uint64_t bytes) const {
        uint64_t sum = 0;
        for (size_t i = next_; i < pieces_.size(); ++i)
            if (sum += size_of(pieces_[i]); sum - sent_ > bytes) return true;
        return false;
    }
    /// Encrypts up to `max_bytes`, and returns how many.
    base::Result<size_t> step(Session& session, size_t max_bytes) {
        const auto size = static_cast<size_t>(
            std::min<uint64_t>({size_of(pieces_[next_]) - sent_, max_bytes, kStepBytes}));
        const auto* range = std::get_if<FileRange>(&pieces_[next_]);
        ASSIGN_OR_RETURN(const base::View part,
                         range != nullptr ? next_from_file(*range, size) : next_from_memory(size));
        RETURN_IF_ERROR(session.write(part));
        sent_ += part.size();
        skip_sent();
        return part.size();
    }

  private:
    base::Result<base::View> next_from_memory(size_t size) const {
        return std::get<base::Slice>(pieces_[next_]).bytes().subspan(sent_, size);
    }
    /// The bytes are valid until the thread's next call.
    base::Result<base::View> next_from_file(const FileRange& range, size_t size) const {
        thread_local base::Bytes buffer(kStepBytes);
        ASSIGN_OR_RETURN(const size_t read, range.file->read_at(range.position + sent_,
                                                                std::span(buffer).first(size)));
        if (read == 0) return truncated_error(range);
        return base::View(buffer).first(read);
    }
};

/// The state that outstanding operations keep alive after the stream is destroyed.
class Link : public std::enable_shared_from_this<Link> {
  public:
    Link(std::unique_ptr<Stream> below, std::unique_ptr<Session> session)
        : below_(std::move(below)), session_(std::move(session)) {}

    Stream& below() { return *below_; }
    Session& session() { return *session_; }

    void read_some(base::MutableView to, base::Function<void(base::Result<size_t>)> done) {
        CHECK(below_->shard().here() && !reader_ && !to.empty());
        reader_.emplace(Reader{to, std::move(done)});
        if (auto result = try_to_read())
            below_->shard().post(
                [self = shared_from_this(), result = *result] { self->finish_reading(result); });
    }

    void write(std::vector<Piece> pieces, base::Function<void(base::Status)> done) {
        CHECK(below_->shard().here() && !writer_);
        writer_.emplace(std::move(pieces), std::move(done));
        if (auto result = encrypt())
            below_->shard().post(
                [self = shared_from_this(), result = *result] { self->finish_writing(result); });
    }

    void end_writing() {
        CHECK(below_->shard().here() && !writer_);
        if (!below_->is_open()) return;
        session_->end_writing();
        ending_ = true;
        flush();
    }

  private:
    struct Reader {
        base::MutableView to;
        base::Function<void(base::Result<size_t>)> done;
    };

    /// Returns the result of the read, or nullopt if it is waiting for the peer.
    std::optional<base::Result<size_t>> try_to_read() {
        if (!below_->is_open()) return base::unavailable("closed");
        auto read = session_->read(reader_->to);
        flush();  // OpenSSL responds to some messages itself
        if (!read.ok()) return read.status();
        if (*read) return **read;
        below_->read_some(session_->input(),
                          [self = shared_from_this()](const base::Result<size_t>& bytes) {
                              self->received(bytes);
                          });
        return std::nullopt;
    }

    void received(const base::Result<size_t>& bytes) {
        if (!bytes.ok()) return finish_reading(bytes.status());
        session_->received(*bytes);
        if (auto result = try_to_read()) finish_reading(*result);
    }

    void finish_reading(const base::Result<size_t>& result) {
        if (!result.ok()) below_->close();
        auto done = std::move(reader_->done);
        reader_.reset();
        done(result);
    }

    /// Encrypts and sends one turn's worth of the write. Returns the result of the write, or
    /// nullopt if it continues after the send.
    std::optional<base::Status> encrypt() {
        if (!below_->is_open()) return base::unavailable("closed");
        size_t left = kMinTurnBytes;
        if (writer_->has_more_than(left))
            left = std::clamp(room_of(below_->descriptor()), kMinTurnBytes, kTurnBytes);
        while (!writer_->finished() && left > 0) {
            const auto bytes = writer_->step(*session_, left);
            if (!bytes.ok()) return bytes.status();
            left -= *bytes;
        }
        flush();
        if (!sending_) return base::ok();
        return std::nullopt;
    }

    void finish_writing(const base::Status& result) {
        if (!result.ok()) below_->close();
        auto done = writer_->take_done();
        writer_.reset();
        done(result);
    }

    void flush() {
        if (sending_) return;
        if (session_->output_bytes() == 0) {
            if (std::exchange(ending_, false)) below_->end_writing();
            return;
        }
        sending_ = true;
        below_->write(
            {base::Slice(session_->take_output())},
            [self = shared_from_this()](const base::Status& result) { self->sent(result); });
    }

    void sent(const base::Status& result) {
        sending_ = false;
        if (!result.ok()) {
            if (writer_) finish_writing(result);
            return;
        }
        flush();
        if (!writer_ || sending_) return;
        if (writer_->finished()) return finish_writing(base::ok());
        if (auto failed = encrypt()) finish_writing(*failed);
    }

    std::unique_ptr<Stream> below_;
    std::unique_ptr<Session> session_;
    std::optional<Reader> reader_;
    std::optional<PlaintextWrite> writer_;
    bool sending_ = false;
    bool ending_ = false;  // shut down writing once everything is sent
};

class SecureStream final : public Stream {
  public:
    SecureStream(std::unique_ptr<Stream> below, std::unique_ptr<Session> session)
        : link_(std::make_shared<Link>(std::move(below), std::move(session))) {
        if (link_->session().revocable()) watch_revocation();
    }
    ~SecureStream() override { link_->below().close(); }

    Shard& shard() override { return link_->below().shard(); }
    void read_some(base::MutableView to, base::Function<void(base::Result<size_t>)> done) override {
        link_->read_some(to, std::move(done));
    }
    void write(std::vector<Piece> pieces, base::Function<void(base::Status)> done) override {
        link_->write(std::move(pieces), std::move(done));
    }
    void end_writing() override { link_->end_writing(); }
    void close() override { link_->below().close(); }
    bool is_open() const override { return link_->below().is_open(); }
    const std::string& peer() const override { return link_->below().peer(); }
    int descriptor() const override { return link_->below().descriptor(); }

  private:
    void watch_revocation() {
        revocation_timer_ = shard().after(kCheckRevocationEvery, [this] {
            const auto status = link_->session().check_revocation();
            if (status.ok()) return watch_revocation();
            spdlog::warn("connection from {} closed: {}", peer(), base::message(status));
            close();
        });
    }

    std::shared_ptr<Link> link_;
    std::unique_ptr<Timer> revocation_timer_;
};

class Handshake : public std::enable_shared_from_this<Handshake> {
  public:
    Handshake(std::unique_ptr<Stream> stream, std::unique_ptr<Session> session,
              HandshakeCallback done, bool as_server = false)
        : stream_(std::move(stream)),
          session_(std::move(session)),
          done_(std::move(done)),
          silent_(as_server) {}

    void start(std::chrono::milliseconds timeout) {
        stream_->shard().post([self = shared_from_this(), timeout] {
            self->timer_ = self->stream_->shard().after(timeout, [&expired = *self] {
                expired.timed_out_ = true;
                expired.stream_->close();
            });
            self->advance();
        });
    }

  private:
    void advance() {
        auto step = session_->handshake();
        if (session_->output_bytes() == 0) return after(step);
        stream_->write(
            {base::Slice(session_->take_output())},
            [self = shared_from_this(), step = std::move(step)](const base::Status& sent) {
                self->after(step.ok() && !sent.ok() ? base::Result<bool>(sent) : step);
            });
    }

    void after(const base::Result<bool>& step) {
        if (!step.ok()) return fail(step.status());
        if (*step) return succeed();
        stream_->read_some(session_->input(),
                           [self = shared_from_this()](const base::Result<size_t>& bytes) {
                               if (!bytes.ok()) return self->fail(bytes.status());
                               self->silent_ = self->silent_ && *bytes == 0;
                               self->session_->received(*bytes);
                               self->advance();
                           });
    }

    void fail(const base::Status& error) {
        timer_.reset();
        stream_->close();
        if (silent_) return done_(absl::CancelledError("TLS: the peer sent nothing"));
        done_(timed_out_ ? base::unavailable("TLS: the peer has not finished the handshake in time")
                         : error);
    }

    void succeed() {
        timer_.reset();
        auto peer = session_->peer_certificate();
        auto chain = session_->verified_chain();
        done_(Secured{std::make_unique<SecureStream>(std::move(stream_), std::move(session_)),
                      std::move(peer), std::move(chain)});
    }

    std::unique_ptr<Stream> stream_;
    std::unique_ptr<Session> session_;
    HandshakeCallback done_;
    std::unique_ptr<Timer> timer_;
    bool timed_out_ = false;
    bool silent_;  // the peer is a client that has sent no byte yet
};

}  // namespace

// A session holds references to the parts of its context that it needs.
void accept(const Context& context, std::unique_ptr<Stream> stream,
            std::chrono::milliseconds timeout, HandshakeCallback done) {
    std::make_shared<Handshake>(std::move(stream), Session::for_server(context), std::move(done),
                                true)
        ->start(timeout);
}

void connect(const Context& context, std::unique_ptr<Stream> stream, const std::string& host,
             std::chrono::milliseconds timeout, HandshakeCallback done,
             std::span<const std::string> protocols) {
    std::make_shared<Handshake>(std::move(stream), Session::for_client(context, host, protocols),
                                std::move(done))
        ->start(timeout);
}

}  // namespace io::tls
