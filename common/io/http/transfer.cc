#include "common/io/http/transfer.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "common/base/check.h"
#include "common/io/tls/curl.h"
#include "fmt/core.h"

namespace http {

Transfer::Transfer(const io::tls::Material& tls) {
    CURL* curl = handle();
    CHECK(curl != nullptr);
    curl_easy_setopt(curl, CURLOPT_USERAGENT, "moldau/" MOLDAU_VERSION);
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L);  // doesn't wait for a name lookup
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, error_.data());
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, &append_to_body);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, this);
    io::tls::use_stores(curl, tls);
}

size_t Transfer::append_to_body(const char* bytes, size_t, size_t size, void* transfer) {
    auto& self = *static_cast<Transfer*>(transfer);
    base::Bytes& body = self.response_body_;
    const size_t max_bytes = self.request_.max_response_bytes;
    if (body.size() + size > max_bytes) return 0;  // fails the transfer
    if (body.empty()) {
        curl_off_t length = 0;
        curl_easy_getinfo(self.handle(), CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
        if (length > 0) body.reserve(std::min(static_cast<size_t>(length), max_bytes));
    }
    const base::View piece = base::as_bytes({bytes, size});
    body.insert(body.end(), piece.begin(), piece.end());
    return size;
}

void Transfer::begin(ClientRequest request) {
    request_ = std::move(request);
    error_.front() = '\0';
    headers_.reset(curl_slist_append(nullptr, "Expect:"));
    for (const std::string& header : request_.headers)
        headers_.reset(curl_slist_append(headers_.release(), header.c_str()));
    CURL* curl = handle();
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers_.get());
    curl_easy_setopt(curl, CURLOPT_URL, request_.url.c_str());
    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, std::max<long>(request_.timeout.count(), 1));
    // S3 servers may reject a PUT without Content-Length, even an empty one.
    if (request_.body.empty() && request_.method != "PUT") {
        curl_easy_setopt(curl, CURLOPT_HTTPGET, 1L);
    } else {
        curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE,
                         static_cast<curl_off_t>(request_.body.size()));
        // With a null pointer libcurl would read the body from standard input.
        const void* const body = request_.body.data();
        curl_easy_setopt(curl, CURLOPT_POSTFIELDS, body != nullptr ? body : "");
    }
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request_.method.c_str());
}

int Transfer::status() const {
    long status = 0;
    curl_easy_getinfo(handle(), CURLINFO_RESPONSE_CODE, &status);
    return static_cast<int>(status);
}

ClientResponse Transfer::finish(CURLcode code) {
    ClientResponse out{.code = code, .body = std::exchange(response_body_, {})};
    if (code != CURLE_OK)
        out.error = error_.front() != '\0' ? error_.data() : curl_easy_strerror(code);
    out.status = status();
    request_ = {};
    return out;
}

ClientResponse Transfer::run(ClientRequest request, const std::atomic<bool>* cancelled) {
    constexpr int poll_ms = 5;
    if (!multi_) multi_.reset(curl_multi_init());
    CURLM* multi = multi_.get();
    CHECK(multi != nullptr);
    begin(std::move(request));
    curl_multi_add_handle(multi, handle());
    int running = 0;
    while (curl_multi_perform(multi, &running) == CURLM_OK && running > 0 &&
           (cancelled == nullptr || !*cancelled))
        curl_multi_poll(multi, nullptr, 0, poll_ms, nullptr);
    int queued = 0;
    const CURLMsg* message = curl_multi_info_read(multi, &queued);
    const CURLcode code = message != nullptr ? message->data.result : CURLE_ABORTED_BY_CALLBACK;
    curl_multi_remove_handle(multi, handle());
    return finish(code);
}

std::string percent_encode(std::string_view text, std::string_view kept) {
    constexpr std::string_view unreserved = "-._~";
    std::string out;
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if (absl::ascii_isalnum(byte) || unreserved.find(c) != std::string_view::npos ||
            kept.find(c) != std::string_view::npos)
            out += c;
        else out += fmt::format("%{:02X}", byte);
    }
    return out;
}

}  // namespace http
