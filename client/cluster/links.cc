#include "client/cluster/links.h"

#include <grpc/grpc.h>
#include <grpcpp/channel.h>
#include <grpcpp/client_context.h>
#include <grpcpp/create_channel.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/security/credentials.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/channel_arguments.h>
#include <grpcpp/support/status.h>

#include <atomic>
#include <cstdlib>
#include <utility>

#include "client/cluster/buffers.h"
#include "client/cluster/clock.h"
#include "client/cluster/fork.h"
#include "client/wire/messages.h"
#include "client/wire/methods.h"
#include "common/io/transport/connection.h"

namespace client {

namespace {

/// Brokers serve 256 concurrent calls per connection, and queue the rest.
constexpr long kMaxCallsPerChannel = 128;
// A reply holds at least one batch, whatever its size.
constexpr int kMaxMessageBytes = 128 << 20;
constexpr std::chrono::seconds kProbeTimeout{10};

std::shared_ptr<grpc::Channel> connect(const std::string& address,
                                       const std::shared_ptr<grpc::ChannelCredentials>& credentials,
                                       grpc::ChannelArguments arguments = {}) {
    for (const auto& [name, value] : transport::connection_arguments())
        arguments.SetInt(name, value);
    arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
    arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
    arguments.SetInt(GRPC_ARG_SERVICE_CONFIG_DISABLE_RESOLUTION, 1);
    arguments.SetInt(GRPC_ARG_ENABLE_RETRIES, 0);
    arguments.SetInt(GRPC_ARG_HTTP2_MAX_FRAME_SIZE, transport::bulk_frame_bytes);
    // Detects a hung broker after five seconds.
    arguments.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS,
                     static_cast<int>(transport::client_keepalive_time.count()));
    arguments.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, 3000);
    arguments.SetInt(GRPC_ARG_INITIAL_RECONNECT_BACKOFF_MS, 100);
    arguments.SetInt(GRPC_ARG_MAX_RECONNECT_BACKOFF_MS, 1000);
    arguments.SetInt(GRPC_ARG_MIN_RECONNECT_BACKOFF_MS, 3000);  // the connect timeout
    // By default an unresponsive name server blocks calls for two minutes.
    arguments.SetInt(GRPC_ARG_DNS_ARES_QUERY_TIMEOUT_MS, 3000);
    arguments.SetMaxReceiveMessageSize(kMaxMessageBytes);
    arguments.SetMaxSendMessageSize(-1);
    return grpc::CreateCustomChannel(
        address, credentials ? credentials : grpc::InsecureChannelCredentials(), arguments);
}

class PendingCall final : public Call {
  public:
    void cancel() override {
        cancelled = true;
        context.TryCancel();
    }

    const std::string& address() const override { return to; }

    std::string to;
    std::atomic<bool> cancelled{false};
    grpc::ClientContext context;
    grpc::ByteBuffer request;
    grpc::ByteBuffer reply;
};

/// `done` also learns whether the call was cancelled, which says nothing about the broker.
std::shared_ptr<Call> start_call(
    const Link& link, const char* method, const base::Bytes& request,
    std::chrono::milliseconds timeout,
    std::function<void(base::Result<base::Bytes>, bool cancelled)> done) {
    const auto call = std::make_shared<PendingCall>();
    call->to = link.address;
    call->context.set_deadline(std::chrono::system_clock::now() + timeout);
    call->request = buffer_of(request);
    auto on_done = [call, done = std::move(done)](const grpc::Status& grpc_status) {
        const auto status = status_of(grpc_status);
        if (status.ok()) done(received(call->reply).whole(), call->cancelled);
        else done(status, call->cancelled);
    };
    grpc::GenericStub(link.channel)
        .UnaryCall(&call->context, method, {}, &call->request, &call->reply, std::move(on_done));
    return call;
}

/// gRPC stops its threads when the last channel is destroyed, and frees memory twice if that
/// happens on one of those threads, as when a finished call holds the last reference. So one
/// unconnected channel is kept forever.
void keep_threads() {
    struct Kept {
        const std::shared_ptr<grpc::Channel> channel = grpc::CreateChannel("", nullptr);
        PendingCall call;
    };
    static Kept* const kept = [] {
        auto* const out = new Kept;
        PendingCall& call = out->call;
        call.request = buffer_of({});
        grpc::GenericStub(out->channel)
            .UnaryCall(&call.context, "/", {}, &call.request, &call.reply, [](const auto&) {});
        return out;
    }();
    static_cast<void>(kept);
}

/// Makes glibc retain up to 64 MB of freed memory for reuse. Otherwise the memory of every received
/// message is mapped and unmapped, which costs a consumer as much as all its other work. Programs
/// that tune their allocator keep their settings.
void keep_freed_memory() {
    // glibc raises its thresholds to the largest freed block of up to 32 MiB. This block's pages
    // are never touched.
    constexpr size_t max_block_bytes = (32 << 20) - (64 << 10);
    static const bool done = [] {
        void* volatile block = std::malloc(max_block_bytes);
        std::free(block);
        return true;
    }();
    static_cast<void>(done);
}

void prepare_grpc() {
    note_use_of_grpc();
    keep_threads();
    keep_freed_memory();
}

}  // namespace

Links::Links(Addresses addresses, std::shared_ptr<grpc::ChannelCredentials> credentials)
    : credentials_(std::move(credentials)), addresses_(std::move(addresses)) {}

