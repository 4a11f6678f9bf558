#include "cli/lab/load/load.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdio>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/io/silent_port.h"

namespace lab::load {
namespace {

using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::Field;
using testing::Not;

/// Loads against an unreachable cluster, with only the clients that a test adds.
class LoadTest : public testing::Test {
  protected:
    LoadTest() {
        options_.common.bootstrap = unreachable_.text();
        options_.topics = {"lab"};
        options_.partitions = {{"lab", 2}};
        options_.history = testing::TempDir() + "moldau-load-" + std::to_string(::getpid());
        options_.timeout_seconds = 0;
        options_.producers = options_.consumers = options_.members = 0;
        options_.transactional_producers = options_.transformers = 0;
        options_.watch_ends = options_.verbose = false;
    }
    ~LoadTest() override { std::remove(options_.history.c_str()); }

    std::unique_ptr<Load> start() const {
        auto load = Load::start(options_);
        EXPECT_TRUE(load.ok()) << load.status();
        return load.ok() ? *std::move(load) : nullptr;
    }
    /// All operations that a load recorded. Call this after destroying it.
    std::vector<Op> recorded_ops() const {
        std::vector<Op> out;
        const base::Status read = read_histories({options_.history}, [&](const Event& event) {
            out.push_back(event.op);
            return base::ok();
        });
        EXPECT_TRUE(read.ok()) << read;
        return out;
    }

    const io::SilentPort unreachable_;
    Options options_;
};

/// The lab knows the topics that it created. A metadata query would delay the handling of signals.
TEST_F(LoadTest, StartsWithoutABrokerIfThePartitionsAreKnown) {
    const auto load = start();
    ASSERT_NE(load, nullptr);
    EXPECT_THAT(load->seen().partitions,
                ElementsAre(Field(&Partition::number, 0), Field(&Partition::number, 1)));
}

/// A signal ends a load before the end offsets are known, at which transformers would normally
/// stop.
TEST_F(LoadTest, TransformersStopWithoutEndOffsets) {
    options_.transactional_topics = {"in"};
    options_.transformed_topics = {"out"};
    options_.partitions = {{"lab", 2}, {"in", 1}, {"out", 1}};
    options_.transformers = 1;
    start().reset();
    EXPECT_THAT(recorded_ops(), Contains(Op::name_partition).Times(4));
}

TEST_F(LoadTest, ConsumersDoNotFinishWithoutEndOffsets) {
    options_.consumers = 1;
    start().reset();
    EXPECT_THAT(recorded_ops(), AllOf(Contains(Op::assign), Not(Contains(Op::finished))));
}

TEST_F(LoadTest, SkipsTheFinalReadAfterGivingUp) {
    auto load = start();
    ASSERT_NE(load, nullptr);
    load->give_up();
    const auto read = load->end([](const char*) {});
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_FALSE(*read);
    load.reset();
    EXPECT_THAT(recorded_ops(), Not(Contains(Op::assign)));
}

TEST(LoadOptionsTest, NameTheClientLibrary) {
    Options options;
    EXPECT_EQ(client_name(options), "librdkafka");
    options.native = GrpcAccess{};
    EXPECT_EQ(client_name(options), "Moldau's C++ client");
    options.python = true;
    EXPECT_EQ(client_name(options), "Moldau's Python client");
}

}  // namespace
}  // namespace lab::load
