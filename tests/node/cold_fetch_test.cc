#include <pthread.h>

#include <array>
#include <string_view>

#include "common/io/cold_disk.h"
#include "common/io/posix_disk.h"
#include "tests/node/node_fixture.h"
#include "tests/node/requests.h"

namespace tests {
namespace {

bool is_on_a_shard() {
    std::array<char, 16> name{};
    pthread_getname_np(pthread_self(), name.data(), name.size());
    return std::string_view(name.data()).starts_with("shard-");
}

class ColdFetchTest : public NodeTest {
  protected:
    ColdFetchTest() {
        stop();
        disk_ = cold;
        start();
    }
    ~ColdFetchTest() override { stop(); }

    const std::unique_ptr<io::Disk> real = io::posix_disk();
    const std::shared_ptr<io::ColdDisk> cold = std::make_shared<io::ColdDisk>(*real, is_on_a_shard);
};

TEST_F(ColdFetchTest, NoShardReadsTheDisk) {
    create_topic("t");
    std::vector<std::string> values;
    for (char letter = 'a'; letter <= 'z'; ++letter) {
        const auto batch = batch_of({values.emplace_back(20'000, letter)});
        client().call<kafka::ProduceResponse>(produce("t", 0, batch), 9);
    }
    cold->evict();
    std::vector<std::string> fetched;
    while (fetched.size() < values.size()) {
        auto request = fetch("t", 0, static_cast<int64_t>(fetched.size()));
        request.max_bytes = 100'000;
        const auto response = client().call<kafka::FetchResponse>(request, 12);
        const auto more = values_in(response.responses.at(0).partitions.at(0).records->bytes());
        ASSERT_FALSE(more.empty());
        fetched.insert(fetched.end(), more.begin(), more.end());
    }
    EXPECT_TRUE(fetched == values);
    EXPECT_EQ(cold->misses(), 0);
}

}  // namespace
}  // namespace tests
