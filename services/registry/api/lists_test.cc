#include "services/registry/api/api_fixture.h"

namespace registry::api {
namespace {

class ListsTest : public ApiTest {
  protected:
    void SetUp() override {
        for (const char* subject : {"ab", "ac", "b", ":.eu:ab"}) {
            add(subject, order(1));
            add(subject, order(2));
        }
        del("/subjects/ab/versions/2");
        del("/subjects/b");
    }

    /// As "ab/1 ac/1 ", with a minus before the blank if the version is deleted.
    std::string schemas(const std::string& query) {
        const std::string body = get("/schemas?" + query);
        std::string rows;
        for (size_t at = body.find(R"({"subject")"); at != std::string::npos;) {
            const size_t next = body.find(R"({"subject")", at + 1);
            ObjectReader row(body.substr(at, std::min(next, body.size()) - at - 1));
            rows += std::string(row.text("subject").value()) + '/' +
                    std::to_string(row.number("version").value()) +
                    (row.is_set("deleted") ? "- " : " ");
            at = next;
        }
        return rows;
    }
};

TEST_F(ListsTest, Subjects) {
    EXPECT_EQ(get("/subjects"), R"([":.eu:ab","ab","ac"])");
    EXPECT_EQ(get("/subjects?deleted=TRUE"), R"([":.eu:ab","ab","ac","b"])");
    EXPECT_EQ(get("/subjects?deletedOnly=true"), R"(["b"])");
    EXPECT_EQ(get("/subjects?subjectPrefix="), R"(["ab","ac"])");
    EXPECT_EQ(get("/subjects?subjectPrefix=ab"), R"(["ab"])");
    EXPECT_EQ(get("/subjects?subjectPrefix=:*:ab"), R"([":.eu:ab","ab"])");
    EXPECT_EQ(get("/subjects?subjectPrefix=:.eu:"), R"([":.eu:ab"])");
    EXPECT_EQ(get("/subjects?offset=1&limit=1"), R"(["ab"])");
    EXPECT_EQ(get("/subjects?offset=2&limit=-1"), R"(["ac"])");
    EXPECT_EQ(get("/subjects?limit=0"), "[]");
}

TEST_F(ListsTest, Versions) {
    EXPECT_EQ(get("/subjects/ab/versions"), "[1]");
    EXPECT_EQ(get("/subjects/ab/versions?deleted=true"), "[1,2]");
    EXPECT_EQ(get("/subjects/ab/versions?deletedOnly=true"), "[2]");
    EXPECT_EQ(get("/subjects/ac/versions?offset=1"), "[2]");
    EXPECT_EQ(get("/subjects/b/versions"), "40401");
}

TEST_F(ListsTest, Schemas) {
    EXPECT_EQ(schemas(""), "ab/1 ac/1 ac/2 ");
    EXPECT_EQ(schemas("subjectPrefix=ab&deleted=true"), "ab/1 ab/2- ");
    EXPECT_EQ(schemas("subjectPrefix=:*:&latestOnly=true"), ":.eu:ab/2 ab/1 ac/2 ");
    EXPECT_EQ(schemas("offset=1&limit=1"), "ac/1 ");
    EXPECT_EQ(schemas("offset=3"), "");
}

TEST_F(ListsTest, APageHasAtMostAThousandSchemas) {
    for (int32_t n = 1; n <= 1001; ++n) replay(state, avro_record("many", n, 1, order(1)));
    EXPECT_THAT(schemas("subjectPrefix=many&limit=2000"), testing::EndsWith(" many/1000 "));
}

TEST_F(ListsTest, OmitSubjectsWithoutARightBeforePaging) {
    EXPECT_EQ(get("/contexts"), R"([".",".eu"])");
    hidden = {"ab", ":.eu:ab"};
    EXPECT_EQ(get("/subjects?limit=1"), R"(["ac"])");
    EXPECT_EQ(schemas("subjectPrefix=:*:&limit=1"), "ac/1 ");
    EXPECT_EQ(get("/contexts"), R"(["."])");
}

TEST_F(ApiTest, ListsTheContextsWithAPrefix) {
    for (const char* subject : {":.eu:a", ":.europe:a", ":.us:a"}) add(subject, order(1));
    EXPECT_EQ(get("/contexts?contextPrefix=.eu"), R"([".eu",".europe"])");
    EXPECT_EQ(get("/contexts?contextPrefix=.eu&offset=1"), R"([".europe"])");
}

}  // namespace
}  // namespace registry::api
