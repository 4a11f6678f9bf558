#include "broker/monitor/monitor.h"

#include <gmock/gmock.h>

#include <future>

#include "broker/access/access.h"
#include "common/io/run_on.h"
#include "common/io/socket_fixture.h"
#include "controller/service/testing.h"
#include "storage/store/memory_store.h"

namespace broker {
namespace {

using testing::HasSubstr;

/// A node that is nothing but its controller.
class MonitorTest : public testing::Test {
  protected:
    MonitorTest() {
        settings.http = HttpSettings{.host = "127.0.0.1", .port = 0};
        settings.cluster.broker = false;
        open();
    }
    void open() {
        monitor.reset();
        auto opened = Access::open(settings);
        EXPECT_TRUE(opened.ok()) << opened.status();
        access = *std::move(opened);
        auto started = Monitor::start(settings, *access);
        EXPECT_TRUE(started.ok()) << started.status();
        monitor = *std::move(started);
    }
    ~MonitorTest() override {
        monitor->let_go();
        if (service) io::wait_for([this](auto done) { service->stop(std::move(done)); });
        shards->stop();
    }
    void decide() {
        auto opened = controller::open_only_log(store, "a-cluster");
        ASSERT_TRUE(opened.ok()) << opened.status();
        controller::Service::Options options;
        options.send = [](const raft::Message&) {};
        options.on_standing = [this](const quorum::Standing& now) {
            monitor->standing_changed(now);
        };
        service = std::make_unique<controller::Service>(*shards, shards->at(0), *std::move(opened),
                                                        std::move(options));
        monitor->watch(shards->at(0), *service);
        service->start();
    }
    std::string get(const std::string& path, const std::string& header = "") {
        io::Client client(monitor->port());
        client.send("GET " + path + " HTTP/1.1\r\nConnection: close\r\n" + header + "\r\n");
        return client.receive(1 << 20);
    }

    Settings settings;
    std::unique_ptr<Access> access;
    std::unique_ptr<Monitor> monitor;
    storage::MemoryStore store;
    std::unique_ptr<io::Shards> shards = io::Shards::start(1, 1);
    std::unique_ptr<controller::Service> service;
};

TEST_F(MonitorTest, AnswersBeforeThereIsAnything) {
    EXPECT_THAT(get("/livez"), HasSubstr("200 OK"));
    EXPECT_THAT(get("/startedz"), HasSubstr("waiting for the other controllers"));
    EXPECT_THAT(get("/readyz"), HasSubstr("waiting for the other controllers"));
    monitor->waits("for a majority");
    EXPECT_THAT(get("/readyz"), HasSubstr("waiting for a majority"));
    EXPECT_THAT(get("/metrics"), HasSubstr("moldau_broker_state{state=\"starting\"} 1"));
}

TEST_F(MonitorTest, ListsItsRoutesAndRejectsOtherPaths) {
    const auto index = get("/");
    EXPECT_THAT(index, HasSubstr("\r\n\r\n/console  the web console"));
    EXPECT_THAT(index, HasSubstr("\n/v1/brokers/ID/can-restart  200 if"));
    EXPECT_THAT(get("/v1/brokers/1/can-restart"), HasSubstr("may have outdated metadata"));
    EXPECT_THAT(get("/console/"), HasSubstr("have a console once they serve"));
    for (const std::string path : {"/consoles", "/livez/", "/v1/brokers//can-restart"})
        EXPECT_THAT(get(path), HasSubstr("there is no " + path + ";"));
}

TEST_F(MonitorTest, SaysThatALoopHangs) {
    decide();
    EXPECT_THAT(get("/livez"), HasSubstr("200 OK"));
    std::promise<void> release;
    shards->at(0).post([hung = release.get_future().share()] { hung.wait(); });
    EXPECT_THAT(get("/livez"), HasSubstr("event loops: stalled: metadata"));
    EXPECT_THAT(get("/metrics"), HasSubstr("moldau_silent_event_loops 1"));
    release.set_value();
    io::run_on(shards->at(0), [] {});
    EXPECT_THAT(get("/livez"), HasSubstr("200 OK"));
    EXPECT_THAT(get("/metrics"), HasSubstr("moldau_silent_event_loops 0"));
}

TEST_F(MonitorTest, KnowsWhoDecides) {
    decide();
    monitor->enter(probes::Stage::serving);
    while (get("/readyz").find("200 OK") == std::string::npos) continue;
    EXPECT_THAT(get("/startedz"), HasSubstr("200 OK"));
    while (get("/metrics").find("activecontrollercount 1") == std::string::npos) continue;
    EXPECT_THAT(get("/v1/cluster"), HasSubstr("\"controller\": 0"));
    monitor->let_go();
    EXPECT_THAT(get("/readyz"), HasSubstr("shutting down"));
    EXPECT_THAT(get("/livez"), HasSubstr("200 OK"));
}

TEST_F(MonitorTest, WithAnAuthorizerOnlyProbesAndMetricsAreOpen) {
    settings.authorizer = rights::Authorizer::Settings{.super_users = {"User:ann"}};
    open();
    EXPECT_THAT(get("/livez"), HasSubstr("200 OK"));
    EXPECT_THAT(get("/metrics"), HasSubstr("200 OK"));
    for (const char* path : {"/", "/v1/cluster", "/v1/partitions", "/v1/brokers/1/can-restart"}) {
        const auto answer = get(path);
        EXPECT_THAT(answer, HasSubstr("401 Unauthorized")) << path;
        EXPECT_THAT(answer, HasSubstr("WWW-Authenticate: Basic"));
    }
    // ann:secret, whom nobody has made.
    EXPECT_THAT(get("/v1/cluster", "Authorization: Basic YW5uOnNlY3JldA==\r\n"),
                HasSubstr("the name or the password is wrong"));
    settings.http->open_metrics = false;
    open();
    EXPECT_THAT(get("/metrics"), HasSubstr("401 Unauthorized"));
    EXPECT_THAT(get("/readyz"), HasSubstr("503"));
}

}  // namespace
}  // namespace broker
