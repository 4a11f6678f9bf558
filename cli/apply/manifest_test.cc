#include "cli/apply/testing.h"

namespace cli::apply {
namespace {

std::string problems_of(const std::string& text) {
    Manifest manifest;
    Problems problems;
    parse_manifest(text, "f", manifest, problems);
    return lines(problems.lines);
}

TEST(ManifestTest, NamesStayTextAndOwnKeysOverrideMergedOnes) {
    const Manifest manifest = manifest_of(R"(
x-small: &small {partitions: 1}
x-large: &large {partitions: 9, replicationFactor: 3}
topics:
  - {name: no, <<: [*small, *large]}
  - {name: 1e3, partitions: 2, <<: *large}
---
---
topics: [{name: 007}]
users:
)");
    EXPECT_EQ(manifest.topics.at("no").partitions, 1);
    EXPECT_EQ(manifest.topics.at("no").replication_factor, 3);
    EXPECT_EQ(manifest.topics.at("1e3").partitions, 2);
    EXPECT_EQ(manifest.topics.at("007").source, "f:9");
}

TEST(ManifestTest, ValuesTakeTheFormThatTheClusterReports) {
    const Manifest manifest = manifest_of(R"(
topics:
  - name: a
    config: {retention.ms: 6.048e+08, segment.ms: 1h, segment.bytes: 10_000_000, preallocate: False,
             cleanup.policy: [compact, delete], min.cleanable.dirty.ratio: 0.50,
             flush.ms: 9223372036854775807}
quotas: [{ip: "0:0::1", connection_creation_rate: 5}, {user: <default>, producer_byte_rate: 1MiB}]
)");
    EXPECT_EQ(manifest.topics.at("a").config, (Settings{{"retention.ms", "604800000"},
                                                        {"segment.ms", "3600000"},
                                                        {"segment.bytes", "10000000"},
                                                        {"preallocate", "false"},
                                                        {"cleanup.policy", "compact,delete"},
                                                        {"min.cleanable.dirty.ratio", "0.5"},
                                                        {"flush.ms", "9223372036854775807"}}));
    EXPECT_TRUE(manifest.quotas.contains({{}, {}, "::1"}));
    EXPECT_EQ(manifest.quotas.at({"", {}, {}}).limits.at("producer_byte_rate"), 1 << 20);
}

TEST(ManifestTest, MistakesAreNamed) {
    for (const auto& [text, error] : Settings{
             {"topic: []", "f:1: unknown key 'topic'; did you mean 'topics'?"},
             {"topics:\n- name: a\n  replicas: 3",
              "f:3: unknown key 'replicas'; did you mean 'replicationFactor'?"},
             {"topics: [{name: a, config: {retention.sm: 1}}]", "did you mean 'retention.ms'?"},
             {"topics: [{name: a, config: {retention.ms: }}]", "'retention.ms' has no value"},
             {"topics: [{name: a, config: {retention.ms: 1.000}}]", "1.000"},
             {"topics: [{name: a, config: [retention.ms=1]}]", "expected a map"},
             {"topics: [{name: a, config: {leader.replication.throttled.replicas: '*'}}]",
              "reassignments"},
             {"topics: [{name: a, replicationFactor: 65537}]", "from 1 to 32767"},
             {"topics:\n- name: a\n- name: a", "f:3: already declared at f:2"},
             {"topics: {a: {}}", "must be a list"},
             {"topics: [{partitions: 1}]", "needs 'name'"},
             {"topics: [{name: __consumer_offsets}]", "internal topic"},
             {"kind: KafkaTopic", "Kubernetes-style"},
             {"acls: [{principal: a, topic: t, operations: [raed]}]", "did you mean 'read'?"},
             {"acls: [{principal: a, topic: t, operations: []}]", "'operations' is empty"},
             {"acls: [{principal: a, operations: read}]", "needs a resource"},
             {"acls: [{principal: a, cluster: false, operations: all}]", "can't be 'false'"},
             {"quotas: [{user: a}]", "a limit"},
             {"quotas: [{user: a, request_percentage: nan}]", "positive number"},
             {"schemas: [{subject: s, schema: {type: int}}]", "block after '|'"},
             {"schemas: [{subject: s, schema: '{}'}]", "Add type: avro"},
             {"schemas: [{subject: s, type: avro}]", "either 'file' or 'schema'"}})
        EXPECT_THAT(problems_of(text), HasSubstr(error)) << text;
}

TEST(ManifestTest, ErrorsDoNotQuoteAMisplacedPassword) {
    for (const std::string field :
         {"password: hunter2", "password:hunter2", "password=hunter2", "pasword: hunter2",
          "passwordEnv: hunter2", "passwordFile: hunter2", "password: *hunter2",
          "password: !hunter2 "}) {
        const std::string error = problems_of("users: [{name: a, " + field + "}]");
        EXPECT_TRUE(error.starts_with("f:1: ") && error.find("hunter2") == std::string::npos)
            << error;
    }
}

}  // namespace
}  // namespace cli::apply
