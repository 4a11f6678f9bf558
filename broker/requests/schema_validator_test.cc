#include "broker/requests/schema_validator.h"

#include <gmock/gmock.h>

#include <deque>
#include <future>

#include "broker/metrics/registry_figures.h"
#include "broker/schema_registry.h"
#include "common/io/run_on.h"
#include "common/kafka/records/builder.h"
#include "fmt/format.h"

namespace broker {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

/// A state that the test publishes, and catch-ups that it completes.
class ScriptedRegistry : public SchemaRegistry {
  public:
    void handle(const http::Request&, std::shared_ptr<const Principal>,
                base::Function<void(http::Response)>) override {}
    registry::Snapshot snapshot() const override { return published_; }
    uint64_t version() const override { return version_; }
    void catch_up(base::Function<void(base::Result<registry::Snapshot>)> done) override {
        catch_ups.push_back(std::move(done));
    }
    void parse(registry::Snapshot, const registry::Version&,
               base::Function<void(base::Result<registry::SchemaPtr>)>) override {}
    metrics::RegistryFigures figures() const override { return {}; }

    /// An Avro record with one string. It is unknown to the validator until publish().
    void add(std::string_view subject, int32_t id, std::string_view name, bool deleted = false) {
        const auto schema = fmt::format(
            R"({{\"type\":\"record\",\"name\":\"{}\",\"fields\":[{{\"name\":\"f{}\",\"type\":\"string\"}}]}})",
            name, id);
        const auto status = state_.apply(
            fmt::format(R"({{"keytype":"SCHEMA","subject":"{}","version":{},"magic":1}})", subject,
                        id),
            fmt::format(
                R"({{"subject":"{0}","version":{1},"id":{1},"schema":"{2}","deleted":{3}}})",
                subject, id, schema, deleted));
        ASSERT_TRUE(status.ok()) << status;
    }
    void publish() {
        published_ = state_.snapshot();
        ++version_;
    }

    std::deque<base::Function<void(base::Result<registry::Snapshot>)>> catch_ups;

  private:
    registry::State state_;
    registry::Snapshot published_;
    uint64_t version_ = 0;
};

std::string framed_value(int32_t id, std::string_view payload = "\x06tea") {
    return std::string(base::as_text(registry::with_frame(id, base::as_bytes(payload))));
}

/// Batches are submitted as append() does, on a real shard.
class SchemaValidatorTest : public testing::Test {
  protected:
    using Refusal = std::optional<kafka::BatchRefused>;

    SchemaValidatorTest() {
        schemas.add("orders-value", 1, "Order");
        schemas.add("refunds-value", 2, "Refund");
        schemas.publish();
    }
    ~SchemaValidatorTest() override {
        validator.stop(*shards);
        shards->stop();
    }

    std::future<Refusal> submit(const std::vector<std::string>& values, int64_t producer = 7,
                                std::span<const kafka::RecordHeader> headers = {}) {
        kafka::BatchBuilder builder({.compression = {kafka::Codec::lz4}});
        for (const auto& value : values)
            builder.add({.timestamp = 0, .value = base::as_bytes(value), .headers = headers});
        auto& batch = batches.emplace_back(std::move(builder).build());
        std::promise<Refusal> promise;
        auto result = promise.get_future();
        io::run_on(shard, [&] {
            const auto copy = std::make_shared<const SchemaRules>(rules);
            auto check = validator.quick_check(shard, *copy);
            EXPECT_TRUE(kafka::validate_batch(batch, {}, 0, &check).ok());
            needed_worker = check.verdict().is_partial;
            validator.validate(shard,
                               {{{}, {producer}, nullptr}, "orders", copy, batch, check.verdict()},
                               [this, number = batches.size(),
                                promise = std::move(promise)](const Refusal& refusal) mutable {
                                   finished.push_back(number);
                                   promise.set_value(refusal);
                               });
        });
        return result;
    }
    /// Completes the oldest catch-up.
    void catch_up(const base::Status& status = base::ok()) {
        io::run_on(shard, [&] {
            ASSERT_FALSE(schemas.catch_ups.empty());
            const auto done = std::make_unique<decltype(schemas.catch_ups)::value_type>(
                std::move(schemas.catch_ups.front()));
            schemas.catch_ups.pop_front();
            if (status.ok()) schemas.publish();
            (*done)(status.ok() ? base::Result<registry::Snapshot>(schemas.snapshot()) : status);
        });
    }
    /// The numbers of the batches that have their result, from 1.
    std::vector<size_t> finished_batches() {
        return io::run_on(shard, [this] { return finished; });
    }
    static kafka::ErrorCode code_of(std::future<Refusal> result) {
        return result.get().value_or(kafka::BatchRefused()).code;
    }
    static std::vector<std::string> errors_of(std::future<Refusal> result) {
        std::vector<std::string> out;
        const auto refusal = result.get().value_or(kafka::BatchRefused());
        for (const auto& error : refusal.records)
            out.push_back(fmt::format("{}: {}", error.index, error.message));
        return out;
    }

