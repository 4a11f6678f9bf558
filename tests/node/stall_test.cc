// A disk that stalls or fails under one of two nodes.
#include <unistd.h>

#include <array>
#include <condition_variable>
#include <filesystem>
#include <future>
#include <mutex>
#include <thread>

#include "broker/node/node.h"
#include "common/io/disk_view.h"
#include "common/io/posix_disk.h"
#include "common/io/silent_port.h"
#include "common/kafka/messages/add_offsets_to_txn.h"
#include "common/kafka/messages/api_versions.h"
#include "common/kafka/messages/create_topics.h"
#include "common/kafka/messages/end_txn.h"
#include "common/kafka/messages/metadata.h"
#include "tests/node/node_fixture.h"
#include "tests/node/requests.h"

namespace tests {
namespace {

using kafka::ErrorCode;
using std::chrono::milliseconds;

/// Syncs of files wait while it stalls, and fail where it fails.
class StallingDisk final : public io::DiskView {
  public:
    explicit StallingDisk(std::shared_ptr<io::Disk> disk) : DiskView(*disk), disk_(disk) {}

    /// From now on, of files whose path holds that.
    void fail(const std::string& path) {
        const std::scoped_lock lock(mutex_);
        failing_ = path;
    }
    bool failed() {
        const std::scoped_lock lock(mutex_);
        return !failing_.empty();
    }
    /// New logs go to the log directories in turn, beginning with this one.
    void prefer(const std::string& path) {
        const std::scoped_lock lock(mutex_);
        preferred_ = path;
    }
    base::Result<uint64_t> free_bytes(const std::string& path) override {
        const std::scoped_lock lock(mutex_);
        return uint64_t{path.find(preferred_) == std::string::npos ? 10u : 20u} << 30;
    }

    /// Only files whose path contains `only`.
    void stall(bool stalls, const std::string& only = {}) {
        const std::scoped_lock lock(mutex_);
        stalls_ = stalls;
        stalling_ = only;
        changed_.notify_all();
    }
    base::Result<std::unique_ptr<io::File>> open(const std::string& path, io::Open how) override {
        ASSIGN_OR_RETURN(auto file, DiskView::open(path, how));
        return std::make_unique<Slow>(std::move(file), *this);
    }

  private:
    class Slow final : public io::FileView {
      public:
        Slow(std::unique_ptr<io::File> file, StallingDisk& disk)
            : FileView(std::move(file)), disk_(disk) {}
        base::Status sync() override {
            RETURN_IF_ERROR(disk_.wait(path()));
            return FileView::sync();
        }

      private:
        StallingDisk& disk_;
    };
    base::Status wait(const std::string& path) {
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [&] { return !stalls_ || path.find(stalling_) == std::string::npos; });
        const bool fails = !failing_.empty() && path.find(failing_) != std::string::npos;
        return fails ? base::unavailable(path + ": input/output error") : base::ok();
    }

    const std::shared_ptr<io::Disk> disk_;
    std::mutex mutex_;
    std::condition_variable changed_;
    bool stalls_ = false;
    std::string failing_, preferred_, stalling_;
};

class TwoNodes : public testing::Test {
  protected:
    explicit TwoNodes(milliseconds stall_timeout = milliseconds(1000))
        : stall_timeout_(stall_timeout) {
        std::string path = folder_for_tests() / "moldau-stall-XXXXXX";
        CHECK(::mkdtemp(path.data()) != nullptr);
        folder_ = path;
        for (int32_t id = 0; const auto& port : std::array<io::SilentPort, 2>())
            voters_.push_back({base::BrokerId{id++}, port.text()});
        auto other = std::async(std::launch::async, [&] { return start(1, io::posix_disk()); });
        nodes_.push_back(start(0, disk));
        nodes_.push_back(other.get());
    }
    ~TwoNodes() override {
        disk->stall(false);
        clients_.clear();
        // At once, as neither alone can decide that the other may stop.
        auto other = std::async(std::launch::async, [&] { return nodes_[1]->stop(); });
        EXPECT_EQ(nodes_[0]->stop().ok(), !disk->failed());
        EXPECT_TRUE(other.get().ok());
        nodes_.clear();
        std::filesystem::remove_all(folder_);
    }

