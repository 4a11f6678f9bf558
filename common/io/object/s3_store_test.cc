#include "common/io/object/s3_store.h"

#include <gmock/gmock.h>

#include "common/io/object/testing.h"

namespace io::object {
namespace {

using testing::HasSubstr;

/// The tests of `./dev bucket` use real servers.
class S3StoreTest : public ObjectStoreTest {
  protected:
    void connect(http::Server::Handler handler) {
        const auto keys = write_file("aws_access_key_id=id\naws_secret_access_key=secret");
        store = s3_store(*s3_location("s3://b/p", serve(std::move(handler)), "r"),
                         *CredentialSource::from_file(keys), {}, *threads);
    }
    /// Responds to the key STATUS/CODE with that error.
    void connect_to_errors() {
        connect([](const http::Request& request, http::Server::Reply reply) {
            const std::string key = request.target.path.substr(std::string("/b/p/").size());
            reply({std::stoi(key), "<Error><Code>" + key.substr(4) + "</Code></Error>"});
        });
    }
};

TEST_F(S3StoreTest, OnlyNoSuchKeyMeansThatAnObjectIsMissing) {
    connect_to_errors();
    EXPECT_TRUE(absl::IsNotFound(get("404/NoSuchKey").status()));
    EXPECT_TRUE(remove("404/NoSuchKey").ok());
    EXPECT_TRUE(absl::IsAlreadyExists(put("412/PreconditionFailed", "x", Store::Put::if_absent)));
    for (const char* key : {"404/<", "404/NoSuchBucket", "403/AccessDenied", "503/SlowDown"})
        EXPECT_TRUE(absl::IsUnavailable(get(key).status())) << key;
    EXPECT_THAT(base::message(put("403/RequestTimeTooSkewed", "x")), HasSubstr("clock"));
}

TEST_F(S3StoreTest, TransientErrorsAreRetriedWithTheSameBody) {
    const auto bodies = std::make_shared<std::vector<std::string>>();
    connect([bodies](const http::Request& request, http::Server::Reply reply) {
        bodies->push_back(request.body);
        if (bodies->size() % 3 == 0) reply({200, bodies->at(2)});
        else reply({503, "<Error><Code>SlowDown</Code></Error>"});
    });
    EXPECT_EQ(put("key", "value"), base::ok());
    EXPECT_EQ(get("key").value_or(""), "value");
}

TEST_F(S3StoreTest, OnlyTheErrorsThatAmazonsSdksRetryAreRetried) {
    const auto calls = std::make_shared<std::atomic<int>>();
    connect([calls](const http::Request& request, http::Server::Reply reply) {
        const std::string key = request.target.path.substr(std::string("/b/p/").size());
        if (++*calls > 1) return reply({200, ""});
        reply({std::stoi(key), "<Error><Code>" + key.substr(4) + "</Code></Error>"});
    });
    const auto is_retried = [&](const char* key) {
        *calls = 0;
        return put(key, "x").ok();
    };
    for (const char* key : {"429/-", "504/-", "400/RequestTimeout", "400/ThrottlingException",
                            "409/ConditionalRequestConflict"})
        EXPECT_TRUE(is_retried(key)) << key;
    for (const char* key : {"400/InvalidArgument", "403/AccessDenied", "501/NotImplemented"})
        EXPECT_FALSE(is_retried(key)) << key;
}

TEST_F(S3StoreTest, AShortRangeIsDamage) {
    connect([](const http::Request&, http::Server::Reply reply) { reply({206, "abc"}); });
    EXPECT_EQ(*get("key", Range{5, 3}), "abc");
    EXPECT_TRUE(absl::IsDataLoss(get("key", Range{5, 4}).status()));
}

TEST_F(S3StoreTest, AListingEndsOnlyWhereTheStoreSaysSo) {
    connect([](const http::Request& request, http::Server::Reply reply) {
        auto query = request.target.query;
        if (query["prefix"] != "p/a/") return reply({200, "<html>a proxy</html>"});
        const std::string page = query["continuation-token"].empty()
                                     ? "<IsTruncated>true</IsTruncated><NextContinuationToken>a+/"
                                       "=</NextContinuationToken>"
                                     : "<IsTruncated>false</IsTruncated><Contents><Key>p/a/" +
                                           query["continuation-token"] + "&amp;</Key></Contents>";
        reply({200, "<ListBucketResult><Contents><Key>p/a/</Key></Contents>" + page +
                        "</ListBucketResult>"});
    });
    EXPECT_THAT(*list("a/"), testing::ElementsAre("a/a+/=&"));
    EXPECT_TRUE(absl::IsUnavailable(list("b/").status()));
}

TEST_F(S3StoreTest, StoppingEndsACallThatTheServerNeverCompletes) {
    std::promise<http::Server::Reply> held;
    connect(
        [&](const http::Request&, http::Server::Reply reply) { held.set_value(std::move(reply)); });
    auto call = std::async(std::launch::async, [this] { return get("key"); });
    auto reply = held.get_future().get();
    store->stop();
    EXPECT_TRUE(absl::IsUnavailable(call.get().status()));
    EXPECT_TRUE(absl::IsUnavailable(get("key").status()));
    run_on(threads->at(0), [&] { reply = nullptr; });
}

}  // namespace
}  // namespace io::object
