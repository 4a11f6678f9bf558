#include "cli/apply/export.h"
#include "cli/apply/testing.h"
#include "cli/schemas/testing.h"

namespace cli::apply {
namespace {

struct SchemaPlanTest : ::testing::Test {
    InMemoryRegistry registry;
    Pruning pruning;
    Plan plan;

    ClusterState state() {
        RegistryClient client = registry.client();
        return {{}, *read_snapshot(client, {}, [](size_t, size_t) {})};
    }
    std::string changes(const std::string& entries) {
        plan = make_plan({manifest_of("schemas: [" + entries + "]"), state(), {}, pruning});
        return outline(plan);
    }
    void add_referrer(const std::string& subject, const std::string& target, int version) {
        const Json reference{{"name", "Part"}, {"subject", target}, {"version", version}};
        registry.add(subject, R"(["Part"])", {{"references", Json::array({reference})}});
    }
};

TEST_F(SchemaPlanTest, ASchemaIsCheckedAgainstTheDeclaredLevel) {
    registry.add("s", R"("int")");
    EXPECT_EQ(changes(R"({subject: s, schema: '{ "type": "int" }'})"), "");
    EXPECT_THAT(changes(R"({subject: s, schema: '"string"'})"),
                HasSubstr("f:1: The schema is incompatible"));
    EXPECT_THAT(changes(R"({subject: s, versions: [{version: 2, schema: '"string"'}]})"),
                HasSubstr("incompatible"));
    EXPECT_EQ(changes(R"({subject: s, schema: '"string"', compatibility: none})"),
              "~s compatibility:>NONE; ~s version:1>2");
    registry.send("PUT", "/mode", {{"mode", "READONLY"}});
    EXPECT_THAT(changes(R"({subject: s, schema: '"long"'})"), HasSubstr("read-only"));
}

TEST_F(SchemaPlanTest, AnOlderVersionIsNoRollback) {
    registry.add("s", R"("int")");
    registry.add("s", R"("long")");
    EXPECT_EQ(changes(R"({subject: s, schema: '"int"'})"), "");
    EXPECT_THAT(lines(plan.notes), HasSubstr("version 2 stays the latest"));
}

TEST_F(SchemaPlanTest, ReferencedSubjectsAreCreatedFirstAndDeletedLast) {
    const std::string referrer =
        R"({subject: a, schema: '["Part"]', references: [{name: Part, subject: )";
    const std::string part = "{subject: b, schema: '" + avro_record("Part") + "'}";
    EXPECT_EQ(changes(referrer + "b}]}, " + part), "+b version:>1; +a version:>1");
    EXPECT_EQ(changes(referrer + "b, version: 1}]}, " + part), "+b version:>1; +a version:>1");
    EXPECT_THAT(changes(referrer + "a}]}"), HasSubstr("cycle"));

    registry.add("b", avro_record("Part"));
    add_referrer("c", "b", 1);
    pruning = {{"schemas"}};
    EXPECT_EQ(changes(R"({subject: a, schema: '"int"'})"), "+a version:>1; -c; -b");
    EXPECT_THAT(changes(referrer + "b}]}"), HasSubstr("can't prune b"));
}

TEST_F(SchemaPlanTest, AnExportedHistoryMayHaveGapsAndIncompatibleVersions) {
    registry.send("PUT", "/config/b", {{"compatibility", "NONE"}});
    for (const std::string& text : {avro_record("Old"), avro_record("Part"), avro_record("New")})
        registry.add("b", text);
    registry.send("DELETE", "/subjects/b/versions/1");
    registry.send("DELETE", "/config/b");
    add_referrer("a", "b", 2);
    const Manifest exported = manifest_of(export_document(state(), {"schemas"}).dump());
    EXPECT_EQ(outline(make_plan({exported, state(), {}, {}})), "");

    plan = make_plan({exported, {}, {}, {}});
    ASSERT_EQ(outline(plan), "+b version:>1; ~b version:1>2; +a version:>1");
    EXPECT_EQ(std::get<Registration>(plan.changes[2].operation).schema.references.at(0).version, 1);
    EXPECT_THAT(lines(plan.risks), HasSubstr("b version 3 despite its level"));
}

}  // namespace
}  // namespace cli::apply