Link Links::link_for(int32_t broker) {
    prepare_grpc();
    const std::scoped_lock lock(mutex_);
    const auto now = monotonic_ms();
    return link_to(addresses(now).address_for(broker, now));
}

Link Links::link_for_produce_stream(const Link& link) const {
    if (credentials_ != nullptr) return link;
    grpc::ChannelArguments arguments;
    arguments.SetInt(GRPC_ARG_HTTP2_HPACK_TABLE_SIZE_DECODER,
                     transport::produce_stream_table_bytes);
    return {link.address, connect(link.address, nullptr, arguments)};
}

Addresses& Links::addresses(base::InstantMs now) {
    addresses_.avoid(liveness_.isolated(now));
    return addresses_;
}

Link Links::link_to(const std::string& address) {
    auto& channel = channels_[address];
    if (channel == nullptr || channel.use_count() > kMaxCallsPerChannel)
        channel = connect(address, credentials_);
    return {address, channel};
}

bool Links::is_detour(int32_t broker, const std::string& address) {
    const std::scoped_lock lock(mutex_);
    const auto now = monotonic_ms();
    return addresses(now).is_detour(broker, address, now);
}

void Links::update_brokers(const std::map<int32_t, std::string>& brokers) {
    const std::scoped_lock lock(mutex_);
    addresses_.update_brokers(brokers);
    liveness_.identify(brokers);
}

void Links::record_result(const std::string& address, const base::Status& status) {
    const std::scoped_lock lock(mutex_);
    if (is_retriable(status)) addresses_.failed(address, monotonic_ms());
    else addresses_.responded(address);
}

void Links::rotate() {
    const std::scoped_lock lock(mutex_);
    addresses_.rotate();
}

bool Links::has_reached_any() {
    const std::scoped_lock lock(mutex_);
    return addresses_.has_reached_any();
}

std::shared_ptr<Call> Links::send(const char* method, const base::Bytes& request,
                                  std::chrono::milliseconds timeout, Done done) {
    const auto link = link_for(-1);
    return start_call(link, method, request, timeout,
                      [self = shared_from_this(), address = link.address, done = std::move(done)](
                          base::Result<base::Bytes> response, bool cancelled) {
                          if (!cancelled) self->record_result(address, response.status());
                          done(std::move(response));
                      });
}

Links::NextProbe Links::next_probe(base::InstantMs interval_ms, base::InstantMs now) {
    const std::scoped_lock lock(mutex_);
    if (addresses_.is_single_broker()) return {.next_at = now + Liveness::overdue_ms};
    if (const auto due_at = liveness_.due_at(interval_ms); now < due_at) return {.next_at = due_at};
    return {.address = liveness_.start_probe(addresses_.all(), now), .next_at = now + interval_ms};
}

std::shared_ptr<Call> Links::probe(const std::string& address, std::function<void(bool)> done) {
    prepare_grpc();
    std::unique_lock lock(mutex_);
    const auto link = link_to(address);
    lock.unlock();
    // A request without topics returns only the brokers.
    return start_call(link, method::metadata, {}, kProbeTimeout,
                      [self = shared_from_this(), address, done = std::move(done)](
                          const base::Result<base::Bytes>& response, bool cancelled) {
                          {
                              const std::scoped_lock held(self->mutex_);
                              if (cancelled) self->liveness_.cancelled(address);
                              else self->probed(address, response, monotonic_ms());
                          }
                          done(!self->isolated().empty());
                      });
}

/// A failed probe does not count against the address: its back-off would grow while the broker is
/// down, and delay requests once it is back.
void Links::probed(const std::string& address, const base::Result<base::Bytes>& response,
                   base::InstantMs now) {
    const auto metadata =
        response.ok() ? read_metadata(*response) : base::Result<Metadata>(response.status());
    if (!metadata.ok()) return liveness_.failed(address, now);
    addresses_.responded(address);
    if (liveness_.responded(address, metadata->brokers, now))
        addresses_.update_brokers(metadata->brokers);
}

std::set<std::string> Links::isolated() {
    const std::scoped_lock lock(mutex_);
    return liveness_.isolated(monotonic_ms());
}

bool is_retriable(const base::Status& status) {
    switch (status.code()) {
        case absl::StatusCode::kUnavailable:
        case absl::StatusCode::kDeadlineExceeded:
        case absl::StatusCode::kResourceExhausted:
        case absl::StatusCode::kCancelled:
        case absl::StatusCode::kAborted:
        case absl::StatusCode::kInternal:  // gRPC's code for a connection lost mid-message
        case absl::StatusCode::kUnknown:
            return true;
        default:
            return false;
    }
}

kafka::Error error_of(const base::Status& status) {
    using kafka::ErrorCode;
    if (status.ok() || is_retriable(status))
        return {ErrorCode::network_exception, base::message(status)};
    switch (status.code()) {
        case absl::StatusCode::kPermissionDenied:
        case absl::StatusCode::kUnauthenticated:
            return {ErrorCode::cluster_authorization_failed, base::message(status)};
        case absl::StatusCode::kUnimplemented:
            return {ErrorCode::unsupported_version,
                    "the broker is of an older release than this library; upgrade it"};
        default:
            return {ErrorCode::invalid_request, base::message(status)};
    }
}

}  // namespace client
