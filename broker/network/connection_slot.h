#pragma once
#include <chrono>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "broker/network/connection.h"
#include "broker/requests/quotas.h"

namespace broker {

/// The destination of one request's response. A handler that drops it without responding has a bug;
/// the connection is then closed, so that the client does not wait forever.
class Connection::Slot : public Responder {
  public:
    /// `limited`: the call if its time counts against a quota, or else null.
    Slot(std::shared_ptr<Connection> connection, Pipeline<Response>::Slot ticket,
         const kafka::Api& api, CallPtr limited = nullptr)
        : connection_(std::move(connection)),
          ticket_(ticket),
          api_(api),
          limited_(std::move(limited)) {}

    ~Slot() override {
        if (connection_) connection_->close("a request got no response");
    }

    void respond(kafka::Encoded frame,
                 std::vector<std::vector<storage::FileSlice>> files) override {
        CHECK(files.size() == frame.splices.size());
        Response out{.pieces = {}, .memory_bytes = frame.bytes.size()};
        if (!reserve(out)) return repeat_later(out.memory_bytes);
        const base::Slice whole(std::move(frame.bytes));
        size_t from = 0;
        for (size_t i = 0; i < files.size(); ++i) {
            const size_t to = frame.splices[i].position;
            if (to > from) out.pieces.emplace_back(whole.part(from, to - from));
            from = to;
            for (auto& f : files[i]) {
                out.file_bytes += f.size;
                out.pieces.emplace_back(io::FileRange{std::move(f.file), f.position, f.size});
            }
        }
        if (from < whole.size()) out.pieces.emplace_back(whole.part(from, whole.size() - from));
        finish(std::move(out));
    }
    void respond(Frame frame) override {
        Response out{.pieces = {}, .memory_bytes = frame.bytes.size()};
        for (auto& piece : with_length(std::move(frame))) out.pieces.emplace_back(std::move(piece));
        finish(std::move(out));
    }
    void no_response() override {
        connection_->leader_view_->pin();  // clients don't read a connection with acks=0
        finish(std::nullopt);
    }
    int32_t throttle_ms(int32_t ms) override {
        return limited_ ? broker::throttle_ms(*limited_, busy(), ms) : ms;
    }
    void pause(std::chrono::milliseconds time) override { connection_->pause(time); }
    void run_exclusively(base::Function<void()> then) override {
        const auto connection = connection_;  // `then` may finish this request
        connection->run_exclusively(ticket_, std::move(then));
    }
    void close(const std::string& why) override {
        std::exchange(connection_, nullptr)->refuse(why);
    }
    bool is_open() const override { return connection_->open_; }
    /// Counts a produce against the connection's window until it is finished.
    void begin_produce(const Frame& frame) {
        produce_bytes_ = frame.bytes.size();
        connection_->produce_window_.begin(produce_bytes_);
        if (!frame.hold) memory_ = connection_->services_.memory.pipelines.charge(produce_bytes_);
    }
    /// Keeps the request, so that a large response for which there is no memory can be dropped and
    /// built again. The second time it has `response_memory`.
    void allow_repeat(Frame& frame, const kafka::Request& request, io::MemoryHold response_memory) {
        memory_ = std::move(response_memory);
        if (!memory_) request_ = {{frame.memory, frame.bytes, std::move(frame.hold)}, request};
    }
    /// The handler has returned to the event loop; the response may follow later.
    void on_handler_returned() {
        if (limited_) spend_request_time(*limited_, busy());
        handled_ = true;
    }

  private:
    /// Returns false if the response has to wait for memory. Only a connection's sole request does,
    /// because those behind it might hold the memory.
    bool reserve(Response& response) {
        constexpr size_t max_small_bytes = 16 << 10;
        Memory& memory = connection_->services_.memory;
        if (request_ && response.memory_bytes > max_small_bytes && is_open() &&
            connection_->pipeline_.size() == 1) {
            memory_ = memory.responses.reserve(response.memory_bytes);
            if (!memory_) return false;
        }
        response.blocks_others = memory_ && produce_bytes_ == 0;
        response.hold = response.blocks_others ? std::move(memory_)
                                               : memory.pipelines.charge(response.memory_bytes);
        return true;
    }
    void repeat_later(size_t response_bytes) {
        std::exchange(connection_, nullptr)
            ->repeat_later(ticket_, *std::exchange(request_, std::nullopt), response_bytes);
    }
    /// The event loop time spent since the last call. Time spent in later continuations is not
    /// measured.
    std::chrono::nanoseconds busy() {
        if (handled_) return {};
        const auto now = std::chrono::steady_clock::now();
        return now - std::exchange(counted_until_, now);
    }
    void finish(std::optional<Response> response) {
        const auto connection = std::exchange(connection_, nullptr);
        connection->local_.counters.answered(api_, std::chrono::steady_clock::now() - start_time_);
        if (api_.key == kafka::ApiKey::fetch) connection->fetches_by_quota_ = false;
        if (produce_bytes_ > 0)
            connection->produce_window_.complete(produce_bytes_, connection->local_.shard.now());
        request_.reset();
        memory_ = {};
        connection->finish(ticket_, std::move(response));
    }

    std::shared_ptr<Connection> connection_;
    const Pipeline<Response>::Slot ticket_;
    const kafka::Api& api_;
    const std::chrono::steady_clock::time_point start_time_ = std::chrono::steady_clock::now();
    const CallPtr limited_;
    std::chrono::steady_clock::time_point counted_until_ = start_time_;
    size_t produce_bytes_ = 0;
    std::optional<Held> request_;  // if it may be repeated
    io::MemoryHold memory_;        // of a small produce, or for the response
    bool handled_ = false;
};

}  // namespace broker
