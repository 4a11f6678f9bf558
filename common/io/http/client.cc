#include "common/io/http/client.h"

#include <utility>

#include "common/base/backoff.h"
#include "common/base/check.h"

namespace http {

namespace {

constexpr long kMaxClientConnections = 128;
constexpr long kConnectTimeoutSeconds = 10;
constexpr long kStallTimeoutSeconds = 20;
constexpr int kMaxClientRetries = 3;
constexpr base::Backoff kClientBackoff{50, 200};

/// A timeout is not among these, as it has taken long enough.
bool is_broken_connection(CURLcode code) {
    return code == CURLE_COULDNT_CONNECT || code == CURLE_COULDNT_RESOLVE_HOST ||
           code == CURLE_SSL_CONNECT_ERROR || code == CURLE_SEND_ERROR ||
           code == CURLE_SEND_FAIL_REWIND || code == CURLE_RECV_ERROR ||
           code == CURLE_GOT_NOTHING || code == CURLE_PARTIAL_FILE ||
           code == CURLE_WEIRD_SERVER_REPLY;
}

}  // namespace

Client::Client(io::tls::Material tls, IsTransient is_transient)
    : tls_(std::move(tls)), is_transient_(is_transient) {
    CHECK(multi_ != nullptr);
    curl_multi_setopt(multi_.get(), CURLMOPT_MAX_TOTAL_CONNECTIONS, kMaxClientConnections);
    curl_multi_setopt(multi_.get(), CURLMOPT_MAXCONNECTS, kMaxClientConnections);
    thread_->at(0).post([this] { run(); });
}

void Client::send(ClientRequest request, Done done) {
    auto transfer = std::make_unique<Transfer>(tls_);
    CURL* curl = transfer->handle();
    // Large bodies are faster on connections of their own.
    curl_easy_setopt(curl, CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
    curl_easy_setopt(curl, CURLOPT_BUFFERSIZE, 256L << 10);
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, kConnectTimeoutSeconds);
    curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, 1L);
    curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, kStallTimeoutSeconds);
    transfer->begin(std::move(request));
    std::unique_lock lock(mutex_);
    if (stopped_) {
        lock.unlock();
        return done(transfer->finish(CURLE_ABORTED_BY_CALLBACK));
    }
    queued_.push_back({std::move(transfer), std::move(done)});
    curl_multi_wakeup(multi_.get());
}

void Client::stop() {
    {
        const std::scoped_lock lock(mutex_);
        stopped_ = true;
        curl_multi_wakeup(multi_.get());
    }
    thread_->stop();
}

void Client::run() {
    while (start_queued()) {
        int count = 0;
        curl_multi_perform(multi_.get(), &count);
        while (const CURLMsg* message = curl_multi_info_read(multi_.get(), &count))
            finish(message->easy_handle, message->data.result);
        curl_multi_poll(multi_.get(), nullptr, 0, static_cast<int>(start_retries()), nullptr);
    }
    while (!running_.empty()) finish(running_.begin()->first, CURLE_ABORTED_BY_CALLBACK);
}

bool Client::start_queued() {
    const std::scoped_lock lock(mutex_);
    for (Call& call : std::exchange(queued_, {})) {
        CURL* curl = call.transfer->handle();
        curl_multi_add_handle(multi_.get(), curl);
        running_.emplace(curl, std::move(call));
    }
    return !stopped_;
}

int64_t Client::start_retries() {
    constexpr int64_t max_wait_ms = 60'000;
    const base::InstantMs now = io::monotonic_clock();
    for (; !retries_.empty() && retries_.begin()->first <= now; retries_.erase(retries_.begin()))
        curl_multi_add_handle(multi_.get(), retries_.begin()->second);
    return retries_.empty() ? max_wait_ms : retries_.begin()->first - now;
}

void Client::finish(CURL* curl, CURLcode code) {
    curl_multi_remove_handle(multi_.get(), curl);
    Transfer& transfer = *running_.at(curl).transfer;
    const bool may_succeed = code == CURLE_OK
                                 ? is_transient_(transfer.status(), transfer.response_body())
                                 : is_broken_connection(code);
    if (int& retries = running_.at(curl).retries; may_succeed && retries < kMaxClientRetries) {
        transfer.discard_response();
        retries_.emplace(io::monotonic_clock() + kClientBackoff.delay_ms(retries++), curl);
        return;
    }
    Call call = std::move(running_.extract(curl).mapped());
    call.done(call.transfer->finish(code));
}

}  // namespace http
