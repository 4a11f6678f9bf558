#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "cli/lab/report/compare.h"
#include "cli/lab/report/html.h"
#include "cli/lab/report/json.h"
#include "cli/lab/report/junit.h"
#include "cli/lab/report/numbers.h"
#include "cli/lab/report/outages.h"
#include "cli/lab/report/page.h"
#include "cli/lab/report/scale.h"
#include "cli/lab/report/summary.h"
#include "cli/lab/report/verdict.h"
#include "cli/lab/report/write.h"

namespace lab {
namespace {

using testing::HasSubstr;
using testing::Not;

Run a_run() {
    Run run;
    run.scenario = "leader-killed";
    run.began = "2026-12-21T05:50:00Z";
    run.verdict = Verdict::kept;
    run.seconds = 20;
    run.brokers = {{.id = 1, .address = "localhost:9092", .rack = "a"}, {.id = 2}};
    run.steps = {{.kind = Step::Kind::fault, .text = "kill it", .brokers = {1}, .from = 10}};
    run.partitions.push_back(
        {.name = "lab-0",
         .sent = 12'000,
         .acknowledged = 11'999,
         .min_isr = 2,
         .replicas = {1, 2},
         .leaderships = {{0, 1, 4, {1, 2}}, {10, -1, 4, {2}}, {10.5, 2, 5, {2}}},
         .outages = {{3, 0.1}, {10, 0.42}}});
    run.latencies = {
        {.from = 0, .until = 10, .acknowledged = 9, .p50_ms = 2, .p99_ms = 9, .max_ms = 20},
        {.from = 10, .until = 20}};
    run.faults = {{.fault = "kill it", .longest_outage_seconds = 0.42, .recovered_seconds = 3}};
    run.expectations = {{"expect lost = 0", "0", true}, {"expect gap < 0.1s", "0.42 s", false}};
    return run;
}

TEST(Numbers, AreShort) {
    EXPECT_EQ(time_text(-1), "–");
    EXPECT_EQ(time_text(0.0021), "2.1 ms");
    EXPECT_EQ(time_text(0.42), "0.42 s");
    EXPECT_EQ(time_text(9.999), "10.0 s");
    EXPECT_EQ(time_text(119.99), "2 min");
    EXPECT_EQ(time_text(200), "3 min 20 s");
    EXPECT_EQ(latency_text(390), "390 ms");
    EXPECT_EQ(latency_text(-1), "–");
    EXPECT_EQ(count_text(999), "999");
    EXPECT_EQ(count_text(1'234'567), "1,234,567");
    EXPECT_EQ(listed_text({0, 1, 2}), "0, 1 and 2");
    EXPECT_EQ(percentile({3, 1, 2}, 0.5), 2);
    EXPECT_EQ(percentile({3, 1, 2}, 0.99), 3);
}

TEST(Numbers, UsualPausesAreNotNotable) {
    EXPECT_DOUBLE_EQ(min_notable_seconds(0), 0);
    EXPECT_DOUBLE_EQ(min_notable_seconds(0.1), 0.3);
    EXPECT_DOUBLE_EQ(min_notable_seconds(5), always_notable_seconds);
}

TEST(Headline, HasTheKeyNumbers) {
    lab::Run run = a_run();
    EXPECT_EQ(headline(run),
              "Nothing was lost: all 11,999 acknowledged records are there, and no partition stood "
              "still for longer than 0.42 s.");
    run.verdict = Verdict::missed;
    EXPECT_EQ(headline(run), "Nothing was lost, but “expect gap < 0.1s” was missed: 0.42 s.");
    run.verdict = Verdict::broken;
    run.anomaly_count = 2;
    run.anomalies = {{.anomaly = "duplicate", .meaning = "one value at two offsets"}};
    EXPECT_EQ(headline(run),
              "A promise was broken: 2 anomalies, the first one “duplicate” (one value at two "
              "offsets).");
    run.anomaly_count = 0;
    run.why = "broker 2 did not come back";
    EXPECT_EQ(headline(run), "A promise was broken: broker 2 did not come back.");
    EXPECT_THAT(run_junit(run), HasSubstr("failures=\"2\""));
    run.lost = 2;
    EXPECT_EQ(headline(run), "2 of 11,999 acknowledged records were lost.");
    run.verdict = Verdict::invalid;
    run.why = "the fault had no effect";
    EXPECT_EQ(headline(run), "This run says nothing: the fault had no effect.");
}

TEST(Headline, NamesTheRecordsThatAFailoverLost) {
    lab::Run run = a_run();
    run.not_copied = 5;
    EXPECT_THAT(headline(run), HasSubstr("The failover lost 5 of 11,999 acknowledged records"));
    run.verdict = Verdict::missed;
    EXPECT_THAT(headline(run), HasSubstr("The failover lost 5"));
}

TEST(Headline, NamesTheRecordsThatARestoreLost) {
    lab::Run run = a_run();
    run.not_copied = 5;
    run.restored = true;
    EXPECT_THAT(
        headline(run),
        HasSubstr(
            "The restore lost 5 of 11,999 acknowledged records, which were newer than the backup"));
}

TEST(Clients, AreInTheTextThePageAndTheJson) {
    lab::Run run = a_run();
    run.clients = {{"member", "librdkafka", 1.25, 10, "a commit", 1}, {"watcher", "librdkafka"}};
    EXPECT_EQ(client_text(run.clients[0]),
              "member (librdkafka) waited up to 1.25 s for a commit; 1 error");
    EXPECT_EQ(client_text(run.clients[1]), "watcher (librdkafka) did not wait; 0 errors");
    EXPECT_THAT(run_page(run), HasSubstr(">1.25 s</td><td>a commit</td>"));
    const auto read = read_run(run_json(run));
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(client_text(read->clients.at(0)), client_text(run.clients[0]));
}

TEST(Json, IsReadAsItWasWritten) {
    const std::string json = run_json(a_run());
    const auto read = read_run(json);
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(run_json(*read), json);
    EXPECT_EQ(read->partitions.at(0).outages.at(1).seconds, 0.42);
    EXPECT_EQ(read->verdict, Verdict::kept);
}

TEST(Json, ReadsAnOlderReportWithFewerFields) {
    const auto read = read_run(R"({"verdict": "broken", "partitions": [{"name": "a"}]})");
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(read->verdict, Verdict::broken);
    EXPECT_EQ(read->partitions.at(0).min_isr, 1);
}

TEST(Json, RejectsAnInvalidReport) {
    for (const char* text : {"", "[]", "{}", R"({"verdict": 1)", R"({"verdict": "kept"})"})
        EXPECT_THAT(base::message(read_run(text).status()), HasSubstr("no report.json")) << text;
    EXPECT_THAT(base::message(read_run(R"({"verdict": "kept", "partitions": [7]})").status()),
                HasSubstr("damaged"));
}

TEST(Html, TextIsEscaped) {
    EXPECT_EQ(html("<b a=\"{}\">{}</b>", "\"<'", Html{"<i>"}).markup,
              "<b a=\"&quot;&lt;&#39;\"><i></b>");
    EXPECT_EQ(html("{}", std::string("{}&\x01\xff")).markup, "{}&amp;\uFFFD\uFFFD");
    EXPECT_EQ(html("{} of {}", 3, size_t{4}).markup, "3 of 4");
}

TEST(Junit, HasACaseForEachExpectation) {
    const std::string xml = run_junit(a_run());
    EXPECT_THAT(xml, HasSubstr("tests=\"3\" failures=\"1\" errors=\"0\""));
    EXPECT_THAT(xml, HasSubstr("name=\"expect gap &lt; 0.1s\"><failure message=\"0.42 s\"/>"));
}

TEST(Junit, AnInvalidRunIsAnError) {
    lab::Run run;
    run.why = "no broker started";
    EXPECT_THAT(run_junit(run), HasSubstr("errors=\"1\""));
    EXPECT_THAT(run_junit(run), HasSubstr("<error message=\"no broker started\"/>"));
}

TEST(Scale, HasTicksAtRoundTimes) {
    lab::Run run;
    run.seconds = 30;
    std::vector<std::string> usual;
    for (const Scale::Tick& tick : Scale(run).ticks())
        if (tick.level == 0) usual.push_back(tick.text);
    EXPECT_THAT(usual, testing::ElementsAre("0 s", "5 s", "10 s", "15 s", "20 s", "25 s", "30 s"));
    EXPECT_EQ(Scale(run).at(15), "50.000%");
    run.seconds = 1e300;
    EXPECT_LT(Scale(run).ticks().size(), 1000U) << "whatever a damaged report says";
    run.seconds = 600;
    EXPECT_EQ(Scale(run).ticks().back().text, "10:00");
}

TEST(Page, ShowsOnlySectionsWithContent) {
    const std::string page = run_page(a_run());
    EXPECT_THAT(page, HasSubstr("lab-0 stood still for 0.42 s"));
    EXPECT_THAT(page, HasSubstr("broker 2 leads, epoch 5; in sync: 2"));
    EXPECT_THAT(page, Not(HasSubstr("Broken promises")));
    EXPECT_THAT(run_page({}), HasSubstr("This run says nothing"));
}

TEST(Page, ShowsAnOutageAmongPauses) {
    lab::Run run = a_run();
    run.partitions[0].outages = {{1, 0.1}, {2, 0.1}, {3, 0.1}, {10, 0.42}};
    attribute_outages(run);
    const std::string page = run_page(run);
    EXPECT_THAT(page,
                HasSubstr("1.00 s on: no longer than is usual here</title><rect class=\"pause\""));
    EXPECT_THAT(page, HasSubstr("10.0 s on: caused by a fault</title><rect class=\"outage\""));
}

TEST(Page, DrawsTheWorstOfManyPartitions) {
    lab::Run run = a_run();
    run.partitions.resize(500);
    run.partitions[400] = {.name = "the-worst", .outages = {{1, 7}}};
    const std::string page = run_page(run);
    EXPECT_THAT(page, HasSubstr("the-worst stood still for 7.00 s"));
    EXPECT_THAT(page, HasSubstr("The 60 of 500 partitions"));
    size_t rows = 0;
    for (size_t at = 0; (at = page.find("<svg class=\"partition\"", at)) != std::string::npos; ++at)
        ++rows;
    EXPECT_EQ(rows, 60U);
}

TEST(ComparedRuns, MarkTheBetterValue) {
    lab::Run other = a_run();
    other.partitions[0].outages = {{10, 9.8}};
    const auto metrics = compare(a_run(), other);
    const auto outage = std::ranges::find(metrics, "longest outage", &Comparison::label);
    ASSERT_NE(outage, metrics.end());
    EXPECT_EQ(outage->text(outage->b), "9.80 s");
    EXPECT_TRUE(outage->better(outage->a, outage->b));
    EXPECT_FALSE(outage->better(outage->b, outage->a));
    EXPECT_EQ(metrics.back().label, "kill it: in sync again after");
    EXPECT_THAT(compare_page(a_run(), other), HasSubstr("Two runs of leader-killed"));
}

TEST(WrittenReport, HasThreeFiles) {
    const std::string directory = testing::TempDir() + "/lab_report_test/new";
    ASSERT_TRUE(write_report(a_run(), directory).ok());
    for (const char* name : {"report.html", "report.json", "junit.xml"})
        EXPECT_TRUE(std::ifstream(directory + "/" + name).good()) << name;
    ASSERT_TRUE(prepare_report(directory).ok());
    EXPECT_TRUE(std::filesystem::is_empty(directory)) << "before the next run";
}

TEST(WrittenReport, AnUnwritableFolderFailsBeforeTheRun) {
    EXPECT_FALSE(prepare_report("/proc/self").ok());
}

}  // namespace
}  // namespace lab
