#include "cli/schemas/record_codec.h"

#include "cli/schemas/testing.h"

namespace cli {
namespace {

using namespace std::string_literals;

class RecordCodecTest : public testing::Test {
  protected:
    void SetUp() override {
        schemas_.add("t-value", avro_record("R", R"({"name":"n","type":"int"})"));
        schemas_.add("t-value", avro_record("R"));
        schemas_.add(":.eu:t-value", R"("string")");
    }
    base::Result<std::string> encode(const SchemaChoice& choice, std::string_view json,
                                     const std::optional<SchemaTag>& tag = {},
                                     const std::string& context = ".") {
        ASSIGN_OR_RETURN(auto encoder,
                         FieldEncoder::open(schemas_.client(), choice, "value", "t", context));
        return encoder.encode(json, tag);
    }

    InMemoryRegistry schemas_;
};

TEST_F(RecordCodecTest, EncodesWithTheChosenSchema) {
    EXPECT_EQ(encode({"latest"}, "{}").value_or(""), "\0\0\0\0\2"s);
    EXPECT_EQ(encode({"1"}, R"({"n":1})").value_or(""), "\0\0\0\0\1\2"s);
    EXPECT_EQ(encode({"id:1"}, R"({"n":1})", SchemaTag{2}).value_or(""), "\0\0\0\0\1\2"s);
    EXPECT_EQ(encode({}, "{}", SchemaTag{2}).value_or(""), "\0\0\0\0\2"s);
    EXPECT_EQ(encode({"latest"}, R"("a")", {}, ".eu").value_or(""), "\0\0\0\0\1\2a"s);
    EXPECT_EQ(encode({"latest", ":.eu:t-value"}, R"("a")").value_or(""), "\0\0\0\0\1\2a"s);
}

TEST_F(RecordCodecTest, RejectsWrongChoicesAndValues) {
    for (const char* choice : {"newest", "0", "id:", "id:latest"})
        EXPECT_EQ(exit_code(encode({choice}, "{}").status()), Exit::usage) << choice;
    EXPECT_TRUE(absl::IsNotFound(encode({"3"}, "{}").status()));
    EXPECT_TRUE(absl::IsNotFound(encode({"id:9"}, "{}").status()));
    EXPECT_EQ(exit_code(encode({"1"}, R"({"n":"x"})").status()), Exit::error);
    EXPECT_EQ(exit_code(encode({"latest", "", "R"}, "{}").status()), Exit::usage);
}

TEST_F(RecordCodecTest, SuggestsOneLineOnlyForInputThatIsNotJson) {
    EXPECT_NE(base::message(encode({"1"}, "{").status()).find("jq -c"), std::string::npos);
    EXPECT_EQ(base::message(encode({"1"}, "{}").status()).find("jq -c"), std::string::npos);
}

TEST_F(RecordCodecTest, DecodesOnlyTheSelectedPartAndFetchesEachIdOnce) {
    RecordDecoder decoder({schemas_.client(), "."}, false, true);
    const std::string good = "\0\0\0\0\1\4"s, unknown = "\0\0\0\0\11"s;
    schemas_.requests = 0;
    for (int i = 0; i < 2; ++i) {
        RecordView record{.key = good, .value = good};
        ASSERT_EQ(decoder.prepare(record), base::ok());
        EXPECT_EQ(decoder.decode(record), base::ok());
        EXPECT_EQ(record.value, R"({"n":2})");
        EXPECT_EQ(record.value_schema, SchemaTag{1});
        EXPECT_EQ(record.key, good);

        record = {.value = unknown};
        ASSERT_EQ(decoder.prepare(record), base::ok());
        EXPECT_FALSE(decoder.decode(record).ok());
        EXPECT_EQ(record.value, unknown);
        EXPECT_FALSE(record.value_schema);
    }
    EXPECT_EQ(schemas_.requests, 2);
}

TEST_F(RecordCodecTest, AFailureOfTheRegistryIsNotTakenForAnUnknownId) {
    RecordDecoder decoder({schemas_.client(), "."}, true, true);
    const std::string bytes = "\0\0\0\0\2"s;
    RecordView record{.key = "plain", .value = bytes};
    schemas_.is_down = true;
    EXPECT_TRUE(absl::IsFailedPrecondition(decoder.prepare(record)));
    schemas_.is_down = false;
    ASSERT_EQ(decoder.prepare(record), base::ok());
    EXPECT_EQ(decoder.decode(record), base::ok());
}

}  // namespace
}  // namespace cli