    Peer connect(size_t id) { return Peer(nodes_[id]->addresses().front()); }
    Peer& client(size_t id) {
        clients_.resize(2);
        if (!clients_[id]) clients_[id] = std::make_unique<Peer>(connect(id));
        return *clients_[id];
    }
    /// Of one partition, with a replica on each, of which one is enough.
    void create(const std::string& name, int32_t leader) {
        kafka::CreateTopicsRequest request;
        auto& topic = request.topics.emplace_back();
        topic.name = name;
        topic.num_partitions = -1;
        topic.replication_factor = -1;
        topic.assignments = {{0, {leader, 1 - leader}}};
        topic.configs = {{"min.insync.replicas", "1"}};
        ASSERT_EQ(client(0).call<kafka::CreateTopicsResponse>(request, 7).topics.at(0).error_code,
                  ErrorCode::none);
        ASSERT_TRUE(comes_to_lead(leader, name));
    }
    ErrorCode produced(const std::string& topic, size_t to) {
        const auto batch = batch_of({"value"});
        return client(to)
            .call<kafka::ProduceResponse>(produce(topic, 0, batch), 9)
            .responses.at(0)
            .partition_responses.at(0)
            .error_code;
    }
    kafka::MetadataResponse metadata(size_t of, const std::string& topic) {
        kafka::MetadataRequest request;
        request.topics->push_back({.topic_id = {}, .name = topic});
        request.allow_auto_topic_creation = false;
        return client(of).call<kafka::MetadataResponse>(request, 12);
    }
    template <class Condition>
    bool comes(Condition condition, const std::string& topic = "t") {
        const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(60);
        while (std::chrono::steady_clock::now() < end) {
            if (condition(metadata(1, topic))) return true;
            std::this_thread::sleep_for(milliseconds(20));
        }
        return false;
    }
    bool comes_to_lead(int32_t id, const std::string& topic = "t") {
        return comes(
            [&](const auto& now) {
                return now.topics.at(0).partitions.size() == 1 &&
                       now.topics[0].partitions[0].leader_id == id;
            },
            topic);
    }
    bool comes_to_be_alone(int32_t id, const std::string& topic) {
        return comes(
            [&](const auto& now) {
                return now.topics.at(0).partitions.at(0).isr_nodes == std::vector<int32_t>{id};
            },
            topic);
    }

    std::shared_ptr<StallingDisk> disk = std::make_shared<StallingDisk>(io::posix_disk());

  private:
    std::unique_ptr<broker::Node> start(int32_t id, std::shared_ptr<io::Disk> on) {
        broker::Settings s;
        s.id = base::BrokerId{id};
        s.cluster.voters = voters_;
        s.cluster.listen = s.cluster.address = voters_[static_cast<size_t>(id)].address;
        s.cluster.heartbeat = milliseconds(100);
        s.cluster.session = milliseconds(6000);
        s.cluster.stall = stall_timeout_;
        s.librdkafka_names = {"rdkafka"};
        s.listeners = {
            {.host = "127.0.0.1", .port = 0, .advertised_host = "127.0.0.1", .advertised_port = 0}};
        s.log_dirs = {folder_ + "/" + std::to_string(id),
                      folder_ + "/second-" + std::to_string(id)};
        s.metadata_dir = s.log_dirs.front();
        s.shards = 2;
        s.static_configs["offsets.topic.num.partitions"] = "1";
        auto node = broker::Node::start(s, std::move(on));
        CHECK(node.ok()) << node.status();
        return *std::move(node);
    }

