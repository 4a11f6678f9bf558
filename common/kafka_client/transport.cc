#include "common/kafka_client/transport.h"

#include <algorithm>
#include <utility>

#include "common/io/tls/stream.h"
#include "common/kafka/printable.h"

namespace kafka_client {
namespace {

/// For a TLS handshake, when the settings have no limit.
constexpr std::chrono::hours unlimited_handshake{24 * 365};

/// Drops the operation or address from a message of common/io/: "receive: Connection reset by
/// peer".
std::string reason_of(const base::Status& status) {
    const std::string text = base::message(status);
    const size_t colon = text.rfind(": ");
    return text.starts_with("TLS: ") || colon == std::string::npos ? text : text.substr(colon + 2);
}

base::Status connect_error(const Endpoint& to, const base::Status& cause) {
    // A failed lookup names the host, and a failed attempt names an address with its port.
    if (base::message(cause).starts_with(to.host + ": "))
        return base::unavailable("can't resolve the host name '" + to.host +
                                 "': " + reason_of(cause));
    return base::unavailable("can't connect to " + to.text() + ": " + reason_of(cause));
}

base::Status handshake_error(const Endpoint& to, const base::Status& cause,
                             const std::string& remedy) {
    const std::string text = base::message(cause);
    if (!text.starts_with("TLS: ")) return broken_error(to, cause);
    if (text.ends_with("has ended the connection"))
        return base::unavailable(
            to.text() +
            " closed the connection instead of speaking TLS\nIs it a port for "
            "plaintext? Then security.protocol is PLAINTEXT or SASL_PLAINTEXT.");
    return absl::UnauthenticatedError("no secure connection to " + to.text() + ": " + text + "\n" +
                                      remedy);
}

/// Host names come from brokers' responses, and go into the resolver, OpenSSL and logs.
bool is_valid_host(const std::string& host) {
    return !host.empty() &&
           std::ranges::none_of(host, [](unsigned char c) { return c < ' ' || c == 0x7f; });
}

class StreamOpener final : public io::Connecting {
  public:
    StreamOpener(io::Shard& shard, Endpoint to, const Settings& settings, io::ConnectCallback done)
        : attempt_(std::make_shared<Attempt>(Attempt{.to = std::move(to),
                                                     .tls = settings.access.tls,
                                                     .remedy = settings.remedies.certificate,
                                                     .timeout = settings.connect_timeout,
                                                     .done = std::move(done)})) {
        if (!is_valid_host(attempt_->to.host)) {
            shard.post([attempt = attempt_] {
                attempt->finish(base::unavailable("'" + kafka::printable(attempt->to.host) +
                                                  "' is not a valid host name"));
            });
            return;
        }
        tcp_ = io::connect(shard, attempt_->to.text(), settings.connect_timeout,
                           [attempt = attempt_](base::Result<std::unique_ptr<io::Stream>> stream) {
                               on_connected(attempt, std::move(stream));
                           });
    }
    ~StreamOpener() override { attempt_->done = nullptr; }

  private:
    /// Shared with the TLS handshake, which can't be cancelled.
    struct Attempt {
        Endpoint to;
        std::shared_ptr<const io::tls::Context> tls;
        std::string remedy;
        std::chrono::milliseconds timeout;
        io::ConnectCallback done;  // null once finished or cancelled

        void finish(base::Result<std::unique_ptr<io::Stream>> result) {
            if (done) std::exchange(done, nullptr)(std::move(result));
        }
    };

    static void on_connected(const std::shared_ptr<Attempt>& attempt,
                             base::Result<std::unique_ptr<io::Stream>> stream) {
        if (!stream.ok()) return attempt->finish(connect_error(attempt->to, stream.status()));
        if (!attempt->tls) return attempt->finish(std::move(stream));
        // Longer than the caller's timeout, so that it only ends a cancelled handshake.
        const auto timeout =
            attempt->timeout.count() > 0 ? 2 * attempt->timeout : unlimited_handshake;
        io::tls::connect(
            *attempt->tls, *std::move(stream), attempt->to.host, timeout,
            [attempt](base::Result<io::tls::Secured> secured) {
                if (secured.ok()) return attempt->finish(std::move(secured->stream));
                attempt->finish(handshake_error(attempt->to, secured.status(), attempt->remedy));
            });
    }

    const std::shared_ptr<Attempt> attempt_;
    std::unique_ptr<io::Connecting> tcp_;
};

}  // namespace

std::unique_ptr<io::Connecting> open_stream(io::Shard& shard, const Endpoint& to,
                                            const Settings& settings, io::ConnectCallback done) {
    return std::make_unique<StreamOpener>(shard, to, settings, std::move(done));
}

base::Status broken_error(const Endpoint& peer, const base::Status& cause) {
    return base::unavailable("the connection to " + peer.text() + " broke: " + reason_of(cause));
}

base::Status closed_error(const Endpoint& peer) {
    return base::unavailable(peer.text() + " closed the connection");
}

base::Status timeout_error(const Endpoint& peer) {
    return absl::DeadlineExceededError(peer.text() + " does not answer");
}

base::Status unreadable_error(const Endpoint& peer, const std::string& reason) {
    return base::data_loss("the answer of " + peer.text() + " can't be read: " + reason +
                           "\nIs it a Kafka port?");
}

}  // namespace kafka_client
