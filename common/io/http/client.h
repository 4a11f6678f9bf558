#pragma once
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "common/base/function.h"
#include "common/io/http/transfer.h"
#include "common/io/shard.h"

namespace http {

/// Runs many requests at once on a thread of its own, and reuses their connections. Callable from
/// any thread.
class Client {
  public:
    /// Runs on the client's thread, and must not block.
    using Done = base::Function<void(ClientResponse)>;

    /// Whether the same request may get a better response at once.
    using IsTransient = bool (*)(int status, base::View body);

    Client(io::tls::Material, IsTransient);
    ~Client() { stop(); }

    /// Besides its timeout, a request fails if nothing is transferred for 20 s. It must be
    /// idempotent: after a transient response or a broken connection it is retried up to three
    /// times.
    void send(ClientRequest, Done);
    /// Cancels all requests, also later ones. Blocks; not from a shard.
    void stop();

  private:
    struct Call {
        std::unique_ptr<Transfer> transfer;
        Done done;
        int retries = 0;
    };

    void run();
    /// Returns false once the client is stopped.
    bool start_queued();
    /// Returns the time until the next retry is due.
    int64_t start_retries();
    void finish(CURL*, CURLcode);

    const io::tls::Material tls_;
    const IsTransient is_transient_;
    const std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)> multi_{curl_multi_init(),
                                                                       &curl_multi_cleanup};
    std::map<CURL*, Call> running_;                  // on the client's thread
    std::multimap<base::InstantMs, CURL*> retries_;  // of `running_`, by when they are due
    std::mutex mutex_;                               // guards the next two
    std::vector<Call> queued_;
    bool stopped_ = false;
    const std::unique_ptr<io::Shards> thread_ = io::Shards::start(1, 0);
};

}  // namespace http