    const milliseconds stall_timeout_;
    std::string folder_;
    std::vector<broker::VoterSettings> voters_;
    std::vector<std::unique_ptr<broker::Node>> nodes_;
    std::vector<std::unique_ptr<Peer>> clients_;
};

TEST_F(TwoNodes, ALeaderWhoseDiskStallsLosesLeadershipAndComesBack) {
    create("t", 0);
    disk->stall(true);
    const auto batch = batch_of({"waits for the disk"});
    client(0).send(produce("t", 0, batch), 9);
    EXPECT_TRUE(comes_to_lead(1));
    EXPECT_TRUE(comes([](const auto& now) { return now.brokers.size() == 1; })) << "it is fenced";

    disk->stall(false);
    EXPECT_TRUE(comes([](const auto& now) { return now.brokers.size() == 2; })) << "it is back";
}

/// As librdkafka waits when its group's coordinator is gone. Only what it has sent here tells.
TEST_F(TwoNodes, AConnectionEndsWhoseTransactionStandsStillOnceABrokerIsLost) {
    create("t", 0);
    auto stands_still = connect(1), goes_on = connect(1), other_client = connect(1);
    const kafka::ApiVersionsRequest hello{.client_software_name = "librdkafka",
                                          .client_software_version = "2.14"};
    for (auto* peer : {&stands_still, &goes_on}) peer->call<kafka::ApiVersionsResponse>(hello, 3);
    const kafka::AddOffsetsToTxnRequest add{
        .transactional_id = "tx", .producer_id = 1, .producer_epoch = 0, .group_id = "g"};
    for (auto* peer : {&other_client, &stands_still, &goes_on})
        peer->call<kafka::AddOffsetsToTxnResponse>(add, 3);
    const kafka::EndTxnRequest end{
        .transactional_id = "tx", .producer_id = 1, .producer_epoch = 0, .committed = true};
    goes_on.call<kafka::EndTxnResponse>(end, 3);

    disk->stall(true);
    const auto batch = batch_of({"waits for the disk"});
    client(0).send(produce("t", 0, batch), 9);
    EXPECT_TRUE(stands_still.closed());
    for (auto* peer : {&other_client, &goes_on})
        EXPECT_NE(peer->call<kafka::EndTxnResponse>(end, 3).error_code, ErrorCode::none);
}

TEST_F(TwoNodes, ALogDirectoryThatFailsLosesItsLeadershipsAndNoOthers) {
    disk->prefer("/second-0");
    create("hit", 0);
    create("elsewhere", 0);
    create("beside", 0);
    create("elsewhere-too", 0);
    create("followed", 1);
    for (const auto* topic : {"hit", "beside", "elsewhere"})
        ASSERT_EQ(produced(topic, 0), ErrorCode::none) << topic;
    ASSERT_EQ(produced("followed", 1), ErrorCode::none);

    disk->fail("/second-0");
    EXPECT_EQ(produced("hit", 0), ErrorCode::kafka_storage_error);
    for (const auto* topic : {"hit", "beside", "followed"}) {
        EXPECT_TRUE(comes_to_lead(1, topic)) << topic;
        EXPECT_TRUE(comes_to_be_alone(1, topic)) << topic;
        EXPECT_EQ(produced(topic, 1), ErrorCode::none) << topic;
    }
    EXPECT_TRUE(comes_to_lead(0, "elsewhere"));
    EXPECT_EQ(produced("elsewhere", 0), ErrorCode::none);
    EXPECT_TRUE(comes([](const auto& now) { return now.brokers.size() == 2; }, "elsewhere"));
}

/// A directory is isolated only once it is known to be slower than the other broker's disks.
class TwoPatientNodes : public TwoNodes {
  protected:
    TwoPatientNodes() : TwoNodes(milliseconds(5000)) {}
};

TEST_F(TwoPatientNodes, ALogDirectoryThatHangsCostsOnlyItsOwnPartitions) {
    disk->prefer("/second-0");
    create("hit", 0);
    create("elsewhere", 0);
    for (const auto* topic : {"hit", "elsewhere"})
        ASSERT_EQ(produced(topic, 0), ErrorCode::none) << topic;

    disk->stall(true, "/second-0");
    auto waiting = connect(0);
    const auto batch = batch_of({"waits for the disk"});
    waiting.send(produce("hit", 0, batch), 9);
    const auto goes_on_until = [&](const std::vector<int32_t>& isr) {
        return comes(
            [&](const auto& now) {
                EXPECT_EQ(produced("elsewhere", 0), ErrorCode::none);
                EXPECT_EQ(now.brokers.size(), 2u);
                return now.topics.at(0).partitions.at(0).isr_nodes == isr;
            },
            "hit");
    };
    EXPECT_TRUE(goes_on_until({1}));
    EXPECT_EQ(produced("hit", 1), ErrorCode::none);

    disk->stall(false);
    EXPECT_TRUE(goes_on_until({0, 1}));
}

}  // namespace
}  // namespace tests
