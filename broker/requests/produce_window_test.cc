#include "broker/requests/produce_window.h"

#include <gtest/gtest.h>

#include <deque>

namespace broker {
namespace {

/// A producer that always has another request, and followers that replicate them in order.
struct BulkProducer {
    static constexpr size_t kRequestBytes = 1 << 20;

    /// Each request takes `transfer_ms` of the link, and completes `latency_ms` after that.
    void run(base::InstantMs duration_ms, base::InstantMs transfer_ms, base::InstantMs latency_ms) {
        completed = max_in_flight = 0;
        for (const auto end = now + duration_ms; now < end; ++now) {
            for (; !due.empty() && due.front() <= now; due.pop_front(), ++completed)
                window.complete(kRequestBytes, now);
            while (window.admits(now)) {
                window.begin(kRequestBytes);
                link_free_at = std::max(link_free_at, now) + transfer_ms;
                due.push_back(link_free_at + latency_ms);
            }
            max_in_flight = std::max(max_in_flight, due.size());
        }
    }

    ProduceWindow window;
    std::deque<base::InstantMs> due;
    base::InstantMs now = 1'000'000, link_free_at = 0;
    size_t completed = 0, max_in_flight = 0;
};

TEST(ProduceWindow, AdmitsOneRequestOfAnySize) {
    ProduceWindow window;
    EXPECT_TRUE(window.admits(0));
    window.begin(100 << 20);
    EXPECT_FALSE(window.admits(0));
    window.complete(100 << 20, 60'000);
    EXPECT_TRUE(window.admits(60'000));
}

TEST(ProduceWindow, PipelinesSmallRequestsFromTheStart) {
    ProduceWindow window;
    for (int i = 0; i < 128; ++i) window.begin(500);
    EXPECT_TRUE(window.admits(0));
}

TEST(ProduceWindow, LetsANewProducerAddLittleToTheBacklog) {
    ProduceWindow window;
    int requests = 0;
    for (; window.admits(0); ++requests) window.begin(15'000);
    EXPECT_EQ(requests, 5);
}

TEST(ProduceWindow, KeepsAFewRequestsInFlightOnASlowLink) {
    BulkProducer producer;
    producer.run(60'000, 500, 5);
    EXPECT_LE(producer.max_in_flight, 3);
    EXPECT_GE(producer.completed, 119);
}

TEST(ProduceWindow, FillsAFastLinkWithinAFewRoundTrips) {
    BulkProducer producer;
    producer.run(200, 2, 20);
    producer.run(10'000, 2, 20);
    EXPECT_GE(producer.completed, 4999);
    EXPECT_EQ(producer.max_in_flight, ProduceWindow::kMaxBytes / BulkProducer::kRequestBytes);
}

TEST(ProduceWindow, ShrinksWhenTheLinkSlowsDown) {
    BulkProducer producer;
    producer.run(1000, 2, 20);
    producer.run(10'000, 500, 5);
    producer.run(10'000, 500, 5);
    EXPECT_LE(producer.max_in_flight, 3);
}

TEST(ProduceWindow, StartsOverAfterAPause) {
    ProduceWindow window;
    window.begin(8 << 20);
    window.complete(8 << 20, 0);
    window.begin(1 << 20);
    EXPECT_TRUE(window.admits(2 * ProduceWindow::kPeriodMs - 1));
    EXPECT_FALSE(window.admits(2 * ProduceWindow::kPeriodMs));
}

}  // namespace
}  // namespace broker
