#include "moldau/producer.h"

#include <thread>
#include <utility>

#include "client/cluster/fork.h"
#include "client/producer/sender.h"

namespace moldau {

Producer::Producer(const Cluster& cluster, const ProducerOptions& options)
    : sender_(std::make_unique<client::Sender>(cluster.links(), options)) {}

Producer::~Producer() {
    // Leak the sender in a forked child, where its threads don't exist and would never finish.
    if (client::forked()) static_cast<void>(sender_.release());
    // A report held the last reference. Destroying the sender on its own loop would deadlock.
    else if (sender_->on_loop_thread())
        std::thread([](std::unique_ptr<client::Sender> sender) { sender.reset(); },
                    std::move(sender_))
            .detach();
}

void Producer::send(std::string_view topic, const Message& message) {
    sender_->send(topic, message, nullptr);
}

void Producer::send(std::string_view topic, const Message& message, Report report) {
    sender_->send(topic, message, std::move(report));
}

std::future<Position> Producer::deliver(std::string_view topic, const Message& message) {
    const auto promise = std::make_shared<std::promise<Position>>();
    auto position = promise->get_future();
    sender_->send(topic, message, [promise](const Delivery& delivery) {
        if (delivery.error != nullptr)
            promise->set_exception(std::make_exception_ptr(*delivery.error));
        else promise->set_value({.partition = delivery.partition, .offset = delivery.offset});
    });
    return position;
}

void Producer::flush(std::chrono::milliseconds timeout) { sender_->flush(timeout); }

}  // namespace moldau
