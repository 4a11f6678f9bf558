#include "io/http/client.h"

#include <utility>

#include "base/check.h"

namespace http {

namespace {

constexpr long kMaxClientConnections = 128;
constexpr long kConnectTimeoutSeconds = 10;
constexpr long kStallTimeoutSeconds = 20;

}  // namespace

Client::Client(io::tls::Material tls) : tls_(std::move(tls)) {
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
    constexpr int max_wait_ms = 60'000;
    while (start_queued()) {
        int count = 0;
        curl_multi_perform(multi_.get(), &count);
        while (const CURLMsg* message = curl_multi_info_read(multi_.get(), &count))
            finish(message->easy_handle, message->data.result);
        curl_multi_poll(multi_.get(), nullptr, 0, max_wait_ms, nullptr);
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

void Client::finish(CURL* curl, CURLcode code) {
    curl_multi_remove_handle(multi_.get(), curl);
    Call call = std::move(running_.extract(curl).mapped());
    call.done(call.transfer->finish(code));
}

}  // namespace http
