#pragma once
#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "common/base/function.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "common/io/tls/options.h"

namespace kafka_client {

/// An issuer of OAuth tokens, and the client's credentials there (RFC 6749, 4.4).
struct TokenEndpoint {
    std::string url;  // http or https
    std::string client_id;
    std::string client_secret;
    std::string scope;  // may be empty
    io::tls::Material tls;
};

struct IssuedToken {
    std::string value;
    int64_t lifetime_ms = 0;
};

/// Requests a token. Blocks for up to 10 s, or until `cancelled` is set. Fails with
/// kUnauthenticated if the issuer rejects the credentials, and otherwise with kUnavailable.
base::Result<IssuedToken> request_token(const TokenEndpoint&, const std::atomic<bool>& cancelled);

/// Keeps one token for all connections on all shards, hence the mutex. A request runs on a thread
/// of its own, as it blocks.
class TokenSource {
  public:
    using Request = base::Function<base::Result<IssuedToken>(const std::atomic<bool>& cancelled)>;

    explicit TokenSource(Request request) : request_(std::move(request)) {}
    ~TokenSource();

    /// Returns nullopt while a request is under way, which this call may have started. A token is
    /// renewed after three quarters of its lifetime, and used until it expires if that fails.
    std::optional<base::Result<std::string>> poll(base::InstantMs now);
    /// Reports that a broker has rejected the token.
    void renew_soon();

  private:
    void store(base::Result<IssuedToken>, base::InstantMs now);

    Request request_;
    std::atomic<bool> cancelled_ = false;

    std::mutex mutex_;  // guards the rest
    std::thread thread_;
    std::optional<base::Result<IssuedToken>> response_;  // set by the thread as its last step
    base::InstantMs requested_at_ = 0;
    std::optional<base::InstantMs> renew_at_;  // nullopt before the first request
    std::string token_;
    base::InstantMs expires_at_ = 0;
    base::Status error_;  // of the last request
};

}  // namespace kafka_client
