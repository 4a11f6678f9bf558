#include <array>

#include "services/registry/formats/avro/test_schemas.h"

namespace registry::avro::test {
namespace {

const std::string kMoney = decimal(6, 2);
const std::string kDate = logical("int", "date");
const std::string kMillis = logical("long", "timestamp-millis");
const std::string kNanos = logical("long", "timestamp-nanos");
const std::string kTime = logical("int", "time-millis");
const std::string kUuid = logical("string", "uuid");
const std::string kUuidText = "'123e4567-e89b-12d3-a456-426614174000'";
const std::string kDuration = fixed(12, ",'logicalType':'duration'");

TEST(AvroLogicalTypes, AreWrittenAndShownAsPeopleReadThem) {
    const std::array<std::string, 3> cases[] = {
        {with_field(kMoney), "{'f':12.50}", "0404e2"},
        {kMoney, "0.00", "00"},
        {kMoney, "-0.01", "ff"},
        {kMoney, "1.28", "0080"},
        {kMoney, "-1.28", "80"},
        {kMoney, "-9999.99", "f0bdc1"},
        {decimal(38, 0), std::string(38, '9'), "4b3b4ca85a86c47a098a223fffffffff"},
        {decimal(38, 9), "-1000000000000.000000000", "c9ca36523a21600000"},
        {decimal(200, 200), "7E-200", "07"},
        {fixed_decimal(4, 9, 2), "-12.50", "fffffb1e"},
        {logical("bytes", "big-decimal"), "12.50", "0404e204"},
        {logical("bytes", "big-decimal"), "1E3", "020105"},
        {fixed(16, ",'logicalType':'uuid'"), kUuidText, "123e4567e89b12d3a456426614174000"},
        {kDuration, "{'months':1,'days':2,'milliseconds':4294967295}", "0100000002000000ffffffff"},
        {"['null'," + kMoney + "]", "{'bytes':1.00}", "020264"},
    };
    for (const auto& [type, value, hex] : cases) {
        EXPECT_EQ(encoded(type, value), hex) << type;
        EXPECT_EQ(schema(type)->to_json(from_hex(hex)).value(), json(value));
        EXPECT_EQ(schema(type)->validate(from_hex(hex)), base::ok());
    }
}

TEST(AvroLogicalTypes, DatesAndTimesAreTextOrTheirUnderlyingNumber) {
    const std::array<std::string, 3> cases[] = {
        {kDate, "'2024-02-29'", "19782"},
        {kDate, "'0001-01-01'", "-719162"},
        {kDate, "2932897", "2932897"},
        {kTime, "'23:59:59.999'", "86399999"},
        {logical("long", "time-micros"), "'00:00:01.000002'", "1000002"},
        {kMillis, "'2023-11-14T22:13:20.123Z'", "1700000000123"},
        {kMillis, "'1969-12-31T23:59:59.999Z'", "-1"},
        {kMillis, "-9223372036854775808", "-9223372036854775808"},
        {kNanos, "'1677-09-21T00:12:43.145224192Z'", "-9223372036854775808"},
        {logical("long", "local-timestamp-micros"), "'1970-01-02T00:00:00.000000'", "86400000000"},
    };
    for (const auto& [type, shown, number] : cases) {
        const std::string hex = encoded("'long'", number);
        EXPECT_EQ(encoded(type, shown), hex) << shown;
        EXPECT_EQ(encoded(type, number), hex) << shown;
        EXPECT_EQ(schema(type)->to_json(from_hex(hex)).value(), json(shown));
    }
}

TEST(AvroLogicalTypes, AcceptOtherFormsOfTheSameValue) {
    const std::array<std::string, 3> cases[] = {
        {kMoney, "12.50", "12.5"},
        {kMoney, "12.50", "1250.000e-2"},
        {kMoney, "12.50", "'12.50'"},
        {kMoney, "12.50", "'\\u0004â'"},
        {kMoney, "12.00", "12"},
        {fixed_decimal(8, 18, 2), "12.50", "'12.50'"},
        {kTime, "1500", "'00:00:01.5'"},
        {kTime, "1000", "'00:00:01.000000'"},
        {kMillis, "0", "'1970-01-01 05:30:00+05:30'"},
        {kMillis, "0", "'1969-12-31T23:00:00-01:00'"},
        {"['null'," + kMoney + "]", "{'bytes':1}", "1"},
        {"['null','boolean'," + kDate + "]", "{'int':1}", "'1970-01-02'"},
        {"[" + kDate + ",'string']", "{'string':'1970-01-02'}", "'1970-01-02'"},
        {"[" + kMoney + ",'double']", "{'double':1.5}", "1.5"},
        // A schema's default is always in the form of the underlying type.
        {with_field(kMoney, ",'default':'0'"), "{'f':0.48}", "{}"},
    };
    for (const auto& [type, usual, other] : cases)
        EXPECT_EQ(schema(type)->from_json(json(other), "").value(), from_hex(encoded(type, usual)))
            << other;
}

TEST(AvroLogicalTypes, AreNeverRoundedOrGuessed) {
    const std::pair<std::string, std::string> cases[] = {
        {kMoney, "12.505"},
        {kMoney, "10000"},
        {kMoney, "1e300"},
        {kMoney, "''"},
        {kMoney, "'12,50'"},
        {decimal(38, 0), "1" + std::string(38, '0')},
        {kUuid, "'not-a-uuid'"},
        {kDate, "'2023-02-29'"},
        {kDate, "'2024-1-1'"},
        {kDate, "'2024-01-01T00:00:00Z'"},
        {kTime, "86400000"},
        {kTime, "'24:00:00'"},
        {kTime, "'00:00:00.0001'"},
        {kMillis, "'2024-01-01T00:00:00'"},
        {kNanos, "'2300-01-01T00:00:00Z'"},
        {logical("long", "local-timestamp-millis"), "'2024-01-01T00:00:00Z'"},
        {kDuration, "{'months':1,'days':2,'seconds':3}"},
    };
    for (const auto& [type, value] : cases)
        EXPECT_THAT(schema(type)->from_json(json(value), "").status(), is_invalid(": expected "))
            << value;
    EXPECT_EQ(encoded(with_field(kMoney), "{'f':12.505}"),
              "R.f: expected decimal(6,2) (a number with at most 4 digits before the point and 2 "
              "after it), not 12.505");
    EXPECT_EQ(encoded(with_field("['null'," + decimal(18, 2) + "]"), "{'f':'12.50'}"),
              json("R.f: '12.50' can mean that number, or the bytes of 2112952865.76; write the "
                   "decimal without quotes"));
}

TEST(AvroLogicalTypes, AnInvalidValueIsRejectedButShown) {
    const std::array<std::string, 3> cases[] = {
        {kMoney, "0f4240", "10000.00"},
        {kMoney, "f0bdc0", "-10000.00"},
        {kMoney, "", "''"},
        {decimal(38, 0), "4b3b4ca85a86c47a098a224000000000", "1" + std::string(38, '0')},
        {kMoney, std::string(400, '6'), "'" + std::string(200, 'f') + "'"},
        {logical("bytes", "big-decimal"), "61", "'a'"},
        {kUuid, "0261", "'a'"},
        {kTime, "01", "-1"},
    };
    for (const auto& [type, hex, shown] : cases) {
        EXPECT_THAT(schema(type)->validate(from_hex(hex)), is_invalid("the value is not a valid"))
            << hex;
        EXPECT_EQ(schema(type)->to_json(from_hex(hex)).value(), json(shown));
    }
    EXPECT_EQ(schema(kMoney)->validate(from_hex(std::string(400, 'f'))), base::ok());
    EXPECT_EQ(schema(kUuid)->validate(from_hex(encoded("'string'", kUuidText))), base::ok());
}

TEST(AvroLogicalTypes, AnInvalidOneIsIgnoredWithAWarning) {
    for (const std::string& type :
         {logical("bytes", "decimal"), decimal(1, 2), decimal(0, 0), decimal(2, -1),
          fixed_decimal(1, 3, 0), fixed(1, ",'logicalType':'uuid'"), logical("bytes", "date")}) {
        EXPECT_EQ(encoded(type, "'1'"), "31") << type;
        EXPECT_EQ(schema(type)->to_json(from_hex("31")).value(), json("'1'"));
        EXPECT_THAT(schema(type)->warnings(),
                    testing::ElementsAre(testing::HasSubstr("is ignored")))
            << type;
    }
    EXPECT_THAT(schema(with_field("'int'", ",'logicalType':'date'"))->warnings(),
                testing::ElementsAre(testing::StartsWith("R.f: the logical type date is ignored")));
    for (const std::string& type : {kMoney, logical("string", "email"),
                                    with_field("['null'," + kDate + "]", ",'logicalType':'date'")})
        EXPECT_THAT(schema(type)->warnings(), testing::IsEmpty()) << type;
}

}  // namespace
}  // namespace registry::avro::test
