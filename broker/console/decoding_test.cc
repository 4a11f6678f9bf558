#include "broker/console/decoding.h"

#include <gtest/gtest.h>

#include "services/registry/formats/frame.h"

namespace broker::console {
namespace {

std::string framed(int32_t id, std::string_view payload) {
    return std::string(base::as_text(registry::with_frame(id, base::as_bytes(payload))));
}

MessageDecoder decoder_of_strings() {
    return MessageDecoder({{1, registry::parse_schema(registry::SchemaType::Avro, {R"("string")"})},
                           {2, absl::PermissionDeniedError("denied")}});
}

TEST(ConsoleDecoding, DescribesEachKindOfField) {
    MessageDecoder decoder = decoder_of_strings();
    const auto decode = [&](const std::string& bytes) {
        return decoder.decode(bytes, bytes.size());
    };
    EXPECT_EQ(decode(framed(1, "\x04hi")), (Json{{"id", 1}, {"json", R"("hi")"}}));
    EXPECT_TRUE(decode(framed(1, "\x08hi")).contains("error"));
    EXPECT_EQ(decode(framed(2, "")), (Json{{"id", 2}, {"error", "denied"}}));
    EXPECT_EQ(decode(framed(3, "")), (Json{{"id", 3}}));
    EXPECT_EQ(decoder.decode(framed(1, "\x08hi"), 10), (Json{{"id", 1}}));
    EXPECT_TRUE(decode("plain text").is_null());
    EXPECT_TRUE(decode(framed(0, "abc")).is_null());
    EXPECT_TRUE(decoder.decode(std::nullopt, 0).is_null());
}

TEST(ConsoleDecoding, BoundsTheJsonOfOneResponse) {
    MessageDecoder decoder = decoder_of_strings();
    const std::string large = framed(1, "\x80\x80\x80\x01" + std::string(1 << 20, 'x'));
    for (int i = 0; i < 4; ++i) EXPECT_TRUE(decoder.decode(large, large.size()).contains("json"));
    EXPECT_EQ(decoder.decode(large, large.size()), (Json{{"id", 1}}));
}

TEST(ConsoleDecoding, PrefersTheIdsOfValues) {
    Scan scan{.topic = "orders", .ranges = {ScanRange()}};
    for (int32_t i = 0; i < 100; ++i)
        scan.ranges[0].messages.push_back(
            {.payload = {framed(1000 + i, ""), framed(1 + i / 50, ""), {}}});
    const auto ids = schema_ids_in(scan);
    ASSERT_EQ(ids.size(), 32);
    EXPECT_EQ(std::vector(ids.begin(), ids.begin() + 3), (std::vector{1, 2, 1000}));
}

}  // namespace
}  // namespace broker::console
