#pragma once
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "base/check.h"
#include "base/endian.h"
#include "cli/client/socket.h"
#include "kafka/header.h"
#include "kafka/messages/api_versions.h"

namespace cli {

/// A test broker on 127.0.0.1 that passes Kafka requests to a handler, with one thread per
/// connection. Destroy its clients before it.
class FakeBroker {
  public:
    using Handler = std::function<kafka::Encoded(const kafka::Request&)>;

    /// Advertises `apis` with the versions that Moldau serves. APIs that Moldau lacks, such as
    /// those of older brokers, are advertised as version 0.
    FakeBroker(std::vector<kafka::ApiKey> apis, Handler handler)
        : apis_(std::move(apis)),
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

    template <class Response>
    static kafka::Encoded respond(const kafka::Request& request, const Response& response) {
        return kafka::encode_response(request.header.correlation_id, response,
                                      request.header.api_version);
    }

  private:
    void accept_all() {
        for (int peer = 0; (peer = ::accept(listener_, nullptr, nullptr)) >= 0;)
            connections_.emplace_back([this, peer] {
                while (serve_request(peer)) continue;
                ::close(peer);
            });
    }

    /// Returns false once the client has disconnected.
    bool serve_request(int peer) {
        std::array<std::byte, kafka::frame_size_bytes> size{};
        if (!read(peer, size)) return false;
        base::Bytes frame(static_cast<size_t>(base::load_be<int32_t>(size.data())));
        if (!read(peer, frame)) return false;
        const auto request = kafka::read_request(frame);
        CHECK(request.ok());
        const std::lock_guard lock(mutex_);
        const kafka::Encoded response = request->api->key == kafka::ApiKey::api_versions
                                            ? respond(*request, versions())
                                            : handler_(*request);
        const auto& bytes = response.bytes;
        return ::send(peer, bytes.data(), bytes.size(), MSG_NOSIGNAL) ==
               static_cast<ssize_t>(bytes.size());
    }

    static bool read(int peer, base::MutableView to) {
        return ::recv(peer, to.data(), to.size(), MSG_WAITALL) == static_cast<ssize_t>(to.size());
    }

    kafka::ApiVersionsResponse versions() const {
        kafka::ApiVersionsResponse out;
        for (const kafka::ApiKey api_key : apis_) {
            const auto key = static_cast<int16_t>(api_key);
            const kafka::Api* const api = kafka::find_api(key);
            const kafka::Versions served = api == nullptr ? kafka::Versions{0, 0} : api->versions;
            out.api_keys.push_back({key, served.from, served.to});
        }
        return out;
    }

    const std::vector<kafka::ApiKey> apis_;
    const Handler handler_;
    const int listener_;
    uint16_t port_ = 0;
    std::mutex mutex_;  // serializes calls of the handler
    std::vector<std::thread> connections_;
    std::thread acceptor_;
};

}  // namespace cli
