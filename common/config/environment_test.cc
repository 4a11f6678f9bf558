#include "common/config/environment.h"

#include <gtest/gtest.h>

namespace config {
namespace {

/// "key=value"; "-" for a variable that is ignored.
std::string shown(const Environment& environment) {
    std::string out;
    for (const auto& s : settings_in(environment)) {
        out += out.empty() ? "" : " ";
        out += s.key.empty() ? "-" : s.key + "=" + s.value;
    }
    return out;
}

TEST(Environment, NamesKeysAsKafkasImagesDo) {
    EXPECT_EQ(shown({{"KAFKA_LOG_DIRS", "/a"}}), "log.dirs=/a");
    EXPECT_EQ(shown({{"KAFKA_A_B__C___D", "1"}}), "a.b_c-d=1");
    EXPECT_EQ(shown({{"PATH", "/bin"}, {"MOLDAU_", "x"}, {"KAFKAX", "y"}}), "");
}

TEST(Environment, TheMoreCertainNameComesLater) {
    EXPECT_EQ(shown({{"MOLDAU_CLUSTER_ID", "e"},
                     {"KAFKA_CFG_CLUSTER_ID", "d"},
                     {"KAFKA_KRAFT_CLUSTER_ID", "c"},
                     {"KAFKA_CLUSTER_ID", "b"},
                     {"CLUSTER_ID", "a"}}),
              "cluster.id=a cluster.id=b cluster.id=c cluster.id=d cluster.id=e");
}

TEST(Environment, AFileMayHoldTheValue) {
    const Environment environment{{"KAFKA_CLUSTER_ID_FILE", "/run/secrets/id"},
                                  {"MOLDAU_LOCAL_FAULTS_FILE", "/the/options/own/name"},
                                  {"KAFKA_OTHER_FILE", "/no/option/at/all"},
                                  {"KAFKA_FILE", "/neither"}};
    EXPECT_EQ(values_in_files(environment),
              (Environment{{"KAFKA_CLUSTER_ID_FILE", "KAFKA_CLUSTER_ID"}}));
}

TEST(Environment, JaasMayHaveTheBackslashesOfAPropertiesFile) {
    const auto jaas = [](const char* text) {
        return settings_in({{"KAFKA_SASL_JAAS_CONFIG", text}}).front().value;
    };
    EXPECT_EQ(jaas("M required \\\n  a=\"b\";\n"), "M required a=\"b\";");
    EXPECT_EQ(jaas(R"(M required \ a="b";)"), R"(M required  a="b";)");
    EXPECT_EQ(jaas(R"(M required a=\"b\";)"), R"(M required a="b";)");
    EXPECT_EQ(jaas(R"(M required a="b\"c";)"), R"(M required a="b\"c";)") << "valid as it is";
}

TEST(Environment, WhatScriptsNeedSetsNothing) {
    EXPECT_EQ(shown({{"KAFKA_HEAP_OPTS", "-Xmx1g"},
                     {"KAFKA_JMX_PORT", "9999"},
                     {"KAFKA_LOG4J_LOGGERS", "kafka=INFO"},
                     {"KAFKA_HOME", "/opt/kafka"},
                     {"KAFKA_CFG_OPTS", "-D"}}),
              "- - - - -");
}

TEST(Environment, KubernetesServicesAreNoSettings) {
    for (const std::string service : {"KAFKA", "MOLDAU", "MOLDAU_BOOTSTRAP"})
        EXPECT_EQ(shown({{service + "_SERVICE_HOST", "10.0.0.1"},
                         {service + "_SERVICE_PORT", "9092"},
                         {service + "_SERVICE_PORT_KAFKA", "9092"},
                         {service + "_PORT", "tcp://10.0.0.1:9092"},
                         {service + "_PORT_9092_TCP", "tcp://10.0.0.1:9092"},
                         {service + "_PORT_9092_TCP_ADDR", "10.0.0.1"},
                         {service + "_PORT_9092_TCP_PORT", "9092"},
                         {service + "_PORT_9092_TCP_PROTO", "tcp"}}),
                  "")
            << service;
}

}  // namespace
}  // namespace config
