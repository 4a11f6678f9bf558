#include "lab/faults/large_requests.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <latch>
#include <thread>
#include <vector>

#include "base/bytes.h"
#include "cli/client/kafka_client.h"
#include "kafka/header.h"
#include "kafka/messages/produce.h"

namespace cli::trial {
namespace {

constexpr size_t piece_bytes = size_t{256} << 10;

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
base::Status send_rest(Socket& socket, base::View rest, Deadline deadline) {
    constexpr std::chrono::milliseconds between_pieces{10};
    while (!rest.empty()) {
        const base::View piece = rest.first(std::min(rest.size(), piece_bytes));
        RETURN_IF_ERROR(socket.write(piece, deadline));
        rest = rest.subspan(piece.size());
        std::this_thread::sleep_for(between_pieces);
    }
    std::array<std::byte, 4> size_of_answer{};
    return socket.read(size_of_answer, deadline);
}

}  // namespace

base::Status send_large_requests(const Endpoint& to, const Access& access,
                                 const std::string& topic) {
    constexpr size_t request_bytes = size_t{8} << 20;
    constexpr size_t clients = 2 * request_memory_bytes / request_bytes;
    constexpr std::chrono::seconds longest_answer{120};
    const Deadline deadline = std::chrono::steady_clock::now() + longest_answer;
    const base::Bytes frame = large_request(topic, request_bytes);
    const base::View whole = frame;

    std::latch begun(clients);
    std::vector<base::Status> answered(clients);
    const auto send = [&](size_t client) {
        auto connection = Connection::open(to, access, deadline);
        base::Status& status = answered[client];
        status = connection.status();
        if (status.ok()) status = (*connection)->socket().write(whole.first(piece_bytes), deadline);
        begun.arrive_and_wait();
        if (status.ok())
            status = send_rest((*connection)->socket(), whole.subspan(piece_bytes), deadline);
    };
    std::vector<std::thread> threads;
    for (size_t i = 0; i < clients; ++i) threads.emplace_back(send, i);
    for (std::thread& thread : threads) thread.join();
    for (const base::Status& one : answered)
        if (!one.ok())
            return base::internal("a large request to " + to.text() +
                                  " was not answered: " + base::message(one));
    return base::ok();
}

}  // namespace cli::trial