    static constexpr auto accepted = kafka::ErrorCode::none;
    static constexpr auto retry = kafka::ErrorCode::not_enough_replicas;

    ScriptedRegistry schemas;
    SchemaRules rules{.key = {}, .value = {.enabled = true, .subject = "orders-value"}};
    std::deque<base::Bytes> batches;
    std::vector<size_t> finished;
    bool needed_worker = false;
    std::unique_ptr<io::Shards> shards = io::Shards::start(1, 0);
    io::Shard& shard = shards->at(0);
    double cpu_seconds = 0, seconds_per_reading = 0;
    SchemaValidator validator{1, schemas, [this] { return cpu_seconds += seconds_per_reading; }};
};

TEST_F(SchemaValidatorTest, KnownIdsAndMissingFramesAreDecidedOnTheShard) {
    auto good = submit({framed_value(1), framed_value(1, "not decoded")});
    auto bad = submit({framed_value(1), "text", framed_value(9), std::string(4, '\0')});
    EXPECT_THAT(finished_batches(), ElementsAre(1, 2));
    EXPECT_EQ(code_of(std::move(good)), accepted);
    EXPECT_THAT(errors_of(std::move(bad)),
                ElementsAre(HasSubstr("1: the record's value does not start"),
                            HasSubstr("3: the record's value does not start")))
        << "id 9 may be registered";
}

TEST_F(SchemaValidatorTest, AnIdIsRejectedOnlyAfterCatchingUp) {
    schemas.add("orders-value", 3, "Order");
    auto result = submit({framed_value(3), framed_value(2), framed_value(1), framed_value(-1)});
    EXPECT_THAT(finished_batches(), IsEmpty());
    catch_up();
    EXPECT_THAT(errors_of(std::move(result)),
                ElementsAre(HasSubstr("1: the record's value has schema id 2, which is not "
                                      "registered under subject 'orders-value'; register"),
                            HasSubstr("3: the record's value has schema id -1")));
}

TEST_F(SchemaValidatorTest, OnlyTheSameProducerWaitsBehindAnUnknownId) {
    schemas.add("orders-value", 3, "Order");
    auto first = submit({framed_value(3)});
    auto second = submit({framed_value(1)});
    submit({framed_value(1)}, /*producer=*/8);
    EXPECT_THAT(finished_batches(), ElementsAre(3));
    catch_up();
    EXPECT_EQ(code_of(std::move(first)), accepted);
    EXPECT_EQ(code_of(std::move(second)), accepted);
    EXPECT_THAT(finished_batches(), ElementsAre(3, 1, 2));
    EXPECT_FALSE(io::run_on(shard, [this] { return validator.has_waiting(shard); }));
}

TEST_F(SchemaValidatorTest, AnUnknownStateRejectsTheWaitingBatchesButNotTheirRetries) {
    schemas.add("orders-value", 3, "Order");
    auto first = submit({framed_value(3)});
    auto known = submit({framed_value(1)});
    auto third = submit({framed_value(3)});
    catch_up(absl::UnavailableError("no leader"));
    EXPECT_EQ(code_of(std::move(first)), retry);
    EXPECT_EQ(code_of(std::move(known)), retry);
    auto first_again = submit({framed_value(3)});
    catch_up();
    catch_up();
    EXPECT_EQ(code_of(std::move(third)), retry) << "it would overtake the first";
    EXPECT_EQ(code_of(std::move(first_again)), accepted);
}

TEST_F(SchemaValidatorTest, ADeletionTakesEffect) {
    EXPECT_EQ(code_of(submit({framed_value(1)})), accepted);
    schemas.add("orders-value", 1, "Order", /*deleted=*/true);
    schemas.publish();
    auto result = submit({framed_value(1)});
    catch_up();
    EXPECT_THAT(errors_of(std::move(result)), ElementsAre(HasSubstr("was deleted from subject")));
}

TEST_F(SchemaValidatorTest, StrictRulesDecodeEveryRecordOffTheShard) {
    rules.value.strict = true;
    EXPECT_EQ(code_of(submit({framed_value(1), framed_value(1)})), accepted);
    EXPECT_TRUE(needed_worker);
    EXPECT_THAT(errors_of(submit({framed_value(1), framed_value(1, "\x08tea")})),
                ElementsAre(HasSubstr("1: the record's value does not match its schema, id 1")));
    EXPECT_THAT(errors_of(submit(std::vector(1000, framed_value(1, "")))),
                testing::SizeIs(kafka::max_record_errors));
}

TEST_F(SchemaValidatorTest, TheRecordsOfABatchShareALimitOnTime) {
    rules.value.strict = true;
    seconds_per_reading = 0.4;
    EXPECT_THAT(errors_of(submit(std::vector(5000, framed_value(1)))),
                ElementsAre(HasSubstr("is in a batch that takes more than 1.0 s of CPU time")));
    EXPECT_EQ(code_of(submit(std::vector(100, framed_value(1)))), accepted);
}

TEST_F(SchemaValidatorTest, RecordNamesNeedTheWorkerOnlyOnce) {
    rules.value = {.enabled = true, .strategy = SubjectStrategy::record, .subject = ""};
    schemas.add("Receipt", 3, "Receipt");
    schemas.add("Order", 4, "Refund");
    schemas.publish();
    for (const bool is_first : {true, false}) {
        EXPECT_EQ(code_of(submit({framed_value(3), framed_value(3)})), accepted);
        EXPECT_EQ(needed_worker, is_first);
    }
    auto result = submit({framed_value(3), framed_value(4), framed_value(9)});
    catch_up();
    EXPECT_THAT(errors_of(std::move(result)),
                ElementsAre(AllOf(HasSubstr("1: "), HasSubstr("under subject 'Refund'")),
                            AllOf(HasSubstr("2: "), HasSubstr("id 9, which is not registered"))));
}

TEST_F(SchemaValidatorTest, AnIdInAHeaderTakesThePlaceOfTheFrame) {
    rules.value.strict = true;
    const auto with_header = [this](const std::string& header, const std::string& value) {
        const kafka::RecordHeader headers[] = {{"__value_schema_id", base::as_bytes(header)}};
        return submit({value}, 7, headers);
    };
    const auto& guid = schemas.snapshot()->find("orders-value", 1)->schema->guid;
    const std::string by_guid = "\x01" + std::string(guid.begin(), guid.end());
    EXPECT_EQ(code_of(with_header(framed_value(1, ""), "\x06tea")), accepted);
    EXPECT_EQ(code_of(with_header(by_guid, "\x06tea")), accepted);
    EXPECT_THAT(errors_of(with_header(by_guid, framed_value(1))),
                ElementsAre(HasSubstr("does not match")));
    EXPECT_THAT(errors_of(with_header(by_guid.substr(0, 16), framed_value(1))),
                ElementsAre(HasSubstr("neither a schema id nor a GUID")));
    auto unknown = with_header(std::string(17, '\x01'), "\x06tea");
    catch_up();
    EXPECT_THAT(errors_of(std::move(unknown)), ElementsAre(HasSubstr("has a GUID")));
}

TEST_F(SchemaValidatorTest, StoppingRejectsWaitingAndLaterBatches) {
    auto waiting = submit({framed_value(3)});
    validator.stop(*shards);
    catch_up();
    EXPECT_EQ(code_of(std::move(waiting)), kafka::ErrorCode::not_leader_or_follower);
    EXPECT_EQ(code_of(submit({framed_value(1)})), kafka::ErrorCode::not_leader_or_follower);
}

}  // namespace
}  // namespace broker
