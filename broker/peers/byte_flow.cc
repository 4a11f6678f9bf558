#include "broker/peers/byte_flow.h"

#include <grpcpp/support/byte_buffer.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/base/check.h"
#include "common/base/protobuf.h"
#include "proto/broker.pb.h"

namespace broker::rpc {

namespace {

/// Of one message: no more is read from a file ahead of who takes it.
constexpr uint64_t kPartBytes = 256 << 10;
/// For what is still being written when one end is closed.
constexpr std::chrono::milliseconds kPatience{10'000};

base::Status closed() { return base::unavailable("closed"); }

uint64_t size_of(const io::Piece& piece) {
    const auto* memory = std::get_if<base::Slice>(&piece);
    return memory != nullptr ? memory->size() : std::get<io::FileRange>(piece).size;
}

/// Memory as it is, and files through memory, as where they are sent without a descriptor.
base::Result<base::Slice> load(const io::Piece& piece, uint64_t from, uint64_t most) {
    const uint64_t size = std::min(size_of(piece) - from, most);
    if (const auto* memory = std::get_if<base::Slice>(&piece)) return memory->part(from, size);
    const auto& range = std::get<io::FileRange>(piece);
    const std::shared_ptr<std::byte[]> bytes(new std::byte[size]);
    ASSIGN_OR_RETURN(const size_t read,
                     range.file->read_at(range.position + from, {bytes.get(), size}));
    if (read == 0) return base::data_loss(range.file->path() + ": shorter than the part to send");
    return base::Slice(bytes, {bytes.get(), read});
}

/// Encoded as RelayedBytes.
grpc::ByteBuffer message_of(std::vector<base::Slice> part) {
    size_t size = 0;
    for (const auto& slice : part) size += slice.size();
    base::Bytes head;
    base::put_bytes_head(head, moldau::broker::v1::RelayedBytes::kBytesFieldNumber, size);
    part.insert(part.begin(), base::Slice(std::move(head)));
    return replication::streams::to_buffer(part);
}

class FlowStream final : public io::Stream {
  public:
    FlowStream(std::shared_ptr<ByteFlow> flow, std::string peer)
        : flow_(std::move(flow)), peer_(std::move(peer)) {}
    ~FlowStream() override { flow_->close(); }

    io::Shard& shard() override { return flow_->home(); }
    void read_some(base::MutableView to, base::Function<void(base::Result<size_t>)> done) override {
        flow_->read_some(to, std::move(done));
    }
    void write(std::vector<io::Piece> pieces, base::Function<void(base::Status)> done) override {
        flow_->write(std::move(pieces), std::move(done));
    }
    void end_writing() override { flow_->end_writing(); }
    void close() override { flow_->close(); }
    bool is_open() const override { return flow_->is_open(); }
    const std::string& peer() const override { return peer_; }

  private:
    const std::shared_ptr<ByteFlow> flow_;
    const std::string peer_;
};

}  // namespace

std::unique_ptr<io::Stream> stream_of(std::shared_ptr<ByteFlow> flow, std::string peer) {
    return std::make_unique<FlowStream>(std::move(flow), std::move(peer));
}

ByteFlow::ByteFlow(io::Shard& home)
    : home_(home),
      in_(std::make_unique<grpc::ByteBuffer>()),
      out_(std::make_unique<grpc::ByteBuffer>()) {}

ByteFlow::~ByteFlow() = default;

void ByteFlow::read_done(bool ok) {
    home_.post([self = shared_from_this(), ok] { self->received(ok); });
}

void ByteFlow::write_done(bool ok) {
    home_.post([self = shared_from_this(), ok] { self->sent(ok); });
}

void ByteFlow::read_some(base::MutableView to, base::Function<void(base::Result<size_t>)> done) {
    CHECK(home_.here() && !reader_ && !to.empty());
    reader_ = Reader{to, std::move(done)};
    home_.post([self = shared_from_this()] { self->serve_reader(); });
}

void ByteFlow::serve_reader() {
    if (!reader_) return;
    base::Result<size_t> read = closed_ ? size_t{0} : copy_received(reader_->to);
    if (*read == 0) {
        if (closed_) read = closed();
        else if (!ended_) return receive();
        else if (!why_.ok()) read = why_;
    }
    auto done = std::move(reader_->done);
    reader_.reset();
    done(std::move(read));
}

void ByteFlow::receive() {
    if (over_ || ended_ || std::exchange(receiving_, true)) return;
    start_read(in_.get());
}

void ByteFlow::received(bool ok) {
    receiving_ = false;
    if (!ok) return no_more_input();
    const bool read = take_message();
    if (!read) cancel();  // no broker sends such a thing
    if (!read || closed_ || cut_) {
        drop_message();
        // Its end is told by a read only.
        return receive();
    }
    serve_reader();
}

/// The one field of a RelayedBytes, which is left in the pieces in which it came.
bool ByteFlow::take_message() {
    unread_ = {};
    const size_t size = in_->Length();
    if (!message_.take(*in_).ok()) return false;
    if (size == 0) return true;
    base::FieldReader fields{base::Pieces(std::span(message_.pieces()))};
    if (!fields.next() || fields.remaining() > 0 ||
        fields.tag() != base::bytes_tag(moldau::broker::v1::RelayedBytes::kBytesFieldNumber))
        return false;
    unread_ = fields.content();
    return true;
}

void ByteFlow::drop_message() {
    unread_ = {};
    message_.clear();
}

size_t ByteFlow::copy_received(base::MutableView to) {
    const size_t count = std::min(to.size(), unread_.size());
    unread_.take(count).copy(to.first(count));
    return count;
}

void ByteFlow::write(std::vector<io::Piece> pieces, base::Function<void(base::Status)> done) {
    CHECK(home_.here() && !writer_ && !ending_);
    writer_ = std::move(done);
    pieces_.assign(std::make_move_iterator(pieces.begin()), std::make_move_iterator(pieces.end()));
    send();
}

base::Result<std::vector<base::Slice>> ByteFlow::take_part() {
    std::vector<base::Slice> part;
    for (uint64_t bytes = 0; bytes < kPartBytes && !pieces_.empty();) {
        ASSIGN_OR_RETURN(auto next, load(pieces_.front(), taken_, kPartBytes - bytes));
        bytes += next.size();
        taken_ += next.size();
        if (taken_ == size_of(pieces_.front())) {
            pieces_.pop_front();
            taken_ = 0;
        }
        if (!next.empty()) part.push_back(std::move(next));
    }
    return part;
}

void ByteFlow::send() {
    if (cut_) return;
    base::Result<std::vector<base::Slice>> part = closed();
    if (!over_) part = take_part();
    if (!part.ok() || part->empty()) {
        home_.post([self = shared_from_this(), how = part.status()] { self->written(how); });
        return;
    }
    *out_ = message_of(*std::move(part));
    sending_ = true;
    start_write(out_.get());
}

void ByteFlow::sent(bool ok) {
    sending_ = false;
    out_->Clear();
    if (ok && !pieces_.empty()) return send();
    written(ok ? base::ok() : base::unavailable("the peer disconnected"));
}

void ByteFlow::written(const base::Status& how) {
    pieces_.clear();
    taken_ = 0;
    if (ending_) finish_writing();
    if (auto done = std::exchange(writer_, nullptr)) done(how);
}

void ByteFlow::end_writing() {
    ending_ = true;
    if (!sending_ && pieces_.empty()) finish_writing();
}

void ByteFlow::input_ended(const base::Status& why) {
    if (std::exchange(ended_, true)) return;
    why_ = why;
    home_.post([self = shared_from_this()] {
        self->serve_reader();
        if (self->cut_ && self->writer_ && !self->sending_) self->written(closed());
    });
}

void ByteFlow::close() {
    if (std::exchange(closed_, true)) return;
    drop_message();
    // Nobody waits for it any more, but it goes on.
    if (auto done = std::exchange(writer_, nullptr))
        home_.post([done = std::move(done)]() mutable { done(closed()); });
    if (reader_) home_.post([self = shared_from_this()] { self->serve_reader(); });
    end_writing();
    if (over_) return;
    receive();
    timer_ = home_.after(kPatience, [this] { give_up(); });
}

void ByteFlow::give_up() {
    if (over_) return;
    cancel();
    receive();
}

void ByteFlow::cut_off(std::chrono::milliseconds breaks_after) {
    if (over_ || std::exchange(cut_, true)) return;
    drop_message();
    timer_ = home_.after(breaks_after, [this] { give_up(); });
}

}  // namespace broker::rpc
