#include "moldau/consumer.h"

#include <utility>

#include "client/cluster/fork.h"
#include "client/consumer/reader.h"
#include "client/consumer/record_cursor.h"

namespace moldau {

Records::Records() = default;
Records::~Records() = default;

Records::Records(std::unique_ptr<client::RecordCursor> cursor) : cursor_(std::move(cursor)) {
    next();
}

Records::Records(Records&& other) noexcept
    : cursor_(std::move(other.cursor_)), current_(std::exchange(other.current_, nullptr)) {}

Records& Records::operator=(Records&& other) noexcept {
    cursor_ = std::move(other.cursor_);
    current_ = std::exchange(other.current_, nullptr);
    return *this;
}

std::string_view Records::topic() const {
    return cursor_ ? std::string_view(cursor_->topic()) : std::string_view();
}

int32_t Records::partition() const { return cursor_ ? cursor_->partition() : -1; }

void Records::next() { current_ = cursor_->next(); }

Consumer::Consumer(const Cluster& cluster, const ConsumerOptions& options)
    : reader_(std::make_unique<client::Reader>(cluster.links(), options)) {}

Consumer::~Consumer() {
    // Leak the reader in a forked child, where its gRPC calls would never complete.
    if (client::forked()) static_cast<void>(reader_.release());
}

void Consumer::subscribe(const std::vector<std::string>& topics) {
    client::note_use_of_grpc();
    reader_->subscribe(topics);
}

void Consumer::assign(std::string_view topic) {
    client::note_use_of_grpc();
    reader_->assign(topic);
}

void Consumer::assign(std::string_view topic, int32_t partition, int64_t offset) {
    client::note_use_of_grpc();
    reader_->assign(topic, partition, offset);
}

Records Consumer::poll(std::chrono::milliseconds within) {
    client::note_use_of_grpc();
    return reader_->poll(within);
}

int64_t Consumer::position(std::string_view topic, int32_t partition) const {
    return reader_->position(topic, partition);
}

void Consumer::seek(std::string_view topic, int32_t partition, int64_t offset) {
    client::note_use_of_grpc();
    reader_->seek(topic, partition, offset);
}

void Consumer::seek(std::string_view topic, std::chrono::system_clock::time_point time) {
    client::note_use_of_grpc();
    const auto since_epoch = time.time_since_epoch();
    reader_->seek(topic,
                  std::chrono::duration_cast<std::chrono::milliseconds>(since_epoch).count());
}

bool Consumer::commit() {
    client::note_use_of_grpc();
    return reader_->commit();
}

client::Positions& Consumer::positions() { return *reader_; }

}  // namespace moldau
