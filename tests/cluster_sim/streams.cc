#include "tests/cluster_sim/streams.h"

namespace cluster_sim {

using base::TopicPartition;
using replication::Partition;

namespace {
constexpr size_t kFollowerMessageBytes = 100;
constexpr InstantMs kMaxReconnectBackoffMs = 500;
}  // namespace

Streams::Streams(Network& network, int self, io::Shards& shards,
                 replication::Partitions& partitions, std::function<Streams*(int)> find)
    : network_(network),
      self_(self),
      find_(std::move(find)),
      feeds_{shards, shards.at(0), partitions, quotas_} {}

Streams::~Streams() {
    for (auto& [id, leader] : leaders_)
        if (leader.connection) leader.connection->close();
    for (auto& [id, follower] : followers_)
        if (const auto connection = follower.connection.lock()) connection->close();
}

void Streams::post(const std::function<Streams*(int)>& find, int broker,
                   base::Function<void(Streams&)> work) {
    if (Streams* streams = find(broker))
        streams->feeds_.home.post([streams, work = std::move(work)]() mutable { work(*streams); });
}

Partition* Streams::partition(const TopicPartition& id) {
    return replication::streams::open_partition(feeds_.partitions, id);
}

void Streams::send(const TopicPartition& id, base::BrokerId to, const replica::Message& message) {
    const auto* reply = std::get_if<replica::AttachReply>(&message);
    if (reply == nullptr) return send_to_leader(id, to.value, message);
    if (const auto found = followers_.find(to.value); found != followers_.end())
        return found->second.feed->reply(id, *reply);
    feeds_.home.post([this, id, to] {
        if (!followers_.contains(to.value)) partition(id)->follower_lost(to);
    });
}

void Streams::send_to_leader(const TopicPartition& id, int leader,
                             const replica::Message& message) {
    ToLeader& stream = leaders_[leader];
    if (const auto* attach = std::get_if<replica::Attach>(&message)) stream.attached[id] = *attach;
    else if (!stream.connection) return;
    if (!stream.connection)
        stream.connection =
            Connection::open(network_, self_, leader, [find = find_, self = self_, leader] {
                post(find, self, [leader](Streams& streams) { streams.leader_closed(leader); });
                post(find, leader, [self](Streams& streams) { streams.drop_follower(self); });
            });
    stream.connection->send(self_, kFollowerMessageBytes, [this, id, leader, message] {
        const auto connection = leaders_.at(leader).connection;
        if (find_(leader) == nullptr) return connection->close();
        post(find_, leader, [self = self_, connection, id, message](Streams& streams) {
            streams.receive_from_follower(self, connection, id, message);
        });
    });
}

void Streams::unfollow(const TopicPartition& id) {
    for (auto& [leader, stream] : leaders_) {
        const auto found = stream.attached.find(id);
        if (found == stream.attached.end()) continue;
        replica::Attach last = found->second;
        ++last.session;
        last.leaves = true;
        if (stream.connection) send_to_leader(id, leader, last);
        stream.attached.erase(id);
    }
}

void Streams::leader_closed(int leader) {
    ToLeader& stream = leaders_.at(leader);
    const std::chrono::milliseconds backoff(25 + network_.world().below(kMaxReconnectBackoffMs));
    stream.backoff = feeds_.home.after(backoff, [this, &stream] {
        stream.connection.reset();
        for (const auto& [id, attach] : std::exchange(stream.attached, {}))
            partition(id)->leader_lost();
    });
}

void Streams::receive_from_leader(const std::string& bytes) {
    const auto message = replication::streams::decode_leader(base::as_bytes(bytes));
    CHECK(message.ok()) << message.status();
    for (const auto& [id, reply] : message->replies)
        if (Partition* here = partition(id)) here->receive(reply);
    for (const auto& records : message->records)
        if (Partition* here = partition(records.id)) here->receive(records.offer, records.batches);
}

void Streams::receive_from_follower(int follower, const std::shared_ptr<Connection>& connection,
                                    const TopicPartition& id, const replica::Message& message) {
    if (connection->is_closed()) return;
    if (!followers_.contains(follower))
        followers_[follower] = {
            connection, std::make_unique<replication::streams::Feed>(
                            feeds_, base::BrokerId{follower}, replication::streams::FeedOptions{},
                            [this, follower] { write_soon(follower); })};
    if (Partition* here = partition(id)) here->receive(message);
}

void Streams::write_soon(int follower) {
    if (std::exchange(followers_.at(follower).is_writing, true)) return;
    feeds_.home.post([this, follower] { write(follower); });
}

void Streams::write(int follower) {
    const auto found = followers_.find(follower);
    if (found == followers_.end()) return;
    ToFollower& stream = found->second;
    const auto connection = stream.connection.lock();
    std::string bytes;
    size_t record_bytes = 0;
    for (const auto& piece : stream.feed->take()) bytes += base::as_text(piece.bytes());
    stream.is_writing = connection && !bytes.empty();
    if (!stream.is_writing) return;
    const auto message = replication::streams::decode_leader(base::as_bytes(bytes));
    for (const auto& records : message->records) record_bytes += records.batches.size();
    const size_t size = bytes.size() + record_bytes * (kBytesScale - 1);
    connection->send(
        self_, size,
        [this, follower, bytes = std::move(bytes)] {
            post(find_, follower,
                 [bytes](Streams& streams) { streams.receive_from_leader(bytes); });
        },
        [this, follower] { feeds_.home.post([this, follower] { write(follower); }); });
}

void Streams::drop_follower(int follower) {
    const auto stream = followers_.extract(follower);
    if (stream.empty()) return;
    for (const auto& id : stream.mapped().feed->fed()) {
        stream.mapped().feed->drop(id);
        partition(id)->follower_lost(base::BrokerId{follower});
    }
}

void Streams::grown(const TopicPartition& id) {
    for (auto& [follower, stream] : followers_) stream.feed->grown(id);
}

void Streams::detach(const TopicPartition& id, base::BrokerId follower) {
    if (const auto found = followers_.find(follower.value); found != followers_.end())
        found->second.feed->drop(id);
}

}  // namespace cluster_sim
