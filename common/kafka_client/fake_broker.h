#pragma once
#include <netinet/in.h>
#include <openssl/ssl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <csignal>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "common/base/check.h"
#include "common/base/endian.h"
#include "common/io/tls/context.h"
#include "common/kafka/header.h"
#include "common/kafka/messages/api_versions.h"
#include "common/kafka_client/endpoint.h"

namespace kafka_client {

/// A test broker on 127.0.0.1 that passes Kafka requests to a handler, with one thread per
/// connection. Destroy its clients before it.
class FakeBroker {
  public:
    /// Returns the bytes to send: none to stay silent. disconnect() closes the connection.
    using Handler = std::function<kafka::Encoded(const kafka::Request&)>;

    struct Options {
        /// Lowers the newest version of these APIs, as an older broker would.
        std::map<kafka::ApiKey, kafka::Version> newest;
        std::shared_ptr<const io::tls::Context> tls;
    };

    /// Advertises `apis` with the versions that Moldau serves. APIs that Moldau lacks, such as
    /// those of older brokers, are advertised as version 0.
    FakeBroker(std::vector<kafka::ApiKey> apis, Handler handler, Options options = {})
        : apis_(std::move(apis)),
          options_(std::move(options)),
          handler_(std::move(handler)),
          listener_(::socket(AF_INET, SOCK_STREAM, 0)) {
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        socklen_t size = sizeof address;
        auto* const generic = reinterpret_cast<sockaddr*>(&address);
        CHECK(::bind(listener_, generic, size) == 0 && ::listen(listener_, 8) == 0 &&
              ::getsockname(listener_, generic, &size) == 0);
        port_ = ntohs(address.sin_port);
        acceptor_ = std::thread([this] { accept_all(); });
    }
    ~FakeBroker() {
        ::shutdown(listener_, SHUT_RDWR);
        acceptor_.join();
        ::close(listener_);
        for (std::thread& thread : connections_) thread.join();
    }
    FakeBroker(const FakeBroker&) = delete;
    FakeBroker& operator=(const FakeBroker&) = delete;

    Endpoint endpoint() const { return {"127.0.0.1", port_}; }
    /// The connections accepted so far.
    int accepted() const { return accepted_; }

    static kafka::Encoded disconnect() { return {.splices = {{}}}; }

    template <class Response>
    static kafka::Encoded respond(const kafka::Request& request, const Response& response) {
        return kafka::encode_response(request.header.correlation_id, response,
                                      request.header.api_version);
    }

  private:
    /// A client's socket, with or without TLS.
    struct Peer {
        int socket;
        SSL* tls;

        bool read(base::MutableView to) const {
            if (tls == nullptr)
                return ::recv(socket, to.data(), to.size(), MSG_WAITALL) == std::ssize(to);
            for (size_t size = 0; !to.empty(); to = to.subspan(size))
                if (SSL_read_ex(tls, to.data(), to.size(), &size) != 1) return false;
            return true;
        }
        bool write(base::View bytes) const {
            if (tls == nullptr)
                return ::send(socket, bytes.data(), bytes.size(), 0) == std::ssize(bytes);
            size_t size = 0;
            return SSL_write_ex(tls, bytes.data(), bytes.size(), &size) == 1;
        }
    };

    void accept_all() {
        sigset_t broken_pipe;
        sigemptyset(&broken_pipe);
        sigaddset(&broken_pipe, SIGPIPE);
        pthread_sigmask(SIG_BLOCK, &broken_pipe, nullptr);
        for (int socket = 0; (socket = ::accept(listener_, nullptr, nullptr)) >= 0;) {
            ++accepted_;
            connections_.emplace_back([this, socket] { serve(socket); });
        }
    }

    void serve(int socket) {
        const Peer peer{socket, options_.tls ? SSL_new(options_.tls->get()) : nullptr};
        if (peer.tls == nullptr || (SSL_set_fd(peer.tls, socket) == 1 && SSL_accept(peer.tls) == 1))
            while (serve_request(peer)) continue;
        SSL_free(peer.tls);
        // Unread input would turn the close into a reset, which may discard the last output.
        ::shutdown(socket, SHUT_WR);
        for (char byte = 0; ::recv(socket, &byte, 1, 0) > 0;) continue;
        ::close(socket);
    }

    /// Returns false once the connection is to be closed.
    bool serve_request(const Peer& peer) {
        constexpr uint32_t max_request_bytes = 100 << 20;
        std::array<std::byte, kafka::frame_size_bytes> size_bytes{};
        if (!peer.read(size_bytes)) return false;
        const auto size = base::load_be<uint32_t>(size_bytes.data());
        if (size > max_request_bytes) return false;
        base::Bytes frame(size);
        if (!peer.read(frame)) return false;
        const auto request = kafka::read_request(frame);
        CHECK(request.ok());
        const std::lock_guard lock(mutex_);
        const kafka::Encoded response = response_to(*request);
        return response.splices.empty() && peer.write(response.bytes);
    }

    kafka::Encoded response_to(const kafka::Request& request) const {
        const auto newest = options_.newest.find(request.api->key);
        const bool is_too_new =
            newest != options_.newest.end() && request.header.api_version > newest->second;
        if (request.api->key != kafka::ApiKey::api_versions)
            return is_too_new ? disconnect() : handler_(request);
        if (!is_too_new) return respond(request, versions());
        return kafka::encode_response(
            request.header.correlation_id,
            kafka::ApiVersionsResponse{.error_code = kafka::ErrorCode::unsupported_version}, 0);
    }

    kafka::ApiVersionsResponse versions() const {
        kafka::ApiVersionsResponse out;
        for (const kafka::ApiKey api_key : apis_) {
            const auto key = static_cast<int16_t>(api_key);
            const kafka::Api* const api = kafka::find_api(key);
            const kafka::Versions served = api == nullptr ? kafka::Versions{0, 0} : api->versions;
            const auto newest = options_.newest.find(api_key);
            out.api_keys.push_back(
                {key, served.from, newest == options_.newest.end() ? served.to : newest->second});
        }
        return out;
    }

    const std::vector<kafka::ApiKey> apis_;
    const Options options_;
    const Handler handler_;
    const int listener_;
    uint16_t port_ = 0;
    std::atomic<int> accepted_ = 0;
    std::mutex mutex_;  // serializes calls of the handler
    std::vector<std::thread> connections_;
    std::thread acceptor_;
};

}  // namespace kafka_client
