#include "common/io/object/location.h"

#include <gmock/gmock.h>

namespace io::object {
namespace {

TEST(Location, OnlyAmazonHasTheBucketInTheHost) {
    EXPECT_EQ(*s3_location("s3://b/p//q", "", "eu-west-1"),
              (S3Location{"https://b.s3.eu-west-1.amazonaws.com", "b.s3.eu-west-1.amazonaws.com",
                          "", "p/q/", "eu-west-1"}));
    EXPECT_EQ(s3_location("s3://a.b", "", "r")->bucket_path, "/a.b");
    EXPECT_EQ(*s3_location("s3://b/", "http://[::1]:9000/", "r"),
              (S3Location{"http://[::1]:9000", "[::1]:9000", "/b", "", "r"}));
}

TEST(Location, TheAddressingCanBeChosen) {
    EXPECT_EQ(*s3_location("s3://b", "https://s3.example.com:9000", "r", Addressing::virtual_host),
              (S3Location{"https://b.s3.example.com:9000", "b.s3.example.com:9000", "", "", "r"}));
    EXPECT_EQ(s3_location("s3://b", "", "cn-north-1", Addressing::path)->host,
              "s3.cn-north-1.amazonaws.com.cn");
}

TEST(Location, AMistakeNamesItsOptionButNoPassword) {
    const auto error = [](const char* url, const char* endpoint, const char* region = "r") {
        return base::message(s3_location(url, endpoint, region).status());
    };
    for (const char* url : {"s3://", "s3://minio:9000/b", "s3://b/../c"})
        EXPECT_THAT(error(url, ""), testing::StartsWith("bucket.url")) << url;
    for (const char* endpoint : {"minio:9000", "https://minio/b", "https://ann:hunter2@minio"})
        EXPECT_THAT(error("s3://b", endpoint),
                    testing::AllOf(testing::StartsWith("bucket.endpoint"),
                                   testing::Not(testing::HasSubstr("hunter2"))));
    EXPECT_THAT(error("s3://b", "", "eu west"), testing::StartsWith("bucket.region"));
}

TEST(Location, AFolderIsAbsolute) {
    EXPECT_EQ(*folder_location("file:///mnt/./b"), "/mnt/b");
    for (const char* url : {"bucket", "https://minio/b", "gs://b"})
        EXPECT_FALSE(folder_location(url).ok()) << url;
}

}  // namespace
}  // namespace io::object
