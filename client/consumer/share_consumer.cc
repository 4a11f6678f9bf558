#include "moldau/share_consumer.h"

#include "client/cluster/fork.h"
#include "client/consumer/share_reader.h"

namespace moldau {

ShareConsumer::ShareConsumer(const Cluster& cluster, const ShareConsumerOptions& options)
    : reader_(std::make_unique<client::ShareReader>(cluster.links(), options)) {}

ShareConsumer::~ShareConsumer() {
    // Leak the reader in a forked child, where its gRPC calls would never complete.
    if (client::forked()) static_cast<void>(reader_.release());
}

void ShareConsumer::subscribe(const std::vector<std::string>& topics) {
    client::note_use_of_grpc();
    reader_->subscribe(topics);
}

std::vector<ShareRecord> ShareConsumer::poll(std::chrono::milliseconds timeout) {
    client::note_use_of_grpc();
    return reader_->poll(timeout);
}

void ShareConsumer::acknowledge(const ShareRecord& record, AcknowledgeType type) {
    reader_->acknowledge(record, type);
}

std::vector<AcknowledgeResult> ShareConsumer::commit(std::chrono::milliseconds timeout) {
    client::note_use_of_grpc();
    return reader_->commit(timeout);
}

std::optional<std::chrono::milliseconds> ShareConsumer::lock_timeout() const {
    return reader_->lock_timeout();
}

void ShareConsumer::close() {
    client::note_use_of_grpc();
    reader_->close();
}

}  // namespace moldau
