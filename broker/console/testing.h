#pragma once
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/metadata/delta.h"
#include "common/metadata/records.h"

namespace broker::console {

/// The metadata of a cluster of three brokers, changed by replaying records.
class TestCluster {
  public:
    static constexpr base::BrokerId b0{0}, b1{1}, b2{2};

    TestCluster() {
        change([](metadata::Delta& delta) {
            for (const auto id : {b0, b1, b2}) replay(delta, metadata::broker_record(broker(id)));
        });
    }

    static metadata::Broker broker(base::BrokerId id, bool fenced = false) {
        metadata::Broker out;
        out.id = id;
        out.epoch = id.value;
        out.fenced = fenced;
        return out;
    }
    static void replay(metadata::Delta& delta, const metadata::v1::Record& record) {
        ASSERT_TRUE(delta.replay(record).ok()) << record.ShortDebugString();
    }
    /// The delta is valid until the next change.
    template <class Change>
    const metadata::Delta& change(Change make) {
        delta_ = std::make_unique<metadata::Delta>(image);
        make(*delta_);
        image = delta_->apply();
        return *delta_;
    }
    /// Adds a topic whose partitions are on all brokers, and led by the last.
    void add_topic(const std::string& name, uint64_t id, int32_t partitions) {
        change([&](metadata::Delta& delta) {
            replay(delta, metadata::topic_record(name, {1, id}));
            for (int32_t i = 0; i < partitions; ++i) {
                const std::vector all{b2, b1, b0};
                replay(delta,
                       metadata::partition_record(
                           {1, id}, {.index = i, .replicas = all, .isr = all, .leader = b2}));
            }
        });
    }
    /// Fences the last broker, and makes the second one the topic's leader.
    const metadata::Delta& fail_last_broker(uint64_t topic) {
        return change([&](metadata::Delta& delta) {
            replay(delta, metadata::broker_record(broker(b2, true)));
            for (const auto& p : image->topic({1, topic})->partitions) {
                auto row = *p;
                row.leader = b1;
                row.isr = {b1, b0};
                replay(delta, metadata::partition_record({1, topic}, row));
            }
        });
    }

    const metadata::Delta& set_option(base::BrokerId id, const std::string& name,
                                      const std::optional<std::string>& value) {
        return change([&](metadata::Delta& delta) {
            replay(delta, metadata::broker_config_record(id, name, value));
        });
    }

    metadata::ImagePtr image = metadata::Image::empty();

  private:
    std::unique_ptr<metadata::Delta> delta_;
};

}  // namespace broker::console
