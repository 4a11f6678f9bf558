#pragma once
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ranges>
#include <set>
#include <string>

#include "services/registry/api/api.h"
#include "services/registry/core/json_reader.h"
#include "services/registry/core/json_writer.h"
#include "services/registry/core/state_fixture.h"

namespace registry::api {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

/// A registry whose records are committed at once. Each request returns the body of a success, or
/// the error code as text.
class ApiTest : public testing::Test {
  protected:
    std::string send(http::Method method, std::string_view target, std::string body) {
        const auto operation = route(method, target, std::move(body));
        Outcome outcome{operation ? Response() : operation.error()};
        const auto allows = [&](rights::Operation right, std::string_view subject) {
            return right != withheld && !hidden.contains(std::string(subject));
        };
        if (operation) {
            outcome = run(*operation, {state, options, operation->slow ? &cache : nullptr, allows,
                                       "cluster-1", "1.2.3"});
            EXPECT_TRUE(outcome.records.empty() || operation->consistency == Consistency::write);
        }
        for (const Record& record : outcome.records) {
            replay(state, record);
            log.push_back(record);
        }
        last = outcome.response;
        tolerance = outcome.lag_tolerance;
        EXPECT_TRUE(tolerance == LagTolerance::never ||
                    (last.status == 200 && outcome.records.empty()));
        return last.error_code ? std::to_string(last.error_code) : last.body;
    }
    std::string get(std::string_view target) { return send(http::Method::get, target, ""); }
    std::string del(std::string_view target) { return send(http::Method::del, target, ""); }
    std::string put(std::string_view target, std::string body) {
        return send(http::Method::put, target, std::move(body));
    }
    /// `more` is further members of the body.
    std::string post(std::string_view target, std::string_view schema,
                     const std::string& more = "") {
        std::string body = ObjectWriter().text("schema", schema).finish();
        if (!more.empty()) body.insert(1, more + ',');
        return send(http::Method::post, target, body);
    }

    /// These return "id 2 version 1", or the error code.
    std::string add(const std::string& subject, std::string_view schema,
                    const std::string& more = "") {
        return id_and_version(post("/subjects/" + subject + "/versions", schema, more));
    }
    std::string find(const std::string& subject, std::string_view schema,
                     const std::string& more = "") {
        return id_and_version(post("/subjects/" + subject, schema, more));
    }

    static std::string id_and_version(const std::string& result) {
        ObjectReader body(result);
        if (!body.error().empty()) return result;
        return "id " + std::to_string(body.number("id").value()) + " version " +
               std::to_string(body.number("version").value());
    }
    /// A member of a response.
    static std::string text_in(const std::string& result, std::string_view key) {
        return std::string(ObjectReader(result).text(key).value_or("absent"));
    }

    /// Drops superseded records and tombstones, and replays the rest.
    void compact_and_reload() {
        std::set<std::string> keys;
        std::vector<Record> kept;
        for (const Record& record : std::views::reverse(log)) {
            if (keys.insert(record.key).second && record.value) kept.insert(kept.begin(), record);
        }
        log = kept;
        state = State();
        for (const Record& record : log) replay(state, record);
    }

    State state;
    Options options;
    SchemaCache cache;
    std::vector<Record> log;
    std::set<std::string> hidden;               // subjects on which the user has no right
    std::optional<rights::Operation> withheld;  // on all subjects
    Response last;
    LagTolerance tolerance = LagTolerance::never;  // of `last`
};

/// Canonical Avro. Those with different `doc` are compatible with each other.
inline std::string order(int doc) {
    return R"({"type":"record","name":"Order","doc":")" + std::to_string(doc) + R"(","fields":[]})";
}
inline constexpr std::string_view kItem =
    R"({"type":"record","name":"Item","fields":[{"name":"n","type":"int"}]})";
inline constexpr std::string_view kCart =
    R"({"type":"record","name":"Cart","fields":[{"name":"item","type":"Item"}]})";
inline const std::string kItemReference =
    R"("references":[{"name":"Item","subject":"item","version":1}])";

}  // namespace registry::api
