#include "common/kafka_client/token_source.h"

#include <algorithm>
#include <system_error>
#include <utility>

namespace kafka_client {
namespace {

/// After a failed request or a rejected token, the issuer gets at most one request in this time.
constexpr int64_t min_request_interval_ms = 2000;

}  // namespace

TokenSource::~TokenSource() {
    cancelled_ = true;
    if (thread_.joinable()) thread_.join();
}

std::optional<base::Result<std::string>> TokenSource::poll(base::InstantMs now) {
    const std::scoped_lock lock(mutex_);
    if (thread_.joinable()) {
        if (!response_) return std::nullopt;
        thread_.join();
        store(*std::exchange(response_, std::nullopt), now);
    } else if (!renew_at_ || now >= *renew_at_) {
        requested_at_ = now;
        try {
            thread_ = std::thread([this] {
                auto response = request_(cancelled_);
                const std::scoped_lock inner(mutex_);
                response_ = std::move(response);
            });
            return std::nullopt;
        } catch (const std::system_error& error) {
            store(base::unavailable(std::string("can't request a token: ") + error.what()), now);
        }
    }
    if (error_.ok() || (!token_.empty() && now < expires_at_)) return token_;
    return error_;
}

void TokenSource::store(base::Result<IssuedToken> response, base::InstantMs now) {
    error_ = response.status();
    if (!response.ok()) {
        renew_at_ = now + min_request_interval_ms;
        return;
    }
    token_ = std::move(response->value);
    expires_at_ = requested_at_ + response->lifetime_ms;
    renew_at_ = requested_at_ + std::max(response->lifetime_ms / 4 * 3, min_request_interval_ms);
}

void TokenSource::renew_soon() {
    const std::scoped_lock lock(mutex_);
    if (renew_at_) renew_at_ = std::min(*renew_at_, requested_at_ + min_request_interval_ms);
}

}  // namespace kafka_client
