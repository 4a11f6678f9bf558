#include "services/registry/core/state.h"

#include <gtest/gtest.h>

#include "services/registry/core/state_fixture.h"

namespace registry {
namespace {

bool any_version(const Version&) { return true; }

TEST(State, KeepsAndCountsTheTextOfAnIdOnce) {
    State state;
    replay(state, avro_record("a", 1, 1, "12345"));
    replay(state, avro_record("b", 1, 1, "12345"));
    replay(state, avro_record(":.x:a", 1, 1, "123"));
    replay(state, encode(SubjectDeleted{"a", 1}));
    EXPECT_EQ(state.find("a", 1)->schema, state.find("b", 1)->schema);
    const auto summary = [&] {
        const State::Counts n = state.counts();
        return std::vector{n.subjects, n.versions, n.deleted_versions, n.schemas, n.bytes};
    };
    EXPECT_EQ(summary(), (std::vector<size_t>{3, 3, 1, 2, 8}));
    replay(state, encode(VersionRemoved{"a", 1}));
    EXPECT_EQ(summary(), (std::vector<size_t>{2, 2, 0, 2, 8}));
    replay(state, encode(VersionRemoved{"b", 1}));
    EXPECT_EQ(summary(), (std::vector<size_t>{1, 1, 0, 1, 3}));
    EXPECT_EQ(state.find_by_id(".", 1, any_version), nullptr);
}

TEST(State, LeavesASnapshotUnchanged) {
    State state;
    replay(state, avro_record("a", 1, 1, "x"));
    const Snapshot before = state.snapshot();
    replay(state, encode(VersionRemoved{"a", 1}));
    replay(state, avro_record("a", 2, 2, "y"));
    replay(state, encode(ModeChanged{"", Mode::import}));
    EXPECT_EQ(before->find_in_subject("a", 1)->schema->text, "x");
    EXPECT_EQ(before->find_in_subject("a", 2), nullptr);
    EXPECT_EQ(before->highest_id("."), 1);
    EXPECT_EQ(before->settings(""), nullptr);
}

TEST(State, FindsAnIdInASubjectAndPrefersAVersionThatIsNotDeleted) {
    State state;
    replay(state, avro_record("a", 1, 1, "x"));
    replay(state, encode(SubjectDeleted{"a", 1}));
    EXPECT_TRUE(state.find_in_subject("a", 1)->deleted);
    replay(state, avro_record("a", 2, 1, "x"));
    replay(state, avro_record("ab", 1, 2, "y"));
    EXPECT_EQ(state.find_in_subject("a", 1)->number, 2);
    EXPECT_EQ(state.find_in_subject("a", state.find("a", 1)->schema->guid)->number, 2);
    EXPECT_EQ(state.find_in_subject("a", 2), nullptr);
}

TEST(State, ResolvesAnIdThatAnotherRegistryGaveTwiceToTheFirstSchema) {
    State state;
    replay(state, avro_record("z", 1, 1, "first"));
    replay(state, avro_record("a", 1, 1, "second"));
    EXPECT_EQ(state.find_by_id(".", 1, any_version)->schema->text, "first");
}

TEST(State, ClearsOnlyTheSoftDeletedVersionsOfAScope) {
    State state;
    for (const char* subject : {"a", "ab", ":.x:a"}) {
        replay(state, avro_record(subject, 1, 1, "x"));
        replay(state, avro_record(subject, 2, 2, "y"));
        replay(state, encode(SubjectDeleted{subject, 1}));
    }
    replay(state, {R"({"keytype":"CLEAR_SUBJECT","subject":"a","magic":0})", R"({"subject":"a"})"});
    EXPECT_EQ(state.find("a", 1), nullptr);
    EXPECT_EQ(state.counts().versions, 5U);
    replay(state, {R"({"keytype":"CLEAR_SUBJECT","magic":0})", "{}"});
    EXPECT_EQ(state.find("ab", 1), nullptr);
    EXPECT_EQ(state.counts().versions, 4U);
}

}  // namespace
}  // namespace registry
