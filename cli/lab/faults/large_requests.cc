#include "cli/lab/faults/large_requests.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <latch>
#include <thread>
#include <vector>

#include "cli/client/kafka_client.h"
#include "common/base/bytes.h"
#include "common/kafka/header.h"
#include "common/kafka/messages/produce.h"

namespace lab {
namespace {

constexpr size_t chunk_bytes = size_t{256} << 10;

/// A complete frame for an existing topic.
base::Bytes large_request(const std::string& topic, size_t bytes) {
    const base::Bytes zeros(bytes);
    kafka::ProduceRequest request;
    request.acks = -1;
    request.timeout_ms = 30'000;
    auto& of_topic = request.topic_data.emplace_back();
    of_topic.name = topic;
    of_topic.partition_data.emplace_back().records = kafka::Records(zeros);
    constexpr kafka::Version newest_by_name = 12;
    return kafka::encode_request(1, "moldau-lab", request, newest_by_name).bytes;
}

/// Sends slowly, so that all requests grow concurrently.
base::Status send_rest(cli::Socket& socket, base::View rest, cli::Deadline deadline) {
    constexpr std::chrono::milliseconds chunk_interval{10};
    while (!rest.empty()) {
        const base::View chunk = rest.first(std::min(rest.size(), chunk_bytes));
        RETURN_IF_ERROR(socket.write(chunk, deadline));
        rest = rest.subspan(chunk.size());
        std::this_thread::sleep_for(chunk_interval);
    }
    std::array<std::byte, 4> response_size{};
    return socket.read(response_size, deadline);
}

}  // namespace

base::Status send_large_requests(const cli::Endpoint& to, const cli::Access& access,
                                 const std::string& topic) {
    constexpr size_t request_bytes = size_t{8} << 20;
    constexpr size_t clients = 2 * request_memory_bytes / request_bytes;
    constexpr std::chrono::seconds timeout{120};
    const cli::Deadline deadline = std::chrono::steady_clock::now() + timeout;
    const base::Bytes frame = large_request(topic, request_bytes);
    const base::View bytes_to_send = frame;

    std::latch started(clients);
    std::vector<base::Status> results(clients);
    const auto send = [&](size_t client) {
        auto connection = cli::Connection::open(to, access, deadline);
        base::Status& status = results[client];
        status = connection.status();
        if (!status.ok()) return started.count_down();
        cli::Socket socket = cli::Connection::into_socket(*std::move(connection));
        status = socket.write(bytes_to_send.first(chunk_bytes), deadline);
        started.arrive_and_wait();
        if (status.ok()) status = send_rest(socket, bytes_to_send.subspan(chunk_bytes), deadline);
    };
    std::vector<std::thread> threads;
    for (size_t i = 0; i < clients; ++i) threads.emplace_back(send, i);
    for (std::thread& thread : threads) thread.join();
    for (const base::Status& one : results)
        if (!one.ok())
            return base::internal("a large request to " + to.text() +
                                  " was not answered: " + base::message(one));
    return base::ok();
}

}  // namespace lab
