#include "cli/schemas/import_plan.h"

#include "cli/schemas/testing.h"

namespace cli {
namespace {

RegistrySnapshot snapshot_of(InMemoryRegistry& from, const SnapshotOptions& options = {}) {
    RegistryClient client = from.client();
    auto snapshot = read_snapshot(client, options, [](size_t, size_t) {});
    EXPECT_TRUE(snapshot.ok()) << snapshot.status();
    return std::move(snapshot).value_or(RegistrySnapshot());
}

/// Applies at most `max_requests` requests of a new plan, and returns whether those were all.
bool run_import(const RegistrySnapshot& source, InMemoryRegistry& target,
                int max_requests = INT32_MAX) {
    const ImportPlan plan = plan_import(source, snapshot_of(target));
    EXPECT_EQ(plan.conflicts, std::vector<std::string>());
    RegistryClient client = target.client();
    for (const ImportStep& step : plan.steps)
        for (const RegistryRequest& request : step.requests) {
            if (max_requests-- == 0) return false;
            EXPECT_EQ(apply_import_step(client, {step.kind, step.description, {request}}),
                      base::ok());
        }
    return true;
}

Json reference_to(const std::string& name, const std::string& subject) {
    return {{"references", Json::array({{{"name", name}, {"subject", subject}, {"version", 1}}})}};
}

void fill_source(InMemoryRegistry& source) {
    source.send("PUT", "/config", {{"compatibility", "NONE"}});
    source.add("z/customer", avro_record("Customer"),
               {{"metadata", {{"properties", {{"owner", "ann"}}}}}});
    source.add("orders", avro_record("Order", R"({"name":"c","type":"Customer"})"),
               reference_to("Customer", "z/customer"));
    for (const char* name : {"V2", "V3", "V4"}) source.add("orders", avro_record(name));
    source.send("DELETE", "/subjects/orders/versions/2");
    source.send("DELETE", "/subjects/orders/versions/3");
    source.send("DELETE", "/subjects/orders/versions/3?permanent=true");
    // A deleted version that another deleted one refers to.
    source.add("old-part", avro_record("Part"));
    source.add("old", avro_record("Whole", R"({"name":"p","type":"Part"})"),
               reference_to("Part", "old-part"));
    source.send("DELETE", "/subjects/old");
    source.send("DELETE", "/subjects/old-part");
    source.add(":.eu:orders", avro_record("Euro"));
    source.add("purged", avro_record("Purged"));
    source.send("DELETE", "/subjects/purged");
    source.send("DELETE", "/subjects/purged?permanent=true");
    source.send("PUT", "/config/orders", {{"compatibility", "FULL"}, {"normalize", true}});
    source.send("PUT", "/config/:.eu:", {{"compatibility", "FORWARD"}});
    source.send("PUT", "/mode/orders", {{"mode", "READONLY"}});
    source.send("PUT", "/mode/:.eu:", {{"mode", "READONLY"}});
}

/// Independent of the planner's own comparison.
void expect_same(const RegistrySnapshot& source, const RegistrySnapshot& target) {
    const auto rows = [](const RegistrySnapshot& snapshot) {
        std::vector<std::string> out;
        for (const auto& [name, schema] : snapshot.versions)
            out.push_back(name.subject + registry::remote::request_body(schema).dump() +
                          (schema.deleted ? " deleted" : ""));
        return out;
    };
    EXPECT_EQ(rows(target), rows(source));
    EXPECT_TRUE(target.scopes == source.scopes);
    EXPECT_EQ(target.highest_ids, source.highest_ids);
}

TEST(ImportPlan, CompletesAfterAnInterruptionAtAnyRequest) {
    InMemoryRegistry source;
    fill_source(source);
    const RegistrySnapshot wanted = snapshot_of(source);
    ASSERT_EQ(wanted.versions.size(), 7);
    ASSERT_EQ(wanted.highest_ids, (std::map<std::string, int32_t>{{".", 8}, {".eu", 1}}));
    bool was_complete = false;
    for (int requests = 0; !was_complete && !HasFailure(); ++requests) {
        SCOPED_TRACE(requests);
        InMemoryRegistry target;
        was_complete = run_import(wanted, target, requests);
        run_import(wanted, target);
        const RegistrySnapshot result = snapshot_of(target);
        expect_same(wanted, result);
        EXPECT_EQ(plan_import(wanted, result).steps.size(), 0);
    }
}

TEST(ImportPlan, CatchesUpWithLaterChangesOfReadOnlyScopes) {
    InMemoryRegistry source, target;
    fill_source(source);
    run_import(snapshot_of(source), target);
    source.send("DELETE", "/mode/orders");
    source.send("DELETE", "/config/orders");
    source.send("DELETE", "/subjects/orders/versions/4");
    source.send("PUT", "/mode/:.eu:", {{"mode", "READWRITE"}});
    source.add(":.eu:new", avro_record("New"));
    source.send("PUT", "/mode", {{"mode", "READONLY"}});
    const ImportPlan plan = plan_import(snapshot_of(source), snapshot_of(target));
    EXPECT_EQ(plan.count(ImportStep::Kind::copy), 1);
    EXPECT_EQ(plan.deleted_in_target, 1);
    run_import(snapshot_of(source), target);
    expect_same(snapshot_of(source), snapshot_of(target));
}

TEST(ImportPlan, NamesEachConflictAndPlansNothing) {
    InMemoryRegistry source, target;
    for (const char* name : {"A", "B", "C", "D"}) source.add(name, avro_record(name));
    target.add("A", avro_record("A"));
    target.send("DELETE", "/subjects/A");
    target.add("other", avro_record("Other"));
    target.add("D", avro_record("C"));
    RegistrySnapshot wanted = snapshot_of(source);
    wanted.versions[{"E", 1}] = {
        .name = {"E", 1}, .id = 5, .text = "\"X\"", .references = {{"X", "gone", 1}}};
    const ImportPlan plan = plan_import(wanted, snapshot_of(target));
    EXPECT_EQ(
        plan.conflicts,
        (std::vector<std::string>{
            "A version 1: it is deleted in the target",
            "B version 1: in the target, its id 2 belongs to another schema, of other version 1",
            "D version 1: its id is 4, but 3 in the target",
            "E version 1: it refers to gone version 1, which is missing"}));
    EXPECT_EQ(plan.target_only, 1);
    EXPECT_EQ(plan.steps.size(), 0);
}

TEST(ImportPlan, AnotherSpellingOfASchemaIsNoConflict) {
    InMemoryRegistry both;
    both.add("A", avro_record("A"));
    RegistrySnapshot source = snapshot_of(both);
    source.versions.begin()->second.text = R"({"name": "A", "type": "record", "fields": []})";
    source.scopes["A"].config["alias"] = R"("B")";
    const ImportPlan plan = plan_import(source, snapshot_of(both));
    EXPECT_EQ(plan.conflicts.size() + plan.steps.size(), 0);
    EXPECT_EQ(plan.omissions, std::vector<std::string>{"alias of A"});
}

TEST(ImportPlan, ReservesTheIdsOfAnExcludedSubject) {
    InMemoryRegistry source, target;
    for (const char* name : {"A", "B"}) source.add(name, avro_record(name));
    run_import(snapshot_of(source, {{"B"}}), target);
    target.add("C", avro_record("C"));
    const RegistrySnapshot result = snapshot_of(target);
    EXPECT_EQ(result.versions.size(), 2);
    EXPECT_EQ(result.versions.at({"C", 1}).id, 3);
}

TEST(ImportPlan, CopiesReferencesBetweenContexts) {
    InMemoryRegistry source, target;
    const auto with_part = [](const std::string& name, const std::string& part) {
        return avro_record(name, R"({"name":"p","type":")" + part + R"("})");
    };
    source.add("z", avro_record("Z"));
    source.add(":.eu:y", with_part("Y", "Z"), reference_to("Z", ":.:z"));
    source.add(":.eu:x", with_part("X", "Y"), reference_to("Y", "y"));
    source.add("a", with_part("A", "X"), reference_to("X", ":.eu:x"));
    run_import(snapshot_of(source), target);
    expect_same(snapshot_of(source), snapshot_of(target));
}

TEST(ImportPlan, ApicuriosLevelNoneIsNotPinnedOnASubject) {
    InMemoryRegistry source;
    for (const std::string name : {"A", "B"}) {
        source.add(name, avro_record(name));
        source.send("PUT", "/config/" + name, {{"compatibility", name == "A" ? "NONE" : "FULL"}});
    }
    EXPECT_EQ(snapshot_of(source).scopes.at("A").config.size(), 1);
    source.url += "/apis/ccompat/v7";
    const RegistrySnapshot snapshot = snapshot_of(source);
    EXPECT_EQ(snapshot.without_level, std::vector<std::string>{"A"});
    EXPECT_EQ(snapshot.scopes.at("A").config.size(), 0);
    EXPECT_EQ(snapshot.scopes.at("B").config.size(), 1);
    // A release that responds 404 for this subject means its NONE.
    source.add("C", avro_record("C"));
    EXPECT_EQ(snapshot_of(source).scopes.at("A").config.size(), 1);
}

}  // namespace
}  // namespace cli
