// Records of metadata.version 9, byte for byte as they are stored.
#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "common/metadata/broker_flags.h"
#include "common/metadata/delta.h"
#include "common/metadata/records.h"
#include "common/metadata/snapshot.h"

namespace metadata {
namespace {

constexpr const char* stored_balancer_records[] = {
    // Cluster "c", which balances by default.
    "5a050a01631801",
    // Broker 1 with epoch 2, then cordoned.
    "0a0408011802",
    "1a06080110022801",
    // Topic "t".
    "220e0a0174120911"
    "0100000000000000",
    // Its partition on broker 1: pinned, and moving because of its rack.
    "2a150a0911"
    "0100000000000000"
    "1a0101220101"
    "70017805",
};

ImagePtr stored_balancer_image() {
    Delta delta(Image::empty());
    for (const char* hex : stored_balancer_records) {
        v1::Record record;
        EXPECT_TRUE(record.ParseFromString(absl::HexStringToBytes(hex))) << hex;
        EXPECT_TRUE(delta.replay(record).ok()) << hex;
    }
    return delta.apply();
}

TEST(BalancerRecords, OpenAndSurviveASnapshot) {
    std::vector<v1::Record> snapshot;
    for_each_record(*stored_balancer_image(), [&](const v1::Record& r) { snapshot.push_back(r); });
    for (const ImagePtr& image : {stored_balancer_image(), image_of(snapshot, {}).value()}) {
        EXPECT_TRUE(image->balances_by_default());
        EXPECT_TRUE(cordoned(*image, base::BrokerId{1}));
        EXPECT_TRUE(image->topic("t")->partition(0)->pinned);
        EXPECT_EQ(image->topic("t")->partition(0)->move, MoveReason::rack);
    }
}

TEST(BalancerRecords, AnUnknownReasonNeedsANewerVersion) {
    const auto image = stored_balancer_image();
    const auto topic = image->topic("t");
    auto record = partition_record(topic->id, *topic->partition(0));
    record.mutable_partition()->set_move(200);
    EXPECT_TRUE(absl::IsFailedPrecondition(Delta(image).replay(record)));
}

}  // namespace
}  // namespace metadata
