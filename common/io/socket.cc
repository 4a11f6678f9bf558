#include "common/io/socket.h"

#include <fcntl.h>
#include <netinet/tcp.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <optional>

#include "common/base/check.h"
#include "common/io/connect.h"
#include "common/io/errno_status.h"
#include "common/io/event_loop.h"
#include "common/io/piece_write.h"
#include "common/io/tcp_stream.h"

namespace io {

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;

/// Bytes that one connection may send before the others of its shard have their turn.
constexpr uint64_t kTurnBytes = 1 << 20;
constexpr uint64_t kBufferBytes = 256 << 10;

using ReadCallback = base::Function<void(base::Result<size_t>)>;

/// The pieces of one write, on their way into a socket that does not block.
class Outgoing : public PieceWrite {
  public:
    using PieceWrite::PieceWrite;

    /// Sends some bytes, at most about `most`; returns how many, 0 if the socket takes none now.
    base::Result<uint64_t> send(int socket, uint64_t most);

  private:
    base::Result<uint64_t> send_memory(int socket);
    base::Result<uint64_t> send_file(int socket, int file, const FileRange& range, uint64_t most);
    base::Result<uint64_t> send_buffered(int socket, const FileRange& range);

    base::Bytes buffer_;
    base::View buffered_;  // the part of buffer_ still to send, of pieces_[next_] from sent_ on
};

base::Result<uint64_t> would_block_or(const char* what) {
    if (errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR) return uint64_t{0};
    return errno_status(errno, what);
}

base::Result<uint64_t> Outgoing::send(int socket, uint64_t most) {
    const auto* range = std::get_if<FileRange>(&pieces_[next_]);
    if (!range) return send_memory(socket);
    const auto file = buffered_.empty() ? range->file->descriptor() : BorrowedDescriptor();
    auto sent = file.number >= 0 ? send_file(socket, file.number, *range, most)
                                 : send_buffered(socket, *range);
    if (sent.ok()) sent_ += *sent;
    skip_sent();
    return sent;
}

base::Result<uint64_t> Outgoing::send_memory(int socket) {
    std::array<iovec, 64> vectors;
    size_t count = 0, at = next_;
    for (; at < pieces_.size() && count < vectors.size(); ++at) {
        const auto* slice = std::get_if<base::Slice>(&pieces_[at]);
        if (!slice) break;
        base::View rest = slice->bytes().subspan(at == next_ ? sent_ : 0);
        vectors[count++] = {const_cast<std::byte*>(rest.data()), rest.size()};
    }
    msghdr message{};
    message.msg_iov = vectors.data();
    message.msg_iovlen = count;
    // With more to come, a header need not go out in a packet of its own.
    int more = at < pieces_.size() ? MSG_MORE : 0;
    ssize_t n = ::sendmsg(socket, &message, MSG_NOSIGNAL | MSG_DONTWAIT | more);
    if (n < 0) return would_block_or("send");
    for (auto left = static_cast<uint64_t>(n); left > 0; skip_sent()) {
        uint64_t taken = std::min(left, size_of(pieces_[next_]) - sent_);
        sent_ += taken;
        left -= taken;
    }
    return static_cast<uint64_t>(n);
}

base::Result<uint64_t> Outgoing::send_file(int socket, int file, const FileRange& range,
                                           uint64_t most) {
    auto offset = static_cast<off_t>(range.position + sent_);
    size_t count = std::min(range.size - sent_, most);
    ssize_t n = ::sendfile(socket, file, &offset, count);
    if (n < 0) return would_block_or("send file");
    if (n == 0) return truncated_error(range);
    return static_cast<uint64_t>(n);
}

base::Result<uint64_t> Outgoing::send_buffered(int socket, const FileRange& range) {
    if (buffered_.empty()) {
        buffer_.resize(std::min(range.size - sent_, kBufferBytes));
        ASSIGN_OR_RETURN(size_t read, range.file->read_at(range.position + sent_, buffer_));
        if (read == 0) return truncated_error(range);
        buffered_ = std::span(buffer_).first(read);
    }
    ssize_t n = ::send(socket, buffered_.data(), buffered_.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    if (n < 0) return would_block_or("send");
    buffered_ = buffered_.subspan(static_cast<size_t>(n));
    return static_cast<uint64_t>(n);
}

/// What outstanding operations keep alive when the stream itself is gone.
class Connection : public std::enable_shared_from_this<Connection> {
  public:
    Connection(Shard& shard, Descriptor socket)
        : shard_(shard), socket_(std::move(socket)), watch_(shard.loop()) {}

    base::Status start() {
        // A socket that broke already shows at the first read.
        ::fcntl(descriptor(), F_SETFL, ::fcntl(descriptor(), F_GETFL) | O_NONBLOCK);
        set_socket_option(descriptor(), IPPROTO_TCP, TCP_NODELAY, 1);
        set_socket_option(descriptor(), SOL_SOCKET, SO_KEEPALIVE, 1);
        peer_ = peer_of(descriptor());
        return watch_.start(descriptor());
    }

    Shard& shard() { return shard_; }
    const std::string& peer() const { return peer_; }
    int descriptor() const { return socket_.get(); }
    bool is_open() const { return socket_.is_open(); }
    void close() {
        if (!is_open()) return;
        watch_.stop();
        ::close(socket_.release());
    }
    void end_writing() {
        CHECK(shard_.here() && !writing_);
        if (is_open()) ::shutdown(descriptor(), SHUT_WR);  // what broke shows at the next read
    }

    void read_some(base::MutableView to, ReadCallback done) {
        CHECK(shard_.here() && !reading_ && !to.empty());
        reading_ = true;
        watch_.when_readable([self = shared_from_this(), to, done = std::move(done)]() mutable {
            self->receive(to, std::move(done));
        });
    }

    void write(std::vector<Piece> pieces, base::Function<void(base::Status)> done) {
        CHECK(shard_.here() && !writing_);
        writing_.emplace(std::move(pieces), std::move(done));
        // The first try is made at once; its end is told from the loop all the same.
        const auto end = send_a_turn();
        if (!end) return;
        if (end->ok()) shard_.post([self = shared_from_this()] { self->finish(base::ok()); });
        else shard_.post([self = shared_from_this(), end = *end] { self->finish(end); });
    }

  private:
    void receive(base::MutableView to, ReadCallback done) {
        reading_ = false;
        if (!is_open()) return done(base::unavailable("closed"));
        const ssize_t received = ::recv(descriptor(), to.data(), to.size(), 0);
        if (received >= 0) {
            const auto bytes = static_cast<size_t>(received);
            // Saves the read that would only fail with EAGAIN.
            if (bytes > 0 && bytes < to.size() && watch_.short_read_drains()) watch_.set_drained();
            return done(bytes);
        }
        const int error = errno;
        if (error == EAGAIN) watch_.set_drained();
        if (error == EAGAIN || error == EINTR) return read_some(to, std::move(done));
        close();
        done(errno_status(error, "receive"));
    }

    /// Sends until the socket takes no more, or for one turn. The status if the write has ended;
    /// otherwise it goes on by itself.
    std::optional<base::Status> send_a_turn() {
        if (!is_open()) return base::unavailable("closed");
        for (uint64_t turn = kTurnBytes; !writing_->finished();) {
            auto sent = writing_->send(descriptor(), turn);
            if (!sent.ok()) return sent.status();
            if (*sent == 0) {
                watch_.when_writable([self = shared_from_this()] { self->go_on(); });
                return std::nullopt;
            }
            turn -= std::min(turn, *sent);
            if (turn > 0 || writing_->finished()) continue;
            shard_.post([self = shared_from_this()] { self->go_on(); });
            return std::nullopt;
        }
        return base::ok();
    }

    void go_on() {
        if (auto end = send_a_turn()) finish(*end);
    }

    void finish(const base::Status& status) {
        if (!status.ok()) close();
        auto done = writing_->take_done();
        writing_.reset();
        done(status);
    }

    Shard& shard_;
    Descriptor socket_;
    Watch watch_;
    std::string peer_;
    bool reading_ = false;
    std::optional<Outgoing> writing_;
};

class TcpStream : public Stream {
  public:
    explicit TcpStream(std::shared_ptr<Connection> connection)
        : connection_(std::move(connection)) {}
    ~TcpStream() override { connection_->close(); }

    Shard& shard() override { return connection_->shard(); }
    void read_some(base::MutableView to, base::Function<void(base::Result<size_t>)> done) override {
        connection_->read_some(to, std::move(done));
    }
    void write(std::vector<Piece> pieces, base::Function<void(base::Status)> done) override {
        connection_->write(std::move(pieces), std::move(done));
    }
    void end_writing() override { connection_->end_writing(); }
    void close() override { connection_->close(); }
    bool is_open() const override { return connection_->is_open(); }
    const std::string& peer() const override { return connection_->peer(); }
    int descriptor() const override { return connection_->descriptor(); }

  private:
    std::shared_ptr<Connection> connection_;
};

}  // namespace

std::string text_of(const tcp::endpoint& endpoint) {
    auto address = endpoint.address();
    if (address.is_v6() && address.to_v6().is_v4_mapped())
        address = asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
    std::string host = address.to_string();
    if (address.is_v6()) host = "[" + host + "]";
    return host + ":" + std::to_string(endpoint.port());
}

std::string peer_of(int socket) {
    tcp::endpoint peer;
    auto size = static_cast<socklen_t>(peer.capacity());
    return text_of(::getpeername(socket, peer.data(), &size) == 0 ? peer : tcp::endpoint());
}

Descriptor open_socket(const tcp::endpoint& endpoint) {
    const int family = endpoint.protocol().family();
    return Descriptor(::socket(family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
}

bool set_socket_option(int socket, int level, int name, int value) {
    return ::setsockopt(socket, level, name, &value, sizeof value) == 0;
}

base::Result<std::unique_ptr<Stream>> adopt(Shard& shard, Descriptor socket) {
    auto connection = std::make_shared<Connection>(shard, std::move(socket));
    if (const auto status = connection->start(); !status.ok())
        return base::unavailable(base::message(status));
    return std::make_unique<TcpStream>(std::move(connection));
}

}  // namespace io
