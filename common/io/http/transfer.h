#pragma once
#include <curl/curl.h>

#include <array>
#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/io/tls/options.h"

namespace http {

struct ClientRequest {
    std::string method = "GET";
    std::string url;
    std::vector<std::string> headers = {};  // each "Name: value"
    base::Bytes body = {};
    size_t max_response_bytes = size_t{1} << 20;
    std::chrono::milliseconds timeout{10'000};
};

struct ClientResponse {
    /// CURLE_WRITE_ERROR: the body exceeds the limit. CURLE_ABORTED_BY_CALLBACK: it was cancelled.
    CURLcode code = CURLE_OK;
    std::string error;  // unless `code` is CURLE_OK
    int status = 0;
    base::Bytes body;
};

/// One HTTP or HTTPS request at a time, by libcurl. Options that are set through handle() stay.
class Transfer {
  public:
    explicit Transfer(const io::tls::Material&);
    Transfer(const Transfer&) = delete;
    Transfer& operator=(const Transfer&) = delete;

    CURL* handle() const { return handle_.get(); }
    /// Blocks, and notices `cancelled` within milliseconds. The connection stays open for the next
    /// call.
    ClientResponse run(ClientRequest, const std::atomic<bool>* cancelled = nullptr);

    /// For a caller that drives the handle itself, before and after it does.
    void begin(ClientRequest);
    ClientResponse finish(CURLcode);
    /// The HTTP status of the response; 0 if there is none.
    int status() const;
    base::View response_body() const { return response_body_; }
    /// Instead of finish(), to send the same request again.
    void discard_response() { response_body_.clear(); }

  private:
    static size_t append_to_body(const char* bytes, size_t, size_t size, void* transfer);

    ClientRequest request_;
    base::Bytes response_body_;
    std::array<char, CURL_ERROR_SIZE> error_{};
    std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers_{nullptr,
                                                                         &curl_slist_free_all};
    std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)> multi_{nullptr, &curl_multi_cleanup};
    std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle_{curl_easy_init(),
                                                                &curl_easy_cleanup};
};

/// Escapes all but letters, digits and -._~, and the characters of `kept`.
std::string percent_encode(std::string_view text, std::string_view kept = {});

}  // namespace http
