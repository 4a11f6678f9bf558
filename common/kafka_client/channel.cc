#include "common/kafka_client/channel.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "common/base/check.h"
#include "common/base/endian.h"
#include "common/kafka_client/transport.h"

namespace kafka_client {
namespace {

/// A longer read would delay the other work of the shard.
constexpr size_t max_read_bytes = size_t{1} << 20;
/// A response that grows by this much per timeout is given more time. Otherwise a large fetch over
/// a slow network would never complete.
constexpr size_t min_progress_bytes = size_t{256} << 10;
/// Bounds the effect of a wrong throttle_time_ms.
constexpr std::chrono::milliseconds max_throttle = std::chrono::minutes(5);

/// Whether these bytes, read as a frame's size, are an alert of TLS 1.0 or later.
bool is_tls_alert(base::View bytes) {
    constexpr std::byte alert{21}, version{3};
    return bytes[0] == alert && bytes[1] == version;
}

}  // namespace

Channel::Channel(std::unique_ptr<io::Stream> stream, Endpoint peer,
                 std::shared_ptr<const Settings> settings, bool watches_idle, Events events)
    : stream_(std::move(stream)),
      peer_(std::move(peer)),
      settings_(std::move(settings)),
      watches_idle_(watches_idle),
      events_(std::move(events)) {}

void Channel::send(Call call, kafka::Version version) {
    CHECK(stream_ != nullptr);
    last_correlation_id_ = last_correlation_id_ % std::numeric_limits<int32_t>::max() + 1;
    const std::string& client_id = settings_->client_id;
    kafka::Encoded frame =
        call.encode(version, kafka::detail::request_headroom(*call.api, version, client_id));
    kafka::detail::fill_request_head(frame, *call.api, version, last_correlation_id_, client_id);
    unwritten_.emplace_back(base::Slice(std::move(frame.bytes)));
    in_flight_.push_back({std::move(call), version, last_correlation_id_});
    if (in_flight_.size() == 1) start_timer();
    flush();
    read();
}

std::vector<Call> Channel::close() {
    stream_.reset();
    timer_.reset();
    std::vector<Call> calls;
    for (InFlight& one : std::exchange(in_flight_, {})) calls.push_back(std::move(one.call));
    return calls;
}

std::unique_ptr<io::Stream> Channel::release_stream() {
    CHECK(in_flight_.empty() && !is_reading_ && !is_writing_);
    return std::move(stream_);
}

void Channel::flush() {
    if (is_writing_ || unwritten_.empty()) return;
    is_writing_ = true;
    stream_->write(std::exchange(unwritten_, {}),
                   [self = shared_from_this()](const base::Status& status) {
                       self->is_writing_ = false;
                       if (!self->stream_) return;
                       if (status.ok()) self->flush();
                       else self->fail(broken_error(self->peer_, status));
                   });
}

void Channel::read() {
    if (!stream_ || is_reading_ || (in_flight_.empty() && !watches_idle_)) return;
    is_reading_ = true;
    const base::MutableView rest =
        (frame_.memory ? frame_.bytes : base::MutableView(size_bytes_)).subspan(filled_);
    stream_->read_some(
        rest.first(std::min(rest.size(), max_read_bytes)),
        [self = shared_from_this()](const base::Result<size_t>& bytes) { self->on_read(bytes); });
}

void Channel::on_read(const base::Result<size_t>& bytes) {
    is_reading_ = false;
    if (!stream_) return;
    if (!bytes.ok()) return fail(with_remedy(broken_error(peer_, bytes.status())));
    if (*bytes == 0) return fail(with_remedy(closed_error(peer_)));
    filled_ += *bytes;
    received_since_timer_ += *bytes;
    if (frame_.memory) {
        if (filled_ == frame_.bytes.size()) end_frame();
    } else if (filled_ == size_bytes_.size()) {
        if (const base::Status status = begin_frame(); !status.ok()) return fail(status);
    }
    read();
}

base::Status Channel::begin_frame() {
    if (is_tls_alert(size_bytes_))
        return base::data_loss(peer_.text() + " speaks TLS\n" + settings_->remedies.security);
    const auto signed_size = base::load_be<int32_t>(size_bytes_.data());
    const auto size = static_cast<size_t>(signed_size);
    if (signed_size < static_cast<int32_t>(sizeof(int32_t)) || size > settings_->max_response_bytes)
        return unreadable_error(peer_, "a frame of " + std::to_string(signed_size) + " bytes");
    if (in_flight_.empty()) return unreadable_error(peer_, "response without a request");
    frame_.memory.reset(new std::byte[size]);
    frame_.bytes = {frame_.memory.get(), size};
    filled_ = 0;
    return base::ok();
}

void Channel::end_frame() {
    Body body = std::exchange(frame_, {});
    filled_ = 0;
    InFlight& oldest = in_flight_.front();
    base::View message = body.bytes;
    const auto id = kafka::read_response_header(message, *oldest.call.api, oldest.version);
    if (!id.ok()) return fail(unreadable_error(peer_, base::message(id.status())));
    if (*id != oldest.correlation_id)
        return fail(unreadable_error(peer_, "response to another request"));
    body.bytes = body.bytes.last(message.size());
    body.version = oldest.version;
    const auto throttle_time_ms = oldest.call.decode(std::move(body));
    if (!throttle_time_ms.ok())
        return fail(unreadable_error(peer_, base::message(throttle_time_ms.status())));

    Call call = std::move(oldest.call);
    in_flight_.pop_front();
    was_served_ = was_served_ || call.api->key != kafka::ApiKey::api_versions;
    timer_.reset();
    const auto throttle =
        std::clamp(std::chrono::milliseconds(*throttle_time_ms), {}, max_throttle);
    // A broker starts on a request only after its previous response, and after the throttle time.
    if (!in_flight_.empty()) start_timer(throttle);
    events_.on_response(std::move(call), throttle);
}

void Channel::start_timer(std::chrono::milliseconds throttle) {
    received_since_timer_ = 0;
    if (settings_->request_timeout.count() == 0) return;
    const auto timeout = settings_->request_timeout + in_flight_.front().call.options.wait;
    timer_ =
        stream_->shard().after(timeout + throttle, [this] { shared_from_this()->on_timeout(); });
}

void Channel::on_timeout() {
    if (received_since_timer_ >= min_progress_bytes) return start_timer();
    fail(timeout_error(peer_));
}

/// A broker disconnects, without a response, a client that lacks TLS or has not logged in.
base::Status Channel::with_remedy(const base::Status& disconnect) const {
    if (was_served_ || settings_->access.tls || frame_.memory) return disconnect;
    return base::unavailable(base::message(disconnect) + "\nDoes it want TLS or a log-in? " +
                             settings_->remedies.security);
}

void Channel::fail(const base::Status& status) { events_.on_failure(status, close()); }

}  // namespace kafka_client
